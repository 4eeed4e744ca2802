/**
 * Implements FAILOVER, which swaps the roles of this engine and a replica without losing writes. Writes are paused
 * until the replica has caught up. Unlike redis-server, it then makes sure that the replica hasn't skipped any.
 */
import { ErrorReply } from '../../../base/reply.ts';
import type { Timer } from '../../../base/world.ts';
import type { Core } from '../../core/core.ts';
import type { FailoverOptions, ServerAddress } from '../../core/port/replication.ts';
import type { ReplicaInfo } from '../state/info.ts';
import { countSkippedWrites } from './skipped-writes.ts';

const NO_FAILOVER_IN_PROGRESS = new ErrorReply('ERR No failover in progress.');
const FAILOVER_IN_PROGRESS = new ErrorReply('ERR FAILOVER already in progress.');
const INVALID_ON_REPLICA = new ErrorReply('ERR FAILOVER is not valid when server is a replica.');
const NO_REPLICAS = new ErrorReply('ERR FAILOVER requires connected replicas.');
const FORCE_NEEDS_OPTIONS = new ErrorReply(
  'ERR FAILOVER with force option requires both a timeout and target HOST and IP.',
);
const NO_SUCH_REPLICA = new ErrorReply('ERR FAILOVER target HOST and PORT is not a replica.');
const TARGET_NOT_ONLINE = new ErrorReply('ERR FAILOVER target replica is not online.');

/** The longest write pause, used if FAILOVER has no timeout. */
const MAX_PAUSE_MS = 2 ** 31 - 1;

/** The parts of the master that Failover needs in order to demote it. */
export interface DemotableMaster {
  readonly core: Core;
  readonly isReplica: boolean;
  readonly offset: number;
  readonly replicas: readonly ReplicaInfo[];
  /** Returns the replica at this address, if it runs in this process. */
  findLocalReplica(address: ServerAddress): Core | undefined;
  /** Asks the replicas for their offsets. */
  requestAcknowledgements(): void;
  /**
   * Promotes the replica at `to`, and makes this server a replica of the new master. `answered` is called with whether
   * the promotion was accepted.
   */
  swapRolesWith(to: ServerAddress, answered: (hasAgreed: boolean) => void): void;
  /** Becomes a master again, because the failover was aborted. */
  promote(): void;
}

export class Failover {
  /** The value of `master_failover_state` in INFO. */
  state: 'no-failover' | 'waiting-for-sync' | 'failover-in-progress' = 'no-failover';
  readonly #node: DemotableMaster;
  #target: ServerAddress | undefined;
  #isForced = false;
  #timeoutTimer: Timer | undefined;
  /** Defined while a replica is being asked for its skipped writes. */
  #inquiry: AbortController | undefined;

  constructor(node: DemotableMaster) {
    this.#node = node;
  }

  /** @throws ErrorReply if a failover isn't possible */
  start({ target, timeoutMs, isForced }: FailoverOptions): void {
    const { core, replicas } = this.#node;
    if (this.state !== 'no-failover') throw FAILOVER_IN_PROGRESS;
    if (this.#node.isReplica) throw INVALID_ON_REPLICA;
    if (replicas.length === 0) throw NO_REPLICAS;
    if (isForced && (timeoutMs === 0 || target === undefined)) throw FORCE_NEEDS_OPTIONS;
    if (target !== undefined) {
      const replica = replicas.find(({ address }) => isSameAddress(address, target));
      if (replica === undefined) throw NO_SUCH_REPLICA;
      if (replica.state !== 'online') throw TARGET_NOT_ONLINE;
    }
    this.#target = target;
    this.#isForced = isForced;
    this.state = 'waiting-for-sync';
    core.clients.startPause('failover', {
      timeoutMs: timeoutMs === 0 ? MAX_PAUSE_MS : timeoutMs,
      mode: 'write',
    });
    if (timeoutMs > 0) this.#timeoutTimer = core.world.setTimer(() => this.#onTimeout(), timeoutMs);
    core.world.defer(() => {
      this.#node.requestAcknowledgements();
      this.promoteIfCaughtUp();
    });
  }

  /**
   * Starts promoting a suitable replica if one has caught up with this master. Called each time a replica acknowledges
   * its offset.
   */
  promoteIfCaughtUp(): void {
    if (this.state !== 'waiting-for-sync' || this.#inquiry !== undefined) return;
    const { replicas, offset } = this.#node;
    const ready = replicas.find(
      (replica) =>
        replica.state === 'online' &&
        replica.offset >= offset &&
        (this.#target === undefined || isSameAddress(replica.address, this.#target)),
    );
    if (ready === undefined) return;
    const local = this.#node.findLocalReplica(ready.address);
    if (this.#isForced) this.#swapRolesWith(ready.address);
    else if (local !== undefined) this.#promoteUnlessSkipped(ready.address, local.stats.unexpectedErrors);
    else void this.#inquire(ready.address);
  }

  async #inquire(address: ServerAddress): Promise<void> {
    const { core, offset } = this.#node;
    const { signal } = (this.#inquiry = new AbortController());
    const answer = await countSkippedWrites(core.config, address, signal).catch((error: Error) => error);
    if (signal.aborted) return;
    this.#inquiry = undefined;
    if (answer instanceof Error)
      this.#refuse(
        address,
        `could not be asked whether it has skipped writes (${answer.message}). Let masteruser run INFO on it`,
      );
    else if (offset !== this.#node.offset) this.promoteIfCaughtUp();
    else this.#promoteUnlessSkipped(address, answer);
  }

  #promoteUnlessSkipped(address: ServerAddress, skippedCount: number): void {
    if (skippedCount === 0) this.#swapRolesWith(address);
    else
      this.#refuse(
        address,
        `has skipped writes, which would be lost (unexpected_error_replies:${skippedCount}). Its log names the commands. Use a server that supports them. If it has had a full resync since, run CONFIG RESETSTAT on it`,
      );
  }

  #refuse({ host, port }: ServerAddress, problem: string): void {
    const advice = `To promote it anyway, run FAILOVER TO ${host} ${port} FORCE TIMEOUT 10000`;
    this.#node.core.log.write('warning', `Aborting failover: ${host}:${port} ${problem}. ${advice}`);
    this.#finish();
  }

  /** Closes any connection to a replica. */
  stopInquiry(): void {
    this.#inquiry?.abort();
    this.#inquiry = undefined;
  }

  /** Aborts the failover, as FAILOVER ABORT does. @throws ErrorReply if none is in progress */
  abort(reason: string): void {
    if (this.state === 'no-failover') throw NO_FAILOVER_IN_PROGRESS;
    this.#node.core.log.write('notice', `Aborting failover: ${reason}`);
    if (this.state === 'failover-in-progress') this.#node.promote();
    this.#finish();
  }

  /** Gives up waiting for a replica, because a sentinel in this process has demoted the master meanwhile. */
  onDemoted(): void {
    if (this.state === 'waiting-for-sync') this.abort('This server has become a replica');
  }

  #onTimeout(): void {
    if (this.state !== 'waiting-for-sync') return;
    if (this.#isForced && this.#target !== undefined) this.#swapRolesWith(this.#target);
    else this.abort('Replica never caught up before timeout');
  }

  #swapRolesWith(address: ServerAddress): void {
    this.state = 'failover-in-progress';
    this.#node.swapRolesWith(address, (hasAgreed) => {
      if (this.state !== 'failover-in-progress') return;
      if (hasAgreed) this.#finish();
      else this.abort('Failover target rejected psync request');
    });
  }

  #finish(): void {
    this.state = 'no-failover';
    this.#timeoutTimer?.cancel();
    this.stopInquiry();
    this.#node.core.clients.endPause('failover');
  }
}

function isSameAddress(a: ServerAddress, b: ServerAddress): boolean {
  return a.host === b.host && a.port === b.port;
}
