/**
 * Records script calls with the data that they started from, so that `tidelock fuzz` can replay them. Like a
 * coverage-guided fuzzer, it only keeps a call that takes a new path through its script.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { CompatServer } from '../../compat/compat.ts';
import { type Command, FLAGS } from '../../core/command/command.ts';
import { resolveSubcommand } from '../../core/command/request.ts';
import type { Core } from '../../core/core.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import type { Database } from '../../keyspace/database.ts';
import { elementCount } from '../../keyspace/value/value.ts';
import { keysOf } from '../../portable/triggered-rules.ts';
import { PathProbe } from '../../scripting/coverage/path-probe.ts';
import { memoizeByDirectory } from '../../scripting/coverage/result-directory.ts';
import { withCallOverride } from '../../scripting/host.ts';
import { createCallResolver } from './called-script.ts';
import { type CalledScript, luaScriptRunner, type RunnerOptions } from './lua-script-runner.ts';

/** A key with its DUMP payload. */
export interface StoredKey {
  readonly name: ByteString;
  readonly payload: ByteString;
  readonly expiresAtMs?: number | undefined;
}

/** Everything that decides the outcome of a script or function call. */
export interface ReplayableCall {
  /** The script, or the library of the function. */
  readonly source: ByteString;
  readonly functionName?: ByteString | undefined;
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
  readonly data: readonly StoredKey[];
  readonly nowMs: number;
  readonly random: CalledScript['random']['state'];
  readonly compat?: CompatServer | undefined;
}

export interface RecordedCall extends ReplayableCall {
  /** The hashes of the basic blocks that ran. */
  readonly path: readonly number[];
  /** Set if the database was too large to record. `data` is then only complete for these keys. */
  readonly completelyRecordedKeys?: readonly ByteString[] | undefined;
}

const MAX_CALLS_PER_SCRIPT = 100;
/** Keys that a call doesn't touch are recorded up to this number, because a changed call may touch them. */
const MAX_UNTOUCHED_KEYS = 200;
/** Copying a larger value for every call would slow the tests down, so only a script's first calls may touch one. */
const MAX_RECORDED_ELEMENTS = 500;
const LARGE_VALUE_CALL_LIMIT = 3;

interface ScriptCallHistory {
  callCount: number;
  readonly seenCoveragePaths: Set<string>;
}

/** A call that is running. */
interface CallCapture {
  readonly call: Omit<ReplayableCall, 'data'>;
  readonly history: ScriptCallHistory;
  readonly db: Database;
  readonly touchedKeys: Set<ByteString>;
  /** The former state of each key that the script writes, or undefined if it didn't exist. */
  readonly keysBeforeWrite: Map<ByteString, StoredKey | undefined>;
}

/** Returns the recorder that all engines in this process share, which writes to the given directory. */
export const callRecorderFor = memoizeByDirectory((directory) => {
  let count = 0;
  return new CallRecorder((call) => directory.write(count++, call));
});

export class CallRecorder {
  readonly #callHistoryByScript = new Map<string, ScriptCallHistory>();
  readonly #onCall: (call: RecordedCall) => void;
  readonly #maxUntouchedKeys: number;

  constructor(onCall: (call: RecordedCall) => void, maxOtherKeys = MAX_UNTOUCHED_KEYS) {
    this.#onCall = onCall;
    this.#maxUntouchedKeys = maxOtherKeys;
  }

  scriptRunner(core: Core, options: RunnerOptions = {}): ScriptRunner {
    const read = createCallResolver(core, (source, flags) => ({ source, flags }));
    const probe = new PathProbe();
    let capture: CallCapture | undefined;
    return luaScriptRunner(core, {
      ...options,
      onVmCreated: (vm) => {
        options.onVmCreated?.(vm);
        vm.addProbe(probe);
      },
      interceptCall: (called) => {
        const source = read(called)?.script.source;
        capture = source === undefined ? undefined : this.#beginCapture(core, called, source);
        probe.reset();
        return options.interceptCall?.(called);
      },
      wrapHost: (inner) => {
        const host = options.wrapHost?.(inner) ?? inner;
        return withCallOverride(host, (argv, resp, known) => {
          if (capture !== undefined && !captureCommandKeys(core, capture, argv)) capture = undefined;
          return host.call(argv, resp, known);
        });
      },
      onEnd: () => {
        if (capture !== undefined) this.#endCapture(core, capture, probe.coveredBlocks());
        capture = undefined;
      },
    });
  }

  #beginCapture(
    core: Core,
    { kind, name, scriptArgs, random }: CalledScript,
    source: ByteString,
  ): CallCapture | undefined {
    const id = kind === 'script' ? name : `${name} ${source}`;
    const history = this.#callHistoryByScript.get(id) ?? { callCount: 0, seenCoveragePaths: new Set() };
    this.#callHistoryByScript.set(id, history);
    history.callCount++;
    if (history.seenCoveragePaths.size >= MAX_CALLS_PER_SCRIPT) return undefined;
    const keys = scriptArgs.argv.slice(scriptArgs.firstKeyIndex, scriptArgs.firstArgIndex);
    const call = {
      source,
      functionName: kind === 'function' ? name : undefined,
      keys,
      args: scriptArgs.argv.slice(scriptArgs.firstArgIndex),
      nowMs: core.keyspace.nowMs(),
      random: random.state,
      compat: core.compat.release === undefined ? undefined : core.compat.server,
    };
    return { call, history, db: core.executor.ctx.db, touchedKeys: new Set(), keysBeforeWrite: new Map() };
  }

  #endCapture(
    core: Core,
    { call, history, db, touchedKeys, keysBeforeWrite }: CallCapture,
    path: readonly number[],
  ): void {
    const existed = (key: ByteString): boolean =>
      (keysBeforeWrite.has(key) ? keysBeforeWrite.get(key) : db.peekWithoutDeleting(key)) !== undefined;
    // A script may take the same path whether its keys exist or not.
    const id = `${path} ${[...touchedKeys].some(existed)}`;
    if (history.seenCoveragePaths.has(id)) return;
    history.seenCoveragePaths.add(id);
    const isWhole = db.size <= this.#maxUntouchedKeys;
    const known = new Set([...touchedKeys, ...call.keys]);
    const names = isWhole ? new Set([...known, ...db.keys(() => true)]) : known;
    const data = [...names].flatMap(
      (key) => (keysBeforeWrite.has(key) ? keysBeforeWrite.get(key) : dumpKey(core, db, key)) ?? [],
    );
    this.#onCall({ ...call, data, path, completelyRecordedKeys: isWhole ? undefined : [...known] });
  }
}

/** Saves the keys that a command is about to change. Returns false if the call can't be recorded. */
function captureCommandKeys(
  core: Core,
  { history, db, touchedKeys, keysBeforeWrite }: CallCapture,
  argv: readonly ByteString[],
): boolean {
  const command = core.commands.find(argv[0] as ByteString);
  const isWrite = isWriteCommand(command, argv);
  for (const key of keysOf(command, argv)) {
    touchedKeys.add(key);
    if (!isWrite || keysBeforeWrite.has(key)) continue;
    const value = db.peekWithoutDeleting(key);
    if (
      history.callCount > LARGE_VALUE_CALL_LIMIT &&
      typeof value === 'object' &&
      elementCount(value) > MAX_RECORDED_ELEMENTS
    )
      return false;
    keysBeforeWrite.set(key, dumpKey(core, db, key));
  }
  return true;
}

export function isWriteCommand(command: Command | undefined, argv: readonly ByteString[]): boolean {
  return (((command && resolveSubcommand(command, argv))?.mask ?? 0) & FLAGS.write) !== 0;
}

/** Copies a key without touching its access time, or expiring it. */
export function dumpKey({ serializer }: Core, db: Database, name: ByteString): StoredKey | undefined {
  const value = db.peekWithoutDeleting(name);
  if (value === undefined || serializer === undefined) return undefined;
  return { name, payload: serializer.dump(value), expiresAtMs: db.expiryOf(name) };
}
