/** Reads the records of all instances when one can't vote, and applies the steps of core/recovery-plan.ts. */

import type { Timer } from '../../../base/world.ts';
import {
  hasNoRecord,
  hasUnchangedMarkers,
  planRecovery,
  type RecordState,
  toRecordState,
} from '../core/recovery-plan.ts';
import type { Verdict } from '../error.ts';
import type { Failure, ScriptReply } from '../message/answer.ts';
import type { Request } from '../message/request.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import { admitRequest } from '../script/admit.ts';
import { inspectRequest } from '../script/inspect.ts';
import type { QuorumContext } from './quorum-context.ts';

/** The average pause before the records are read again, if the last read changed nothing. */
const RECORD_POLL_INTERVAL_MS = 250;
/** The size of the nonce in the marker that each read leaves on an instance without a record. */
const NONCE_BYTES = 9;

/**
 * The client's information about one restart record, across all instances. A Redis Cluster has a separate record for
 * each hash slot.
 */
interface RecordRecoveryState {
  /** The last answer of each instance. */
  lastStates: readonly RecordState[];
  runningRecovery: Promise<boolean> | undefined;
  /** The instances are not read again before this time. */
  nextReadAtMs: number;
  /** Fires when a grace period ends. */
  graceEndTimer: Timer | undefined;
}

/** An instance's last answer before the records are read. */
type RecoveryVote = Verdict | RecordState;

export class Recovery {
  readonly #context: QuorumContext;
  readonly #stateByRecord = new Map<string, RecordRecoveryState>();
  /** Each ends the wait for one unanswered request. */
  readonly #waits = new Set<() => void>();
  #isStopped = false;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /**
   * Tries to recover the instances that can't vote. Resolves to true if some can vote now, so that the round is worth
   * retrying. Never rejects.
   * @param key the key of a lock, which on a cluster selects the record of its slot
   */
  recover(votes: readonly RecoveryVote[], key: string): Promise<boolean> {
    const { settings, restartPolicy } = this.#context;
    if (restartPolicy.mode === 'nothing' || !votes.some(needsRecovery)) return NO_RECOVERY_PERFORMED;
    const known = this.#recoveryStateOf(key);
    if (known.runningRecovery !== undefined) return known.runningRecovery;
    if (settings.world.monotonicMs() < known.nextReadAtMs) return NO_RECOVERY_PERFORMED;
    known.runningRecovery = this.#recoverNow(known, votes, key).finally(() => {
      known.runningRecovery = undefined;
    });
    return known.runningRecovery;
  }

  /**
   * Lists the instances that a new quorum is still waiting for, each with its error. It is empty once the quorum has
   * started.
   * @param key the key of a lock, which on a cluster selects the record of its slot
   */
  listMissingInstances(key: string): readonly string[] {
    const { batchers, settings } = this.#context;
    const { lastStates } = this.#recoveryStateOf(key);
    const silence = `no answer within ${replyTimeoutMs(settings, 0)} ms`;
    const isNew =
      lastStates.some(hasNoRecord) &&
      lastStates.every((state) => hasNoRecord(state) || state.kind === 'silent');
    const silent = lastStates.flatMap((state, index) => {
      if (state.kind !== 'silent') return [];
      const { instance } = batchers[index]!;
      return [`${instance.name}: ${instance.connectionError?.()?.message ?? state.error ?? silence}`];
    });
    return isNew ? silent : [];
  }

  /**
   * Recovers an instance when its grace period ends, even if nobody asks for a lock then. Otherwise it would have to
   * rejoin later, perhaps while another instance is down. A single instance needs no others, and rejoins on demand.
   */
  rejoinAfter(key: string, leftMs: number): void {
    if (this.#context.batchers.length > 1) this.recoverAfter(key, leftMs);
  }

  /** Like `rejoinAfter`, but also for a single instance. If a grace period is still running by then, this waits for its end. */
  recoverAfter(key: string, leftMs: number): void {
    const { settings, cancellations } = this.#context;
    if (cancellations.isClosed) return;
    const known = this.#recoveryStateOf(key);
    const rejoin = async () => {
      known.graceEndTimer = undefined;
      const states = await this.#readRecordStates(known, key);
      this.#scheduleRejoin(key, states);
      await this.recover(states, key);
    };
    known.graceEndTimer ??= settings.world.setTimer(
      () => void rejoin(),
      leftMs + RECORD_POLL_INTERVAL_MS * settings.world.random(),
    );
  }

  /**
   * Reads an instance's record after a reconnect. A client that has never used that instance can't tell from its check
   * that it has lost its data, so its grace period would only start when a lock needs it.
   */
  onReconnect(instance: number): void {
    const { batchers, restartPolicy, settings } = this.#context;
    const batcher = batchers[instance]!;
    if (batchers.length === 1 || restartPolicy.mode === 'nothing' || batcher.isSharded) return;
    if (!batchers.some(({ isUsed }) => isUsed)) return;
    const key = batcher.restartRecordKeyFor('');
    batcher.send(inspectRequest(key, settings.world.randomName(NONCE_BYTES)), (reply) => {
      const state = toRecordState(reply);
      if (hasNoRecord(state)) void this.recover([state], key);
    });
  }

  close(): void {
    for (const { graceEndTimer } of this.#stateByRecord.values()) graceEndTimer?.cancel();
  }

  /** Gives up on the unanswered requests and sends no more, so that their timeouts don't keep a closed process alive. */
  stopRequests(): void {
    this.#isStopped = true;
    for (const endWait of this.#waits) endWait();
  }

  #scheduleRejoin(key: string, states: readonly RecordState[]): void {
    const leftMs = states.flatMap((state) =>
      state.kind === 'quarantined' && state.remainingMs > 0 ? [state.remainingMs] : [],
    );
    if (leftMs.length > 0) this.recoverAfter(key, Math.min(...leftMs));
  }

  #recoveryStateOf(key: string): RecordRecoveryState {
    const record = this.#context.batchers.map((batcher) => batcher.restartRecordKeyFor(key)).join(' ');
    let known = this.#stateByRecord.get(record);
    if (known === undefined) {
      known = { lastStates: [], runningRecovery: undefined, nextReadAtMs: 0, graceEndTimer: undefined };
      this.#stateByRecord.set(record, known);
    }
    return known;
  }

  async #recoverNow(
    known: RecordRecoveryState,
    votes: readonly RecoveryVote[],
    key: string,
  ): Promise<boolean> {
    const { quorum, restartPolicy, settings } = this.#context;
    let earlier = known.lastStates;
    let states = await this.#readRecordStates(known, key);
    if (states.every(hasNoRecord) && !hasUnchangedMarkers(states, earlier)) {
      earlier = states;
      states = await this.#readRecordStates(known, key);
    }
    const steps = planRecovery(states, {
      quorum,
      earlier,
      quarantineMs: restartPolicy.graceMs,
      graceEndedAtMs: (instance) => {
        const vote = votes[instance];
        return vote?.kind === 'unrecovered' ? vote.untilMs : undefined;
      },
    });
    await Promise.all(
      steps.map((step) => this.#sendRequest(step.instance, key, (record) => admitRequest(record, step))),
    );
    if (steps.some(({ step }) => step === 'quarantine')) this.rejoinAfter(key, restartPolicy.graceMs);
    // Another client may have initialised the instance meanwhile, in which case a retry is worthwhile too.
    const hasBegun = states.some(
      ({ kind }, instance) => kind === 'voting' && earlier[instance]?.kind === 'amnesiac',
    );
    const helps = hasBegun || steps.some(({ step }) => step !== 'quarantine');
    // The pause is random, so that an instance that is down periodically can't be down at every read.
    const pauseMs = RECORD_POLL_INTERVAL_MS * (0.5 + settings.world.random());
    known.nextReadAtMs = helps ? 0 : settings.world.monotonicMs() + pauseMs;
    return helps;
  }

  /** Reads the state of each instance; the answers come from slightly different times. */
  async #readRecordStates(known: RecordRecoveryState, key: string): Promise<readonly RecordState[]> {
    const { batchers, settings } = this.#context;
    const nonce = settings.world.randomName(NONCE_BYTES);
    const states = new Array<RecordState>(batchers.length).fill({ kind: 'silent' });
    let onRecord = () => {};
    const readings = batchers.map(async (_, i) => {
      const state = toRecordState(
        await this.#sendRequest(i, key, (record) => inspectRequest(record, `${nonce}.${i}`)),
      );
      states[i] = state;
      if (state.kind === 'voting') onRecord();
    });
    // Initialising a new quorum requires a reply from every instance. But as soon as one instance reports that it can
    // vote, the quorum can't be new, so the remaining replies only get a limited time.
    let timer: Timer | undefined;
    await new Promise<unknown>((resolve) => {
      const afterMs = instanceTimeoutOf(settings, settings.maxTtlMs);
      onRecord = () => {
        timer ??= settings.world.setTimer(() => resolve(undefined), afterMs, { keepsAlive: true });
      };
      void Promise.all(readings).then(resolve);
    });
    onRecord = () => {};
    timer?.cancel();
    known.lastStates = states.map((one, i) => {
      const before = known.lastStates[i];
      return one.kind === 'silent' && before !== undefined && before.kind !== 'silent' ? before : one;
    });
    return [...states];
  }

  /** Sends one request; resolves to undefined if there is no answer in time. */
  #sendRequest<Reply extends ScriptReply>(
    instance: number,
    key: string,
    build: (record: string) => Request<Reply>,
  ): Promise<Reply | Failure | undefined> {
    const { batchers, settings } = this.#context;
    if (this.#isStopped) return Promise.resolve(undefined);
    const batcher = batchers[instance]!;
    const request = build(batcher.restartRecordKeyFor(key));
    return new Promise((resolve) => {
      const isDown = batcher.instance.connectionError?.() !== undefined;
      const afterMs = isDown ? instanceTimeoutOf(settings, settings.maxTtlMs) : replyTimeoutMs(settings, 0);
      const endWait = (reply?: Reply | Failure) => {
        timer.cancel();
        this.#waits.delete(endWait);
        resolve(reply);
      };
      const timer = settings.world.setTimer(() => endWait(), afterMs, { keepsAlive: true });
      this.#waits.add(endWait);
      batcher.send(request, endWait);
    });
  }
}

function needsRecovery({ kind }: RecoveryVote): boolean {
  return kind === 'amnesiac' || kind === 'unrecovered';
}

const NO_RECOVERY_PERFORMED = Promise.resolve(false);
