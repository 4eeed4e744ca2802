/**
 * Reconstructs the Lua call stack, for `error` with a level. Recording every call would slow all of them down, so the
 * stack is derived from V8's stack trace on demand:
 * - In generated code, each call site starts a new line (compile/code-writer.ts), so a JS frame's line number identifies the
 *   site.
 * - Calls from builtins are recognised by the names of the JS methods that make them.
 * - V8 only shows that an interpreted call exists. Their sites are kept in a linked list.
 *
 * An `xpcall` handler runs after the failed calls have left V8's stack, so those are captured when the error is raised.
 * A level has no position if the JS engine exposes no stack trace, if it lies beyond a trampolined tail call in plain
 * mode, or if it lies beyond a generator that runs on a separate stack (`FreshStackCall`).
 */
import { OP, opOf, type Proto } from '../code/proto.ts';

/** The location of a call instruction. */
interface CallLocation {
  readonly proto: Proto;
  readonly pc: number;
}

/**
 * One level of the Lua call stack: a call site in Lua code, or undefined for a builtin or a frame that a tail call
 * replaced.
 */
type StackLevel<Site> = Site | undefined;

/** The JS methods through which builtins call Lua values. Each such frame stands for a builtin's stack level. */
const BUILTIN_FRAME_NAMES = new Set(['fromBuiltin', 'pairFromBuiltin', 'generatorFromBuiltin', 'guarded']);
/**
 * The names of the JS methods that call an `xpcall` handler. While the handler runs, Lua expects the calls that failed
 * to still be on the stack below it.
 */
const HANDLER_FRAME_NAMES = new Set(['asHandler', 'generatorAsHandler']);
/**
 * The name of the JS function that creates the errors for failed Lua operations. An error created anywhere else was
 * raised by a builtin, and that builtin takes up one level of the Lua stack.
 */
const ERROR_FACTORY_FRAME_NAME = 'errorAt';
/** The JS methods that execute a trampolined tail call, after the calling function has returned. */
const TRAMPOLINE_FRAME_NAMES = new Set(['finish', 'restarted']);
/** The name of the interpreter's main function. */
const INTERPRETER_FRAME_NAME = 'interpret';
/** The JS methods at the bottom of a Lua call stack. Frames beyond them belong to the host or another coroutine. */
const STACK_BOTTOM_FRAME_NAMES = new Set(['fromOutside', 'advance']);
/**
 * The JS method that runs a generator as part of its caller's Lua stack. It calls `advance`, which in this case doesn't
 * mark the bottom of the Lua stack.
 */
const CONTINUATION_FRAME_NAME = 'runToEnd';

/** The number of JS frames to capture on the first attempt. One level of the Lua stack takes one to six JS frames. */
const INITIAL_FRAME_COUNT = 10;
const MAX_CAPTURED_JS_FRAMES = 200_000;
/** Number of JS frames captured for each error inside an `xpcall`. */
const MAX_ERROR_FRAMES = 300;

/** Line number of the first call site in generated code. Line 1 holds the declarations. */
const FIRST_SITE_LINE = 2;

/** A node in the linked list of interpreted calls, innermost first. */
export interface InterpretedCall {
  readonly site: CallLocation;
  readonly outerCall: InterpretedCall | undefined;
}

const SCRIPT_NAME_PREFIX = 'tidelock-lua-';
const INITIAL_SWEEP_THRESHOLD = 256;

/** Maps the script name and line of generated code to call sites. Entries for garbage-collected code are swept. */
export class ChunkRegistry<Site extends CallLocation> {
  readonly #chunks = new Map<string, WeakRef<readonly Site[]>>();
  #nextChunkId = 0;
  #sweepThreshold = INITIAL_SWEEP_THRESHOLD;

  /** Returns a unique script name for generated code in which each of `sites` starts a new line, in order. */
  register(sites: readonly Site[]): string {
    if (this.#chunks.size >= this.#sweepThreshold) this.#sweep();
    const name = `${SCRIPT_NAME_PREFIX}${this.#nextChunkId++}`;
    this.#chunks.set(name, new WeakRef(sites));
    return name;
  }

  /** The call site of a JS frame, or undefined if the frame isn't generated code. */
  siteOf(frame: NodeJS.CallSite): Site | undefined {
    const name = frame.getScriptNameOrSourceURL();
    if (name === undefined || name === null || !name.startsWith(SCRIPT_NAME_PREFIX)) return undefined;
    return this.#chunks.get(name)?.deref()?.[(frame.getLineNumber() ?? 0) - FIRST_SITE_LINE];
  }

  #sweep(): void {
    for (const [name, sites] of this.#chunks) if (sites.deref() === undefined) this.#chunks.delete(name);
    this.#sweepThreshold = Math.max(INITIAL_SWEEP_THRESHOLD, 2 * this.#chunks.size);
  }
}

/**
 * The JS stack captured when an error was raised. Its frames are materialised on demand, because that is the slow part.
 */
export class CapturedErrorStack {
  readonly #holder: StackHolder = {};
  /** The innermost interpreted call at the time of the error. */
  readonly innermostInterpretedCall: InterpretedCall | undefined;

  /** @param isWhole whether to capture the whole stack rather than only the innermost few calls */
  constructor(isWhole: boolean, innermostInterpretedCall: InterpretedCall | undefined) {
    this.innermostInterpretedCall = innermostInterpretedCall;
    captureStack(this.#holder, isWhole ? MAX_ERROR_FRAMES : INITIAL_FRAME_COUNT, CapturedErrorStack);
  }

  get frames(): readonly NodeJS.CallSite[] {
    return framesOf(this.#holder);
  }
}

/**
 * The Lua stack underneath a running `xpcall` handler: the stack of the code that failed, and a link to the outer
 * handler's stack if that code was itself inside a handler.
 */
export interface HandledError {
  readonly stack: CapturedErrorStack | undefined;
  readonly outerError: HandledError | undefined;
}

/** The parts of the VM's state that are needed to reconstruct its call stack. */
interface StackState<Site extends CallLocation> {
  readonly chunks: ChunkRegistry<Site>;
  /**
   * While an `xpcall` handler is running, this is the stack of the code whose error it is handling. If handlers are
   * nested, it belongs to the innermost one. Undefined if no handler is running.
   */
  readonly handledError: HandledError | undefined;
  readonly recorder: { readonly innermostInterpretedCall: InterpretedCall | undefined };
}

/** The call site at a stack level, like `lua_getstack`. Level 1 is the caller of the running builtin. */
export function siteOfLevel<Site extends CallLocation>(
  running: StackState<Site>,
  level: number,
): StackLevel<Site> {
  for (let limit = INITIAL_FRAME_COUNT; ; limit *= 8) {
    const frames = stackFrames(limit);
    const levels = new LevelCollector(running);
    const end = levels.addFrames(frames, level, running.handledError);
    if (levels.levels.length >= level) return levels.levels[level - 1];
    if (end === 'over' || frames.length < limit || limit >= MAX_CAPTURED_JS_FRAMES) return undefined;
  }
}

/** Converts JS frames to Lua stack levels, innermost first. */
class LevelCollector<Site extends CallLocation> {
  readonly #chunks: ChunkRegistry<Site>;
  /** The interpreted call that the next interpreter frame corresponds to. */
  #nextInterpretedCall: InterpretedCall | undefined;
  readonly levels: StackLevel<Site>[] = [];
  /**
   * Whether the last level added was a builtin or a Lua function. It starts as 'builtin', because a builtin such as
   * `error` is asking for the stack.
   */
  #lastLevelKind: 'builtin' | 'lua' = 'builtin';

  constructor({ chunks, recorder }: StackState<Site>) {
    this.#chunks = chunks;
    this.#nextInterpretedCall = recorder.innermostInterpretedCall;
  }

  /** Adds frames until there are `max` levels. Returns `over` if it reaches the bottom of the Lua stack first. */
  addFrames(
    frames: readonly NodeJS.CallSite[],
    max: number,
    handled: HandledError | undefined,
  ): 'over' | 'more' {
    for (let i = 0; i < frames.length; i++) {
      if (this.levels.length >= max) return 'more';
      const frame = frames[i]!;
      const name = frame.getFunctionName() ?? '';
      if (HANDLER_FRAME_NAMES.has(name)) {
        const failed = handled?.stack;
        if (failed === undefined) this.#addLevelWithoutSite('builtin');
        else {
          this.#nextInterpretedCall = failed.innermostInterpretedCall;
          this.#beginErrorFrames(failed.frames);
          return this.addFrames(failed.frames, max, handled?.outerError);
        }
      } else if (!this.#addFrame(frame, name) && !hasLuaFramesBelow(frames[i + 1])) return 'over';
    }
    return 'more';
  }

  /**
   * Prepares to add the frames of the code that raised an error. If a builtin raised it, that builtin counts as a stack
   * level too.
   */
  #beginErrorFrames(frames: readonly NodeJS.CallSite[]): void {
    const first = frames.findIndex(
      (frame) =>
        frame.getFunctionName() === INTERPRETER_FRAME_NAME || this.#chunks.siteOf(frame) !== undefined,
    );
    const raisers = first < 0 ? frames : frames.slice(0, first);
    if (raisers.some((frame) => frame.getFunctionName() === ERROR_FACTORY_FRAME_NAME))
      this.#lastLevelKind = 'builtin';
    else this.#addLevelWithoutSite('builtin');
  }

  /** Adds a frame. Returns false at the bottom of the Lua stack. */
  #addFrame(frame: NodeJS.CallSite, name: string): boolean {
    const site = name === INTERPRETER_FRAME_NAME ? this.#nextInterpreted() : this.#chunks.siteOf(frame);
    if (site !== undefined) this.#addLuaLevel(site);
    else {
      if (STACK_BOTTOM_FRAME_NAMES.has(name)) return false;
      if (BUILTIN_FRAME_NAMES.has(name)) this.#addLevelWithoutSite('builtin');
      else if (TRAMPOLINE_FRAME_NAMES.has(name)) this.#addLevelWithoutSite('lua');
    }
    return true;
  }

  #nextInterpreted(): StackLevel<Site> {
    const call = this.#nextInterpretedCall;
    this.#nextInterpretedCall = call?.outerCall;
    return call?.site as StackLevel<Site>;
  }

  /**
   * Adds the level for a Lua function. A function that made a tail call is still on V8's stack, but gets no position,
   * because C Lua would have discarded its frame.
   */
  #addLuaLevel(site: Site): void {
    const isLost = this.#lastLevelKind === 'lua' && opOf(site.proto.code[site.pc]!) === OP.TAILCALL;
    this.levels.push(isLost ? undefined : site);
    this.#lastLevelKind = 'lua';
  }

  #addLevelWithoutSite(kind: 'builtin' | 'lua'): void {
    this.levels.push(undefined);
    this.#lastLevelKind = kind;
  }
}

/**
 * Whether a JS frame that normally marks the bottom of the Lua stack has more Lua frames below it. `outerError` is the next
 * JS frame; if it wasn't captured, we assume that there are more.
 */
function hasLuaFramesBelow(below: NodeJS.CallSite | undefined): boolean {
  return below === undefined || below.getFunctionName() === CONTINUATION_FRAME_NAME;
}

interface StackHolder {
  stack?: unknown;
}

/** Returns up to `limit` frames of the JS stack, innermost first. */
function stackFrames(limit: number): readonly NodeJS.CallSite[] {
  const holder: StackHolder = {};
  captureStack(holder, limit, stackFrames);
  return framesOf(holder);
}

/**
 * Captures the JS stack, omitting the function `outerError` and its callees. V8 only builds the frames when `stack` is read.
 */
function captureStack(holder: StackHolder, limit: number, below: unknown): void {
  const { stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = limit;
    Error.captureStackTrace(holder, below as () => unknown);
  } catch {
    // Capturing fails if `Error` is frozen. The levels of the Lua stack then have no source position.
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function framesOf(holder: StackHolder): readonly NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  try {
    Error.prepareStackTrace = (_error, frames) => frames;
    const { stack } = holder;
    return Array.isArray(stack) ? (stack as NodeJS.CallSite[]) : [];
  } catch {
    return [];
  } finally {
    if (prepareStackTrace === undefined) Reflect.deleteProperty(Error, 'prepareStackTrace');
    else Error.prepareStackTrace = prepareStackTrace;
  }
}
