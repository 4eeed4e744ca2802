/**
 * Runs a script to completion in the debugger, and can then go to any step of that run. The result depends only on the
 * input, so a shared link always shows the same thing.
 */
import { type ByteString, fromText, toBuffer, toText } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import type { CompatServer } from '../../../embedded/compat/compat.ts';
import type { Effect } from '../../../embedded/core/command/effect.ts';
import { keysWrittenBy } from '../../../embedded/core/command/written-key.ts';
import { Engine } from '../../../embedded/engine/engine.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import { formatReply, toResp2Reply } from '../../../embedded/wire/format-reply.ts';
import { applyEffects } from '../../debugger/apply-effects.ts';
import { EngineDebugDataset } from '../../debugger/engine-debug-dataset.ts';
import { openDebugger } from '../../debugger/open-debugger.ts';
import { ScriptDebugger } from '../../debugger/script-debugger.ts';
import type { Command, Dataset, Input, Key, KeyList, ProfileResult, Run, StepState } from '../protocol.ts';
import { compareKey, pickChangedFirst } from './difference.ts';
import { type Extent, type KeySnapshot, type ReadOnlyCaller, readKey } from './key-reader.ts';
import { profileInput } from './profiler.ts';

/** Limits for how much of a run is sent to the page. */
const MAX_COMMANDS = 1000;
const MAX_KEYS = 100;
const MAX_LOG_LINES = 200;
const MAX_TEXT_LENGTH = 2000;
/**
 * The size limit for the script's reply. It is much higher than the other limits, because the visitor can copy the full
 * reply.
 */
const MAX_REPLY_LENGTH = 10_000_000;

/** The data as the setup commands leave it, before the script runs. `snapshotsByKey` caches the keys that have been read. */
interface InitialData {
  /** The input that the data was built from, as a cache key. */
  readonly cacheKey: string;
  readonly engine: Engine;
  readonly callReadOnly: ReadOnlyCaller;
  readonly keyNames: readonly ByteString[];
  readonly setupErrors: readonly string[];
  readonly snapshotsByKey: Map<`${Extent} ${string}`, KeySnapshot | undefined>;
}

/** A script that has been run, and its number of steps. The end of the script counts as a step. */
interface RecordedRun {
  readonly script: ScriptDebugger;
  stepCount: number;
  /** Whether the script ran to completion. */
  isComplete: boolean;
}

/** The console's copy of the data. */
export interface ConsoleData {
  /** An engine with a manual clock. */
  readonly engine: Engine;
  /** Lists the engine's keys, compared with their state before the script. */
  listKeys(): KeyList;
}

export class ScriptWorkbench {
  #dataset: Dataset | undefined;
  #initialData: InitialData | undefined;
  #lastRun: RecordedRun | undefined;

  /** Sets the data that all later runs start with. */
  loadDataset(dataset: Dataset): void {
    this.#dataset = dataset;
    void this.#initialData?.engine.close();
    this.#initialData = undefined;
  }

  /**
   * Runs a script in short time slices, so that the worker can handle messages in between.
   *
   * @param shouldContinue called after each slice; if it resolves to false, the script is paused at its current line
   */
  async run(input: Input, shouldContinue: () => Promise<boolean>): Promise<Run> {
    const data = this.#initialDataFor(input);
    const printed: string[] = [];
    const script = openInDebugger(input, data.engine, (text) => {
      if (printed.length < MAX_LOG_LINES) printed.push(truncateText(toText(text as ByteString)));
    });
    const isOpen = script instanceof ScriptDebugger;
    const opened = isOpen ? { script, stepCount: 0, isComplete: false } : undefined;
    this.#lastRun = opened;
    let failure: ErrorReply | undefined;
    const stopMessage = isOpen
      ? await runToEnd(script, shouldContinue).catch((error: Error) => {
          // The run rejects if a command needs something that browsers lack, such as a socket.
          failure = new ErrorReply(`ERR ${error.message}`);
          return undefined;
        })
      : undefined;
    const reply = failure ?? (isOpen ? script.reply : script);
    const stepCount = isOpen ? script.step + (reply === undefined ? 0 : 1) : 0;
    if (opened !== undefined) {
      opened.stepCount = stepCount;
      opened.isComplete = opened.script.reply !== undefined;
    }
    return {
      stepCount,
      ...(reply !== undefined && { reply: formatTruncatedReply(reply) }),
      isError: reply instanceof ErrorReply,
      isLibrary: isLibrary(fromText(input.script)),
      ...(stopMessage !== undefined && { stopMessage }),
      commands: isOpen ? listCalledCommands(script) : [],
      commandCount: isOpen ? script.commandCount : 0,
      printed,
      setupErrors: data.setupErrors,
    };
  }

  /** Goes to a step of the run, and returns the variables and data at that step. */
  goTo(step: number): StepState {
    if (this.#lastRun === undefined)
      return { step: 0, variables: [], commandCount: 0, ...this.#listKeys(undefined) };
    const { script, stepCount } = this.#lastRun;
    const now = script.reply === undefined ? script.step : stepCount;
    if (step !== now) script.goTo(step);
    const { line } = script;
    const functionName = script.stackFrames[0]?.name;
    return {
      step: line === undefined ? stepCount : script.step,
      ...(line !== undefined && { line }),
      ...(functionName !== undefined && { functionName: toText(functionName as ByteString) }),
      variables: script
        .variablesOf()
        .filter(({ text }) => !text.startsWith('"function@'))
        .map(({ name, text }) => ({ name, text: truncateText(text) })),
      commandCount: script.commandCount,
      ...this.#listKeys(script),
    };
  }

  /** Goes to the next execution of a line, wrapping around to the first. */
  seekLine(line: number): StepState {
    const { script, stepCount = 0, isComplete = false } = this.#lastRun ?? {};
    const wanted = script?.nextCodeLine(line);
    // Don't search in a script that didn't finish: it might loop forever without reaching the line.
    if (script === undefined || wanted === undefined || !isComplete) return this.goTo(stepCount);
    const { breakpoints } = script.navigator;
    breakpoints.set(wanted, undefined);
    script.move('on', 'forward');
    if (script.reply !== undefined) {
      script.goTo(1);
      if (script.line !== wanted) script.move('on', 'forward');
    }
    breakpoints.clear();
    return this.goTo(script.reply === undefined ? script.step : stepCount);
  }

  /** Profiles the last run's script on the same data. Returns undefined if that run didn't finish. */
  profile(input: Input): ProfileResult | undefined {
    if (this.#initialData === undefined || this.#lastRun?.isComplete !== true) return undefined;
    return profileInput(this.#initialData.engine, input);
  }

  /** Copies the data at the current step, for the console. */
  forkForConsole(): ConsoleData {
    const data = this.#initialData as InitialData;
    const engine = data.engine.fork();
    const effects = this.#lastRun?.script.effects ?? [];
    engine.core.executor.runInternalWork(() => void applyEffects(engine.core, effects));
    const written = collectWrittenKeys(effects, data);
    engine.on('effect', (group) => {
      for (const key of collectWrittenKeys(group, data)) written.add(key);
    });
    const startMs = engine.clock.nowMs();
    return { engine, listKeys: () => listConsoleKeys(data, engine, written, engine.clock.nowMs() - startMs) };
  }

  /** Lists the keys, including the changes that the script has made up to the current step. */
  #listKeys(script: ScriptDebugger | undefined): KeyList {
    const data = this.#initialData as InitialData;
    const written = collectWrittenKeys(script?.effects ?? [], data);
    const read: ReadOnlyCaller =
      script === undefined
        ? data.callReadOnly
        : (...argv) => toResp2Reply(script.runReadOnlyCommand(argv.flat() as ByteString[]));
    return listKeys(data, read, written, (name, extent) => {
      const before = readInitialKey(data, name, extent);
      return [before, extent === 'preview' ? before : readKey(read, name, extent)];
    });
  }

  /** Returns the data for an input. It is rebuilt only if the setup commands, the server or the time have changed. */
  #initialDataFor({ data, server, nowMs, dataset }: Input): InitialData {
    const cacheKey = JSON.stringify([data, server, nowMs, dataset]);
    if (this.#initialData?.cacheKey === cacheKey) return this.#initialData;
    void this.#initialData?.engine.close();
    const engine = new Engine({
      clock: 'manual',
      startMs: nowMs,
      ...(server !== '' && { compat: server as CompatServer }),
    });
    // The page's clients have no loopback address, and its build leaves out the `config` option.
    engine.core.config['enable-debug-command'] = 'yes';
    const setupErrors = [
      ...restoreDataset(engine, dataset ?? this.#dataset),
      ...runSetupCommands(engine, data),
    ];
    const callReadOnly = createReader(engine);
    const keyNames = callReadOnly('KEYS', '*') as readonly ByteString[];
    this.#initialData = { cacheKey, engine, setupErrors, callReadOnly, keyNames, snapshotsByKey: new Map() };
    return this.#initialData;
  }
}

/** Reads from a copy of the engine, so that the reads don't show up in its statistics or in MONITOR. */
function createReader(engine: Engine): ReadOnlyCaller {
  const { host } = new EngineDebugDataset(engine, { mode: { readonly: true } }, () => {});
  return (...argv) => toResp2Reply(host.call(argv.flat() as ByteString[], 2));
}

/** Lists up to {@link MAX_KEYS} keys by name. If there are more, written keys take priority. */
function listKeys(
  data: InitialData,
  read: ReadOnlyCaller,
  written: ReadonlySet<ByteString>,
  versionsOf: (
    name: ByteString,
    extent: Extent,
  ) => readonly [before: KeySnapshot | undefined, now: KeySnapshot | undefined],
): KeyList {
  const initial = new Set(data.keyNames);
  const names = [...new Set([...initial, ...(read('KEYS', '*') as readonly ByteString[])])].sort();
  const chosen = pickChangedFirst(
    names.map((name) => ({ name, change: written.has(name) || !initial.has(name) || undefined })),
    MAX_KEYS,
  );
  const keys = chosen.flatMap(
    ({ name, change }): Key | [] =>
      compareKey(truncateText(toText(name)), ...versionsOf(name, change ? 'whole' : 'preview')) ?? [],
  );
  return { keys, hiddenKeyCount: names.length - chosen.length };
}

/**
 * Lists the console's keys. TTLs are rounded up to whole seconds, and a key isn't marked as changed just because its
 * TTL has counted down.
 */
function listConsoleKeys(
  data: InitialData,
  engine: Engine,
  written: ReadonlySet<ByteString>,
  elapsedMs: number,
): KeyList {
  const read = createReader(engine);
  const aged = (key: KeySnapshot | undefined, byMs: number): KeySnapshot | undefined =>
    key?.ttlMs === undefined ? key : { ...key, ttlMs: Math.ceil((key.ttlMs - byMs) / 1000) * 1000 };
  return listKeys(data, read, written, (name, extent) => {
    const before = aged(readInitialKey(data, name, extent), elapsedMs);
    if (extent === 'whole') return [before, aged(readKey(read, name, extent), 0)];
    return [before, read('EXISTS', name) === 0 ? undefined : before];
  });
}

/** Returns an error message if the data can't be restored, as on a Server that is older than the data. */
function restoreDataset(engine: Engine, dataset: Dataset | undefined): readonly string[] {
  if (dataset === undefined) return [];
  const buffer = (text: string): Buffer => toBuffer(text as ByteString);
  try {
    for (const { name, payload, ttlMs } of dataset.keys)
      engine.call('RESTORE', buffer(name), ttlMs, buffer(payload));
    engine.call('FUNCTION', 'RESTORE', buffer(dataset.functions));
    return [];
  } catch (error) {
    return [`The initial data couldn't be loaded: ${(error as Error).message}`];
  }
}

/** Runs the setup commands, one per line, and returns the error messages. Lines that start with # are comments. */
function runSetupCommands(engine: Engine, text: string): readonly string[] {
  const errors: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const message = runSetupLine(engine, line);
    if (message !== undefined) errors.push(`line ${index + 1}: ${message}`);
  }
  // DISCARD only succeeds inside a transaction.
  if (runSetupLine(engine, 'DISCARD') === undefined)
    errors.push("MULTI has no EXEC, so the commands after it didn't run.");
  for (const [index, { size }] of engine.core.keyspace.databases.entries())
    if (index > 0 && size > 0)
      errors.push(
        `Setup wrote to database ${index}, but the script starts in database 0, and Data only shows that one.`,
      );
  return errors;
}

function runSetupLine(engine: Engine, line: string): string | undefined {
  const [name, ...args] = splitArguments(fromText(line)) ?? [];
  if (name === undefined) return 'missing closing quote';
  try {
    engine.call(name, ...args.map(toBuffer));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Opens the script in the debugger, paused before its first line. Returns an error if it can't start, such as a syntax
 * error.
 */
function openInDebugger(
  input: Input,
  engine: Engine,
  print: (text: string) => void,
): ScriptDebugger | ErrorReply {
  const source = fromText(input.script);
  const keys = splitArguments(fromText(input.keys));
  const args = splitArguments(fromText(input.args));
  if (keys === undefined) return new ErrorReply('missing closing quote in KEYS');
  if (args === undefined) return new ErrorReply('missing closing quote in ARGV');
  const functionName = isLibrary(source) ? { functionName: fromText(input.functionName) } : undefined;
  try {
    return openDebugger(engine, { source, keys, args, ...functionName }, print);
  } catch (thrown) {
    if (thrown instanceof ErrorReply) return thrown;
    throw thrown;
  }
}

/** Runs the script to completion. If it is stopped early, returns a message that says why. */
async function runToEnd(
  script: ScriptDebugger,
  shouldContinue: () => Promise<boolean>,
): Promise<string | undefined> {
  // Moving to a step number ignores breakpoints, so moving to step Infinity runs the script to its end.
  const slices = script.runForwardInSlices(Number.POSITIVE_INFINITY);
  let slice = slices.next();
  while (slice.done !== true) {
    if (!(await shouldContinue())) return 'You stopped the script here.';
    slice = slices.next();
  }
  return (
    slice.value && 'The script was paused here because it ran for too long. It may contain an infinite loop.'
  );
}

function listCalledCommands(script: ScriptDebugger): readonly Command[] {
  return script.commandsUpTo(MAX_COMMANDS).map(({ commandText, reply, effect, ...others }) => ({
    ...others,
    commandText: truncateText(toText(commandText as ByteString)),
    reply: truncateText(toText(reply as ByteString)),
    ...(effect !== '' && { replicatedAs: truncateText(toText(effect as ByteString)) }),
  }));
}

/**
 * Returns the keys that these effects write. A command without key arguments, such as FLUSHALL, counts as writing every
 * key.
 */
function collectWrittenKeys(effects: readonly Effect[], { engine, keyNames }: InitialData): Set<ByteString> {
  const written = new Set<ByteString>();
  for (const { argv } of effects) {
    const keys = keysWrittenBy(engine.core.commands, argv);
    for (const key of keys === 'any' ? keyNames : keys) written.add(key);
  }
  return written;
}

/** Reads a key as it was before the script ran, and caches the result. */
function readInitialKey(
  { snapshotsByKey, callReadOnly }: InitialData,
  name: ByteString,
  extent: Extent,
): KeySnapshot | undefined {
  const id = `${extent} ${name}` as const;
  if (!snapshotsByKey.has(id)) snapshotsByKey.set(id, readKey(callReadOnly, name, extent));
  return snapshotsByKey.get(id);
}

function truncateText(text: string): string {
  return text.length <= MAX_TEXT_LENGTH ? text : `${text.slice(0, MAX_TEXT_LENGTH)}…`;
}

function formatTruncatedReply(reply: Reply): string {
  try {
    const text = formatReply(toResp2Reply(reply), { raw: false }).trimEnd();
    return text.length <= MAX_REPLY_LENGTH ? text : `${text.slice(0, MAX_REPLY_LENGTH)}…`;
  } catch (error) {
    return `The page can't show this reply: ${(error as Error).message}.`;
  }
}
