/**
 * MONITOR: sends each executed command to monitoring clients as a line of text, with its time, database and client
 * address.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { type Reply, Status } from '../../../base/reply.ts';
import { quoteArgument } from '../../../base/split-arguments.ts';
import type { World } from '../../../base/world.ts';
import type { Session } from '../client/session.ts';
import { type Command, FLAGS } from '../command/command.ts';
import { withoutSecrets } from './redaction.ts';

/** The client or script that sent a command. */
interface CommandSender {
  readonly session: Session;
  readonly inScript: boolean;
}

const MICROS_PER_SECOND = 1_000_000;

/** The parts of the engine that Monitors depends on. */
export interface MonitoredEngine {
  readonly world: World;
  readonly executor: { sendPush(session: Session, message: Reply): void };
}

export class Monitors {
  readonly #engine: MonitoredEngine;
  readonly #sessions = new Set<Session>();

  constructor(engine: MonitoredEngine) {
    this.#engine = engine;
  }

  get size(): number {
    return this.#sessions.size;
  }

  add(session: Session): void {
    this.#sessions.add(session);
  }

  delete(session: Session): void {
    this.#sessions.delete(session);
  }

  /** Sends a command to all monitors. As in Redis, admin commands are skipped. */
  broadcastCommand(sender: CommandSender, command: Command, argv: readonly ByteString[]): void {
    if (this.#sessions.size === 0 || (command.mask & FLAGS.admin) !== 0) return;
    const micros = this.#engine.world.nowMicros();
    const seconds = Math.floor(micros / MICROS_PER_SECOND);
    const fraction = String(micros % MICROS_PER_SECOND).padStart(6, '0');
    const args = withoutSecrets(command, argv).map(quoteArgument).join(' ');
    const line = new Status(
      bytes(`${seconds}.${fraction} [${sender.session.db.index} ${addressOf(sender)}] ${args}`),
    );
    for (const session of this.#sessions) this.#engine.executor.sendPush(session, line);
  }
}

/** Returns `lua` for commands called by scripts and functions, and the client's address otherwise. */
function addressOf({ inScript, session }: CommandSender): string {
  if (inScript) return 'lua';
  const { addr } = session.peer.describe();
  return /^[/\\]/.test(addr) ? `unix:${addr.replace(/:0$/, '')}` : addr;
}
