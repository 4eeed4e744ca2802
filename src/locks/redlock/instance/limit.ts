/** The limits on a client's batches and background work. None may affect safety, whatever its value. */
export const DEFAULT_LIMITS = {
  /** Up to this many locks poll even if they are idle, so that `isHeld` reflects a forced release. */
  idlePollers: 16,
  /** While more locks than this poll, the idle ones poll half as often. A cluster can need one for each of its 16,384 slots. */
  frequentPollers: 1_024,
  /** The most confirmations that wait for one server after its restart or return. This stays well below the limit of its Backlog. */
  confirmations: 512,
  /** While this many rounds and queries are in flight, further calls wait. With their releases, they fit into a Backlog. */
  rounds: 4_096,
  /** The most requests in one script call. Each takes about 10 µs of the server's time. */
  requestsInCall: 128,
  /** After a reconnect, this many of a cluster's records are checked at once. The others are checked on their next use. */
  probedRecords: 64,
  /** A caller first looks at this many permits of a large semaphore. If a tenth is free, 99% of such samples contain one. */
  sampledPermits: 48,
  /** A semaphore is *busy* if at most this share of its permits is free. Below a half, a sample is cheaper than a guess. */
  busyFreeShare: 0.25,
};

export type Limits = Readonly<typeof DEFAULT_LIMITS>;
