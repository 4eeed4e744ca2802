/**
 * ConnectionFaults: half-open connections and lost replies. These are faults of the network between an engine and its
 * clients, so they outlast its restarts and failovers.
 */
import { throwIfMissed } from '../../base/input/missed-fault.ts';
import type { Core } from '../core/core.ts';
import type { LoseReplyOptions } from './fault-option.ts';
import { LostReplies } from './lost-replies.ts';

export class ConnectionFaults {
  /** Counts the calls of `silence`. A direct connection is half-open if this has grown since it connected. */
  silenceCount = 0;
  /** Whether half-open connections stay silent. Otherwise, they break. */
  isSilencing = false;
  lostReplies: LostReplies | undefined;
  readonly #listMasters: () => readonly Core[];
  /** For each half-open connection, the function that breaks it. */
  readonly #breakers = new Set<() => void>();

  constructor(listMasters: () => readonly Core[]) {
    this.#listMasters = listMasters;
  }

  get isActive(): boolean {
    return this.isSilencing || this.lostReplies?.isArmed === true;
  }

  silence(): void {
    this.silenceCount++;
    this.isSilencing = true;
    for (const { clients } of this.#listMasters())
      for (const { peer, isReplica } of clients.sessions.values())
        if (!isReplica && peer.silence !== undefined) this.#breakers.add(peer.silence());
  }

  breakSilentConnections(): void {
    this.isSilencing = false;
    for (const breakConnection of this.#breakers) breakConnection();
    this.#breakers.clear();
  }

  /** @throws Error if a call of `loseReply` has matched no command */
  checkMissed(): void {
    throwIfMissed(this.lostReplies?.disarm() ?? []);
  }

  /** @throws TypeError if no request could match */
  loseReply(options: LoseReplyOptions): void {
    const masters = this.#listMasters();
    this.lostReplies ??= new LostReplies(masters[0]!.commands);
    this.lostReplies.arm(options);
    for (const core of masters) core.replyLoss = this.lostReplies;
  }
}
