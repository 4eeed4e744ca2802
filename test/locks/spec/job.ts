/** The specification of schedule.lua: when a job is due, and its last attempt. No lock depends on it. */
import type { Reply, Resource, Server } from './state.ts';

export interface Attempt {
  id: string;
  outcome: string;
  startedAtMs: number;
  endedAtMs: number;
  retryFromMs: number;
  retryUntilMs: number;
  /** The due time after the claim. */
  dueAtMs: number;
}

/** None of this expires. */
export interface Job {
  attempt?: Attempt | undefined;
  /** The period with which the due time was stored. */
  periodMs?: number | undefined;
  /** The job's entry in the index of all jobs. */
  inUseUntilMs?: number | undefined;
}

export interface Claim {
  /** The result of `versionOf` when the caller read the job. */
  seen: string;
  id: string;
  periodMs: number;
  dueAtMs: number;
  retryUntilMs: number;
}

export function versionOf({ schedule, job }: Resource): string {
  return `${schedule?.dueAtMs ?? 0} ${job?.attempt?.id ?? ''} ${job?.attempt?.outcome ?? ''}`;
}

/** Reports the job, and its next due time if it was due `waitedMs` ago. A call may be a quarter of a period early or late. */
export function read({ nowMs }: Server, resource: Resource, periodMs: number, waitedMs: number): Reply {
  const { schedule, job } = resource;
  const [dueAtMs, slackMs] = [schedule?.dueAtMs ?? 0, periodMs / 4];
  const storedPeriodMs =
    schedule?.expiresAtMs === undefined
      ? (job?.periodMs ?? periodMs)
      : Math.max(0, schedule.expiresAtMs - dueAtMs);
  const isDue = schedule === undefined || nowMs - waitedMs >= dueAtMs - Math.min(slackMs, storedPeriodMs / 4);
  const nextMs = periodMs > 0 && isDue ? Math.floor(Math.max(dueAtMs, nowMs - slackMs) + periodMs) : 0;
  // No run with this period can have set such a late time, so the period has been shortened.
  if (periodMs > 0 && dueAtMs > nowMs + periodMs + 2 * slackMs) {
    resource.schedule = { dueAtMs: Math.floor(nowMs + periodMs - slackMs) };
    resource.job = { ...job, periodMs };
  }
  const head = ['read', nowMs, resource.schedule?.dueAtMs ?? 0, nextMs, job?.attempt?.dueAtMs ?? 0];
  if (job?.attempt === undefined) return head;
  const { id, outcome, startedAtMs, endedAtMs, retryFromMs, retryUntilMs } = job.attempt;
  return [...head, id, outcome, startedAtMs, endedAtMs, retryFromMs, retryUntilMs];
}

/** Records an attempt, and advances the due time, unless either has changed since the caller read them. */
export function claim({ nowMs }: Server, resource: Resource, { seen, id, ...terms }: Claim): Reply {
  if (resource.job?.attempt?.id === id) return ['stored'];
  if (seen !== versionOf(resource)) return ['changed'];
  const advances = terms.dueAtMs > (resource.schedule?.dueAtMs ?? 0);
  if (advances) resource.schedule = { dueAtMs: terms.dueAtMs };
  const times = { startedAtMs: nowMs, endedAtMs: 0, retryFromMs: 0, retryUntilMs: terms.retryUntilMs };
  resource.job = {
    ...resource.job,
    periodMs: advances ? terms.periodMs : (resource.job?.periodMs ?? terms.periodMs),
    attempt: { id, outcome: 'running', ...times, dueAtMs: resource.schedule?.dueAtMs ?? 0 },
  };
  return ['stored'];
}

/** Records the outcome of the last attempt, once. */
export function end(
  { nowMs }: Server,
  { job }: Resource,
  { id, outcome, pauseMs }: { id: string; outcome: string; pauseMs: number },
): Reply {
  if (job?.attempt?.id !== id) return ['changed'];
  if (job.attempt.outcome === 'running')
    Object.assign(job.attempt, { outcome, endedAtMs: nowMs, retryFromMs: nowMs + pauseMs });
  return ['stored'];
}

/** Returns the jobs that have been out of use for longest, by the index. */
function listUnused({ nowMs, resources }: Server, count: number): Reply {
  const untilMsOf = ({ job }: Resource) => job?.inUseUntilMs ?? Number.POSITIVE_INFINITY;
  const unused = resources
    .filter((each) => untilMsOf(each) <= nowMs)
    .sort((a, b) => untilMsOf(a) - untilMsOf(b));
  return ['unused', ...unused.slice(0, count).map(({ name }) => name)];
}

export function index(server: Server, resource: Resource, keepMs: number): Reply {
  resource.job = { ...resource.job, inUseUntilMs: server.nowMs + keepMs };
  return listUnused(server, 2);
}

/** Applies the results of `forget` to the index, except for jobs that have run again since. */
export function prune(server: Server, forgotten: readonly string[], kept: readonly string[]): Reply {
  for (const { name, job } of server.resources) {
    if (job?.inUseUntilMs === undefined || job.inUseUntilMs > server.nowMs) continue;
    if (forgotten.includes(name)) job.inUseUntilMs = undefined;
    else if (kept.includes(name)) job.inUseUntilMs = server.nowMs + 60_000;
  }
  return listUnused(server, 16);
}

/** Deletes a job that has been due for more than a period, can't be retried, and isn't locked. */
export function forget({ nowMs }: Server, resource: Resource): Reply {
  const { schedule, job } = resource;
  const isInUse = resource.lock !== undefined || nowMs <= (schedule?.dueAtMs ?? 0) + (job?.periodMs ?? 0);
  if (isInUse || nowMs <= (job?.attempt?.retryUntilMs ?? 0)) return ['kept'];
  resource.schedule = undefined;
  resource.job = { inUseUntilMs: job?.inUseUntilMs };
  return ['forgotten'];
}
