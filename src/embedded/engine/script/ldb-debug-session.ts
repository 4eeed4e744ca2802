/**
 * The session between a client and the Lua debugger (LDB), using redis-server's protocol. Each command is answered with
 * an array of lines. The script's own reply follows the line `<endsession>`, and then the connection is closed.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../../base/reply.ts';
import type { InteractiveCommand, Session } from '../../core/client/session.ts';
import { type Outcome, type RunningScript, UnfinishedCommand } from '../../core/command/outcome.ts';
import type { ScriptCommandRunner } from '../../core/run/script-command-runner.ts';
import { Ldb } from '../../scripting/debugger/ldb/ldb.ts';
import { createScriptProgram, type Invocation } from '../../scripting/debugger/program.ts';

/**
 * The debugger stops a script that runs for longer than `busy-reply-threshold` without pausing. If
 * `busy-reply-threshold` is 0, the debugger uses this limit instead.
 */
const DEFAULT_TIME_LIMIT_MS = 5000;

/**
 * Debugs a script on the real data, as SCRIPT DEBUG SYNC does. `begin` throws an ErrorReply if the script can't run.
 */
export function debugInPlace(caller: ScriptCommandRunner, begin: () => Invocation): Outcome {
  const { config, world, client } = caller.ctx;
  let invocation: Invocation;
  try {
    invocation = begin();
  } catch (thrown) {
    if (thrown instanceof ErrorReply) sendEndSession(client);
    throw thrown;
  }
  const program = createScriptProgram(invocation);
  const limitMs = config['busy-reply-threshold'] || DEFAULT_TIME_LIMIT_MS;
  const dialog = new LdbDebugSession(client, new Ldb(program, { host: caller }, limitMs));
  const script = {
    kind: 'script',
    name: program.name,
    startedAtMs: world.monotonicMs(),
    hasWritten: () => caller.hasWritten,
  } as const;
  return dialog.toUnfinishedCommand(script, () => caller.leaveScript());
}

export class LdbDebugSession implements InteractiveCommand {
  readonly #client: Session;
  readonly #ldb: Ldb;
  readonly #queuedCommands: (readonly ByteString[])[] = [];
  #hasStarted = false;
  #hasClientLeft = false;
  #stopMessage: string | undefined;
  #resume: (() => void) | undefined;

  constructor(client: Session, ldb: Ldb) {
    this.#client = client;
    this.#ldb = ldb;
    client.interactiveCommand = this;
  }

  /** Wraps the debugging session as a command that stays unfinished until the script ends. */
  toUnfinishedCommand(script: Omit<RunningScript, 'stop'>, isOver: () => void): UnfinishedCommand {
    const stop = (message: string): void => {
      this.#stopMessage = message;
      this.#wake();
    };
    return new UnfinishedCommand(
      { ...script, stop },
      () => {
        const reply = this.#handleNextCommand();
        if (reply !== undefined) isOver();
        return reply;
      },
      (resume) => {
        this.#resume = resume;
        if (!this.#hasStarted || this.#queuedCommands.length > 0) this.#wake();
      },
    );
  }

  onRequest(args: readonly ByteString[]): void {
    this.#queuedCommands.push(args);
    this.#wake();
  }

  onDisconnect(): void {
    this.#hasClientLeft = true;
    this.#wake();
  }

  #wake(): void {
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }

  /** Executes one debugger command and answers it. Returns the script's reply once the script has finished. */
  #handleNextCommand(): Reply | undefined {
    const ldb = this.#ldb;
    const args = this.#queuedCommands.shift();
    if (this.#stopMessage !== undefined) ldb.terminate(this.#stopMessage);
    else if (this.#hasClientLeft) ldb.finish();
    else if (!this.#hasStarted) ldb.resume();
    else if (args !== undefined) ldb.handle(args);
    this.#hasStarted = true;
    const { reply } = ldb;
    const lines = ldb.takeLines();
    if (reply === undefined) this.#client.peer.push(lines.map(asStatus));
    else sendEndSession(this.#client, lines);
    return reply;
  }
}

/** Converts a line to a status reply, replacing line breaks with spaces. */
const asStatus = (line: string): Status => new Status(bytes(line.replace(/[\r\n]/g, ' ')));

/** Sends the final lines and `<endsession>`. The script's reply follows them. */
export function sendEndSession(client: Session, lines: readonly string[] = []): void {
  client.interactiveCommand = undefined;
  client.peer.push([...lines, '<endsession>'].map(asStatus));
  closeAfterReply(client);
}

/**
 * Arranges for the connection to close once the script's reply has been sent. If the script is part of a transaction,
 * the remaining commands run without the debugger.
 */
export function closeAfterReply(client: Session): void {
  client.scriptDebugMode = undefined;
  client.closesAfterReply = true;
  client.peer.close({ flush: true });
}
