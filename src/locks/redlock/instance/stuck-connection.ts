/**
 * Notices that a client seems to be on a former master: its server is a replica, or its connection is open but silent. The locks
 * stay on that client, so this only decides what errors and the warning say, and when the option `failoverClient` is tried.
 */
import type { Host } from '../../../base/host/host.ts';
import type { World } from '../../../base/world.ts';
import { isReadOnlyError, isTimeoutError } from '../../../client/classify-error.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import type { HealthSample } from './server-progress.ts';

/** Longer than a stall that a default lock survives, and shorter than the default `waitMs`. */
const LASTING_SILENCE_MS = 7_500;
const GENERAL_REMEDY = 'Connect it to the current master';
const OPTION_ADVICE =
  "If your locked work doesn't use this Redis, the option failoverClient lets the locks move by themselves";

interface Silence {
  /** On a cluster, a record stands for a node, whose silence the replies of other nodes would hide. */
  readonly record: string;
  readonly sinceMs: number;
  /** The last call that has timed out, while it is unanswered. */
  waiting: HealthSample | undefined;
  timedOutAtMs: number;
}

export interface StuckOptions {
  readonly world: World;
  readonly host: Host;
  /** Whether the user could set `failoverClient`, and hasn't. */
  readonly suggestsFailoverClient?: boolean;
}

export class StuckConnection {
  readonly #instance: InternalInstance;
  readonly #options: StuckOptions;
  #isOnReplica = false;
  #silence: Silence | undefined;

  constructor(instance: InternalInstance, options: StuckOptions) {
    this.#instance = instance;
    this.#options = options;
  }

  /** Returns the problem and its remedy, or undefined if the connection doesn't seem to be stuck. */
  describe(): string | undefined {
    const { name, remedies } = this.#instance;
    const isSilent = remedies !== undefined && this.#measureSilenceMs() >= LASTING_SILENCE_MS;
    if (!this.#isOnReplica && !isSilent) return undefined;
    const [evidence, remedy = GENERAL_REMEDY] = this.#isOnReplica
      ? ['it is connected to a replica', remedies?.replica]
      : [
          'its connection is open, but gets no replies. If Redis itself is healthy, the connection is dead',
          remedies?.silence,
        ];
    const sentences = [`The client for ${name} seems to be on a former master: ${evidence}`, remedy];
    return [...sentences, ...(remedies && this.#options.suggestsFailoverClient ? [OPTION_ADVICE] : [])].join(
      '. ',
    );
  }

  /** Call it when a call has gone unanswered for the instance timeout. */
  onLateReply(call: HealthSample): void {
    this.#noteTimeout(call.record, call);
  }

  /** @param provesMaster whether a replica would have refused the call */
  onReply(call: HealthSample, error: Error | undefined, provesMaster: boolean): void {
    if (this.#silence?.waiting === call) this.#silence.waiting = undefined;
    if (error !== undefined && isTimeoutError(error)) {
      this.#noteTimeout(call.record, undefined);
      return;
    }
    if (this.#silence?.record === call.record) this.#silence = undefined;
    if (error === undefined) this.#isOnReplica &&= !provesMaster;
    else if (isReadOnlyError(error)) {
      this.#isOnReplica = true;
      this.#warn();
      this.#instance.leaveReplica?.(this.#options.world.monotonicMs());
    }
  }

  onReconnect(): void {
    this.#isOnReplica = false;
    this.#silence = undefined;
  }

  #noteTimeout(record: string, waiting: HealthSample | undefined): void {
    const nowMs = this.#options.world.monotonicMs();
    // Nobody may ask about the earlier record again, in which case its silence would never end.
    if (
      this.#silence === undefined ||
      (this.#silence.record !== record && this.#silence.waiting === undefined)
    )
      this.#silence = { record, sinceMs: nowMs, waiting, timedOutAtMs: nowMs };
    else if (this.#silence.record === record) {
      this.#silence.waiting ??= waiting;
      this.#silence.timedOutAtMs = nowMs;
    }
    this.#warn();
    this.#instance.watchSilence?.(() => this.#measureSilenceMs());
  }

  /** A client that knows of an outage reconnects by itself, so its silence doesn't count. */
  #measureSilenceMs(): number {
    const [silence, instance] = [this.#silence, this.#instance];
    if (
      silence === undefined ||
      instance.isReconnecting?.() ||
      instance.isClosed?.() ||
      instance.connectionError?.()
    )
      return 0;
    const nowMs = this.#options.world.monotonicMs();
    if (silence.waiting !== undefined) return nowMs - silence.sinceMs;
    // The client's own timeouts only show silence for as long as they keep coming.
    return nowMs - silence.timedOutAtMs < LASTING_SILENCE_MS ? silence.timedOutAtMs - silence.sinceMs : 0;
  }

  #warn(): void {
    const problem = this.#instance.remedies && this.describe();
    if (problem !== undefined) this.#options.host.warnOnce('TIDELOCK_FORMER_MASTER', `${problem}.`);
  }
}
