/**
 * Handles an editor's requests in the Debug Adapter Protocol (DAP). When the script finishes, it stays paused on its
 * last line so that the user can still step back. One more step forward ends the session.
 */

import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { mapErrorLines } from '../../../embedded/scripting/include/expanded-script.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import type { ForwardedCall } from '../../../script-tools/debugger/forwarded-call.ts';
import {
  type Direction,
  INTERRUPTED,
  STOPPED_AT_BREAKPOINT,
  type StepKind,
  type StopReason,
} from '../../../script-tools/debugger/navigator.ts';
import { readNamedScript } from '../../../script-tools/project/named-script.ts';
import { runTests } from '../../exec/test-run.ts';
import type { DebuggerFrontEnd } from '../application/call-sessions.ts';
import { runDebugged } from '../application/debug-application.ts';
import { Breakpoints, type ScriptWithSource } from '../target/breakpoints.ts';
import { realPath } from '../target/code-line.ts';
import { stepForward } from '../target/move-forward.ts';
import { describeScriptReply } from '../target/script-reply.ts';
import { openTarget, type StartedScript } from '../target/target.ts';
import type { SessionEndReason } from '../terminal/prompt-loop.ts';
import { describeCall } from '../terminal/view.ts';
import { CAPABILITIES, IMMEDIATE_REQUESTS, INTERRUPTION_BY_REQUEST } from './capabilities.ts';
import {
  describePendingBreakpoint,
  describeResolvedBreakpoint,
  type EditorBreakpoint,
} from './editor-breakpoint.ts';
import { Inspector } from './inspector.ts';
import { checkConfiguration, commandLineOf, type LaunchConfiguration } from './launch-configuration.ts';
import type { Request } from './message-stream.ts';
import type { RequestArguments, SourceBreakpoint } from './request.ts';

type ResponseBody = object | undefined;
type RequestHandler = (args: RequestArguments) => ResponseBody | Promise<ResponseBody>;

/** The script that is currently being debugged. */
interface Session extends ScriptWithSource, StartedScript {
  readonly configuration: LaunchConfiguration;
  readonly inspector: Inspector;
}

const THREAD_ID = 1;

/** A command, such as `npm test`, whose scripts are being debugged. */
interface DebuggedProgram {
  readonly argv: readonly string[];
  readonly configuration: LaunchConfiguration;
  readonly abortController: AbortController;
  /** Resolves when the command has exited. */
  exited: Promise<void>;
  /** Resumes the debugged program, which is blocked until its script call returns. */
  resume?: (reason: SessionEndReason) => void;
}

export class Adapter {
  readonly #send: (message: object) => void;
  readonly #breakpoints = new Breakpoints<EditorBreakpoint>();
  #lastBreakpointId = 0;
  /** The IDs of the data breakpoints, in the form that `#applyDataBreakpoints` parses. */
  #dataBreakpointIds: readonly string[] = [];
  #session: Session | undefined;
  #program: DebuggedProgram | undefined;
  readonly #frontEnd: DebuggerFrontEnd = {
    breakpoints: this.#breakpoints,
    beginCall: (call, source) => ({
      print: (text) => this.#print(text, 'stdout'),
      onStopped: (script, reason) => this.#debugCall(call, { script, expanded: source }, reason),
    }),
  };
  /** Whether the script has finished and its reply has been shown. */
  #hasScriptFinished = false;
  #pendingInterruption: 'pause' | 'end' | undefined;
  #currentRun: Promise<void> = Promise.resolve();
  #isScriptRunning = false;
  isDisconnected = false;

  constructor(send: (message: object) => void) {
    this.#send = send;
  }

  /** Resolves when the script has paused or finished. */
  get whenStopped(): Promise<void> {
    return this.#currentRun;
  }

  /**
   * Call this as soon as a request arrives, even if others are queued before it, because some requests interrupt the
   * running script.
   */
  interruptIfNeeded({ command }: Request): void {
    this.#pendingInterruption ??= INTERRUPTION_BY_REQUEST[command];
  }

  /** Sends the response to a request, then starts any action that is reported through events, such as a step. */
  async handle({ seq, command, arguments: given }: Request): Promise<void> {
    const answer = (outcome: object): void =>
      this.#send({ type: 'response', request_seq: seq, command, ...outcome });
    if (!IMMEDIATE_REQUESTS.has(command)) await this.#currentRun;
    if (!this.#isScriptRunning && command in INTERRUPTION_BY_REQUEST) this.#pendingInterruption = undefined;
    try {
      const handler = this.#handlers[command] ?? this.#inspectionHandlers[command];
      if (handler === undefined && !(command in this.#postResponseActions))
        throw new Error(`unsupported request: ${command}`);
      const body = await handler?.((given ?? {}) as RequestArguments);
      answer({ success: true, ...(body !== undefined && { body }) });
    } catch (error) {
      answer({ success: false, message: error instanceof Error ? error.message : String(error) });
      return;
    }
    const move = this.#postResponseActions[command];
    if (move !== undefined && (this.#session ?? this.#program) !== undefined)
      this.#currentRun = Promise.resolve(move());
  }

  async close(): Promise<void> {
    this.#pendingInterruption = 'end';
    await this.#currentRun.catch(() => undefined); // Ignore any error: the transport reports it via `whenStopped`.
    this.#stopProgram();
    await this.#program?.exited;
    await this.#session?.close();
    this.#session = undefined;
  }

  get #requiredSession(): Session {
    if (this.#session === undefined) throw new Error('no script has been launched');
    return this.#session;
  }

  readonly #handlers: Readonly<Record<string, RequestHandler>> = {
    initialize: () => CAPABILITIES,
    launch: (args) => this.#launch(args),
    restart: ({ arguments: configuration }) =>
      this.#launch(configuration ?? this.#requiredSession.configuration),
    setBreakpoints: ({ source, breakpoints = [] }) => this.#setBreakpoints(source?.path ?? '', breakpoints),
    setExceptionBreakpoints: () => undefined,
    dataBreakpointInfo: (args) => this.#dataBreakpointInfo(args),
    setDataBreakpoints: ({ breakpoints = [] }) => {
      this.#dataBreakpointIds = breakpoints.map(({ dataId = '' }) => dataId);
      if (this.#session !== undefined) this.#applyDataBreakpoints(this.#session);
      return { breakpoints: breakpoints.map(() => ({ verified: true })) };
    },
    threads: () => ({ threads: [{ id: THREAD_ID, name: 'script' }] }),
    pause: () => undefined,
    disconnect: () => {
      this.isDisconnected = true;
      return undefined;
    },
  };

  /** Requests that inspect the paused script. */
  readonly #inspectionHandlers: Readonly<Record<string, RequestHandler>> = Object.fromEntries(
    (['stackTrace', 'scopes', 'variables', 'setVariable', 'setExpression', 'evaluate'] as const).map(
      (command) => [
        command,
        (args: RequestArguments): ResponseBody => this.#requiredSession.inspector[command](args),
      ],
    ),
  );

  /**
   * The action for each DAP request that has one, such as a step. It starts only after the response to the request has
   * been sent.
   */
  readonly #postResponseActions: Readonly<Record<string, () => void | Promise<void>>> = {
    launch: () => this.#sendEvent('initialized'),
    configurationDone: () => this.#startScript(),
    continue: () => this.#stepScript('on', 'forward'),
    next: () => this.#stepScript('over', 'forward'),
    stepIn: () => this.#stepScript('into', 'forward'),
    stepOut: () => this.#stepScript('out', 'forward'),
    stepBack: () => this.#stepScript('over', 'back'),
    reverseContinue: () => this.#stepScript('on', 'back'),
    restart: () => this.#startScript(),
    terminate: () => (this.#program === undefined ? this.#sendEvent('terminated') : this.#stopProgram()),
  };

  #sendEvent(event: string, body: object = {}): void {
    this.#send({ type: 'event', event, body });
  }

  /** Prints to the debug console. Lua strings are byte strings, so decode them as UTF-8 first. */
  #print(text: string, category = 'console'): void {
    this.#sendEvent('output', { category, output: `${toText(bytes(text))}\n` });
  }

  /** Loads the current version of the script. If that fails, the running debug session stays open. */
  async #launch(given: LaunchConfiguration): Promise<undefined> {
    const configuration = checkConfiguration(given);
    const argv = commandLineOf(configuration);
    if (argv !== undefined) {
      if (this.#program !== undefined)
        throw new Error('cannot restart a command: stop the session and start a new one');
      this.#program = {
        argv,
        configuration,
        abortController: new AbortController(),
        exited: Promise.resolve(),
      };
      return;
    }
    const { program, keys = [], args = [], data, before, compat } = configuration;
    if (program === undefined)
      throw new Error(
        'the configuration needs "program", the path of a Lua file, or "command", such as npm test',
      );
    const expanded = await readNamedScript(program);
    if (isLibrary(expanded.text) !== (configuration.function !== undefined))
      throw new Error(
        configuration.function === undefined
          ? `${program} is a function library: set "function" in the configuration to the name of the function to call`
          : `${program} is not a function library: remove "function" from the configuration`,
      );
    const opened = await openTarget(
      {
        expanded,
        functionName: configuration.function === undefined ? undefined : fromText(configuration.function),
        keys: keys.map((key) => fromText(`${key}`)),
        args: args.map((arg) => fromText(`${arg}`)),
        ...(data !== undefined && { data }),
        ...(before !== undefined && { before }),
        ...(compat !== undefined && { compat }),
        names: { data: '"data"', before: '"before"' },
      },
      (text) => this.#print(text, 'stdout'),
    );
    await this.#session?.close();
    this.#session = { ...opened, expanded, configuration, inspector: new Inspector(opened.script, expanded) };
    this.#hasScriptFinished = false;
    this.#applyDataBreakpoints(this.#session);
    this.#sendBreakpointUpdates(this.#session);
  }

  #sendBreakpointUpdates(session: Session): void {
    for (const breakpoint of this.#applyBreakpoints(session))
      this.#sendEvent('breakpoint', { reason: 'changed', breakpoint });
  }

  /** Replaces the breakpoints of a file. */
  #setBreakpoints(file: string, given: readonly SourceBreakpoint[]): ResponseBody {
    const path = realPath(file);
    const others = this.#breakpoints.all.filter((each) => realPath(each.file) !== path);
    const wanted = given.map(({ line = 0, condition = '' }) => ({
      ...{ id: ++this.#lastBreakpointId, file, line },
      condition: condition === '' ? undefined : condition,
    }));
    this.#breakpoints.all = [...others, ...wanted];
    this.#frontEnd.onBreakpointsChanged?.();
    const shown =
      this.#session === undefined && this.#program !== undefined
        ? this.#breakpoints.all.map(describePendingBreakpoint)
        : this.#applyBreakpoints(this.#requiredSession);
    return { breakpoints: shown.slice(others.length) };
  }

  /** Applies all breakpoints to the script, and returns them as DAP `Breakpoint` objects. */
  #applyBreakpoints(session: Session): readonly object[] {
    const shown = this.#breakpoints.applyTo(session).map((placed, i) => {
      const wanted = this.#breakpoints.all[i]!;
      const isLater = this.#program !== undefined && 'cause' in placed && placed.cause === 'elsewhere';
      return isLater
        ? describePendingBreakpoint(wanted)
        : describeResolvedBreakpoint(wanted, placed, session.expanded);
    });
    if (session.configuration.noDebug === true) session.script.navigator.breakpoints.clear();
    return shown;
  }

  /** Says whether a variable or an expression can be watched, and returns the ID for its data breakpoint. */
  #dataBreakpointInfo(args: RequestArguments): object {
    const { script, inspector } = this.#requiredSession;
    const { name = '', variablesReference, frameId = 1 } = args;
    const found =
      variablesReference === undefined
        ? { luaExpression: fromText(name), level: frameId - 1 }
        : inspector.findExpression(args);
    const problem =
      found === undefined ? 'it is not a variable' : script.validateExpression(found.luaExpression);
    if (found === undefined || problem !== undefined)
      return { dataId: null, description: `${name} cannot be watched: ${problem}` };
    const description = toText(bytes(found.luaExpression));
    const dataId = `${script.navigator.frameIdAt(found.level)} ${description}`;
    return { dataId, description, accessTypes: ['write'] };
  }

  #applyDataBreakpoints({ script: { navigator } }: ScriptWithSource): void {
    navigator.watches.clear();
    for (const dataId of this.#dataBreakpointIds) {
      const [, scope, expression = ''] = /^(\d+) (.*)$/s.exec(dataId) ?? [];
      navigator.watches.add(fromText(expression), Number(scope));
    }
  }

  /**
   * Starts the debugged program, such as `npm test`, in the background, so that the editor's requests can still be
   * answered.
   */
  #startProgram(program: DebuggedProgram): void {
    const { argv, configuration, abortController } = program;
    const { cwd, script, noDebug } = configuration;
    const options = {
      ...(cwd !== undefined && { cwd }),
      signal: abortController.signal,
      onOutput: (category: string, chunk: Buffer) =>
        this.#sendEvent('output', { category, output: chunk.toString() }),
    };
    const run =
      noDebug === true
        ? runTests(argv, {}, options).then((code) => ({ code, explanation: undefined }))
        : runDebugged(argv, this.#frontEnd, { ...options, script });
    program.exited = run
      .then(({ code, explanation }) => {
        if (explanation !== undefined) this.#print(fromText(explanation));
        this.#sendEvent('exited', { exitCode: code });
      })
      .catch((error: Error) => this.#print(fromText(error.message), 'stderr'))
      .then(() => this.#sendEvent('terminated'));
  }

  #stopProgram(): void {
    this.#program?.resume?.('quit');
    this.#program?.abortController.abort();
  }

  /**
   * Shows a paused script call from the debugged program in the editor. Resolves when the user lets the program
   * continue.
   */
  #debugCall(
    call: ForwardedCall,
    opened: ScriptWithSource,
    reason: StopReason | undefined,
  ): Promise<SessionEndReason> {
    const program = this.#program as DebuggedProgram;
    const { configuration } = program;
    const inspector = new Inspector(opened.script, opened.expanded);
    this.#session = { ...opened, configuration, inspector, close: () => Promise.resolve() };
    this.#hasScriptFinished = false;
    this.#applyDataBreakpoints(this.#session);
    this.#sendBreakpointUpdates(this.#session);
    this.#print(describeCall(call));
    this.#sendStopped(...(reason === undefined ? (['entry'] as const) : toDapStopReason(reason)));
    return new Promise((resolve) => {
      program.resume = (reason) => {
        this.#session = undefined;
        delete program.resume;
        resolve(reason);
      };
    });
  }

  async #startScript(): Promise<void> {
    if (this.#program !== undefined) {
      this.#startProgram(this.#program);
      return;
    }
    const { script, configuration } = this.#requiredSession;
    const { stopOnEntry = false, noDebug = false } = configuration;
    if (stopOnEntry && !noDebug) this.#sendStopped('entry');
    else if (script.navigator.isAtBreakpoint) this.#sendStopped('breakpoint');
    else await this.#stepScript('on', 'forward');
  }

  async #stepScript(move: StepKind, direction: Direction): Promise<void> {
    const { script } = this.#requiredSession;
    const before = script.commandCount;
    this.#isScriptRunning = true;
    const why =
      direction === 'back'
        ? script.move(move, direction)
        : await stepForward(script, move, () => this.#pendingInterruption !== undefined);
    const isEnding = this.#pendingInterruption === 'end';
    this.#isScriptRunning = false;
    this.#pendingInterruption = undefined;
    if (isEnding) return;
    if (direction === 'forward' && !this.#hasScriptFinished)
      for (const { commandText, reply } of script.commandsFrom(before))
        this.#print(`${commandText} => ${reply}`);
    if (script.reply !== undefined) {
      this.#handleScriptEnd(this.#requiredSession);
      return;
    }
    if (direction === 'back') this.#hasScriptFinished = false;
    this.#sendStopped(...toDapStopReason(why));
  }

  /**
   * Handles the end of the script. The first time, shows the reply and pauses on the last line. The second time, ends
   * the session or resumes the debugged program.
   */
  #handleScriptEnd({ script, expanded, configuration }: Session): void {
    const { reply = null } = script;
    const isFinal = this.#hasScriptFinished || configuration.noDebug === true;
    if (!this.#hasScriptFinished) {
      this.#print(describeScriptReply(script));
      if (reply instanceof ErrorReply)
        for (const line of mapErrorLines(reply.text, expanded)) this.#print(fromText(line));
    }
    this.#hasScriptFinished = true;
    if (isFinal && this.#program?.resume !== undefined) {
      this.#program.resume('continue');
      return;
    }
    if (isFinal) {
      this.#sendEvent('exited', { exitCode: reply instanceof ErrorReply ? 1 : 0 });
      this.#sendEvent('terminated');
      return;
    }
    script.goTo(script.step);
    if (reply instanceof ErrorReply) this.#sendStopped('exception', reply.text);
    else this.#sendStopped('pause', 'the script has finished');
  }

  #sendStopped(reason: string, text?: string): void {
    this.#session?.inspector.clearReferences();
    this.#sendEvent('stopped', {
      reason,
      threadId: THREAD_ID,
      allThreadsStopped: true,
      ...(text !== undefined && { text: toText(bytes(text)), description: toText(bytes(text)) }),
    });
  }
}

/** Converts a stop reason to DAP's `reason`, plus a description if the reason alone isn't enough. */
function toDapStopReason(why: StopReason | undefined): readonly [reason: string, text?: string] {
  if (why === undefined) return ['step'];
  const reason = why.kind === 'watch' ? 'data breakpoint' : why.kind;
  return why === INTERRUPTED || why === STOPPED_AT_BREAKPOINT ? [reason] : [reason, why.text];
}
