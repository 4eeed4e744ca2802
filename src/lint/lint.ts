/** Checks a script or a library of functions without running it. */
import { type ByteString, bytes, fromBuffer, fromText, toText } from '../base/bytes.ts';
import { checkOptions, optionNames } from '../base/option-name.ts';
import { ErrorReply } from '../base/reply.ts';
import { Functions } from '../script/function/functions.ts';
import { readLibraryHead } from '../script/function/library-head.ts';
import { hasHead, readHead } from '../script/shebang.ts';
import { LuaError } from '../vm/index.ts';
import { Random } from '../vm/stdlib/random.ts';
import { findCallbacks } from './analysis/callback.ts';
import { StatementAnalyzer } from './analysis/statement.ts';
import { checkTree } from './analysis/tree-check.ts';
import { type Directives, readDirectives } from './comment.ts';
import { type Report, RULES, type Rule, type RuleName, type Severity } from './finding/rule.ts';
import { parseTargets, type Target, type Targets } from './finding/target.ts';
import { Places } from './place.ts';
import { Portability } from './portable/portability.ts';
import { checkUnusedLocal } from './rule/unused-local.ts';
import { checkUnusedPosition } from './rule/unused-position.ts';
import { makeSandboxes, NO_HOST, type Sandboxes } from './sandbox/globals.ts';
import { HOLE } from './syntax/hole.ts';
import { parseChunk } from './syntax/parser.ts';
import { Misread, readTokens } from './syntax/token-list.ts';
import type { Chunk } from './syntax/tree.ts';
import type { Frame, Settings } from './value/frame.ts';

/** Something that is wrong in a script. */
export interface Finding {
  /** From 1. */
  readonly line: number;
  /** From 1, in characters. */
  readonly column: number;
  /** An error fails when the line runs; a warning runs, but probably not as meant. */
  readonly severity: Severity;
  /** The name of the rule, for comments that silence it. */
  readonly rule: RuleName;
  readonly message: string;
}

/** Options of `lintScript`. */
export interface LintOptions {
  /**
   * Where the script must run, with commas if there are several: versions such as `redis7.2` and `valkey8`, whose newer commands and
   * options are errors, and services and other servers such as `cluster` and `dragonfly`. Default: all that Redis has.
   */
  readonly target?: string;
  /** Global variables that something adds to the script before it is sent. */
  readonly globals?: readonly string[];
  /** Rules that are not used. */
  readonly ignore?: readonly RuleName[];
  /** How bad the findings of a rule are, or `off`. This also turns on rules that are off by default. */
  readonly rules?: Readonly<Partial<Record<RuleName, Severity | 'off'>>>;
}

const SEVERITIES: readonly string[] = ['error', 'warning', 'off'];
const OPTIONS = optionNames<LintOptions>({ target: true, globals: true, ignore: true, rules: true });

/**
 * Finds what would fail in a script for EVAL, or in a library for FUNCTION LOAD (`#!lua name=…`), and what runs otherwise than
 * it looks. The script does not run. Findings are in the order of their lines.
 *
 * ```ts
 * lintScript("if redis.call('EXISTS', KEYS[1]) then return 1 end");
 * // [{ line: 1, column: 4, severity: 'warning', rule: 'always-true', message: 'EXISTS replies with a number, …' }]
 * ```
 *
 * @throws TypeError for an unknown option or target
 */
export function lintScript(source: string | Uint8Array, options: LintOptions = {}): readonly Finding[] {
  return scriptLinter(options)(typeof source === 'string' ? fromText(source) : fromBuffer(source));
}

/** Checks one script, to which something adds these global variables. */
export type ScriptLinter = (source: ByteString, globals?: readonly string[]) => readonly Finding[];

/** The same for many scripts, for which the sandbox is made only once. */
export function scriptLinter(options: LintOptions): ScriptLinter {
  checkOptions(options, OPTIONS, { what: 'lintScript' });
  const { target, globals = [], ignore = [], rules = {} } = options;
  for (const rule of [...ignore, ...Object.keys(rules)])
    if (!Object.hasOwn(RULES, rule))
      throw new TypeError(`there is no rule '${rule}': it is one of ${Object.keys(RULES).join(', ')}`);
  for (const [rule, severity] of Object.entries(rules))
    if (!SEVERITIES.includes(severity))
      throw new TypeError(`the rule '${rule}' is one of ${SEVERITIES.join(', ')}, not '${severity}'`);
  const { versions, services } = target === undefined ? NO_TARGETS : parseTargets(target);
  const setup: Setup = {
    sandboxes: makeSandboxes(),
    target: versions[0],
    services,
    globals,
    severities: new Map(
      (Object.keys(RULES) as RuleName[]).map((rule) => [
        rule,
        ignore.includes(rule) ? 'off' : (rules[rule] ?? usualSeverity(rule)),
      ]),
    ),
  };
  const setups = [
    setup,
    ...versions.slice(1).map((version) => ({ ...setup, target: version, services: [] })),
  ];
  return (source, more = []) =>
    joined(setups.map((each) => new Linter(source, { ...each, globals: [...globals, ...more] }).findings()));
}

const NO_TARGETS: Targets = { versions: [], services: [] };

/** What is found for several versions, each thing once. */
function joined([first = [], ...others]: readonly (readonly Finding[])[]): readonly Finding[] {
  if (others.length === 0) return first;
  const all = [first, ...others].flat();
  const byText = new Map(all.map((each) => [`${each.line}:${each.column} ${each.message}`, each]));
  return [...byText.values()].sort((a, b) => a.line - b.line || a.column - b.column);
}

const MARKED =
  'saved with a byte-order mark or in UTF-16: the server refuses the script unless your program converts it';

/** What all scripts have in common. */
interface Setup {
  readonly sandboxes: Sandboxes;
  readonly target: Target | undefined;
  readonly services: Targets['services'];
  readonly globals: readonly string[];
  readonly severities: ReadonlyMap<RuleName, Severity | 'off'>;
}

function usualSeverity(name: RuleName): Severity | 'off' {
  const rule: Rule = RULES[name];
  return rule.isOptional === true ? 'off' : rule.severity;
}

/** In UTF-8. Programs that read a file as text keep it, and redis-server takes it for a wrong character. */
export const BYTE_ORDER_MARK = '\xef\xbb\xbf';

/** Rules that are silent where one of these others has a finding at the same place. */
const SAID_BETTER_BY: Partial<Record<RuleName, readonly RuleName[]>> = {
  'never-equal': ['endless-loop'],
  'persistent-key': ['lost-expiry', 'no-expiry'],
};

/** The check of one script. */
class Linter {
  readonly #hasMark: boolean;
  readonly #source: ByteString;
  readonly #setup: Setup;
  readonly #places: Places;
  readonly #isLibrary: boolean;
  /** By place and rule: each says something once. */
  readonly #found = new Map<string, Finding & { readonly at: number; readonly cause: string | undefined }>();

  constructor(source: ByteString, setup: Setup) {
    this.#hasMark = source.startsWith(BYTE_ORDER_MARK);
    this.#source = this.#hasMark ? bytes(source.slice(BYTE_ORDER_MARK.length)) : source;
    this.#setup = setup;
    this.#places = new Places(this.#source);
    this.#isLibrary = /^#![^\n]*\bname=/i.test(this.#source);
  }

  findings(): readonly Finding[] {
    if (this.#hasMark) this.#report('byte-order-mark', 0, MARKED);
    const body = this.#readHead();
    const offset = this.#source.length - body.length;
    const { tokens, remarks, faultAt } = readTokens(body);
    const moved = remarks.map((remark) => ({ ...remark, start: remark.start + offset }));
    const directives = readDirectives(moved, this.#places);
    for (const { at, name } of directives.unknown) this.#report('syntax', at, `there is no rule '${name}'`);
    const { chunk, misreadAt = faultAt } = parse(() => parseChunk(tokens));
    const isRight = this.#compile(body, misreadAt === undefined ? undefined : misreadAt + offset);
    if (isRight && chunk !== undefined) {
      this.#analyze(chunk, directives, offset);
      if (this.#isLibrary) this.#load();
    }
    return this.#sorted(directives);
  }

  #report(rule: RuleName, at: number, message: string, cause?: string): void {
    const severity = this.#setup.severities.get(rule) ?? 'off';
    const id = `${at} ${rule}`;
    if (severity === 'off' || this.#found.has(id)) return;
    const { line, column } = this.#places.of(at);
    this.#found.set(id, { line, column, severity, rule, message: toText(bytes(message)), at, cause });
  }

  /** Reads the first line. Returns the rest, which begins with the line break. */
  #readHead(): ByteString {
    if (!hasHead(this.#source)) return this.#source;
    try {
      if (this.#isLibrary) return readLibraryHead(this.#source).body;
      // Only Upstash has this flag. For the other services, the rule refused-by-target reports it.
      const acceptsKeyLocking = this.#setup.services.length > 0 && this.#setup.target === undefined;
      return readHead(this.#source, { product: 'redis', acceptsKeyLocking }).body;
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      this.#report('first-line', 0, withoutCode(error.text));
      const end = this.#source.indexOf('\n');
      return bytes(end < 0 ? '' : this.#source.slice(end));
    }
  }

  /** Whether the VM accepts the text; if not, its message is reported, at the place where our own parser stopped. */
  #compile(body: ByteString, misreadAt: number | undefined): boolean {
    try {
      this.#setup.sandboxes.vm.read(body, '@user_script');
      return true;
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      const { 1: line = '1', 2: message = error.message } = /^[^:]*:(\d+): (.*)$/s.exec(error.message) ?? [];
      const isSame = misreadAt !== undefined && this.#places.of(misreadAt).line === Number(line);
      this.#report('syntax', isSame ? misreadAt : this.#places.startOf(Number(line)), message);
      return false;
    }
  }

  /** `offset`: where the text begins whose tree this is. */
  #analyze(chunk: Chunk, directives: Directives, offset: number): void {
    const report: Report = (rule, at, message, cause) => this.#report(rule, at + offset, message, cause);
    const isLibrary = this.#isLibrary;
    const { sandboxes, target, services, globals } = this.#setup;
    const portability =
      services.length === 0
        ? undefined
        : new Portability(services, { source: this.#source, start: -offset, block: chunk.block }, report);
    const settings: Settings = {
      report,
      target,
      portability,
      declared: new Set([...globals, ...directives.globals]),
      assigned: chunk.assignedGlobals,
      isLibrary,
      globals: isLibrary ? sandboxes.function : sandboxes.script,
      callbacks: isLibrary ? findCallbacks(chunk.block) : new Map(),
      hasOtherReplies: /\bsetresp\b/.test(this.#source),
    };
    const main: Frame = {
      globals: isLibrary ? sandboxes.loading : sandboxes.script,
      isReply: !isLibrary,
      isReadonly: !isLibrary && hasHead(this.#source) && /^#![^\n]*\bno-writes\b/.test(this.#source),
      returns: undefined,
      writes: undefined,
    };
    const analyzer = new StatementAnalyzer(settings, main);
    analyzer.block(chunk.block);
    portability?.end({ isLibrary, keys: analyzer.usages[0] });
    for (const usage of analyzer.usages) checkUnusedPosition(usage, report);
    checkUnusedLocal(chunk, report);
    checkTree(chunk.block, report, (rule) => this.#setup.severities.get(rule) !== 'off');
  }

  /** Loads a library, as FUNCTION LOAD does: then its main part runs, which cannot call commands. */
  #load(): void {
    // Here it is loaded as Redis 7.0 does it, which has no `server`.
    const isForValkey = /\bserver\s*\./.test(this.#source);
    if (
      isForValkey ||
      this.#source.includes(HOLE) ||
      [...this.#found.values()].some(({ severity }) => severity === 'error')
    )
      return;
    const acceptsKeyLocking = (): boolean =>
      this.#setup.services.map(({ name }) => name).join() === 'upstash';
    try {
      new Functions(NO_HOST, new Random(), { acceptsKeyLocking }).load(this.#source, { replace: false });
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      const { 1: line, 2: message = error.text } = /user_function:(\d+): (.*)$/s.exec(error.text) ?? [];
      const at = line === undefined ? this.#onlyRegistration() : this.#places.startOf(Number(line));
      this.#report('library', at, withoutCode(message));
    }
  }

  /** Where the library registers its function, if it is only one. */
  #onlyRegistration(): number {
    const [first, second] = [...this.#source.matchAll(/\bredis\s*\.\s*register_function\b/g)];
    return first === undefined || second !== undefined ? 0 : first.index;
  }

  /** In the order of the text, without those that are ignored. */
  #sorted({ isIgnored }: Directives): readonly Finding[] {
    const shown = [...this.#found.values()]
      .filter(({ rule, line }) => !isIgnored(rule, line))
      .sort((a, b) => a.at - b.at);
    const places = new Set(shown.map(({ at, rule }) => `${at} ${rule}`));
    const counts = new Map<string, number>();
    for (const { rule, cause } of shown)
      if (cause !== undefined) counts.set(`${rule} ${cause}`, 1 + (counts.get(`${rule} ${cause}`) ?? 0));
    return shown.flatMap(({ at, cause, ...finding }) => {
      if (SAID_BETTER_BY[finding.rule]?.some((rule) => places.has(`${at} ${rule}`))) return [];
      const key = `${finding.rule} ${cause}`;
      const count = cause === undefined ? 1 : counts.get(key);
      // Of several with one cause, the first one tells of the others.
      counts.delete(key);
      if (count === undefined) return [];
      return [count === 1 ? finding : { ...finding, message: `${finding.message} (as ${count - 1} more)` }];
    });
  }
}

function parse(read: () => Chunk): { readonly chunk?: Chunk; readonly misreadAt?: number } {
  try {
    return { chunk: read() };
  } catch (error) {
    if (error instanceof Misread) return { misreadAt: error.at };
    throw error;
  }
}

/** An error reply without its first word. */
function withoutCode(text: string): string {
  return text.replace(/^ERR (Error registering functions: (ERR )?)?/, '');
}
