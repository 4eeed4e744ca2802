/** LostReplies: the replies that a test wants to lose, and the rules by which a request matches one of them. */

import { type ByteString, fromText } from '../../base/bytes.ts';
import { checkBoolean } from '../../base/input/option-value.ts';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { Session } from '../core/client/session.ts';
import type { Command } from '../core/command/command.ts';
import type { CommandTable } from '../core/command/command-table.ts';
import { keyPositions } from '../core/command/key-spec.ts';
import { resolveSubcommand } from '../core/command/request.ts';
import type { LostReplyError, ReplyLoss } from '../core/port/reply-loss.ts';
import type { LoseReplyOptions } from './fault-option.ts';

const OPTION_NAMES = optionNames<LoseReplyOptions>({ command: true, key: true, reset: true });
const SCRIPT_COMMANDS: ReadonlySet<string> = new Set(['eval', 'eval_ro', 'fcall', 'fcall_ro']);

export class LostReplies implements ReplyLoss {
  readonly #commands: CommandTable;
  readonly #armed = new Set<LoseReplyOptions>();
  /** The requests of each open transaction. They run in EXEC, so that is the reply to lose. */
  readonly #queuedRequests = new WeakMap<Session, (readonly ByteString[])[]>();

  constructor(commands: CommandTable) {
    this.#commands = commands;
  }

  get isArmed(): boolean {
    return this.#armed.size > 0;
  }

  /** @throws TypeError if no request could match */
  arm(options: LoseReplyOptions): void {
    checkOptions(options, OPTION_NAMES, { ownerName: 'loseReply' });
    const { command, key, reset = false } = options ?? {};
    checkBoolean('reset', reset);
    const given = [command, key].filter((each) => each !== undefined);
    if (given.length === 0 || given.some((each) => typeof each !== 'string'))
      throw new TypeError("loseReply needs a command or a key, as a string: loseReply({ command: 'INCR' })");
    if (command !== undefined && this.#commands.find(fromText(command)) === undefined)
      throw new TypeError(
        `loseReply can't match the unknown command '${command}': pass a name such as 'INCR'`,
      );
    this.#armed.add({ ...options });
  }

  /** Forgets the replies that are still to be lost, and describes each of them. */
  disarm(): readonly string[] {
    const descriptions = [...this.#armed].map(
      (options) =>
        `loseReply(${JSON.stringify(options)}) matched no command, so no reply was lost. Check the name and the key. For a command inside a script, pass 'EVAL'.`,
    );
    this.#armed.clear();
    return descriptions;
  }

  intercept(session: Session, argv: readonly ByteString[], reply: Reply): LostReplyError | undefined {
    const queued = this.#queuedRequests.get(session) ?? [];
    if (session.transaction !== undefined) {
      queued.push([...argv]);
      this.#queuedRequests.set(session, queued);
      return undefined;
    }
    this.#queuedRequests.delete(session);
    // After an error such as NOSCRIPT or MOVED, the command hasn't run yet.
    if (reply instanceof ErrorReply) return undefined;
    const executed = Array.isArray(reply) ? [...queued, argv] : [argv];
    const match = [...this.#armed].find((options) => executed.some((each) => this.#matches(options, each)));
    if (match === undefined) return undefined;
    this.#armed.delete(match);
    const message = 'read ECONNRESET: the command has run, but loseReply() has dropped its reply';
    return Object.assign(new Error(message), { code: 'ECONNRESET' }, match.reset ? { isReset: true } : {});
  }

  interceptScript(session: Session, argv: readonly ByteString[], reply: Reply): Error | undefined {
    return SCRIPT_COMMANDS.has(normalizeName(argv[0]!)) ? this.intercept(session, argv, reply) : undefined;
  }

  #matches({ command, key }: LoseReplyOptions, argv: readonly ByteString[]): boolean {
    const found = this.#commands.find(argv[0]!);
    if (found === undefined) return false;
    if (command !== undefined && normalizeName(command) !== normalizeName(argv[0]!)) return false;
    return key === undefined || listKeys(found, argv).includes(fromText(key));
  }
}

function normalizeName(name: string): string {
  return name.toLowerCase().replace('evalsha', 'eval');
}

function listKeys(found: Command, argv: readonly ByteString[]): readonly ByteString[] {
  const command = found.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
  return keyPositions(command?.keys ?? [], argv)?.map((position) => argv[position]!) ?? [];
}
