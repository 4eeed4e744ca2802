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
import { blocksQuorum, isQuorum, type Quorum } from '../core/quorum.ts';
import {
  createDuplicateConflict,
  createOtherServersConflict,
  type SetupConflict,
} from '../failure/setup-conflict.ts';
import type { ReplyListener, RequestBatcher } from '../instance/request-batcher.ts';
import type { Failure } from '../message/answer.ts';
import type { LockValues } from '../message/lock-value.ts';
import type { RestartPolicy } from '../message/restart-policy.ts';
import { instanceTimeoutOf, type Settings } from '../option.ts';
import {
  type Admission,
  createServerList,
  type IdentifyParams,
  type IdentifyReply,
  type IdentityReply,
  identifyRequest,
  type ServerList,
} from '../script/identify.ts';
import type { InstanceSelector } from './instance-selector.ts';
import {
  canBypass,
  canWin,
  findDuplicates,
  findOverlap,
  findOwnRank,
  isOvertaken,
  type LaterList,
  MAX_STARTING_MS,
  type Survey,
  showsAdmitted,
  updateLaterLists,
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

/** The locks that the client holds. */
export interface HeldLocks {
  areAny(): boolean;
  giveUp(conflict: SetupConflict): void;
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
/** An admitted client keeps its rank through a stall of this length, so that a refused one can't take its place for good. */
const MAX_STALL_MS = 300_000;

interface Exchange {
  readonly startedAtMs: number;
  readonly leaseMs: number;
  /** The list that it has stored. Those of a refused client only read. */
  storedId: string | undefined;
  /** Whether other clients heed that list. */
  readonly isHeeded: boolean;
  readonly admission: Admission;
  /** How many exchanges have directly led to this one. */
  readonly followUpCount: number;
  readonly requestNames: (string | undefined)[];
  readonly replies: (IdentifyReply | undefined)[];
  readonly awaited: Set<number>;
  /** How long the latest reply took. */
  tookMs: number;
  isFinished: boolean;
  /** Whether so many servers were stalled that it has left them out, although it can't succeed without them. */
  readonly isUnsent: boolean;
}

export class OverlapCheck {
  /** Set while this client is refused. */
  conflict: SetupConflict | undefined;
  readonly context: Collaborators;
  readonly #locks: HeldLocks;
  readonly #names: readonly string[];
  /** The ID of this client's list before it knows any identity. */
  readonly #firstId: string;
  /** The instances from which that list has yet to be withdrawn. One that connects late receives it late. */
  readonly #sentFirstList = new Set<number>();
  readonly #createdAtMs: number;
  readonly #waiting = new Set<() => void>();
  #exchange: Exchange | undefined;
  #requestCount = 0;
  #survey: Survey | undefined;
  /** The servers that have shown the last conflict. Unless they disprove it, it lasts for as long as the other lease can. */
  #evidence = { instances: [] as readonly number[], untilMs: Number.NEGATIVE_INFINITY };
  /** A later list only stops counting when the servers that have shown it answer without it, or when it must have expired. */
  #laterLists: readonly LaterList[] = [];
  /** When each ID under which this client has stored its list expires. All times are on the monotonic clock. */
  readonly #storedUntilMs = new Map<string, number>();
  /** This client's rank on each server, which it stores again if the server loses it. */
  #ranks: (number | undefined)[] = [];
  /** The instances whose votes don't count. */
  #unproven: readonly number[] = [];
  /** Whether one of them has answered. Only then can another exchange be expected to prove it. */
  #isRestricted = false;
  /** Whether this client has been admitted under its current ranks. */
  #wasAdmitted = false;
  /** For each instance, until when a stored list shows other clients that this client uses it. */
  #announcedUntilMs: number[] = [];
  /** When this client's list reached a quorum again, after a time without a lease. */
  #visibleSinceMs: number | undefined;
  #keepsRanksUntilMs = Number.NEGATIVE_INFINITY;
  #leaseMs = 0;
  #usedAtMs = 0;
  #renewsAtMs = Number.NEGATIVE_INFINITY;
  /** Rounds needn't wait for an exchange until then. */
  #checkedUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(context: Collaborators, locks: HeldLocks) {
    this.context = context;
    this.#locks = locks;
    this.#names = context.batchers.map(({ instance }) => encodeURIComponent(instance.name.toWellFormed()));
    this.#createdAtMs = context.settings.world.monotonicMs();
    this.#firstId = this.#createList([]).id;
  }

  /** Starts an exchange if one is due. Returns whether a round that begins now must wait for it. */
  beforeRound(ttlMs: number, nowMs: number): boolean {
    const { safeguards } = this.context;
    this.#usedAtMs = nowMs;
    // A holder must confirm a longer lock within this time, so its process is still there to renew the lease.
    const leaseMs = Math.min(Math.max(ttlMs, MIN_LEASE_MS), safeguards.protectedTtlMs);
    const isDue = nowMs >= this.#renewsAtMs || leaseMs > this.#leaseMs || this.#exchange?.isUnsent === true;
    if (!isDue && nowMs < this.#checkedUntilMs) return false;
    this.#leaseMs = Math.max(this.#leaseMs, leaseMs);
    if (isDue) this.#renew(true);
    else this.#finishIfAnswered();
    return !this.isAdmitted && this.#exchange?.isFinished === false;
  }

  /** Whether this client has a lease, and no other list is in its way. */
  get isAdmitted(): boolean {
    return !this.#isRestricted && this.context.settings.world.monotonicMs() < this.#checkedUntilMs;
  }

  /** Whether a round can count every vote as it arrives. */
  trustsAllVotes(nowMs: number): boolean {
    if (this.#exchange === undefined) return true;
    return this.#unproven.length === 0 && this.#names.every((_, each) => this.#isAnnounced(each, nowMs));
  }

  /** Whether other clients may have been admitted because this server is a gap in this client's list. */
  isGap(instance: number): boolean {
    const nowMs = this.context.settings.world.monotonicMs();
    return this.#exchange !== undefined && !this.#isAnnounced(instance, nowMs);
  }

  /** Starts an exchange, unless one is running. Returns whether its result is still to come. */
  recheck(): boolean {
    if (this.#exchange?.isFinished === true) this.#renew();
    return this.#exchange?.isFinished === false;
  }

  isUnproven(instance: number): boolean {
    return this.#unproven.includes(instance);
  }

  /** Whether the last exchange has left it to the next one to decide whether a server's votes count. */
  needsRecheck(instance: number): boolean {
    const isRefused = this.conflict !== undefined || this.isUnproven(instance);
    if (isRefused && this.#survey?.replies[instance] !== undefined) return false;
    return this.isGap(instance) || this.isUnproven(instance);
  }

  /** Whether a lock that is handed over without a new round may be accepted. */
  get allowsHandOver(): boolean {
    return this.#exchange === undefined || this.isAdmitted;
  }

  /** Calls back once the running exchange has finished. Returns a function that unregisters the callback. */
  onFinished(callback: () => void): () => void {
    this.#waiting.add(callback);
    return () => void this.#waiting.delete(callback);
  }

  get isUnanswered(): boolean {
    return this.#exchange?.replies.some(Boolean) === false;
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

  get #admission(): Admission {
    if (this.isAdmitted) return 'current';
    return this.#wasAdmitted ? 'earlier' : 'never';
  }

  #isAnnounced(instance: number, atMs: number): boolean {
    return atMs < (this.#announcedUntilMs[instance] ?? Number.NEGATIVE_INFINITY);
  }

  #listAnnounced(atMs: number): number[] {
    return [...this.#names.keys()].filter((each) => this.#isAnnounced(each, atMs));
  }

  #isActive(atMs = this.context.settings.world.monotonicMs()): boolean {
    if (this.#locks.areAny()) return true;
    const idleMs = atMs - this.#usedAtMs;
    return (
      this.conflict === undefined &&
      idleMs < Math.min(this.#usedAtMs - this.#createdAtMs, MAX_IDLE_LEASES * this.#leaseMs)
    );
  }

  #renew(isForRound = false): void {
    const previous = this.#exchange;
    if (previous?.replies.some(Boolean)) this.stopWaiting();
    if (this.#exchange === previous)
      this.#startExchange(
        this.conflict === undefined ? (this.#survey?.list ?? this.#createList([])) : undefined,
        0,
        isForRound,
      );
  }

  #startExchange(list: ServerList | undefined, followUpCount = 0, isForRound = false): void {
    const { batchers, settings, quorum } = this.context;
    if (this.#isClosed) return;
    const startedAtMs = settings.world.monotonicMs();
    for (const [id, untilMs] of this.#storedUntilMs)
      if (untilMs <= startedAtMs) this.#storedUntilMs.delete(id);
    if (this.#storedUntilMs.size === 0 && !(this.#wasAdmitted && startedAtMs < this.#keepsRanksUntilMs)) {
      this.#ranks = [];
      this.#wasAdmitted = false;
    }
    this.#keepsRanksUntilMs = startedAtMs + this.#leaseMs + MAX_STALL_MS;
    this.#storedUntilMs.delete(this.#firstId);
    if (list !== undefined) this.#storedUntilMs.set(list.id, startedAtMs + this.#leaseMs);
    // After a blocked event loop, all servers can look stalled. A round asks them anyway, and must not go unchecked.
    const needsStalled = blocksQuorum(quorum, batchers.filter(({ health }) => health.isStalled).length);
    const exchange: Exchange = {
      ...{
        startedAtMs,
        leaseMs: this.#leaseMs,
        storedId: list?.id,
        isHeeded: list !== undefined && canWin(list),
        admission: this.#admission,
        followUpCount,
        requestNames: [],
      },
      ...{ replies: batchers.map(() => undefined), awaited: new Set(), tookMs: 0, isFinished: false },
      isUnsent: needsStalled && !isForRound,
    };
    this.#exchange = exchange;
    this.#scheduleRenewal(startedAtMs);
    for (const index of batchers.keys()) {
      const change = { list, withdrawn: [] };
      const onReply = (reply: IdentifyReply | Failure) => this.#onReply(exchange, reply, index);
      const name = this.#send(index, change, onReply, needsStalled && isForRound);
      exchange.requestNames.push(name);
      if (name !== undefined) exchange.awaited.add(index);
    }
  }

  /** Returns the request's name, or undefined if the server is down. The request would wait in its client, and delay `quit`. */
  #send(
    index: number,
    change: Pick<IdentifyParams, 'list' | 'withdrawn'>,
    listener: ReplyListener<IdentifyReply>,
    evenIfStalled = false,
  ): string | undefined {
    const { batchers, values, restartPolicy } = this.context;
    const batcher = batchers[index]!;
    const { isStalled, isReconnecting } = batcher.health;
    if ((isStalled && !evenIfStalled) || isReconnecting || batcher.instance.isClosed?.() === true)
      return undefined;
    // Clients with other servers can have the same names, and must not inherit this client's rank from the first list.
    const withdrawn = [...change.withdrawn];
    if (change.list?.id === this.#firstId) this.#sentFirstList.add(index);
    else if (this.#sentFirstList.delete(index)) withdrawn.push(this.#firstId);
    const name = `${values.clientId}.${++this.#requestCount}`;
    const last = this.#survey?.replies[index];
    const readAtMs =
      last?.kind === 'identified' ? Math.max(0, last.serverTimeMs - (this.#survey?.tookMs ?? 0)) : 0;
    const terms = { graceMs: restartPolicy.graceMs, leaseMs: this.#leaseMs, admission: this.#admission };
    batcher.send(
      identifyRequest({ ...change, ...terms, withdrawn, name, readAtMs, rank: this.#ranks[index] }),
      listener,
    );
    return name;
  }

  #scheduleRenewal(nowMs: number): void {
    const { settings, batchers } = this.context;
    const intervalMs = this.#leaseMs / RENEWALS_PER_LEASE;
    this.#renewsAtMs = nowMs + intervalMs;
    this.#timer?.cancel();
    this.#timer = settings.world.setTimer(() => {
      this.#timer = undefined;
      // The timer is late after a stall, which doesn't count as idle time.
      const isActive = this.#isActive(nowMs + intervalMs);
      if (isActive && batchers.some(({ instance }) => instance.isClosed?.() !== true)) this.#renew();
      else this.#keepsRanksUntilMs = Number.NEGATIVE_INFINITY;
    }, intervalMs);
  }

  #onReply(exchange: Exchange, reply: IdentifyReply | Failure, index: number): void {
    if (exchange !== this.#exchange) return;
    exchange.awaited.delete(index);
    if (reply.kind !== 'down') exchange.replies[index] = reply;
    exchange.tookMs = Math.ceil(this.context.settings.world.monotonicMs() - exchange.startedAtMs);
    if (exchange.isFinished) this.#finish(exchange);
    else this.#finishIfAnswered();
  }

  /** Any server may be the only one that another list shares, so a list that isn't admitted yet waits for all that work. */
  #finishIfAnswered(): void {
    const { batchers, quorum, settings } = this.context;
    if (this.#exchange?.isFinished !== false) return;
    const { awaited, replies, tookMs, leaseMs } = this.#exchange;
    const list = this.#createList(replies);
    const hasReply = awaited.size === 0 || replies.some(Boolean);
    // After an outage that has outlasted the lease, every server counts as unresponsive until its first reply.
    const hasLapsed = this.#wasAdmitted && this.#listAnnounced(settings.world.monotonicMs()).length === 0;
    // So do servers that are all far away.
    const needsAny = hasLapsed || tookMs >= instanceTimeoutOf(settings, leaseMs);
    const hasAllReplies =
      hasReply && !awaited.values().some((index) => needsAny || batchers[index]!.health.isResponsive);
    if (hasAllReplies || isQuorum(quorum, replies.filter((each) => showsAdmitted(each, list)).length))
      this.stopWaiting();
  }

  #finish(exchange: Exchange): void {
    const { replies, tookMs, startedAtMs, leaseMs } = exchange;
    const list = this.#createList(replies);
    exchange.isFinished = true;
    this.#survey = { names: this.#names, replies, tookMs, list, earlierIds: [...this.#storedUntilMs.keys()] };
    this.#compare(this.#survey, exchange);
    if (this.conflict !== undefined) {
      this.#withdraw(exchange);
      // The other client only waits until this one's list expires, which a long lock would outlast.
      this.#locks.giveUp(this.conflict);
    }
    if (
      exchange.storedId !== undefined &&
      exchange.isHeeded &&
      isQuorum(this.context.quorum, replies.filter(Boolean).length)
    ) {
      this.#checkedUntilMs = startedAtMs + leaseMs - leaseMs / RENEWALS_PER_LEASE;
      this.#admit(this.#survey, exchange);
    } else {
      this.#checkedUntilMs = this.#renewsAtMs = Number.NEGATIVE_INFINITY;
      this.#visibleSinceMs = undefined;
    }
    if (this.#isRestricted) this.#renewsAtMs = Math.min(this.#renewsAtMs, startedAtMs + UNPROVEN_INTERVAL_MS);
    if (this.conflict === undefined && this.#needsFollowUp(exchange, list)) {
      this.#startExchange(list, exchange.followUpCount + 1);
      // Another list that is just being stored may have reached all its servers by the next replies.
      if (!this.isAdmitted) return;
    }
    for (const callback of [...this.#waiting]) callback();
  }

  /** While a later list may hold locks, this holds back the servers that this client has gained, or all if the others could bypass it. */
  #admit(survey: Survey, { storedId, startedAtMs, leaseMs, tookMs }: Exchange): void {
    const nowMs = startedAtMs + tookMs;
    const announced = this.#listAnnounced(nowMs);
    const isFirst = storedId === this.#firstId && !this.#wasAdmitted;
    this.#visibleSinceMs ??= nowMs;
    const wasHidden = announced.length === 0 && !isFirst && nowMs - this.#visibleSinceMs < MAX_STARTING_MS;
    // Other clients may have stopped waiting for a first list, so only the next exchange can show them.
    const isOutdated = isFirst && tookMs > MAX_STARTING_MS / 2;
    const mustWait =
      isOutdated || this.#laterLists.some((each) => isOvertaken(survey, each, wasHidden, nowMs));
    const all = [...survey.replies.keys()];
    if (!this.#isRestricted && !isOutdated) this.#wasAdmitted = true;
    if (mustWait) {
      const usable = this.#laterLists.some((each) => canBypass(survey, each, announced)) ? [] : announced;
      this.#restrict(
        survey,
        all.filter((each) => this.#unproven.includes(each) || !usable.includes(each)),
      );
    }
    const instances = all.filter((each) => survey.replies[each] && !this.#unproven.includes(each));
    for (const each of instances) this.#announcedUntilMs[each] = startedAtMs + leaseMs;
    if (instances.length > 0) this.#visibleSinceMs = undefined;
  }

  #restrict({ replies }: Survey, unproven: readonly number[]): void {
    this.#unproven = unproven;
    this.#isRestricted = unproven.some((instance) => replies[instance] !== undefined);
  }

  /** Whether the servers have yet to learn this client's identities, or that it is admitted, or have yet to show another list that is starting. */
  #needsFollowUp({ storedId, admission, followUpCount, replies }: Exchange, list: ServerList): boolean {
    if (followUpCount >= MAX_FOLLOW_UPS) return false;
    if (storedId === undefined || this.#unproven.length === replies.length) return true;
    if (replies.every((each) => each?.kind !== 'identified' || showsAdmitted(each, list))) return false;
    return storedId !== list.id || (this.isAdmitted && admission !== 'current');
  }

  #compare(survey: Survey, { requestNames, startedAtMs, tookMs }: Exchange): void {
    const { settings, safeguards } = this.context;
    const unexpired = this.#laterLists.filter(
      ({ seenAtMs }) => startedAtMs < seenAtMs + safeguards.protectedTtlMs,
    );
    this.#laterLists = updateLaterLists(survey, unexpired, startedAtMs + tookMs);
    const overlap = findOverlap(survey, this.#listAnnounced(startedAtMs).length > 0);
    const duplicates = findDuplicates(survey, requestNames);
    for (const [index, reply] of survey.replies.entries())
      if (reply?.kind === 'identified') this.#noteReply(survey, reply, index);
    this.#restrict(survey, overlap.kind === 'unproven' ? overlap.instances : []);
    if (duplicates !== undefined) this.conflict = createDuplicateConflict(this.#nameAll(duplicates));
    else if (overlap.kind === 'missing') {
      this.conflict = createOtherServersConflict(settings.prefix, {
        own: this.#nameAll([...this.#names.keys()]),
        other: overlap.other.servers.map(({ name }) => decodeURIComponent(name)),
        shared: this.#nameAll(overlap.shared),
      });
      this.#evidence = { instances: overlap.shared, untilMs: startedAtMs + safeguards.protectedTtlMs };
    } else if (
      startedAtMs >= this.#evidence.untilMs ||
      (!this.#isRestricted && this.#evidence.instances.some((index) => survey.replies[index]))
    )
      this.conflict = undefined;
  }

  #noteReply(survey: Survey, reply: IdentityReply, index: number): void {
    const { instanceSelector } = this.context;
    const rank = findOwnRank(survey, reply);
    if (Number.isFinite(rank)) this.#ranks[index] = rank;
    if (reply.hasSingleServerClient) instanceSelector.addShared(index);
  }

  /** Removes this client's list, so that it can't get a later client refused. One that may have won locks is left to expire. */
  #withdraw(exchange: Exchange): void {
    const withdrawn = this.#wasAdmitted ? [] : [...this.#storedUntilMs.keys()];
    this.#storedUntilMs.clear();
    this.#wasAdmitted = false;
    this.#announcedUntilMs = [];
    exchange.storedId = undefined;
    if (withdrawn.length === 0) return;
    for (const index of this.context.batchers.keys())
      this.#send(index, { list: undefined, withdrawn }, () => {});
  }

  /** Leaves out a server that is paused for a move, because it grants nothing. */
  #createList(replies: Survey['replies']): ServerList {
    const servers = this.#names.flatMap((name, index) => {
      const reply = replies[index];
      return reply?.kind === 'paused' ? [] : [{ name, identity: reply?.identity }];
    });
    return createServerList(servers, servers.length - this.context.quorum.votes);
  }

  #nameAll(instances: readonly number[]): string[] {
    return instances.map((index) => this.context.batchers[index]!.instance.name);
  }
}
