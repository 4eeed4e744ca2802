/**
 * Implements the option `count`, a weighted semaphore, with ordinary permits. They queue like any others, so nobody starves.
 *
 * Callers that each kept some permits while they waited for more could deadlock. So a caller first takes the semaphore's *gate*,
 * a mutex that calls for one permit ignore. A call that doesn't wait can't deadlock, and skips it.
 */

import type { Lock } from '../api/lock.ts';
import { awaitAll, PermitsLock } from '../api/permits-lock.ts';
import { elapsedMs, readClocks } from '../core/validity.ts';
import { LockLost } from '../error.ts';
import { findAbortedWait, recordAbortedWait } from '../failure/aborted-wait.ts';
import { startRenewal } from '../hold/renewal.ts';
import { gateKeysOf } from '../message/key.ts';
import type { Settings } from '../option.ts';
import { flushRequests, type QuorumContext } from '../voting/quorum-context.ts';
import { withLockScope } from './callback.ts';
import type { LockRequest } from './lock-request.ts';

/** A caller that dies while it waits keeps the gate for this long at most. */
const MAX_GATE_TTL_MS = 10_000;
/** A permit that has waited for the others is extended unless it has this much of its TTL left. */
const MIN_FRESH_SHARE = 0.9;
/** A caller starts again if it loses the gate or a permit while it waits, as in an outage. */
const MAX_ATTEMPTS = 8;

type Acquire = (request: LockRequest) => Promise<Lock>;

/** Acquires all permits or none. @throws as for one permit */
export async function gatherPermits(
  request: LockRequest,
  context: QuorumContext,
  acquire: Acquire,
): Promise<Lock> {
  let refusalCount = 0;
  const part: LockRequest = {
    ...request,
    isAdmitted: true,
    options: { ...request.options, count: 1, maxHoldMs: Number.POSITIVE_INFINITY },
    // All parts share the call's deadline, and count as one refusal.
    calledAtMs: request.calledAtMs ?? context.settings.world.monotonicMs(),
    reportsRefusal: () => refusalCount++ === 0,
  };
  const acquirePermit = (signal: AbortSignal) => acquire({ ...part, options: { ...part.options, signal } });
  for (let attempt = 1; ; attempt++) {
    const gate =
      request.options.waitMs > 0 ? await acquire(createGateRequest(part, context.settings)) : undefined;
    try {
      return await gatherOnce(request, { gate, acquirePermit, cancellations: context.cancellations });
    } catch (error) {
      if (!(error instanceof LockLost) || request.options.signal?.aborted || attempt === MAX_ATTEMPTS)
        throw error;
    } finally {
      void gate?.held.release();
      // A failed call doesn't wait for its releases, but its caller may quit the clients next.
      flushRequests(context);
    }
  }
}

function createGateRequest(
  { options, asyncContext, ...request }: LockRequest,
  { prefix }: Settings,
): LockRequest {
  return {
    ...request,
    purpose: 'gate',
    keys: [gateKeysOf(prefix, request.resources[0]!)],
    options: { ...options, ttlMs: Math.min(options.ttlMs, MAX_GATE_TTL_MS), minValidityMs: 0, renew: true },
    // The gate isn't one of the caller's locks, so a host must not hear of its grant.
    asyncContext: { runInAsyncScope: (callback) => asyncContext.runInAsyncScope(callback) },
  };
}

interface Attempt extends Pick<QuorumContext, 'cancellations'> {
  readonly gate: Lock | undefined;
  acquirePermit(signal: AbortSignal): Promise<Lock>;
}

async function gatherOnce(
  { options, resources }: LockRequest,
  { gate, acquirePermit, cancellations }: Attempt,
): Promise<Lock> {
  const stop = new AbortController();
  const { signal } = stop;
  const permits: Lock[] = [];
  // `close` would otherwise take these locks for ones that the application is using, and leave them to expire.
  const cleanUps = [
    cancellations.onClose(() => {
      for (const each of [gate, ...permits]) void each?.held.release();
    }),
    // A signal from `AbortSignal.any` would stay in memory for as long as the caller's.
    cancellations.listen(options.signal, () => options.signal?.aborted && stop.abort(options.signal.reason)),
  ];
  const watch = ({ held }: Lock) =>
    cleanUps.push(
      held.upkeep
        .ensureNotifier()
        .addListener(() => cancellations.isClosed || stop.abort(held.lossRecord?.loss)),
    );
  const gatherOne = async () => {
    const permit = await acquirePermit(signal);
    permits.push(permit);
    watch(permit);
    if (!options.renew) cleanUps.push(startRenewal(permit.held));
  };
  try {
    options.signal?.throwIfAborted();
    if (gate !== undefined) watch(gate);
    const results = await Promise.allSettled(Array.from({ length: options.count }, gatherOne));
    const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
    // The parts wait behind each other in this process, and only the first knows what is really in the way.
    if (errors.length > 0) throw errors.find((error) => error?.reason !== 'queued') ?? errors[0];
    const { minValidityMs, ttlMs } = options;
    const stale = permits.filter(
      ({ held }) => held.remainingMs < Math.max(minValidityMs, MIN_FRESH_SHARE * ttlMs),
    );
    await awaitAll(stale.map((permit) => permit.extend({ minValidityMs, signal })));
    cancellations.throwIfClosed(resources);
    for (const permit of permits) permit.ensureValid();
  } catch (error) {
    for (const { held } of permits) void held.release();
    recordAbortedWait(options.signal, resources, () => findAbortedWait(signal));
    throw error;
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
  // The time spent gathering doesn't count towards `maxHoldMs`.
  for (const { held } of permits)
    held.params.maxHoldMs =
      options.maxHoldMs + elapsedMs(held.grant.lease.since, readClocks(held.context.settings.world));
  return new PermitsLock(permits);
}

/**
 * Runs one callback under all permits, each of which `runWithPermit` renews and releases. Once one of those calls has failed, the
 * others stop waiting for the callback, as a call for one permit would.
 */
export async function runWithPermits<T>(
  lock: PermitsLock,
  callback: (lock: Lock) => Promise<T>,
  runWithPermit: (permit: Lock, work: () => Promise<T>) => Promise<T>,
): Promise<T> {
  const work = Promise.withResolvers<T>();
  const runs = lock.permits.map((permit) => runWithPermit(permit, () => work.promise));
  for (const run of runs) run.catch(work.reject);
  // Inside the scope of every permit, `close` recognises the callback as theirs.
  const runFrom = (index: number): Promise<T> =>
    index === lock.permits.length
      ? callback(lock)
      : withLockScope(() => runFrom(index + 1))(lock.permits[index]!);
  runFrom(1).then(work.resolve, work.reject);
  return (await awaitAll(runs))[0]!;
}
