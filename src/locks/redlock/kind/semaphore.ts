/**
 * A semaphore with k permits is k slots, each an ordinary mutex that needs a majority. So it is safe for any k, works
 * while a minority of instances is down, and has separate fencing tokens for each slot. (Counting holders on each
 * instance instead would need quorums larger than n·k/(k+1), which is three of three instances even for two permits.)
 *
 * An acquisition first tries a random slot. If that is refused, it reads all slots in one round trip, and tries those
 * that are free on a majority. If none is free, it waits in the queue that all slots share, and a release hands its slot to
 * the first waiter there (see wait/queue-entry.ts).
 *
 * The callers in one process ask together, each for another slot. They only take turns while none is free, but
 * get their permits in the order of their calls either way (see held-back-permit.ts).
 */
import { keysOf, type ResourceKeys } from '../core/key.ts';
import type { NewValue } from '../core/lock-value.ts';
import { acquireRequest } from '../core/request.ts';
import { graceLeftMs } from '../failure/advice.ts';
import type { Verdict } from '../failure/error.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { CallerGroup, type GroupMember } from '../wait/caller-group.ts';
import type { LocalQueue } from '../wait/local-queue.ts';
import { FreePermits } from './free-permits.ts';
import { type GrantTerms, HeldBackPermit } from './held-back-permit.ts';
import type { LockKind, LockKindParams, RoundRequest } from './lock-kind.ts';

/**
 * How many times the slots are read in one attempt, because a refusal shows that the last read is out of date. After that,
 * the caller tries each slot that the last read found free, as long as it is refused because they are taken.
 */
const MAX_PERMIT_SCANS = 3;

/** Returns the keys of all permits of a semaphore. They are all in the same hash slot. */
export function allPermitKeysOf(prefix: string, resource: string, permits: number): readonly ResourceKeys[] {
  const queue = queueOf(prefix, resource);
  return Array.from({ length: permits }, (_, slot) => permitKeysOf(prefix, resource, slot, queue));
}

export function permitKeysOf(
  prefix: string,
  resource: string,
  slot: number,
  queue = queueOf(prefix, resource),
): ResourceKeys {
  const { lock, tokenCounter, tombstonePrefix, channel } = keysOf(`${prefix}permit:${slot}:`, resource);
  return { resource, lock, tokenCounter, queue, tombstonePrefix, channel };
}

/** The shared queue is that of the first permit, so that a client of 0.6 serves it when it releases that one. */
function queueOf(prefix: string, resource: string): string {
  return keysOf(`${prefix}permit:0:`, resource).queue;
}

interface SemaphoreParams extends LockKindParams {
  readonly terms: GrantTerms;
}

export class SemaphoreKind implements LockKind {
  readonly channels: readonly string[];
  readonly localQueueNames: readonly string[];
  readonly keepsTurnWhileHeld = false;
  readonly queued: readonly ResourceKeys[] | undefined;
  /** The time of the call, because the caller may first have to wait for others in its process. */
  readonly queueTicket: number;
  heldBack: HeldBackPermit | undefined;
  readonly #context: QuorumContext;
  readonly #params: SemaphoreParams;
  #freePermits: FreePermits;
  #member: GroupMember | undefined;
  #permitIndex: number | undefined;
  #permitScanCount = 0;
  #hasWaited = false;

  /** @param params the parameters of the requested lock. `keys` has one entry for each permit of the semaphore. */
  constructor(context: QuorumContext, params: SemaphoreParams, queued?: readonly ResourceKeys[]) {
    this.queued = queued;
    this.queueTicket = context.settings.world.nowMicros();
    this.#context = context;
    this.#params = params;
    this.#freePermits = new FreePermits(context, params);
    this.channels = params.keys.map(({ lock }) => lock);
    this.localQueueNames = [`permits of ${params.keys[0]?.resource ?? ''}`];
  }

  get slot(): number {
    this.#permitIndex ??= this.#freePermits.guess();
    return this.#permitIndex;
  }

  get maxRetryDelayMs(): number {
    return this.#freePermits.nextFreeInMs;
  }

  joinGroup(queue: LocalQueue): GroupMember {
    const open = CallerGroup.findOpen(queue, this.localQueueNames);
    if (open?.state instanceof FreePermits && open.state.permits === this.#freePermits.permits)
      this.#freePermits = open.state;
    const free = this.#freePermits;
    const group = open?.state === free ? open : new CallerGroup(queue, this.localQueueNames, free);
    this.#member = group.join((isLeader) => {
      this.#permitIndex = undefined;
      if (free.areShort && !isLeader) return false;
      // Without a permit to ask for, the leader guesses one, unless a scan is about to find some.
      return this.#takeYoungerPermit() || this.#takeFreePermit() || (isLeader && !free.isScanning);
    });
    this.heldBack = new HeldBackPermit(this.#member, this.#params.terms, free.heldBack);
    return this.#member;
  }

  buildRequest(value: NewValue): RoundRequest {
    const { keys, ttlMs, tokenHint } = this.#params;
    const { slot } = this;
    const claim = { resources: [keys[slot]!], value, slot };
    // All permits prefer the same instances, so that a release reaches those on which the waiters queue.
    const instancesToAsk = this.#context.instanceSelector.selectFor(keys[0]!.lock);
    return { request: acquireRequest(claim, ttlMs, tokenHint()), instancesToAsk };
  }

  async onRefused(verdicts: readonly Verdict[]): Promise<boolean> {
    const free = this.#freePermits;
    const wasTaken = verdicts.some(({ kind }) => kind === 'held');
    if (this.#member?.isLeader === false) {
      free.areShort ||= !wasTaken;
      this.#scanForOthers();
      return false;
    }
    // The leader has the first choice.
    free.areShort = true;
    // A grace period applies to all permits.
    const isInGrace = graceLeftMs(verdicts, this.#context.quorum) > 0;
    if (isInGrace || !(await (wasTaken ? this.#findPermit() : this.#findPermitAfterFailure()))) {
      this.#permitScanCount = 0;
      this.#hasWaited = true;
      return false;
    }
    free.areShort = !wasTaken;
    this.#member?.group.admitWaiting();
    return true;
  }

  onFinished(isAcquired: boolean): void {
    this.heldBack?.release();
    if (!isAcquired || this.#member === undefined) return;
    const { isLeader, group } = this.#member;
    if (isLeader) this.#freePermits.areShort = false;
    // A permit that was free at once suggests that there are more. One that was handed over doesn't.
    if (!this.#hasWaited && this.#freePermits.isEmpty && group.waitingCount > 0) this.#scanForOthers();
  }

  /** Finds the leader another permit, after the last one was taken. */
  async #findPermit(): Promise<boolean> {
    if (this.#permitScanCount++ < MAX_PERMIT_SCANS) {
      const scanned = this.#scan();
      await this.heldBack?.waitForYounger(scanned);
      if (this.#takeYoungerPermit()) return true;
      await scanned;
    }
    return this.#takeYoungerPermit() || this.#takeFreePermit();
  }

  /** Like `#findPermit`, after any other refusal. Another permit is unlikely to help then, so younger callers keep theirs. */
  async #findPermitAfterFailure(): Promise<boolean> {
    if (this.#permitScanCount++ >= MAX_PERMIT_SCANS) return false;
    await this.#scan();
    return this.#takeFreePermit();
  }

  #takeYoungerPermit(): boolean {
    return this.#choose(this.heldBack?.takeFromYounger());
  }

  #takeFreePermit(): boolean {
    return this.#choose(this.#freePermits.take());
  }

  #choose(slot: number | undefined): boolean {
    this.#permitIndex = slot ?? this.#permitIndex;
    return slot !== undefined;
  }

  #scanForOthers(): void {
    if (!this.#freePermits.areShort) void this.#scan();
  }

  #scan(): Promise<void> {
    return this.#freePermits.scan().then(() => this.#member?.group.admitWaiting());
  }
}
