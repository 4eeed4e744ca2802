/**
 * Runs a script to completion in the debugger, and can then go to any step of that run. The result depends only on the
 * input, so a shared link always shows the same thing.
 */
import { type ByteString, fromText, toText } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import { formatReceivedReply } from '../../../embedded/wire/format-reply.ts';
import { typeName } from '../../../vm/index.ts';
import { applyEffects } from '../../debugger/apply-effects.ts';
import type { CallContext } from '../../debugger/call-context.ts';
import type { Direction } from '../../debugger/navigator.ts';
import { openDebugger } from '../../debugger/open-debugger.ts';
import { ScriptDebugger } from '../../debugger/script-debugger.ts';
import type { Command, Dataset, Input, KeyList, ProfileResult, Run, StepState } from '../protocol.ts';
import { buildInitialData } from './initial-data.ts';
import { KeyLister } from './key-lister.ts';
import { profileInput } from './profiler.ts';
import { runObserved, sourceOf } from './request.ts';
import { truncateText } from './truncate.ts';

/** Limits for how much of a run is sent to the page. */
const MAX_COMMANDS = 1000;
const MAX_COMMAND_LENGTH = 20_000;
const MAX_LOG_LINES = 200;
/**
 * The size limit for the script's reply. It is much higher than the other limits, because the visitor can copy the full
 * reply.
 */
const MAX_REPLY_LENGTH = 10_000_000;

/** The data as the setup commands leave it, before the script runs. */
interface InitialData {
  /** The input that the data was built from, as a cache key. */
  readonly cacheKey: string;
  readonly engine: Engine;
  readonly context: CallContext | undefined;
  readonly lister: KeyLister;
  readonly setupErrors: readonly string[];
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
  /** The clients connect as the recorded caller did. */
  readonly context: CallContext | undefined;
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
   * @param onHalted called once the script no longer runs
   */
  async run(input: Input, shouldContinue: () => Promise<boolean>, onHalted?: () => void): Promise<Run> {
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
    onHalted?.();
    const reply = failure ?? (isOpen ? script.reply : script);
    const stepCount = isOpen ? script.step + (reply === undefined ? 0 : 1) : 0;
    if (opened !== undefined) {
      opened.stepCount = stepCount;
      opened.isComplete = opened.script.reply !== undefined;
      opened.script.navigator.lastStep = stepCount;
    }
    return {
      stepCount,
      ...(reply !== undefined && {
        reply: truncateText(formatReceivedReply(reply, input.context?.resp ?? 2), MAX_REPLY_LENGTH),
      }),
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
    const { lister } = this.#initialData as InitialData;
    if (this.#lastRun === undefined)
      return { step: 0, variables: [], commandCount: 0, ...lister.listAtStep() };
    const { script } = this.#lastRun;
    if (step !== this.#currentStep) script.goTo(step);
    const { line } = script;
    const functionName = script.stackFrames[0]?.name;
    return {
      step: this.#currentStep,
      ...(line !== undefined && { line }),
      ...(functionName !== undefined && { functionName: toText(functionName as ByteString) }),
      variables: script
        .variablesOf()
        .filter(({ value }) => typeName(value) !== 'function')
        .map(({ name, text }) => ({ name, text: truncateText(text) })),
      commandCount: script.commandCount,
      ...lister.listAtStep(script.data, script.effects),
    };
  }

  get #currentStep(): number {
    const { script, stepCount = 0 } = this.#lastRun ?? {};
    return script === undefined || script.reply !== undefined ? stepCount : script.step;
  }

  /** Goes to the next execution of any of these lines, wrapping around to the first. Stays where it is if none runs. */
  seekLines(lines: readonly number[]): StepState {
    const start = this.#currentStep;
    const script = this.#setBreakpoints(lines);
    if (script === undefined) return this.goTo(start);
    const isThere = (): boolean => script.navigator.breakpoints.has(script.line ?? 0);
    const advance = (): boolean => {
      while (script.reply === undefined && script.step < script.navigator.lastStep) {
        script.move('on', 'forward');
        if (isThere()) return true;
      }
      return false;
    };
    if (advance()) return this.goTo(script.step);
    script.goTo(1);
    return isThere() || advance() ? this.goTo(script.step) : { ...this.goTo(start), missedLines: lines };
  }

  /** Goes to the next or previous breakpoint or `redis.breakpoint()`, or else to the end or the start of the run. */
  continueTo(lines: readonly number[], direction: Direction): StepState {
    const script = this.#setBreakpoints(lines);
    if (script !== undefined && (direction === 'back' || script.step < script.navigator.lastStep))
      script.move('on', direction);
    return this.goTo(this.#currentStep);
  }

  /** A breakpoint on a line without code applies to the next line that has some. */
  #setBreakpoints(lines: readonly number[]): ScriptDebugger | undefined {
    const script = this.#lastRun?.script;
    script?.navigator.breakpoints.clear();
    for (const line of lines) script?.navigator.breakpoints.set(script.nextCodeLine(line) ?? -1, undefined);
    return script;
  }

  /** Profiles the last run's script on the same data. Returns undefined if that run didn't finish. */
  profile(input: Input): ProfileResult | undefined {
    if (this.#initialData === undefined || this.#lastRun?.isComplete !== true) return undefined;
    return profileInput(this.#initialData.engine, input);
  }

  /**
   * Copies the data at the current step, for the console.
   * @param input provides the data if nothing has run yet
   */
  forkForConsole(input?: Input): ConsoleData {
    const { lister, context, engine: initial } = this.#initialData ?? this.#initialDataFor(input as Input);
    const engine = initial.fork();
    const effects = this.#lastRun?.script.effects ?? [];
    engine.core.executor.runInternalWork(() => void applyEffects(engine.core, effects));
    const written = lister.collectWrittenNames(effects);
    engine.on('effect', (group) => void lister.collectWrittenNames(group, written));
    const startMs = engine.clock.nowMs();
    return {
      engine,
      context,
      listKeys: () => lister.listForConsole(engine, written, engine.clock.nowMs() - startMs),
    };
  }

  /** Returns the data for an input. It is rebuilt only if something that it depends on has changed. */
  #initialDataFor(input: Input): InitialData {
    const { data, server, nowMs, dataset, context, ignoresProjectData } = input;
    const cacheKey = JSON.stringify([data, server, nowMs, dataset, context, ignoresProjectData]);
    if (this.#initialData?.cacheKey === cacheKey) return this.#initialData;
    void this.#initialData?.engine.close();
    const built = buildInitialData(input, dataset ?? (ignoresProjectData ? undefined : this.#dataset));
    this.#initialData = { ...built, cacheKey, context, lister: new KeyLister(built.engine) };
    return this.#initialData;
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
  const source = sourceOf(input);
  const keys = splitArguments(fromText(input.keys));
  const args = splitArguments(fromText(input.args));
  if (keys === undefined) return new ErrorReply('missing closing quote in KEYS');
  if (args === undefined) return new ErrorReply('missing closing quote in ARGV');
  const functionName = isLibrary(source) ? { functionName: fromText(input.functionName) } : undefined;
  try {
    const script = openDebugger(
      engine,
      { source, keys, args, context: input.context, ...functionName },
      print,
    );
    return findRefusal(input, engine) ?? script;
  } catch (thrown) {
    if (thrown instanceof ErrorReply) return thrown;
    throw thrown;
  }
}

/**
 * Returns the error with which the server refuses to start the script, as for a key that the recorded user may not
 * access. The recorded call itself did start, but its script or keys may have been edited since.
 */
function findRefusal(input: Input, engine: Engine): ErrorReply | undefined {
  if (!input.context?.isReadonly && input.context?.user === undefined) return undefined;
  const reply = runObserved(engine, input, () => ({ onCall: () => ({ reply: null }) }));
  return reply instanceof ErrorReply ? reply : undefined;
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
    commandText: truncateText(toText(commandText as ByteString), MAX_COMMAND_LENGTH),
    reply: truncateText(toText(reply as ByteString), MAX_COMMAND_LENGTH),
    ...(effect !== '' && { replicatedAs: truncateText(toText(effect as ByteString)) }),
  }));
}
