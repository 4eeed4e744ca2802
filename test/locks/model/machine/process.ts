/**
 * A running client process: the real lock client, with its promises and timers, on a virtual clock. It takes one input at
 * a time and runs until it has nothing left to do.
 */

import { HOST_KEY } from '../../../../src/base/host/host.ts';
import type { Timer, World } from '../../../../src/base/world.ts';
import type { InternalInstance } from '../../../../src/client/internal-instance.ts';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../../../../src/client/wait-aof.ts';
import { FAILOVER_OVERLAP_MS } from '../../../../src/locks/redlock/core/restart-check.ts';
import { OverlapCheck } from '../../../../src/locks/redlock/voting/overlap-check.ts';
import type { Safeguards } from '../../../../src/locks/redlock/voting/safeguards.ts';
import type { RedlockOptions } from '../../../../src/redlock.ts';
import { MACHINE_HOST } from '../../../../src/test-tools/lab/world/machine.ts';
import { tagReply, takesTag } from '../../../support/redlock/reply-tag.ts';
import { ClientMonitor } from '../../invariant/client.ts';
import { LAST_RELEASE } from '../../redlock/released/index.ts';
import type { Application, Clock } from './application.ts';
import type { Input, Output, Request } from './protocol.ts';
import { createRedlock5, dropInFactory, RedlockApplication } from './redlock-application.ts';
import type { ScriptCall } from './server.ts';
import { createLocks, OLDER_CLIENTS, type Release, TidelockApplication } from './tidelock-application.ts';

/** Marks the World of a process whose quorums don't compare their lists of servers, which keeps most searches small. */
const SKIPS_LISTS = Symbol('skips lists');
for (const { prototype } of [OverlapCheck, LAST_RELEASE.OverlapCheck]) {
  const { beforeRound } = prototype;
  prototype.beforeRound = function (...args) {
    return !Reflect.get(this.context.settings.world, SKIPS_LISTS) && beforeRound.apply(this, args);
  };
}

/** The wall clock time at which every run starts. */
export const EPOCH_MS = 1_800_000_000_000;
/** The names that the model locks. On a cluster, they are in the two hash slots that exist. */
export const NAMES = ['0', '1'] as const;

export type Library = 'tidelock' | 'drop-in' | 'redlock 5' | Release;

export interface ProcessSetup {
  readonly library: Library;
  /** `binary` delivers the replies of scripts as buffers and bigints, as some Redis clients do. */
  readonly replies: 'text' | 'binary';
  /** The process's number, from 0. */
  readonly index: number;
  /** The process uses this many of the servers, beginning with the first. */
  readonly servers: number;
  readonly isCluster: boolean;
  /** The rate of the process's clocks. */
  readonly rate: number;
  /** See `Deployment.comparesLists`. */
  readonly comparesLists?: boolean;
  readonly options: RedlockOptions;
  readonly safeguards: Partial<Omit<Safeguards, 'scripts'>>;
}

interface PendingTimer {
  readonly atMs: number;
  readonly callback: () => void;
}

type Unnumbered<Each> = Each extends Request ? Omit<Each, 'number'> : never;

const SLOTS = NAMES.map((name) => slotOf(name));
const DISCONNECTED = new Error('ECONNRESET');
const CLOSED = new Error('Connection is closed.');

/** Runs all pending ticks and microtasks. It only works outside of a microtask. */
const drain = (process as unknown as { _tickCallback(): void })._tickCallback;

export class RunningProcess {
  /** The true time up to which the process has run. */
  nowMs = 0;
  readonly #setup: ProcessSetup;
  readonly #internCall: (keys: readonly string[], args: readonly string[]) => ScriptCall;
  readonly #application: Application;
  readonly #timers = new Set<PendingTimer>();
  readonly #deferred: (() => void)[] = [];
  readonly #requests: Request[] = [];
  readonly #awaited = new Map<
    number,
    readonly [resolve: (value: unknown) => void, reject: (error: Error) => void, server: number]
  >();
  readonly #subscriptions = new Map<string, (message: string) => void>();
  readonly #onReconnect: (readonly [server: number, listener: () => void])[] = [];
  readonly #onDisconnect: (() => void)[] = [];
  readonly #isDisconnected: boolean[] = [];
  /** On the process's monotonic clock. */
  readonly #disconnectedAtMs: number[] = [];
  /** The time that each clock has failed to show. */
  readonly #hiddenMs = { wall: 0, monotonic: 0 };
  /** The servers whose master the process has left, until it has sent that master a script. */
  readonly #followed = new Set<number>();
  readonly #isClosed: boolean[] = [];
  readonly #onClosed: (() => void)[] = [];
  /** Each quorum object passes its own signals with its requests. A sibling's are first seen during its call. */
  readonly #isSibling = new Map<AbortSignal, boolean>();
  #isUsingSibling = false;
  #monitor: ClientMonitor | undefined;
  #pausedAtMs: number | undefined;
  /** No timer runs before this time. */
  #timersAtMs = 0;
  #numbers = 0;
  #names = 0;

  constructor(
    setup: ProcessSetup,
    internCall: (keys: readonly string[], args: readonly string[]) => ScriptCall,
  ) {
    this.#setup = setup;
    this.#internCall = internCall;
    this.#application = this.#start();
  }

  /** Handles an input. The timers that are due by then must be silent, which `runUntil` can establish. */
  take(atMs: number, input: Input): Output {
    if (this.runUntil(atMs) !== undefined)
      throw new Error('a process behaved differently when it was replayed');
    this.nowMs = atMs;
    this.#handle(input);
    this.#settle();
    this.#isUsingSibling = false;
    return this.#output();
  }

  /** Runs timers until one has a visible effect, and returns that effect. Otherwise it stops at `untilMs`. */
  runUntil(untilMs: number): Output | undefined {
    while (this.#pausedAtMs === undefined) {
      const atMs = Math.max(this.nowMs, this.#trueTimeOf(this.#nextTimer()));
      if (atMs > untilMs) break;
      this.nowMs = atMs;
      this.#runDueTimers();
      if (this.#requests.length + this.#application.reports.length > 0) return this.#output();
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
    return undefined;
  }

  /** The true time at which the next timer runs, whether or not it has a visible effect. */
  get nextTimerAtMs(): number {
    return this.#pausedAtMs === undefined ? this.#trueTimeOf(this.#nextTimer()) : Number.POSITIVE_INFINITY;
  }

  /** Call it before the process is discarded. */
  stop(): void {
    this.#application.stop();
  }

  #start(): Application {
    const { library, index, servers, isCluster, rate, options, safeguards } = this.#setup;
    const instances = Array.from({ length: servers }, (_, server) => this.#instance(server));
    const world = this.#world();
    const clock: Clock = { trueMs: () => this.nowMs, endOf: (ms) => Math.floor(this.nowMs + ms / rate) };
    const report = (text: string) => this.#application.reports.push({ kind: 'unjustified', text });
    const monitor = () => {
      const { overlapMs = FAILOVER_OVERLAP_MS } = safeguards;
      this.#monitor = new ClientMonitor(instances, { world, options, overlapMs, report }, this.#monitor);
      return this.#monitor.instances;
    };
    if (library === 'drop-in') {
      const clients = monitor().map((monitored, server) => this.#withSiblings(monitored, instances[server]!));
      return new RedlockApplication(dropInFactory(clients, world, options), world, clock);
    }
    if (library === 'redlock 5')
      return new RedlockApplication(() => createRedlock5(instances, world), world, clock);
    if (library !== 'tidelock')
      return new TidelockApplication(
        () => new OLDER_CLIENTS[library](instances, { ...options, world }),
        clock,
      );
    const changes = { ...safeguards, ...(isCluster && { slots: SLOTS }) };
    const create = () => createLocks(monitor(), { ...options, label: `c${index + 1}`, world }, changes);
    return new TidelockApplication(create, clock);
  }

  /** Sends the requests of siblings past the monitor, which only knows the process's own options. */
  #withSiblings(monitored: InternalInstance, plain: InternalInstance): InternalInstance {
    return {
      ...monitored,
      onReconnect: (listener) => (this.#isUsingSibling ? plain : monitored).onReconnect?.(listener),
      evaluate: (script, keys, args, signal) => {
        if (!this.#isSibling.has(signal)) this.#isSibling.set(signal, this.#isUsingSibling);
        return (this.#isSibling.get(signal) ? plain : monitored).evaluate(script, keys, args, signal);
      },
    };
  }

  #handle(input: Input): void {
    this.#isUsingSibling = input.kind === 'call' && input.operation.kind === 'use sibling';
    switch (input.kind) {
      case 'call':
        this.#application.call(input.operation);
        break;
      case 'reply': {
        const [resolve, reject] = this.#awaited.get(input.request) ?? [];
        this.#awaited.delete(input.request);
        if (input.isError) reject?.(new Error(String(input.value)));
        else resolve?.(input.value);
        break;
      }
      case 'message':
        this.#subscriptions.get(`${input.server} ${input.channel}`)?.(input.text);
        break;
      case 'disconnect':
      case 'reconnect':
        this.#isClosed[input.server] &&= input.kind === 'disconnect';
        this.#isDisconnected[input.server] = input.kind === 'disconnect';
        if (input.kind === 'disconnect') this.#disconnectedAtMs[input.server] = this.#monotonicMs();
        if (input.kind === 'disconnect') this.#onDisconnect[input.server]?.();
        else for (const [server, listener] of this.#onReconnect) if (server === input.server) listener();
        break;
      case 'follow':
        this.#followed.add(input.server);
        break;
      case 'close':
        this.#close(input.server);
        break;
      case 'pause':
        this.#pausedAtMs = this.nowMs;
        break;
      case 'resume':
        for (const clock of input.hides) this.#hiddenMs[clock] += this.nowMs - (this.#pausedAtMs ?? 0);
        this.#pausedAtMs = undefined;
        if (input.repliesFirst === true) this.#timersAtMs = this.nowMs + 1;
        this.#runDueTimers();
    }
  }

  #close(server: number): void {
    this.#isClosed[server] = true;
    for (const [number, [, reject, to]] of this.#awaited)
      if (to === server && this.#awaited.delete(number)) reject(CLOSED);
    for (const listener of this.#onClosed) listener();
  }

  #runDueTimers(): void {
    for (let timer = this.#nextTimer(); this.#trueTimeOf(timer) <= this.nowMs; timer = this.#nextTimer()) {
      if (timer === undefined) return;
      this.#timers.delete(timer);
      timer.callback();
      this.#settle();
    }
  }

  #settle(): void {
    for (drain(); this.#deferred.length > 0; drain()) this.#deferred.shift()?.();
  }

  #output(): Output {
    const { reports, pending, isClosed } = this.#application;
    const hold = this.#application.observe();
    // A closed client no longer vouches for the lock under which its work is still running.
    if (hold?.token !== undefined && !isClosed)
      this.#monitor?.checkLock({ ...hold, value: hold.value.split('|')[0] ?? '', token: hold.token });
    // Reading the lock can end it, which starts work of its own.
    this.#settle();
    return {
      requests: this.#requests.splice(0),
      reports: reports.splice(0),
      hold,
      isClosed,
      pending: [...pending],
    };
  }

  #nextTimer(): PendingTimer | undefined {
    let first: PendingTimer | undefined;
    for (const timer of this.#timers) if (first === undefined || timer.atMs < first.atMs) first = timer;
    return first;
  }

  #trueTimeOf(timer: PendingTimer | undefined): number {
    if (timer === undefined) return Number.POSITIVE_INFINITY;
    const atMs = Math.ceil(timer.atMs / this.#setup.rate + this.#hiddenMs.monotonic - 1e-6);
    return Math.max(atMs, this.#timersAtMs);
  }

  #monotonicMs(): number {
    return (this.nowMs - this.#hiddenMs.monotonic) * this.#setup.rate;
  }

  #world(): World {
    const { rate, index, comparesLists = false } = this.#setup;
    const monotonicMs = () => this.#monotonicMs();
    const nowMs = () => EPOCH_MS + Math.floor((this.nowMs - this.#hiddenMs.wall) * rate);
    return {
      ...{ [HOST_KEY]: MACHINE_HOST, [SKIPS_LISTS]: !comparesLists },
      nowMs,
      nowMicros: () => 1_000 * nowMs() + index,
      monotonicMs,
      // Each process has its own constant, so that two processes don't back off in step.
      random: () => 0.2 + 0.25 * index,
      // The first digit of a lock's value identifies its client.
      randomName: (bytes) => `${index + 1}${String(this.#names++).padStart(2 * bytes - 1, '0')}`,
      setTimer: (callback, delayMs) => {
        const timer = { atMs: monotonicMs() + Math.max(delayMs, 1), callback };
        this.#timers.add(timer);
        return { cancel: () => void this.#timers.delete(timer) } satisfies Timer;
      },
      defer: (callback) => void this.#deferred.push(callback),
    };
  }

  #instance(server: number): InternalInstance {
    const evaluate: InternalInstance['evaluate'] = (script, keys, args, signal) => {
      const isSibling = this.#isSibling.get(signal) === true;
      const isTagged = takesTag(script);
      const encode = (reply: unknown) => (isTagged ? tagReply(args, reply) : reply);
      const reply = this.#send(
        {
          kind: 'script',
          server,
          script,
          call: this.#internCall(keys, isTagged ? args.slice(0, -1) : args),
          isSibling,
        },
        encode,
      );
      return this.#setup.replies === 'text' ? reply : reply.then(toBinary);
    };
    const info = () => this.#send({ kind: 'info', server }).then(String);
    const send = ([command]: readonly string[]) =>
      command === 'WAITAOF' ? this.#send({ kind: 'wait-aof', server }).then((count) => [count, 0]) : info();
    return {
      name: `i${server + 1}`,
      isCluster: this.#setup.isCluster,
      showsResends: () => true,
      evaluate,
      evaluateOnDisk: createEvaluateOnDisk({
        withConnection: withSingleConnection({ evaluate, send }),
        onLost: (listener) => {
          this.#onDisconnect[server] = listener;
        },
      }),
      evaluateOnFormerMaster: async (script, keys, args) => {
        if (!this.#followed.delete(server)) return;
        const call = this.#internCall(keys, args.slice(0, -1));
        await this.#send({ kind: 'script', server, script, call, isSibling: false, isForOldMaster: true });
      },
      info,
      syncedRun: () => this.#send({ kind: 'synced-run', server }).then((id) => String(id) || undefined),
      subscribe: async (channel, onMessage) => {
        await this.#send({ kind: 'subscribe', server, channel });
        this.#subscriptions.set(`${server} ${channel}`, onMessage);
        return () => void this.#send({ kind: 'unsubscribe', server, channel }).catch(() => {});
      },
      onReconnect: (listener) => void this.#onReconnect.push([server, listener]),
      isClosed: () => this.#isClosed[server] === true,
      onClosed: (listener) => void this.#onClosed.push(listener),
      lastSeenRestartRecords: new Map(),
      lastDisconnectAtMs: () => this.#disconnectedAtMs[server],
      connectionError: () => (this.#isDisconnected[server] === true ? DISCONNECTED : undefined),
    };
  }

  #send(request: Unnumbered<Request>, encode = (reply: unknown) => reply): Promise<unknown> {
    if (this.#isClosed[request.server] === true) return Promise.reject(CLOSED);
    const number = this.#numbers++;
    this.#requests.push({ ...request, number });
    return new Promise((resolve, reject) =>
      this.#awaited.set(number, [(reply) => resolve(encode(reply)), reject, request.server]),
    );
  }
}

function toBinary(reply: unknown): unknown {
  return typeof reply === 'number' ? BigInt(reply) : typeof reply === 'string' ? Buffer.from(reply) : reply;
}
