/** Determines which portability rules a script call or a command triggers ("touches"), independently of any target. */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { hashSlotOf } from '../../base/cluster/hash-slot.ts';
import { slotOfPattern } from '../../base/cluster/pattern-slot.ts';
import type { Command } from '../core/command/command.ts';
import { keyPositions } from '../core/command/key-spec.ts';
import { resolveSubcommand } from '../core/command/request.ts';
import type { PortabilityRule } from './target/target-types.ts';

/** How a script was called. */
export interface ScriptCall {
  /** The keys in KEYS. */
  readonly declared: readonly ByteString[];
  /** The script was called with FCALL. */
  readonly isFunction?: boolean;
  /** The script starts with `#!lua`. */
  readonly hasShebang?: boolean;
  /** The flags from the `#!lua` line, the function's registration, or a `--!df flags=…` comment. */
  readonly flags?: readonly string[];
}

/**
 * Reads the flags from a first line such as `#!lua flags=no-writes`, or Dragonfly's `--!df
 * flags=allow-undeclared-keys`.
 */
export function parseScriptFlags(source: ByteString): readonly string[] {
  const flags = /^(?:#!lua\b.*?\s|\s*--!df )flags=(\S*)/.exec(source)?.[1] ?? '';
  return flags.split(/[,;]/).filter((flag) => flag !== '');
}

/** A command that a script ran. */
export interface CommandUse {
  /** The arguments, starting with the command name. */
  readonly argv: readonly ByteString[];
  readonly keys: readonly ByteString[];
}

/** Returns the keys in a command's arguments. An unknown command has none. */
export function keysOf(command: Command | undefined, argv: readonly ByteString[]): readonly ByteString[] {
  const specs = command && resolveSubcommand(command, argv)?.keys;
  return specs === undefined ? [] : (keyPositions(specs, argv) ?? []).map((at) => argv[at]!);
}

/** Whether a command always has exactly one key, as its first argument. */
export function hasOnlyFirstArgKey(command: Command | undefined): boolean {
  const spec = command?.keys?.length === 1 ? command.keys[0] : undefined;
  if (spec === undefined || spec.positionsOf !== undefined || spec.appliesTo !== undefined) return false;
  const { begin, find } = spec;
  return begin.kind === 'index' && begin.index === 1 && find.kind === 'range' && find.lastKey === 0;
}

export interface TriggeredRule {
  readonly rule: PortabilityRule;
  /** The key that triggered the rule. */
  readonly key?: ByteString | undefined;
}

const WHOLE_KEYSPACE_COMMANDS = new Set(['keys', 'scan', 'dbsize', 'randomkey', 'flushall', 'flushdb']);

/** Returns the rules that a script call triggers before any of its code runs. */
export function rulesTriggeredByCall({ declared, isFunction, hasShebang }: ScriptCall): TriggeredRule[] {
  const rules: readonly (readonly [PortabilityRule, boolean])[] = [
    ['function', isFunction === true],
    ['shebang', hasShebang === true],
    ['keyless-call', declared.length === 0],
    ['several-slots', areInSeveralSlots(declared)],
  ];
  return rules.filter(([, isTouched]) => isTouched).map(([rule]) => ({ rule }));
}

/**
 * Returns the rules that a command triggers, each once. Whether a target has the command at all is checked separately.
 */
export function rulesTriggeredByCommand(call: ScriptCall, { argv, keys }: CommandUse): TriggeredRule[] {
  const [name = '', ...args] = argv;
  const command = name.toLowerCase();
  const touched: TriggeredRule[] = [];
  for (const key of keys) {
    const rule = ruleTriggeredByKey(call, key);
    if (!touched.some((each) => each.rule === rule)) touched.push({ rule, key });
  }
  if (areInSeveralSlots(keys)) touched.push({ rule: 'command-across-slots' });
  if (WHOLE_KEYSPACE_COMMANDS.has(command)) touched.push({ rule: 'whole-keyspace' });
  if (command === 'select' && Number(args[0]) !== 0) touched.push({ rule: 'other-database' });
  if (command === 'copy' && Number(argumentAfter('db', args.slice(2)) ?? 0) !== 0)
    touched.push({ rule: 'copy-to-database' });
  if (command === 'sort' || command === 'sort_ro') touched.push(...rulesTriggeredByPatterns(args));
  return touched;
}

function ruleTriggeredByKey(call: ScriptCall, key: ByteString): PortabilityRule {
  const { declared, flags = [] } = call;
  if (declared.includes(key)) return 'declared-key';
  const slot = hashSlotOf(key);
  if (declared.some((each) => hashSlotOf(each) === slot)) return 'undeclared-key';
  const isStrict = call.isFunction === true || call.hasShebang === true;
  return isStrict && declared.length > 0 && !flags.includes('allow-cross-slot-keys')
    ? 'foreign-key-of-strict'
    : 'foreign-key';
}

export function areInSeveralSlots(keys: readonly ByteString[]): boolean {
  return findKeyInOtherSlot(keys) !== undefined;
}

/** Finds a key whose hash slot differs from the first key's. */
export function findKeyInOtherSlot([first, ...others]: readonly ByteString[]): ByteString | undefined {
  if (first === undefined || others.length === 0) return undefined;
  const slot = hashSlotOf(first);
  return others.find((key) => hashSlotOf(key) !== slot);
}

function argumentAfter(option: string, args: readonly ByteString[]): ByteString | undefined {
  const at = args.findIndex((arg) => arg.toLowerCase() === option);
  return at < 0 ? undefined : args[at + 1];
}

/**
 * Classifies SORT's BY and GET patterns by the hash slot of the keys they refer to. `BY nosort` refers to no key, and
 * `GET #` is the sorted element itself.
 */
function rulesTriggeredByPatterns([key = EMPTY, ...args]: readonly ByteString[]): readonly TriggeredRule[] {
  const patterns = args.filter((arg, i) => {
    const option = args[i - 1]?.toLowerCase();
    return option === 'get' || (option === 'by' && arg.includes('*'));
  });
  if (patterns.length === 0) return [];
  const slot = hashSlotOf(key);
  const isInSlot = patterns.every((pattern) => pattern === '#' || slotOfPattern(pattern) === slot);
  return [{ rule: isInSlot ? 'sort-pattern-in-slot' : 'sort-pattern' }];
}
