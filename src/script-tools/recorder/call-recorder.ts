/**
 * Records script calls with the data that they started from, so that `tidelock fuzz` can replay them. Like a
 * coverage-guided fuzzer, it only keeps a call that shows something new: a path through its script, a way in which a line
 * fails, or a script whose keys it uses.
 *
 * A call behind a fence is recorded without the fence, so that only the user's own keys and arguments are changed.
 */
import type { ByteString } from '../../base/bytes.ts';
import { removeGuard, splitGuardOperands } from '../../base/fence/fenced-script.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { type Command, FLAGS } from '../../embedded/core/command/command.ts';
import { resolveSubcommand } from '../../embedded/core/command/request.ts';
import type { Core } from '../../embedded/core/core.ts';
import { createCallResolver } from '../../embedded/engine/script/called-script.ts';
import type { CalledScript, ScriptObserver } from '../../embedded/engine/script/observer.ts';
import type { Database } from '../../embedded/keyspace/database.ts';
import { elementCount } from '../../embedded/keyspace/value/value.ts';
import { keysOf } from '../../embedded/portable/triggered-rules.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { LuaError } from '../../vm/index.ts';
import { Random } from '../../vm/stdlib/random.ts';
import { errorKindOf } from './error-kind.ts';
import { PathProbe } from './path-probe.ts';
import { RecentCalls } from './recent-calls.ts';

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
  /** The line of the error that ended the call, whether or not it was raised on purpose. 0 if the script doesn't compile. */
  readonly errorLine?: number | undefined;
  /** Tells that error from others on the same line. */
  readonly errorKind?: string | undefined;
  /** Set if a value was too large to copy before the call changed it. `data` then contains the changed value. */
  readonly isInexact?: true | undefined;
  /** The calls before this one that used its keys, oldest first. */
  readonly earlierCalls?: readonly EarlierCall[];
}

/** A call with only the keys that it used. Its source is in the script's first `RecordedCall`. */
export interface EarlierCall extends Omit<ReplayableCall, 'source'> {
  readonly sourceSha1: ByteString;
  readonly completelyRecordedKeys: readonly ByteString[];
}

const MAX_CALLS_PER_SCRIPT = 100;
/** Keys that a call doesn't touch are recorded up to this number, because a changed call may touch them. */
const MAX_UNTOUCHED_KEYS = 200;
/** Copying a larger value for every call would slow the tests down, so only the first calls that write to one do so. */
const MAX_RECORDED_ELEMENTS = 500;
const MAX_RECORDED_STRING_LENGTH = 100_000;
const LARGE_VALUE_CALL_LIMIT = 3;
/** Remembering a call as an earlier one copies the keys that it reads, so a load test only pays for its first calls. */
const MAX_REMEMBERED_CALLS = 1000;

interface ScriptCallHistory {
  readonly sourceSha1: ByteString;
  callCount: number;
  /** The numbers of the calls that have copied a large value. */
  readonly largeValueCalls: Set<number>;
  readonly seenCoveragePaths: Set<string>;
  readonly seenErrorLines: Set<number>;
  /** Has a limit of its own, so that errors with ever new messages can't crowd out those of other lines. */
  readonly seenErrorKinds: Set<string>;
  /** The scripts and functions whose keys a recorded call has used. */
  readonly seenEarlierScripts: Set<string>;
}

/** A call that is running. */
interface CallCapture {
  readonly call: Omit<ReplayableCall, 'data'>;
  readonly history: ScriptCallHistory;
  readonly db: Database;
  readonly touchedKeys: Set<ByteString>;
  /** The former state of each key that the script writes, or undefined if it didn't exist. */
  readonly keysBeforeWrite: Map<ByteString, StoredKey | undefined>;
  /** Whether it wrote to a value that was too large to copy. */
  isIncomplete: boolean;
  /** The number of keys that a fence's guard has yet to read before the user's script starts. */
  pendingGuardReads: number;
  /** The value that the guard expects in those keys. */
  readonly fencingToken: ByteString | undefined;
}

interface CallEnd {
  readonly path: readonly number[];
  readonly error: LuaError | undefined;
  readonly recent: RecentCalls<EarlierCall>;
}

export class CallRecorder {
  readonly #callHistoryByScript = new Map<string, ScriptCallHistory>();
  readonly #rejectedSources = new Set<ByteString>();
  readonly #onCall: (call: RecordedCall) => void;
  readonly #maxUntouchedKeys: number;

  constructor(onCall: (call: RecordedCall) => void, maxUntouchedKeys = MAX_UNTOUCHED_KEYS) {
    this.#onCall = onCall;
    this.#maxUntouchedKeys = maxUntouchedKeys;
  }

  /** @param onGuardRead called after each command of a fence's guard, all of which precede the user's script */
  observe(core: Core, onGuardRead?: () => void): ScriptObserver {
    const read = createCallResolver(core, (source, flags) => ({ source, flags }));
    const probe = new PathProbe();
    const recentByDb = new Map<Database, RecentCalls<EarlierCall>>();
    let capture: CallCapture | undefined;
    return {
      onVmCreated: (vm) => vm.addProbe(probe),
      onCompileError: (source) => this.#recordCompileError(source),
      onCall: (called) => {
        const source = read(called)?.script.source;
        capture = source === undefined ? undefined : this.#beginCapture(core, called, source);
        probe.reset();
        return undefined;
      },
      wrapCommand: (argv, run) => {
        if (capture !== undefined && capture.pendingGuardReads > 0) {
          const stored = run();
          capture.pendingGuardReads--;
          // If the guard rejects the token, the script never starts.
          if (stored !== capture.fencingToken) capture = undefined;
          onGuardRead?.();
          return stored;
        }
        if (capture !== undefined) captureCommandKeys(core, capture, argv);
        return run();
      },
      onEnd: (outcome) => {
        if (capture === undefined) return;
        const recent = recentByDb.get(capture.db) ?? new RecentCalls();
        recentByDb.set(capture.db, recent);
        const error = outcome instanceof LuaError ? outcome : undefined;
        this.#endCapture(core, capture, { path: probe.coveredBlocks(), error, recent });
        capture = undefined;
      },
    };
  }

  #recordCompileError(source: ByteString): void {
    if (this.#rejectedSources.has(source)) return;
    this.#rejectedSources.add(source);
    this.#onCall({
      source: removeGuard(source),
      keys: [],
      args: [],
      data: [],
      nowMs: 0,
      random: new Random().state,
      path: [],
      errorLine: 0,
    });
  }

  #beginCapture(
    core: Core,
    { kind, name, scriptArgs, random }: CalledScript,
    received: ByteString,
  ): CallCapture {
    const source = removeGuard(received);
    const id = kind === 'script' ? name : `${name} ${source}`;
    const history = this.#callHistoryByScript.get(id) ?? {
      sourceSha1: sha1Hex(source),
      callCount: 0,
      largeValueCalls: new Set(),
      seenCoveragePaths: new Set(),
      seenErrorLines: new Set(),
      seenErrorKinds: new Set(),
      seenEarlierScripts: new Set(),
    };
    this.#callHistoryByScript.set(id, history);
    history.callCount++;
    const { argv, firstKeyIndex, firstArgIndex } = scriptArgs;
    const operands = { keys: argv.slice(firstKeyIndex, firstArgIndex), args: argv.slice(firstArgIndex) };
    const fenced = source === received ? undefined : splitGuardOperands(operands);
    const { keys, args } = fenced ?? operands;
    const call = {
      source,
      functionName: kind === 'function' ? name : undefined,
      keys,
      args,
      nowMs: core.keyspace.nowMs(),
      random: random.state,
      compat: core.compat.release === undefined ? undefined : core.compat.server,
    };
    const { db } = core.executor.ctx;
    return {
      call,
      history,
      db,
      touchedKeys: new Set(),
      keysBeforeWrite: new Map(),
      isIncomplete: false,
      pendingGuardReads: fenced?.tokenKeyCount ?? 0,
      fencingToken: fenced?.token,
    };
  }

  #endCapture(core: Core, capture: CallCapture, { path, error, recent }: CallEnd): void {
    const [errorLine, errorKind] = [error?.position?.line, error && errorKindOf(error)];
    const { call, history, db, touchedKeys, keysBeforeWrite, isIncomplete } = capture;
    const copyKeys = (keys: Iterable<ByteString>): readonly StoredKey[] =>
      [...keys].flatMap(
        (key) => (keysBeforeWrite.has(key) ? keysBeforeWrite.get(key) : dumpKey(core, db, key)) ?? [],
      );
    const existing = [...touchedKeys].filter(
      (key) =>
        (keysBeforeWrite.has(key) ? keysBeforeWrite.get(key) : db.peekWithoutDeleting(key)) !== undefined,
    );
    const earlierCalls = recent.leadingTo(existing);
    const news = [
      // A failure is kept even if its data is inexact, because it is the surest sign of a bug.
      errorLine !== undefined && addIfNew(history.seenErrorLines, errorLine),
      errorLine !== undefined && addIfNew(history.seenErrorKinds, `${errorLine} ${errorKind}`),
      // A script may take the same path whether its keys exist or not.
      addIfNew(history.seenCoveragePaths, `${path} ${existing.length > 0} ${errorLine} ${isIncomplete}`),
      ...(isIncomplete ? [] : earlierCalls).map(({ sourceSha1, functionName }) =>
        addIfNew(history.seenEarlierScripts, `${sourceSha1} ${functionName}`),
      ),
    ];
    if (news.includes(true)) {
      const isWhole = db.size <= this.#maxUntouchedKeys;
      const known = new Set([...touchedKeys, ...call.keys]);
      const data = copyKeys(isWhole ? new Set([...known, ...db.keys(() => true)]) : known);
      const completelyRecordedKeys = isWhole ? undefined : [...known];
      const isInexact = isIncomplete || undefined;
      this.#onCall({
        ...call,
        data,
        path,
        completelyRecordedKeys,
        errorLine,
        errorKind,
        earlierCalls,
        isInexact,
      });
    }
    const isCheap = history.callCount <= MAX_REMEMBERED_CALLS && touchedKeys.size <= MAX_UNTOUCHED_KEYS;
    if (isIncomplete || !isCheap || existing.some((key) => isLarge(db, key))) return;
    const { source: _, ...rest } = call;
    recent.add({
      ...rest,
      sourceSha1: history.sourceSha1,
      data: copyKeys(existing),
      completelyRecordedKeys: [...touchedKeys],
    });
  }
}

/** Adds an item to a set of limited size, and returns whether it was added. */
function addIfNew<Item>(seen: Set<Item>, item: Item): boolean {
  if (seen.has(item) || seen.size >= MAX_CALLS_PER_SCRIPT) return false;
  seen.add(item);
  return true;
}

function isLarge(db: Database, key: ByteString): boolean {
  const value = db.peekWithoutDeleting(key);
  if (typeof value === 'string') return value.length > MAX_RECORDED_STRING_LENGTH;
  return typeof value === 'object' && elementCount(value) > MAX_RECORDED_ELEMENTS;
}

/** Saves the keys that a command is about to change. */
function captureCommandKeys(core: Core, capture: CallCapture, argv: readonly ByteString[]): void {
  const { history, db, touchedKeys, keysBeforeWrite } = capture;
  const command = core.commands.find(argv[0]!);
  const isWrite = isWriteCommand(command, argv);
  for (const key of keysOf(command, argv)) {
    touchedKeys.add(key);
    if (!isWrite || keysBeforeWrite.has(key)) continue;
    const { callCount, largeValueCalls } = history;
    const isLargeValue = isLarge(db, key);
    if (isLargeValue && largeValueCalls.size < LARGE_VALUE_CALL_LIMIT) largeValueCalls.add(callCount);
    if (isLargeValue && !largeValueCalls.has(callCount)) capture.isIncomplete = true;
    else keysBeforeWrite.set(key, dumpKey(core, db, key));
  }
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
