/**
 * Records the actions of scripts that some servers don't allow, such as using a key that is not in KEYS. Each kind of
 * use is recorded once per line. The recorder knows nothing about targets: the code that reads its results decides
 * which targets each use affects.
 */

import type { ByteString } from '../../base/bytes.ts';
import type { Command } from '../../embedded/core/command/command.ts';
import {
  areInSeveralSlots,
  findKeyInOtherSlot,
  hasOnlyFirstArgKey,
  keysOf,
  rulesTriggeredByCall,
  rulesTriggeredByCommand,
  type ScriptCall,
  type TriggeredRule,
} from '../../embedded/portable/triggered-rules.ts';
import type { Probe, ProbePoint } from '../../vm/code/probe.ts';
import { OP, opOf } from '../../vm/code/proto.ts';

/**
 * One distinct way in which a script used a command or its keys, with the first example of it that the recorder saw.
 */
export interface RecordedUse {
  /** The 1-based line. It is 0 for the script call itself, or if the line is unknown. */
  readonly line: number;
  /** The command's name. Undefined for the script call itself. */
  readonly command?: string;
  readonly touched: readonly TriggeredRule[];
  /** The keys that the script was given in `KEYS`. */
  readonly declared: readonly ByteString[];
}

/** A script or function library, with its recorded uses. */
export interface RecordedScript {
  /** The source, with any `#!lua` line blanked out. */
  readonly source: string;
  readonly flags: readonly string[];
  readonly uses: readonly RecordedUse[];
  /** For a library, the functions with these flags that were called. */
  readonly calledFunctions?: readonly string[];
  /** The keys that calls used together, and that must therefore share a hash slot. Calls with the same KEYS form one group. */
  readonly keyGroups: readonly (readonly ByteString[])[];
  /** Whether `keyGroups` is incomplete, because it reached `MAX_GROUPED_KEYS`. */
  readonly hasMoreKeys: boolean;
}

/** The maximum number of keys to keep for each example. */
const MAX_EXAMPLE_KEYS = 8;
/** The maximum number of keys to keep in a script's groups. Each new group rewrites the script's file. */
export const MAX_GROUPED_KEYS = 2000;

/** Returns the first `count` keys. If they share a slot that a later key doesn't, that key replaces the last one. */
export function pickExampleKeys(keys: readonly ByteString[], count: number): readonly ByteString[] {
  const offender = findKeyInOtherSlot(keys);
  const first = keys.slice(0, count);
  return offender === undefined || first.includes(offender) ? first : first.with(-1, offender);
}

/** The recorder's state for one script. */
export interface ScriptUsageState {
  readonly source: ByteString;
  readonly flags: readonly string[];
  readonly uses: Map<string, RecordedUse>;
  readonly calledFunctions: Set<string>;
  /** A bit set of the kinds of call seen so far: no keys, one key, several slots, or several keys in one slot. */
  seenCallKindBits: number;
  /**
   * For each line, the single-key commands that have already run on that line with a key from KEYS. The recorder uses
   * this to skip repeated calls quickly.
   */
  readonly seenPlainCommandsByLine: (ByteString[] | undefined)[];
  readonly keyGroups: Map<string, Set<ByteString>>;
  groupedKeyCount: number;
  hasNewUses: boolean;
}

/** A running script and how it was called. */
export interface RunningCall {
  readonly script: ScriptUsageState;
  readonly call: ScriptCall;
}

export class UsageRecorder implements Probe {
  /** Holds the current line number, which the instrumented code writes. */
  readonly #currentLineCell = new Float64Array(1);
  readonly #scripts = new Map<string, ScriptUsageState>();
  readonly #onNewUse: () => void;
  /** The first key that a call without KEYS has used, which stands in for them. */
  readonly #firstKeys = new WeakMap<ScriptCall, ByteString>();

  /** @param onNewUse called whenever a new kind of use is recorded */
  constructor(onNewUse: () => void = () => undefined) {
    this.#onNewUse = onNewUse;
  }

  before({ proto: { chunk, lines, code }, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    // Code that a script compiles with `loadstring` has no lines in the user's file, so it isn't instrumented.
    const isUsers = chunk.name === '@user_script' || chunk.name === '@user_function';
    // Record the line number again before each call, because a Lua function that computed one of the call's arguments
    // may have overwritten the recorded number.
    const op = opOf(code[pc]!);
    const isCall = op === OP.CALL || op === OP.TAILCALL;
    return (startsLineOrBlock || isCall) && isUsers
      ? `${bindValue(this.#currentLineCell)}[0]=${lines[pc]};`
      : '';
  }

  /** Returns the state for a script with these flags. The same source and flags always give the same object. */
  getScriptState(source: ByteString, flags: readonly string[]): ScriptUsageState {
    const id = `${flags} ${source}`;
    let script = this.#scripts.get(id);
    if (script === undefined)
      this.#scripts.set(
        id,
        (script = {
          source,
          flags,
          uses: new Map(),
          calledFunctions: new Set(),
          seenCallKindBits: 0,
          seenPlainCommandsByLine: [],
          keyGroups: new Map(),
          groupedKeyCount: 0,
          hasNewUses: false,
        }),
      );
    return script;
  }

  // Applications call a few scripts very often, so the methods below recognise a repeated use of one key without
  // allocating memory. That makes them five times as fast.

  /** Records which of a library's functions a call runs. */
  addFunction(library: ScriptUsageState, name: string): void {
    if (library.calledFunctions.has(name)) return;
    library.calledFunctions.add(name);
    library.hasNewUses = true;
    this.#onNewUse();
  }

  /** Records a script call. */
  addCall(script: ScriptUsageState, call: ScriptCall): void {
    const { length } = call.declared;
    if (length > 1) this.#groupKeys(script, call, call.declared);
    const kind = 1 << (length < 2 ? length : areInSeveralSlots(call.declared) ? 2 : 3);
    if ((script.seenCallKindBits & kind) !== 0) return;
    script.seenCallKindBits |= kind;
    this.#addUse(script, call, { line: 0, touched: rulesTriggeredByCall(call) });
  }

  /**
   * Records a command that a script runs.
   * @param command undefined if no command has that name
   * @param line defaults to the line that the instrumented VM is running
   */
  addCommand(
    { script, call }: RunningCall,
    argv: readonly ByteString[],
    command: Command | undefined,
    line: number = this.#currentLineCell[0]!,
  ): void {
    const name = argv[0]!;
    const isPlain = hasOnlyFirstArgKey(command) && call.declared.includes(argv[1]!);
    const seen = isPlain ? (script.seenPlainCommandsByLine[line] ??= []) : undefined;
    if (seen?.includes(name)) return;
    seen?.push(name);
    const keys = keysOf(command, argv);
    if (!isPlain && keys.length > 0) this.#groupKeys(script, call, keys);
    this.#addUse(script, call, {
      line,
      command: name,
      touched: rulesTriggeredByCommand(call, { argv, keys }),
    });
  }

  #groupKeys(script: ScriptUsageState, call: ScriptCall, keys: readonly ByteString[]): void {
    if (script.groupedKeyCount > MAX_GROUPED_KEYS) return;
    const first = call.declared[0] ?? this.#firstKeys.get(call) ?? keys[0]!;
    if (call.declared.length === 0) this.#firstKeys.set(call, first);
    const id = call.declared.join('\0') || first;
    const group = script.keyGroups.get(id) ?? new Set([first]);
    const { size } = group;
    for (const key of keys) group.add(key);
    if (group.size === size) return;
    script.groupedKeyCount += group.size - (script.keyGroups.has(id) ? size : 0);
    script.keyGroups.set(id, group);
    script.hasNewUses = true;
    this.#onNewUse();
  }

  #addUse(script: ScriptUsageState, { declared }: ScriptCall, use: Omit<RecordedUse, 'declared'>): void {
    let kind = `${use.line} ${use.command}`;
    for (const { rule } of use.touched) kind += ` ${rule}`;
    if (script.uses.has(kind)) return;
    const name = use.command === undefined ? {} : { command: use.command.toUpperCase() };
    script.uses.set(kind, { ...use, ...name, declared: pickExampleKeys(declared, MAX_EXAMPLE_KEYS) });
    script.hasNewUses = true;
    this.#onNewUse();
  }

  /**
   * Returns the scripts for which new uses have been recorded since the last `takeUpdatedScripts()`, each with its index among all
   * scripts.
   */
  takeUpdatedScripts(): readonly (readonly [index: number, script: RecordedScript])[] {
    return [...this.#scripts.values()].flatMap((script, index) => {
      if (!script.hasNewUses) return [];
      script.hasNewUses = false;
      const source = Buffer.from(script.source.replace(/^#!.*/, ''), 'latin1').toString();
      const keyGroups = [...script.keyGroups.values()].map((group) => [...group]);
      const hasMoreKeys = script.groupedKeyCount > MAX_GROUPED_KEYS;
      const library = script.calledFunctions.size > 0 && { calledFunctions: [...script.calledFunctions] };
      return [
        [
          index,
          {
            source,
            flags: script.flags,
            uses: [...script.uses.values()],
            keyGroups,
            hasMoreKeys,
            ...library,
          },
        ] as const,
      ];
    });
  }
}
