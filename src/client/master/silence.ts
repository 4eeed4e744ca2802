/**
 * Tracks the unanswered requests of a connection, to tell when it has gone silent. It counts the ticks of a timer instead of
 * elapsed time. Replies are read between two ticks, so a blocked event loop doesn't look like silence.
 */
import { isError } from '../../base/error.ts';
import { LinkedList } from '../../base/structs/linked-list.ts';

/** A key is silent at this tick, counted from the first that finds it unanswered. */
const SILENT_AT_TICK = 3;
/** Requests that the client has given up on are forgotten after this many ticks without a new one. */
const MAX_IDLE_TICKS = 5;
/** Redis begins its errors with a code. Other errors, such as a timeout, come from the client. */
const SERVER_ERROR_PATTERN = /^[A-Z]{3,}:? /;

interface Request {
  readonly number: number;
  readonly key: string | undefined;
  readonly reject: (error: Error) => void;
}

export class UnansweredRequests {
  #requests = new LinkedList<Request>();
  /** For each key, its oldest request that is known to be unanswered, and how long that has been waiting. */
  readonly #waitsByKey = new Map<string, { readonly number: number; ticks: number }>();
  readonly #isCluster: boolean;
  #idleTicks = 0;
  #lastNumber = 0;
  #abandonedUpTo = 0;
  /** The oldest request that has been answered since the last tick. */
  #oldestAnswered = Number.POSITIVE_INFINITY;

  /** @param isCluster whether each key is judged separately, because the replies of other nodes hide that one is silent */
  constructor(isCluster: boolean) {
    this.#isCluster = isCluster;
  }

  get isEmpty(): boolean {
    return this.#requests.size === 0 && this.#waitsByKey.size === 0;
  }

  /** Wraps a reply, so that `abandon` rejects it. @param key the first key, unless the request may block or be delayed */
  track<Reply>(reply: Reply | Promise<Reply>, key?: string): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const requests = this.#requests;
      const link = requests.add({ number: ++this.#lastNumber, key, reject });
      Promise.resolve(reply).then(
        (value) => {
          requests.remove(link);
          if (this.#accept(link.value, true)) resolve(value);
        },
        (error: unknown) => {
          requests.remove(link);
          if (this.#accept(link.value, isError(error) && SERVER_ERROR_PATTERN.test(error.message)))
            reject(error);
        },
      );
    });
  }

  /** Returns a key that is silent, if there is one. */
  tick(): string | undefined {
    if (this.#requests.size > 0) this.#idleTicks = 0;
    else if (++this.#idleTicks > MAX_IDLE_TICKS) this.#waitsByKey.clear();
    for (const request of this.#requests.toArray()) this.#noteResult(request, false);
    // A request that is behind others in a burst isn't lost while those are being answered.
    for (const wait of this.#waitsByKey.values())
      wait.ticks = this.#oldestAnswered < wait.number ? 1 : wait.ticks + 1;
    this.#oldestAnswered = Number.POSITIVE_INFINITY;
    return [...this.#waitsByKey.keys()].find((key) => this.isSilent(key));
  }

  isSilent(key: string): boolean {
    return (this.#waitsByKey.get(key)?.ticks ?? 0) >= SILENT_AT_TICK;
  }

  /** Rejects all requests, as a client does that loses its connection. A late reply may come from a replaced master. */
  abandon(): void {
    this.#abandonedUpTo = this.#lastNumber;
    for (const { reject } of this.#requests.toArray()) reject(createAbandonedError());
    this.forget();
  }

  /** Call it after a reconnect, in which a client may drop requests without ever settling them. */
  forget(): void {
    this.#requests = new LinkedList();
    this.#waitsByKey.clear();
  }

  /** Notes a request's result, unless it has been abandoned. Returns whether to deliver it. */
  #accept(request: Request, isAnswer: boolean): boolean {
    const isAbandoned = request.number <= this.#abandonedUpTo;
    if (isAbandoned) request.reject(createAbandonedError());
    else this.#noteResult(request, isAnswer);
    return !isAbandoned;
  }

  #noteResult({ key, number }: Request, isAnswer: boolean): void {
    if (key === undefined) return;
    if (!isAnswer) {
      this.#idleTicks = 0;
      if (!this.#waitsByKey.has(key)) this.#waitsByKey.set(key, { number, ticks: 0 });
      return;
    }
    this.#oldestAnswered = Math.min(this.#oldestAnswered, number);
    if (this.#isCluster) this.#waitsByKey.delete(key);
    else if (this.#waitsByKey.size > 0) this.#waitsByKey.clear();
  }
}

function createAbandonedError(): Error {
  return new Error('the locks have moved to another connection');
}
