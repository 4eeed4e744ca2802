/** Carries out the decisions of state-machine.ts: starts and aborts jobs, and tells their callers how they ended. */
import type { World } from '../../../base/world.ts';
import {
  type Circumstances,
  INITIAL_STATE,
  type Job,
  type JobKind,
  listJobs,
  type PersistenceEvent,
  type PersistenceState,
  type Phase,
  transition,
} from './state-machine.ts';

/**
 * A job's work. Once `signal` has aborted, the next job can start at any moment, so the work must let go of the dataset
 * at once, and must not change any more files.
 */
export type Work = (signal: AbortSignal) => Promise<unknown>;

export interface JobQueueHost {
  readonly world: World;
  readCircumstances(): Circumstances;
  /** Does the work of a job that was requested without any, or that became due. */
  runDefaultWork(kind: JobKind, signal: AbortSignal): Promise<unknown>;
  /** Called after every change of state. */
  onChange(state: PersistenceState): void;
}

/** A job's error, or undefined if it has succeeded. */
type Outcome = Error | undefined;

interface Task {
  readonly work: Work | undefined;
  readonly controller: AbortController;
  readonly outcome: Promise<Outcome>;
  readonly settle: (outcome: Outcome) => void;
}

export class JobQueue {
  readonly #host: JobQueueHost;
  #state = INITIAL_STATE;
  readonly #tasks = new WeakMap<Job, Task>();
  /** The outcomes of aborted jobs that are still cleaning up. */
  readonly #cleanups = new Set<Promise<Outcome>>();
  #startedAtMs = 0;
  /** How long the last job of each kind took, in seconds. */
  readonly lastSeconds: Partial<Record<JobKind, number>> = {};

  constructor(host: JobQueueHost) {
    this.#host = host;
  }

  get state(): PersistenceState {
    return this.#state;
  }

  /** How long the running job has taken so far. */
  get runningSeconds(): number {
    return Math.floor((this.#host.world.nowMs() - this.#startedAtMs) / 1000);
  }

  enter(phase: Phase, options: { readonly hasData?: boolean } = {}): void {
    this.#apply({ kind: 'enter', phase, ...options });
  }

  /** Returns the first waiting job of this kind. */
  findWaiting(kind: JobKind): Job | undefined {
    return this.#state.queue.find((job) => job.kind === kind);
  }

  /** Queues a job for the next `dispatch`. Requests for the same default work share one job. */
  request(kind: JobKind, work?: Work): Promise<Outcome> {
    const waiting = work === undefined ? this.findWaiting(kind) : undefined;
    return waiting === undefined ? this.#enqueue({ kind }, work) : this.#taskOf(waiting).outcome;
  }

  /** Starts a job ahead of those that are waiting. Call it only while no job is running. */
  startNow(kind: JobKind): void {
    this.#apply({ kind: 'request', job: this.findWaiting(kind) ?? { kind }, isUrgent: true });
    this.dispatch();
  }

  /** Queues a job, and resolves when it has succeeded. @throws Error if it fails or is cancelled */
  async run(kind: JobKind, work?: Work): Promise<void> {
    const outcome = this.request(kind, work);
    this.dispatch();
    const error = await outcome;
    if (error !== undefined) throw error;
  }

  /** Starts the next job, if one can start. */
  dispatch(): void {
    this.#apply({ kind: 'dispatch', circumstances: this.#host.readCircumstances() });
  }

  /** Aborts these jobs, or takes them out of the queue. */
  cancel(jobs: readonly (Job | undefined)[]): void {
    this.#apply({ kind: 'cancel', jobs: jobs.filter((job) => job !== undefined) });
  }

  /** Records the outcome of work that a command has done synchronously. */
  report(kind: JobKind, hasSucceeded: boolean): void {
    this.#apply({ kind: 'finish', job: { kind }, hasSucceeded, nowMs: this.#host.world.nowMs() });
  }

  /** Resolves when the aborted jobs have closed and deleted their temporary files. */
  async waitForCleanups(): Promise<void> {
    await Promise.all(this.#cleanups);
  }

  #enqueue(job: Job, work: Work | undefined): Promise<Outcome> {
    const task = this.#taskOf(job, work);
    this.#apply({ kind: 'request', job });
    if (!listJobs(this.#state).includes(job)) task.settle(this.#refusal());
    return task.outcome;
  }

  #apply(event: PersistenceEvent): void {
    const before = this.#state;
    const after = transition(before, event);
    if (after === before) return;
    this.#state = after;
    const remaining = [...listJobs(after), event.kind === 'finish' && event.job];
    for (const job of listJobs(before).filter((each) => !remaining.includes(each)))
      if (job === before.running) this.#abort(job);
      else this.#taskOf(job).settle(event.kind === 'cancel' ? abortError() : this.#refusal());
    this.#host.onChange(after);
    if (after.running !== undefined && after.running !== before.running) void this.#start(after.running);
  }

  async #start(job: Job): Promise<void> {
    const { work, controller, settle } = this.#taskOf(job);
    const { signal } = controller;
    this.#startedAtMs = this.#host.world.nowMs();
    let outcome: Outcome;
    try {
      await (work?.(signal) ?? this.#host.runDefaultWork(job.kind, signal));
    } catch (error) {
      outcome = signal.aborted ? signal.reason : error;
    }
    if (!signal.aborted) {
      this.lastSeconds[job.kind] = this.runningSeconds;
      const nowMs = this.#host.world.nowMs();
      this.#apply({ kind: 'finish', job, hasSucceeded: outcome === undefined, nowMs });
    }
    settle(outcome);
    this.dispatch();
  }

  #abort(job: Job): void {
    const { controller, outcome } = this.#taskOf(job);
    controller.abort(abortError());
    // A transfer has no files, and a stalled replica could delay its end indefinitely.
    if (job.kind === 'transfer') return;
    this.#cleanups.add(outcome);
    void outcome.then(() => this.#cleanups.delete(outcome));
  }

  #taskOf(job: Job, work?: Work): Task {
    const known = this.#tasks.get(job);
    if (known !== undefined) return known;
    let settle: Task['settle'] = () => {};
    const outcome = new Promise<Outcome>((resolve) => (settle = resolve));
    const task = { work, controller: new AbortController(), outcome, settle };
    this.#tasks.set(job, task);
    return task;
  }

  #refusal(): Error {
    return new Error(
      this.#state.phase === 'loading'
        ? 'the data is still loading: call save() after Engine.open() or the full sync has finished'
        : 'the engine is closed',
    );
  }
}

function abortError(): Error {
  return new Error('the snapshot was aborted');
}
