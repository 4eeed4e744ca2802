/**
 * The state of an engine's persistence, and the decisions about it, as pure functions. There is one phase, and one
 * queue of jobs. Every job walks over the whole dataset, which only one can do at a time.
 *
 * job-queue.ts carries the decisions out, and the tests try every sequence of events on them.
 */

/**
 * - `loading`: the files are being read, or a replica has dropped its data for a full sync. No job runs.
 * - `running`: any job can run.
 * - `closing`: writes are rejected, and the final save is waiting, running or has failed.
 * - `closed`: the data directory is no longer written to. The data can still be exported.
 */
export type Phase = 'loading' | 'running' | 'closing' | 'closed';

/**
 * - `snapshot` replaces the data directory's snapshot file.
 * - `export` writes a snapshot to any other path.
 * - `transfer` sends a snapshot to replicas.
 * - `base` rewrites the AOF, starting from a new base file.
 * - `final` saves whatever the directory lacks before the engine closes.
 */
export type JobKind = 'snapshot' | 'export' | 'transfer' | 'base' | 'final';

/** Jobs are compared by identity. */
export interface Job {
  readonly kind: JobKind;
}

/**
 * - `starting`: the AOF is on, but its first base file isn't complete, so the next start wouldn't load it.
 * - `complete`: the AOF contains every acknowledged write.
 * - `broken`: the AOF can't be continued, as after a failed fsync. Writes are rejected until it has a new base file.
 */
export type AofStatus = 'off' | 'starting' | 'complete' | 'broken';

export interface PersistenceState {
  readonly phase: Phase;
  /** Whether memory contains the whole dataset. If it doesn't, no file may be written from it. */
  readonly hasData: boolean;
  readonly running: Job | undefined;
  readonly queue: readonly Job[];
  /** When the directory's own snapshot failed, unless one has succeeded since. Other jobs don't affect this. */
  readonly snapshotFailedAtMs: number | undefined;
  /** The number of AOF rewrites that have failed in a row, and when the last one did. */
  readonly baseFailures: { readonly count: number; readonly atMs: number };
}

/** The parts of the engine's state that decide which job is due. */
export interface Circumstances {
  readonly nowMs: number;
  /** Whether a slow script is paused between two time slices, with only some of its writes applied. */
  readonly isScriptRunning: boolean;
  /** False for an in-memory engine, and after another process has taken the directory over. */
  readonly ownsDirectory: boolean;
  /** When the save points call for a snapshot, if they do. */
  readonly savePointAtMs: number | undefined;
  readonly aof: AofStatus;
  /** Whether the AOF has reached the size for an automatic rewrite. */
  readonly hasAofGrown: boolean;
}

export type PersistenceEvent =
  | { readonly kind: 'enter'; readonly phase: Phase; readonly hasData?: boolean }
  /** Queues a job, at the front if it `isUrgent`. */
  | { readonly kind: 'request'; readonly job: Job; readonly isUrgent?: boolean }
  /** Queues the jobs that are due, and starts the first that can run. */
  | { readonly kind: 'dispatch'; readonly circumstances: Circumstances }
  | { readonly kind: 'cancel'; readonly jobs: readonly Job[] }
  /** Reports the end of a job. This includes jobs that a command has run synchronously, such as SAVE. */
  | { readonly kind: 'finish'; readonly job: Job; readonly hasSucceeded: boolean; readonly nowMs: number };

const NO_FAILURES = { count: 0, atMs: 0 };

export const INITIAL_STATE: PersistenceState = {
  phase: 'running',
  hasData: true,
  running: undefined,
  queue: [],
  snapshotFailedAtMs: undefined,
  baseFailures: NO_FAILURES,
};

/** The jobs that may be in the queue in each phase. Any others are refused or cancelled. */
const JOBS_BY_PHASE: Readonly<Record<Phase, readonly JobKind[]>> = {
  loading: ['snapshot', 'export'],
  running: ['snapshot', 'export', 'transfer', 'base'],
  closing: ['snapshot', 'export', 'final'],
  closed: ['export'],
};

const SNAPSHOT_RETRY_MS = 5_000;
const BASE_RETRY_MS = 1_000;
/** After this many failures in a row, automatic rewrites back off exponentially: 1, 2, 4 … minutes, up to an hour. */
const FAILURES_BEFORE_BACKOFF = 3;
const MAX_BACKOFF_MINUTES = 60;

/** Returns the next state. A job that is no longer in it, and hasn't finished, must be aborted. */
export function transition(state: PersistenceState, event: PersistenceEvent): PersistenceState {
  switch (event.kind) {
    case 'enter':
      return enter(state, event.phase, event.hasData ?? state.hasData);
    case 'request': {
      const { job, isUrgent } = event;
      if (!admits(state, job)) return state;
      const others = state.queue.filter((each) => each !== job);
      return { ...state, queue: isUrgent ? [job, ...others] : [...others, job] };
    }
    case 'dispatch':
      return dispatch(state, event.circumstances);
    case 'cancel':
      return keepJobs(state, (job) => !event.jobs.includes(job));
    case 'finish':
      return keepJobs({ ...state, ...recordOutcome(state, event) }, (job) => job !== event.job);
  }
}

export function isStopping({ phase }: PersistenceState): boolean {
  return phase === 'closing' || phase === 'closed';
}

/** Returns the time at which a `dispatch` would start a job, or undefined if only another event can lead to that. */
export function nextDispatchAtMs(state: PersistenceState, circumstances: Circumstances): number | undefined {
  if (state.running !== undefined || state.phase === 'loading') return undefined;
  if (state.queue.length > 0) return circumstances.nowMs;
  const times = listDueTimes(state, circumstances).map(({ atMs }) => atMs);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Whether INFO and the commands treat the running job as a background save. */
export function isSaving({ running }: PersistenceState): boolean {
  return running !== undefined && running.kind !== 'base';
}

/** Returns the running job and the waiting ones. */
export function listJobs({ running, queue }: PersistenceState): readonly Job[] {
  return running === undefined ? queue : [running, ...queue];
}

function enter(state: PersistenceState, phase: Phase, hasData: boolean): PersistenceState {
  if (state.phase === 'closed' || (state.phase === 'closing' && phase !== 'closed')) return state;
  // The files are all that an engine has while it is loading, so it closes without a final save.
  const isClosedEarly = state.phase === 'loading' && phase === 'closing';
  const next = { ...state, phase: isClosedEarly ? 'closed' : phase, hasData };
  return keepJobs(next, (job) => admits(next, job));
}

function admits({ phase, hasData }: PersistenceState, { kind }: Job): boolean {
  return hasData && JOBS_BY_PHASE[phase].includes(kind);
}

function keepJobs(state: PersistenceState, isKept: (job: Job) => boolean): PersistenceState {
  const { running, queue } = state;
  return { ...state, running: running && isKept(running) ? running : undefined, queue: queue.filter(isKept) };
}

function dispatch(state: PersistenceState, circumstances: Circumstances): PersistenceState {
  if (state.running !== undefined || state.phase === 'loading') return state;
  const due = listDueTimes(state, circumstances)
    .filter(({ kind, atMs }) => atMs <= circumstances.nowMs && !state.queue.some((job) => job.kind === kind))
    .map(({ kind }) => ({ kind }));
  const queue = [...state.queue, ...due];
  // A script may never end, and must not keep the engine from closing.
  const running = queue.find(({ kind }) => !circumstances.isScriptRunning || kind === 'final');
  return running === undefined ? state : { ...state, running, queue: queue.filter((job) => job !== running) };
}

/** Returns the jobs that the engine starts by itself, with the time at which each is due. */
function listDueTimes(
  { phase, snapshotFailedAtMs, baseFailures }: PersistenceState,
  { nowMs, ownsDirectory, savePointAtMs, aof, hasAofGrown }: Circumstances,
): readonly { readonly kind: JobKind; readonly atMs: number }[] {
  if (phase !== 'running' || !ownsDirectory) return [];
  // If the clock has been set back, the retry is due at once.
  const retryAtMs = (failedAtMs: number | undefined, delayMs: number): number =>
    failedAtMs === undefined || failedAtMs > nowMs ? nowMs : failedAtMs + delayMs;
  const due = [];
  const needsBase = aof === 'starting' || aof === 'broken';
  if (needsBase || (aof === 'complete' && hasAofGrown)) {
    const { count, atMs } = baseFailures;
    const delayMs = needsBase ? BASE_RETRY_MS : backoffMs(count);
    due.push({ kind: 'base', atMs: retryAtMs(count === 0 ? undefined : atMs, delayMs) } as const);
  }
  if (savePointAtMs !== undefined) {
    const atMs = Math.max(savePointAtMs, retryAtMs(snapshotFailedAtMs, SNAPSHOT_RETRY_MS));
    due.push({ kind: 'snapshot', atMs } as const);
  }
  return due;
}

function backoffMs(failureCount: number): number {
  const doublings = failureCount - FAILURES_BEFORE_BACKOFF;
  return doublings < 0 ? BASE_RETRY_MS : Math.min(2 ** doublings, MAX_BACKOFF_MINUTES) * 60_000;
}

function recordOutcome(
  { baseFailures }: PersistenceState,
  { job, hasSucceeded, nowMs }: Extract<PersistenceEvent, { kind: 'finish' }>,
): Partial<PersistenceState> {
  if (job.kind === 'snapshot') return { snapshotFailedAtMs: hasSucceeded ? undefined : nowMs };
  if (job.kind !== 'base') return {};
  return { baseFailures: hasSucceeded ? NO_FAILURES : { count: baseFailures.count + 1, atMs: nowMs } };
}
