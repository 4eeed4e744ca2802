/** Admits the calls that ask for a lock, and sends each down the fast path (fast-path.ts) or the general one (acquisition.ts). */
import { RealWorld } from '../../../base/world.ts';
import type { Lock } from '../api/lock.ts';
import { isSimulation } from '../scheduling/async-context.ts';
import type { RunningWork } from '../shutdown/running-work.ts';
import type { Shutdown } from '../shutdown/shutdown.ts';
import { traceAcquisition } from '../telemetry/acquisition-span.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { RoundRunner } from '../voting/round-runner.ts';
import { Caller, type SharedServices } from '../wait/caller.ts';
import type { Turn } from '../wait/local-queue.ts';
import { acquire } from './acquisition.ts';
import { createFirstRound, takeTurnIfUncontended } from './fast-path.ts';
import { LockRegistry } from './lock-registry.ts';
import { LockKinds, type LockRequest } from './lock-request.ts';
import { ReentrantLocks } from './reentrant.ts';

export class LockAcquirer {
  readonly context: QuorumContext;
  readonly registry: LockRegistry;
  readonly reentrantLocks = new ReentrantLocks();
  readonly #services: SharedServices;
  readonly #work: RunningWork;
  readonly #shutdown: Shutdown;
  readonly #lockKinds = new LockKinds();

  constructor(services: SharedServices, work: RunningWork, shutdown: Shutdown) {
    this.context = services.context;
    this.registry = new LockRegistry(services, work, shutdown);
    this.#services = services;
    this.#work = work;
    this.#shutdown = shutdown;
  }

  acquireValidated(request: LockRequest): Promise<Lock> {
    return new Promise((resolve) => this.acquire(request, resolve));
  }

  /** Acquires a lock. In a burst, the call first waits for the rounds that are ahead of it. */
  acquire(request: LockRequest, resolve: (lock: Lock | Promise<Lock>) => void): void {
    const { throttle, cancellations, settings } = this.context;
    this.#shutdown.assertAdmitted(request.resources);
    if (request.asyncContext.observedCall?.defer(this, request, resolve)) return;
    this.renewIdIfIdle();
    if (!throttle.isFull) {
      this.#start(request, resolve);
      return;
    }
    const { waitMs, awaitsSlowReplies, waitsOutGrace, signal } = request.options;
    const cancellation = cancellations.forSignal(signal, request.resources);
    // Only a `waitMs` that the user has chosen limits this wait.
    const isLimited = !awaitsSlowReplies && !waitsOutGrace;
    const delayed = isLimited ? { ...request, calledAtMs: settings.world.monotonicMs() } : request;
    const start = () => {
      cancellation.throwIfCancelled();
      this.#start(delayed, resolve);
    };
    this.#work.addAcquisition();
    throttle
      .whenEntered(cancellation, isLimited ? waitMs : undefined)
      .then(start)
      .catch((error: unknown) => resolve(Promise.reject(error)))
      .then(() => {
        throttle.leave();
        this.#work.removeAcquisition();
      });
  }

  /** A simulation isn't restored from a snapshot, and its replays depend on each random number. */
  renewIdIfIdle(): void {
    const { settings, values } = this.context;
    const isIdle = this.#work.lockCount === 0 && this.#work.acquisitionCount === 0;
    if (isIdle && settings.world instanceof RealWorld && !isSimulation(settings.world))
      values.renewIdAfterPause();
  }

  /** @param fastPath the turn that the fast path has taken, and the round that it has lost, if it has run one */
  runGeneralPath(
    request: LockRequest,
    fastPath?: { readonly turn: Turn; readonly lost?: RoundRunner },
  ): Promise<Lock> {
    const { resources, isTry = false, calledAtMs = fastPath?.lost?.lease.since.monotonicMs } = request;
    const caller = new Caller(this.#services, request, calledAtMs);
    const run = async () => {
      this.#work.addAcquisition();
      try {
        const kind = this.#lockKinds.create(caller, request, fastPath?.turn);
        const grant = await acquire(caller, kind, fastPath?.lost);
        const [{ attempts, waitedMs }, { turn, channels }] = [caller, kind];
        const wasUncontended = fastPath !== undefined && attempts === 1;
        return this.registry.createLock(request, grant, {
          turn,
          channels,
          attempts,
          waitedMs,
          wasUncontended,
        });
      } finally {
        this.#work.removeAcquisition();
      }
    };
    const { reporter } = this.context;
    return reporter.hasSpans ? traceAcquisition(reporter, { resources, isTry, caller }, run) : run();
  }

  #start(request: LockRequest, resolve: (lock: Lock | Promise<Lock>) => void): void {
    const turn = takeTurnIfUncontended(this.#services, request);
    const { rounds, grants } = this.context.reporter;
    // Listeners expect the caller's async context, which only the general path keeps.
    if (turn === undefined || rounds.hasListeners || grants.hasListeners) {
      const acquireOwn = () => this.runGeneralPath(request, turn && { turn });
      resolve(this.reentrantLocks.reenter(request, acquireOwn) ?? acquireOwn());
      return;
    }
    const round = createFirstRound(this.context, request);
    this.#work.addAcquisition();
    round.start(() => {
      if (round.isWon) {
        round.reportRound(request.resources, 1);
        const channels = [request.keys[0]!.channel];
        const acquisition = { turn, channels, attempts: 1, waitedMs: round.tookMs, wasUncontended: true };
        resolve(this.registry.createLock(request, round, acquisition));
        this.#work.removeAcquisition();
      } else {
        // Continue in a microtask, so that the requests that undo the round's partial grants are sent first.
        resolve(Promise.resolve().then(() => this.runGeneralPath(request, { turn, lost: round })));
        void Promise.resolve().then(() => this.#work.removeAcquisition());
      }
    });
  }
}
