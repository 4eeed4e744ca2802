/**
 * Keeps a client from winning locks if its quorum needn't overlap that of a client that was there first.
 *
 * Each quorum holds a lease on its list of servers, on all of them (identify.lua). An *exchange* renews that lease and reads the
 * other lists, which overlap.ts compares. Without a lease, an exchange is sent along with the next round, whose replies wait
 * for it (vote-gate.ts). Otherwise it runs in the background.
 *
 * A lease lasts for the client's longest TTL, which is how long the manual asks users to wait between two changes of servers.
 */

import type { Timer } from '../../../base/world.ts';
import { isQuorum, type Quorum } from '../core/quorum.ts';
import {
  createDuplicateConflict,
  createOtherServersConflict,
  type SetupConflict,
} from '../failure/setup-conflict.ts';
import type { ReplyListener, RequestBatcher } from '../instance/request-batcher.ts';
import { warnOfOtherServers } from '../instance/warning.ts';
import type { Failure } from '../message/answer.ts';
import type { LockValues } from '../message/lock-value.ts';
import type { RestartPolicy } from '../message/restart-policy.ts';
import type { Settings } from '../option.ts';
import { isSimulation } from '../scheduling/async-context.ts';
import {
  createServerList,
  type IdentifyParams,
  type IdentifyReply,
  type IdentityReply,
  identifyRequest,
  type ServerList,
} from '../script/identify.ts';
import type { InstanceSelector } from './instance-selector.ts';
import {
  compareList,
  findDuplicates,
  findOverlap,
  findOwnRank,
  type Survey,
  showsAdmitted,
} from './overlap.ts';
import type { Safeguards } from './safeguards.ts';

interface Collaborators {
  readonly settings: Settings;
  readonly quorum: Quorum;
  readonly batchers: readonly RequestBatcher[];
  readonly values: LockValues;
  readonly safeguards: Safeguards;
  readonly restartPolicy: RestartPolicy;
  readonly instanceSelector: InstanceSelector;
}

const MIN_LEASE_MS = 1_000;
const RENEWALS_PER_LEASE = 3;
const MAX_FOLLOW_UPS = 4;
/** While a server is unproven, rounds start an exchange this often. */
const UNPROVEN_INTERVAL_MS = 100;
/**
 * An idle client keeps its lease for as long as it had existed at its last lock, up to this many leases. So a service stays the first
 * between its locks, while a Redlock that is created for one request and never closed leaves no timer behind.
 */
const MAX_IDLE_LEASES = 90;

interface Exchange {
  readonly startedAtMs: number;
  readonly leaseMs: number;
  /** The list that it has stored. Those of a refused client only read. */
  storedId: string | undefined;
  readonly wasAdmitted: boolean;
  /** How many exchanges have directly led to this one. */
  readonly followUpCount: number;
  readonly requestNames: (string | undefined)[];
  readonly replies: (IdentifyReply | undefined)[];
  readonly awaited: Set<number>;
  /** How long the latest reply took. */
  tookMs: number;
  isFinished: boolean;
}

export class OverlapCheck {
  /** Set while this client is refused. */
  conflict: SetupConflict | undefined;
  /** The instances whose votes don't count. */
  unproven: readonly number[] = [];
  readonly #context: Collaborators;
  readonly #holdsLocks: () => boolean;
  readonly #names: readonly string[];
  /** The ID of this client's list before it knows any identity. */
  readonly #firstId: string;
  readonly #createdAtMs: number;
  readonly #waiting = new Set<() => void>();
  #exchange: Exchange | undefined;
  #requestCount = 0;
  #survey: Survey | undefined;
  /** The servers that have shown the last conflict. Unless they disprove it, it lasts for as long as the other lease can. */
  #evidence = { instances: [] as readonly number[], untilMs: Number.NEGATIVE_INFINITY };
  /** When each ID under which this client has stored its list expires. All times are on the monotonic clock. */
  readonly #storedUntilMs = new Map<string, number>();
  /** This client's rank on each server, which it stores again if the server loses it. */
  #ranks: (number | undefined)[] = [];
  #leaseMs = 0;
  #usedAtMs = 0;
  #renewsAtMs = Number.NEGATIVE_INFINITY;
  /** Rounds needn't wait for an exchange until then. */
  #checkedUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(context: Collaborators, holdsLocks: () => boolean) {
    this.#context = context;
    this.#holdsLocks = holdsLocks;
    this.#names = context.batchers.map(({ instance }) => encodeURIComponent(instance.name.toWellFormed()));
    this.#createdAtMs = context.settings.world.monotonicMs();
    this.#firstId = this.#createList([]).id;
  }

  /** Starts an exchange if one is due. Returns whether a round that begins now must wait for it. */
  beforeRound(ttlMs: number, nowMs: number): boolean {
    const { safeguards, settings } = this.#context;
    this.#usedAtMs = nowMs;
    // A holder must confirm a longer lock within this time, so its process is still there to renew the lease.
    const leaseMs = Math.min(Math.max(ttlMs, MIN_LEASE_MS), safeguards.protectedTtlMs);
    const isDue = nowMs >= this.#renewsAtMs || leaseMs > this.#leaseMs;
    if (!isDue && nowMs < this.#checkedUntilMs) return false;
    // An exchange would change the schedules that replay codes refer to.
    if (isSimulation(settings.world) && safeguards.comparesServersInSimulations !== true) return false;
    this.#leaseMs = Math.max(this.#leaseMs, leaseMs);
    if (isDue) this.#renew();
    else this.#finishIfAnswered();
    return !this.isAdmitted && this.#exchange?.isFinished === false;
  }

  /** Whether this client has a lease, and no other list is in its way. */
  get isAdmitted(): boolean {
    return this.unproven.length === 0 && this.#context.settings.world.monotonicMs() < this.#checkedUntilMs;
  }

  /** Whether a lock that is handed over without a new round may be accepted. A simulation has no exchanges. */
  get allowsHandOver(): boolean {
    return this.#exchange === undefined || this.isAdmitted;
  }

  /** Calls back once the running exchange has finished. Returns a function that unregisters the callback. */
  onFinished(callback: () => void): () => void {
    this.#waiting.add(callback);
    return () => void this.#waiting.delete(callback);
  }

  /** Decides with the replies so far. Later ones still count when they arrive. */
  stopWaiting(): void {
    if (this.#exchange?.isFinished === false) this.#finish(this.#exchange);
  }

  /** The server may have lost this client's list. */
  onReconnect(): void {
    if (this.#timer !== undefined && this.conflict === undefined && this.#isActive()) this.#renew();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #isActive(): boolean {
    if (this.#holdsLocks()) return true;
    const idleMs = this.#context.settings.world.monotonicMs() - this.#usedAtMs;
    return (
      this.conflict === undefined &&
      idleMs < Math.min(this.#usedAtMs - this.#createdAtMs, MAX_IDLE_LEASES * this.#leaseMs)
    );
  }

  #renew(): void {
    const previous = this.#exchange;
    if (previous?.replies.some(Boolean)) this.stopWaiting();
    if (this.#exchange === previous)
      this.#startExchange(
        this.conflict === undefined ? (this.#survey?.list ?? this.#createList([])) : undefined,
      );
  }

  #startExchange(list: ServerList | undefined, followUpCount = 0): void {
    const { batchers, settings } = this.#context;
    if (this.#isClosed) return;
    const startedAtMs = settings.world.monotonicMs();
    for (const [id, untilMs] of this.#storedUntilMs)
      if (untilMs <= startedAtMs) this.#storedUntilMs.delete(id);
    if (this.#storedUntilMs.size === 0) this.#ranks = [];
    // Clients with other servers can have the same names, and must not inherit this client's rank from the first list.
    const withdrawn =
      this.#storedUntilMs.delete(this.#firstId) && list?.id !== this.#firstId ? [this.#firstId] : [];
    if (list !== undefined) this.#storedUntilMs.set(list.id, startedAtMs + this.#leaseMs);
    const exchange: Exchange = {
      ...{
        startedAtMs,
        leaseMs: this.#leaseMs,
        storedId: list?.id,
        wasAdmitted: this.isAdmitted,
        followUpCount,
        requestNames: [],
      },
      ...{ replies: batchers.map(() => undefined), awaited: new Set(), tookMs: 0, isFinished: false },
    };
    this.#exchange = exchange;
    this.#scheduleRenewal(startedAtMs);
    for (const index of batchers.keys()) {
      const name = this.#send(index, { list, withdrawn }, (reply) => this.#onReply(exchange, reply, index));
      exchange.requestNames.push(name);
      if (name !== undefined) exchange.awaited.add(index);
    }
  }

  /** Returns the request's name, or undefined if the server is down. The request would wait in its client, and delay `quit`. */
  #send(
    index: number,
    change: Pick<IdentifyParams, 'list' | 'withdrawn'>,
    listener: ReplyListener<IdentifyReply>,
  ): string | undefined {
    const { batchers, values, restartPolicy } = this.#context;
    const batcher = batchers[index]!;
    if (batcher.health.isStalled || batcher.health.isReconnecting || batcher.instance.isClosed?.() === true)
      return undefined;
    const name = `${values.clientId}.${++this.#requestCount}`;
    const last = this.#survey?.replies[index];
    const readAtMs =
      last?.kind === 'identified' ? Math.max(0, last.serverTimeMs - (this.#survey?.tookMs ?? 0)) : 0;
    const terms = { graceMs: restartPolicy.graceMs, leaseMs: this.#leaseMs, isAdmitted: this.isAdmitted };
    batcher.send(
      identifyRequest({ ...change, ...terms, name, readAtMs, rank: this.#ranks[index] }),
      listener,
    );
    return name;
  }

  #scheduleRenewal(nowMs: number): void {
    const { settings, batchers } = this.#context;
    const intervalMs = this.#leaseMs / RENEWALS_PER_LEASE;
    this.#renewsAtMs = nowMs + intervalMs;
    this.#timer?.cancel();
    this.#timer = settings.world.setTimer(() => {
      this.#timer = undefined;
      if (this.#isActive() && batchers.some(({ instance }) => instance.isClosed?.() !== true)) this.#renew();
    }, intervalMs);
  }

  #onReply(exchange: Exchange, reply: IdentifyReply | Failure, index: number): void {
    if (exchange !== this.#exchange) return;
    exchange.awaited.delete(index);
    if (reply.kind !== 'down') exchange.replies[index] = reply;
    exchange.tookMs = Math.ceil(this.#context.settings.world.monotonicMs() - exchange.startedAtMs);
    if (exchange.isFinished) this.#finish(exchange);
    else this.#finishIfAnswered();
  }

  /** Any server may be the only one that another list shares, so a list that isn't admitted yet waits for all that work. */
  #finishIfAnswered(): void {
    const { batchers, quorum } = this.#context;
    if (this.#exchange?.isFinished !== false) return;
    const { awaited, replies } = this.#exchange;
    const list = this.#createList(replies);
    const hasReply = awaited.size === 0 || replies.some(Boolean);
    const hasAllReplies = hasReply && !awaited.values().some((index) => batchers[index]!.health.isResponsive);
    if (hasAllReplies || isQuorum(quorum, replies.filter((each) => showsAdmitted(each, list)).length))
      this.stopWaiting();
  }

  #finish(exchange: Exchange): void {
    const { replies, tookMs, startedAtMs, leaseMs } = exchange;
    const list = this.#createList(replies);
    exchange.isFinished = true;
    this.#survey = { names: this.#names, replies, tookMs, list, earlierIds: [...this.#storedUntilMs.keys()] };
    this.#compare(this.#survey, exchange);
    if (this.conflict !== undefined) this.#withdraw(exchange);
    if (exchange.storedId !== undefined && isQuorum(this.#context.quorum, replies.filter(Boolean).length))
      this.#checkedUntilMs = startedAtMs + leaseMs - leaseMs / RENEWALS_PER_LEASE;
    else this.#checkedUntilMs = this.#renewsAtMs = Number.NEGATIVE_INFINITY;
    if (this.unproven.length > 0)
      this.#renewsAtMs = Math.min(this.#renewsAtMs, startedAtMs + UNPROVEN_INTERVAL_MS);
    if (this.conflict === undefined && this.#needsFollowUp(exchange, list)) {
      this.#startExchange(list, exchange.followUpCount + 1);
      // Another list that is just being stored may have reached all its servers by the next replies.
      if (!this.isAdmitted) return;
    }
    for (const callback of [...this.#waiting]) callback();
  }

  /** Whether the servers have yet to learn this client's identities, or that it is admitted, or have yet to show another list that is starting. */
  #needsFollowUp({ storedId, wasAdmitted, followUpCount, replies }: Exchange, list: ServerList): boolean {
    if (followUpCount >= MAX_FOLLOW_UPS) return false;
    if (storedId === undefined || this.unproven.length === replies.length) return true;
    if (replies.every((each) => each?.kind !== 'identified' || showsAdmitted(each, list))) return false;
    return storedId !== list.id || (this.isAdmitted && !wasAdmitted);
  }

  #compare(survey: Survey, { requestNames, startedAtMs }: Exchange): void {
    const { settings, safeguards } = this.#context;
    const overlap = findOverlap(survey);
    const duplicates = findDuplicates(survey, requestNames);
    for (const [index, reply] of survey.replies.entries())
      if (reply?.kind === 'identified') this.#noteReply(survey, reply, index);
    this.unproven = overlap.kind === 'unproven' ? overlap.instances : [];
    if (duplicates !== undefined) this.conflict = createDuplicateConflict(this.#nameAll(duplicates));
    else if (overlap.kind === 'missing') {
      const otherNames = overlap.other.servers.map(({ name }) => decodeURIComponent(name));
      this.conflict = createOtherServersConflict(settings.prefix, otherNames, this.#nameAll(overlap.shared));
      this.#evidence = { instances: overlap.shared, untilMs: startedAtMs + safeguards.protectedTtlMs };
    } else if (
      startedAtMs >= this.#evidence.untilMs ||
      (overlap.kind === 'certain' && this.#evidence.instances.some((index) => survey.replies[index]))
    )
      this.conflict = undefined;
  }

  #noteReply(survey: Survey, reply: IdentityReply, index: number): void {
    const { instanceSelector, settings } = this.#context;
    const rank = findOwnRank(survey, reply);
    if (Number.isFinite(rank)) this.#ranks[index] = rank;
    if (reply.hasSingleServerClient) instanceSelector.addShared(index);
    // A 0.17 client can't be refused, and its list only shows that it is running if it was read after this one was stored.
    if (reply.oldList === undefined || reply.oldList.readAtMs <= rank) return;
    const overlap = compareList(survey, reply.oldList, reply);
    if (overlap.kind !== 'missing') return;
    const [count, shared] = [overlap.other.servers.length, this.#nameAll(overlap.shared).join(', ')];
    warnOfOtherServers(settings.prefix, `uses ${count} servers, and shares only ${shared} with this one`);
  }

  /** Removes this client's list, so that it can't get a later client refused. */
  #withdraw(exchange: Exchange): void {
    const withdrawn = [...this.#storedUntilMs.keys()];
    this.#storedUntilMs.clear();
    exchange.storedId = undefined;
    if (withdrawn.length === 0) return;
    for (const index of this.#context.batchers.keys())
      this.#send(index, { list: undefined, withdrawn }, () => {});
  }

  /** Leaves out a server that is paused for a move, because it grants nothing. */
  #createList(replies: Survey['replies']): ServerList {
    const servers = this.#names.flatMap((name, index) => {
      const reply = replies[index];
      return reply?.kind === 'paused' ? [] : [{ name, identity: reply?.identity }];
    });
    return createServerList(servers, servers.length - this.#context.quorum.votes);
  }

  #nameAll(instances: readonly number[]): string[] {
    return instances.map((index) => this.#context.batchers[index]!.instance.name);
  }
}
