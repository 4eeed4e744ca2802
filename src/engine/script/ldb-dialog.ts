/**
 * LdbDialog: the conversation of a client with the debugger of its script, as redis-server has it: each command is answered
 * with an array of lines, and the script's own reply follows the line `<endsession>`. Then the connection is closed.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../base/reply.ts';
import type { Dialog, Session } from '../../core/client/session.ts';
import { type Outcome, type RunningScript, UnfinishedCommand } from '../../core/command/outcome.ts';
import type { ScriptCaller } from '../../core/run/script-caller.ts';
import { Ldb } from '../../script/debugger/ldb/ldb.ts';
import { type Invocation, scriptProgram } from '../../script/debugger/program.ts';

/** A script without a stop for longer than `busy-reply-threshold` is stopped; this is the limit where that is 0. */
const DEFAULT_LIMIT_MS = 5000;

/** Debugs a script on the data themselves. `begin` throws an ErrorReply if the script cannot run. */
export function debugHere(caller: ScriptCaller, begin: () => Invocation): Outcome {
  const { config, world, client } = caller.ctx;
  let invocation: Invocation;
  try {
    invocation = begin();
  } catch (thrown) {
    if (thrown instanceof ErrorReply) endSession(client);
    throw thrown;
  }
  const program = scriptProgram(invocation);
  const limitMs = config['busy-reply-threshold'] || DEFAULT_LIMIT_MS;
  const dialog = new LdbDialog(client, new Ldb(program, { host: caller }, limitMs));
  const script = {
    kind: 'script',
    name: program.name,
    startedMs: world.monotonicMs(),
    hasWritten: () => caller.hasWritten,
  } as const;
  return dialog.command(script, () => caller.leave());
}

export class LdbDialog implements Dialog {
  readonly #client: Session;
  readonly #ldb: Ldb;
  readonly #inbox: (readonly ByteString[])[] = [];
  #isBegun = false;
  #isAlone = false;
  #ending: string | undefined;
  #resume: (() => void) | undefined;

  constructor(client: Session, ldb: Ldb) {
    this.#client = client;
    this.#ldb = ldb;
    client.dialog = this;
  }

  /** The command that the conversation is a part of. */
  command(script: Omit<RunningScript, 'stop'>, isOver: () => void): UnfinishedCommand {
    const stop = (message: string): void => {
      this.#ending = message;
      this.#wake();
    };
    return new UnfinishedCommand(
      { ...script, stop },
      () => {
        const reply = this.#exchange();
        if (reply !== undefined) isOver();
        return reply;
      },
      (resume) => {
        this.#resume = resume;
        if (!this.#isBegun || this.#inbox.length > 0) this.#wake();
      },
    );
  }

  hear(words: readonly ByteString[]): void {
    this.#inbox.push(words);
    this.#wake();
  }

  left(): void {
    this.#isAlone = true;
    this.#wake();
  }

  #wake(): void {
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }

  /** Carries out a command of the client, and answers it. Returns the reply of the script when that is over. */
  #exchange(): Reply | undefined {
    const ldb = this.#ldb;
    const words = this.#inbox.shift();
    if (this.#ending !== undefined) ldb.end(this.#ending);
    else if (this.#isAlone) ldb.finish();
    else if (!this.#isBegun) ldb.goOn();
    else if (words !== undefined) ldb.handle(words);
    this.#isBegun = true;
    const { reply } = ldb;
    const lines = ldb.takeLines();
    if (reply === undefined) this.#client.peer.push(lines.map(asStatus));
    else endSession(this.#client, lines);
    return reply;
  }
}

/** Each line break becomes a space. */
const asStatus = (line: string): Status => new Status(bytes(line.replace(/[\r\n]/g, ' ')));

/** The last lines; the reply of the script follows them. */
export function endSession(client: Session, lines: readonly string[] = []): void {
  client.dialog = undefined;
  client.peer.push([...lines, '<endsession>'].map(asStatus));
  endDebugging(client);
}

/** The client gets the reply of the script, and nothing after it. The rest of a transaction runs without a debugger. */
export function endDebugging(client: Session): void {
  client.debugging = undefined;
  client.hasLastReply = true;
  client.peer.close({ flush: true });
}
