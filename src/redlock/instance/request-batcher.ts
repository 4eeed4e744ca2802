/**
 * Batches the requests to one instance. All requests of one tick for the same script are sent as one call, and each
 * gets its own answer. With many concurrent locks, the round trip, the client's work and the start of the script are
 * then paid once for all of them. Never throws: if a call fails, the Error is the answer to each of its requests.
 */
import { isError } from '../../base/error.ts';
import type { World } from '../../base/world.ts';
import { slotOf } from '../../client/hash-slot.ts';
import type { Instance, Unsubscribe } from '../../client/instance.ts';
import { answersOf } from './answer.ts';
import { type Call, evaluate, evaluateOnDisk, toError } from './call.ts';
import { type CallHeads, type HeadsBySign, Joiner, wordsOf } from './call-words.ts';
import { EndOfTick } from './end-of-tick.ts';
import { recordKey, SlotRecords } from './key.ts';
import { ReleaseRetries } from './release-retries.ts';
import type { CallWords, Request } from './request.ts';
import { isUnchecked, RestartCheck, type RestartPolicy } from './restart-check.ts';
import type { Scripts } from './script.ts';

/** Requests in one call: at most about 128 × 10 µs of the server's time. */
const MAX_REQUESTS_IN_CALL = 128;
/** How many requests may be unanswered, which allows for a burst; each takes about 3 KiB. */
const MAX_UNANSWERED = 8_192;
/** The same for an instance that has not answered for a while: less than 1 MiB in the client's queue. */
const MAX_UNANSWERED_WHEN_SILENT = 256;
const SILENT_AFTER_MS = 250;
/**
 * From this many unanswered requests on, the time of the last answer is stored. For fewer, reading the clock is
 * avoided.
 */
const NOTED_FROM = 128;
/** How often a call is repeated after its record was checked: the server may have restarted once more in between. */
const MAX_CHECKS = 3;
/** The settings of a server with `appendfsync always` are read again after this many calls, in case they have changed. */
const REREAD_EVERY_CALLS = 4_096;
/** The errors of sharded servers for keys in different hash slots. */
const CROSS_SLOT = /CROSSSLOT|(same|several|different) (hash )?slots?/i;

export interface BatcherOptions {
  readonly scripts: Scripts;
  readonly heads: HeadsBySign;
  readonly policy: RestartPolicy;
  /** Called after the client has reconnected. */
  readonly onReconnect?: () => void;
  readonly prefix: string;
  readonly world: World;
  /** The number of the instance in its quorum, which listeners are told. Default 0. */
  readonly index?: number;
  /** Shared by all instances of a quorum. Default: a separate one. */
  readonly endOfTick?: EndOfTick;
  /** The same for the end of a turn of the event loop. */
  readonly endOfTurn?: EndOfTick;
  readonly joiner?: Joiner;
}

/**
 * An instance that is believed to be down is included in the first requests again after this time, in addition to a
 * quorum of others.
 */
const PROBE_EVERY_MS = 250;

/** Gets the answer, and the number of the instance. */
export type Listener = (answer: unknown, instance: number) => void;

interface Queued {
  readonly request: Request;
  readonly listener: Listener;
}

export class RequestBatcher {
  readonly instance: Instance;
  /** Whether the instance did not answer or vote when it was last asked. Only set here; read for every round. */
  isSuspected = false;
  readonly #options: BatcherOptions;
  readonly #index: number;
  readonly #closing = new AbortController();
  readonly #signal = this.#closing.signal;
  readonly #record: string;
  readonly #restartCheck: RestartCheck;
  readonly #releaseRetries: ReleaseRetries;
  /** Set on a cluster, and behind a proxy that has refused keys in several slots. */
  #slotRecords: SlotRecords | undefined;
  #heads: CallHeads;
  /** Whether calls can skip the end of the tick: they use one record, which is checked, and don't wait for the disk. */
  #isDirect = false;
  #calls = 0;
  readonly #endOfTick: EndOfTick;
  readonly #endOfTurn: EndOfTick;
  readonly #joiner: Joiner;
  readonly #flush = () => {
    const batch = this.#waiting;
    this.#waiting = [];
    this.#isLoaded = batch.length > 1;
    if (!this.#isLoaded) this.#call(batch);
    else this.#sendGroups(batch);
  };
  #waiting: Queued[] = [];
  /** Several requests were sent together the last time, so more are expected. */
  #isLoaded = false;
  #unanswered = 0;
  /** Whether the instance has answered by a promise, as remote ones do. */
  #answersLater = false;
  /**
   * The request that was sent when nothing else was under way, as those of most locks are. There is never more than one,
   * so its answer needs no functions of its own.
   */
  #alone: Queued | undefined;
  readonly #hearAlone = (reply: unknown) => {
    const alone = this.#alone as Queued;
    if (reply === 1 && this.#isDirect && !this.isSuspected) {
      this.#unanswered--;
      alone.listener(proposalOf(alone), this.#index);
    } else this.#receive([alone], this.#record, reply, 0);
  };
  readonly #failAlone = (error: unknown) => this.#hearAlone(toError(error));
  /** A field, because the instance only holds it weakly. */
  readonly #onReconnect = () => {
    if (this.#signal.aborted) return;
    this.#isDirect = false;
    this.#restartCheck.onReconnect(this.#slotRecords === undefined ? [this.#record] : undefined);
    this.#releaseRetries.flush();
    this.#options.onReconnect?.();
  };
  /** When the last answer came, or when the number of unanswered requests made it necessary to store a time. */
  #heardAtMs = 0;
  #suspectedAtMs = 0;

  constructor(instance: Instance, options: BatcherOptions) {
    this.instance = instance;
    this.#options = options;
    this.#index = options.index ?? 0;
    const { scripts, policy, world } = options;
    const allRecords = () => this.#slotRecords?.all();
    const tools = { script: scripts.check, policy, world, signal: this.#signal, allRecords };
    this.#restartCheck = new RestartCheck(instance, tools);
    this.#releaseRetries = new ReleaseRetries(world, (request) => this.send(request, () => {}));
    this.#heads = options.heads(this.#restartCheck.sign);
    this.#record = recordKey(options.prefix);
    this.#endOfTick = options.endOfTick ?? new EndOfTick();
    this.#endOfTurn = options.endOfTurn ?? new EndOfTick((callback) => options.world.defer(callback));
    this.#joiner = options.joiner ?? new Joiner();
    this.#slotRecords = instance.isCluster === true ? new SlotRecords(options.prefix) : undefined;
    instance.onReconnect?.(this.#onReconnect);
  }

  /**
   * Sends a request: at once if the instance has nothing else to do, so that it works while the caller goes on. Otherwise it
   * is sent together with the others of this turn of the event loop, in which the answers of all instances are read; if the
   * instance answers without a promise, as an engine does, with the others of this tick. The listener is called once, and
   * never before this returns.
   */
  send(request: Request, listener: Listener): void {
    const isBusy = this.#unanswered > 0 || this.#waiting.length > 0 || this.#isLoaded;
    if (isBusy || !this.#answersLater || !this.#isDirect) {
      if (this.#waiting.length === 0)
        (isBusy && this.#answersLater ? this.#endOfTurn : this.#endOfTick).add(this.#flush);
      this.#waiting.push({ request, listener });
      return;
    }
    const alone = { request, listener };
    this.#unanswered = 1;
    this.#alone = alone;
    const { keys, args } = this.#wordsOf(request, this.#record);
    let reply: unknown;
    try {
      reply = this.instance.evaluate(this.#options.scripts[request.script], keys, args, this.#signal);
    } catch (error) {
      reply = Promise.reject(error);
    }
    Promise.resolve(reply).then(this.#hearAlone, this.#failAlone);
  }

  /** As `send`, with a promise. */
  ask(request: Request): Promise<unknown> {
    return new Promise((resolve) => this.send(request, resolve));
  }

  /** Listens to a channel; undefined if the instance does not support it, or refuses. */
  async subscribe(
    channel: string,
    onMessage: (message: string) => void,
    onLost?: () => void,
  ): Promise<Unsubscribe | undefined> {
    try {
      return await this.instance.subscribe?.(channel, onMessage, onLost);
    } catch {
      // Without a subscription, waiting callers use the expiry times in refusals: slower, but not an error.
      return undefined;
    }
  }

  /**
   * To be called if the instance did not answer in time, or cannot vote. The other instances are asked first until it
   * answers again.
   */
  suspect(): void {
    this.isSuspected = true;
    this.#suspectedAtMs = this.#options.world.monotonicMs();
  }

  /** Whether it is time to try a suspected instance again; once in a while true. */
  isToBeProbed(): boolean {
    const nowMs = this.#options.world.monotonicMs();
    if (nowMs - this.#suspectedAtMs < PROBE_EVERY_MS) return false;
    this.#suspectedAtMs = nowMs;
    return true;
  }

  /** The record for `key`: that of the instance, or on a cluster that of the slot. */
  recordBeside(key: string): string {
    return this.#slotRecords === undefined ? this.#record : this.#slotRecords.beside(key);
  }

  async close(): Promise<void> {
    this.#releaseRetries.close();
    this.#closing.abort(new Error('the locks are closed'));
    await this.instance.close?.();
  }

  #sendGroups(batch: readonly Queued[]): void {
    for (const group of groupsOf(batch, this.#slotRecords !== undefined))
      for (let from = 0; from < group.length; from += MAX_REQUESTS_IN_CALL)
        this.#call(group.slice(from, from + MAX_REQUESTS_IN_CALL));
  }

  #call(batch: readonly Queued[]): void {
    const before = this.#unanswered;
    const unanswered = before + batch.length;
    if (unanswered > MAX_UNANSWERED_WHEN_SILENT && this.#isFull(unanswered)) {
      this.#deliver(batch, new Error(`stalled: ${before} requests are waiting for a reply`));
      return;
    }
    this.#unanswered = unanswered;
    if (before < NOTED_FROM && unanswered >= NOTED_FROM) this.#noteHeard();
    this.#evaluate(batch, 0);
  }

  /** @param checks how often the record has been checked for this call */
  #evaluate(batch: readonly Queued[], checks: number): void {
    const { request } = batch[0] as Queued;
    const restartCheck = this.#restartCheck;
    this.#heads = this.#options.heads(restartCheck.sign);
    const head = this.#heads[request.script];
    const record = head.keys === undefined ? '' : this.recordBeside(request.keys[0] ?? '');
    if (head.needsCheck === true) restartCheck.use(record);
    if (restartCheck.isSynced && record !== '' && ++this.#calls % REREAD_EVERY_CALLS === 0)
      void restartCheck.check(record, true);
    const { keys, args } = this.#wordsOf(batch.length === 1 ? request : this.#joiner.join(batch), record);
    const call: Call = { script: this.#options.scripts[request.script], keys, args, signal: this.#signal };
    const receive = (reply: unknown) => this.#receive(batch, record, reply, checks);
    if (head.onDiskWithinMs === undefined) this.#answersLater = evaluate(this.instance, call, receive);
    else evaluateOnDisk(this.instance, call, head.onDiskWithinMs, receive);
  }

  /** With a record for each slot, the words differ between instances; otherwise all instances get the same arrays. */
  #wordsOf(request: Request, record: string): CallWords {
    const head = this.#heads[request.script];
    if (this.#slotRecords !== undefined) return wordsOf(request, head, record);
    if (request.alone?.head !== head) request.alone = wordsOf(request, head, this.#record);
    return request.alone;
  }

  /** Delivers a reply, unless the call has to be repeated: for each slot separately, or after a check of the record. */
  #receive(batch: readonly Queued[], record: string, reply: unknown, checks: number): void {
    const head = this.#heads[(batch[0] as Queued).request.script];
    if (isError(reply)) {
      if (record === this.#record && CROSS_SLOT.test(reply.message)) this.#resendBySlot(batch);
      else this.#settle(batch, reply);
    } else if (head.needsCheck === true && (isUnchecked(reply) || this.#restartCheck.isStale(record))) {
      if (checks < MAX_CHECKS) void this.#resendChecked(batch, record, checks);
      else this.#settle(batch, new Error("the server's identity changes with every request"));
    } else {
      if (head.needsCheck === true)
        this.#isDirect =
          record === this.#record && head.onDiskWithinMs === undefined && !this.#restartCheck.isSynced;
      // An instance that may not vote still answers releases.
      if (head.isVote === true) this.isSuspected = false;
      this.#settle(batch, reply);
    }
  }

  async #resendChecked(batch: readonly Queued[], record: string, checks: number): Promise<void> {
    const error = await this.#restartCheck.check(record);
    if (error === undefined) this.#evaluate(batch, checks + 1);
    else this.#receive(batch, record, error, checks);
  }

  /** The server is a sharded one behind a single address, so from now on each slot has its own record. */
  #resendBySlot(batch: readonly Queued[]): void {
    this.#slotRecords ??= new SlotRecords(this.#options.prefix);
    this.#isDirect = false;
    this.#unanswered -= batch.length;
    this.#sendGroups(batch);
  }

  #settle(batch: readonly Queued[], reply: unknown): void {
    this.#unanswered -= batch.length;
    if (this.#unanswered >= NOTED_FROM) this.#noteHeard();
    this.#deliver(batch, reply);
  }

  /**
   * Each request gets its answer. An error goes to all of them, and so does a reply of another form (in an array, which
   * is never a valid vote).
   */
  #deliver(batch: readonly Queued[], reply: unknown): void {
    if (reply === batch.length) {
      for (let i = 0; i < batch.length; i++) {
        const queued = batch[i] as Queued;
        queued.listener(proposalOf(queued), this.#index);
      }
      return;
    }
    const answers = isError(reply) ? undefined : answersOf(reply, batch.map(proposalOf));
    for (const [i, { request, listener }] of batch.entries()) {
      const answer = answers?.[i] ?? (isError(reply) ? reply : [reply]);
      if (isError(answer)) this.#releaseRetries.add(request);
      if (request.fallback !== undefined && Array.isArray(answer) && answer[0] === 'again')
        this.send(request.fallback(), listener);
      else listener(answer, this.#index);
    }
  }

  #noteHeard(): void {
    this.#heardAtMs = this.#options.world.monotonicMs();
  }

  /** Whether so many requests are more than the instance is expected to answer. */
  #isFull(unanswered: number): boolean {
    if (unanswered > MAX_UNANSWERED) return true;
    return this.#options.world.monotonicMs() - this.#heardAtMs > SILENT_AFTER_MS;
  }
}

/**
 * Groups requests by script, and also by slot if a call may only use one; the groups are in the order of their first
 * requests.
 */
function groupsOf(batch: readonly Queued[], bySlot: boolean): Iterable<readonly Queued[]> {
  const groups = new Map<string, Queued[]>();
  for (const queued of batch) {
    const { script, keys } = queued.request;
    const name = bySlot ? `${script} ${slotOf(keys[0] ?? '')}` : script;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [queued]);
    else group.push(queued);
  }
  return groups.values();
}

function proposalOf({ request }: Queued): number {
  return request.usual ?? 1;
}
