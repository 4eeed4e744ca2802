/** The record of a job's last attempt, as schedule.lua stores it on one instance. Its times are by that instance's clock. */
import { extractLabel } from '../failure/blocking-holder.ts';

/** The last attempt of a {@link Redlock.runOnce} job. {@link Redlock.lastRun} returns it. */
export interface JobRun {
  /**
   * An attempt has `'failed'` if its callback threw, or returned after its signal had aborted. It is `'abandoned'` if its
   * lock is gone and no outcome was recorded, usually because its process died.
   */
  readonly outcome: 'running' | 'succeeded' | 'failed' | 'abandoned';
  /** 1 for a run's first attempt, 2 for its first retry, and so on. */
  readonly attempt: number;
  /** The `label` of the process that made the attempt, which is `hostname:pid` by default. */
  readonly label: string;
  /** When the attempt started, by Redis's clock, in milliseconds since the Unix epoch. */
  readonly startedAtMs: number;
  /** When it succeeded or failed, or `undefined` if it has done neither. */
  readonly endedAtMs: number | undefined;
}

export interface Attempt {
  /** Shared by all attempts of a run, and larger for a later run. */
  readonly run: number;
  readonly attempt: number;
  /** The `retries` of the call that started the run. */
  readonly retries: number;
}

/** The lock under which an attempt runs. */
interface AttemptLock {
  readonly token: number;
  readonly value: string;
}

export interface AttemptRecord extends Attempt, AttemptLock {
  readonly id: string;
  readonly outcome: (typeof OUTCOMES)[number];
  readonly startedAtMs: number;
  /** 0 while the attempt is running. */
  readonly endedAtMs: number;
  readonly retryFromMs: number;
  readonly retryUntilMs: number;
}

/** The hash fields that `parseAttemptRecord` takes, in order. */
export const ATTEMPT_FIELDS = ['id', 'outcome', 'started', 'ended', 'from', 'until'] as const;
const OUTCOMES = ['running', 'failed', 'succeeded'] as const;

export function formatAttemptId({ run, attempt, retries }: Attempt, { token, value }: AttemptLock): string {
  return [run, attempt, retries, token, value].join(':');
}

/** Returns undefined unless the fields are a valid record. */
export function parseAttemptRecord(
  fields: readonly (string | null | undefined)[],
): AttemptRecord | undefined {
  const [id, ...parts] = /^(\d+):(\d+):(\d+):(\d+):(.+)$/s.exec(fields[0] ?? '') ?? [];
  const outcome = OUTCOMES.find((each) => each === fields[1]);
  const times = fields.slice(2).map(Number);
  if (id === undefined || outcome === undefined || times.filter(Number.isSafeInteger).length !== 4)
    return undefined;
  const [run = 0, attempt = 0, retries = 0, token = 0] = parts.map(Number);
  const [startedAtMs = 0, endedAtMs = 0, retryFromMs = 0, retryUntilMs = 0] = times;
  const identity = { id, run, attempt, retries, token, value: parts[4]! };
  return { ...identity, outcome, startedAtMs, endedAtMs, retryFromMs, retryUntilMs };
}

/** Returns the newest of several instances' records. A success is final, even if a retry began before it was recorded. */
export function findLatest(records: readonly (AttemptRecord | undefined)[]): AttemptRecord | undefined {
  const compareBy = (outcome: string, a: AttemptRecord, b: AttemptRecord) =>
    Number(b.outcome === outcome) - Number(a.outcome === outcome);
  return records
    .filter((record) => record !== undefined)
    .sort(
      (a, b) =>
        b.run - a.run ||
        compareBy('succeeded', a, b) ||
        b.attempt - a.attempt ||
        compareBy('failed', a, b) ||
        b.token - a.token,
    )[0];
}

export function toJobRun(record: AttemptRecord, isAbandoned: boolean): JobRun {
  const { attempt, value, startedAtMs, endedAtMs } = record;
  const outcome = isAbandoned && record.outcome === 'running' ? 'abandoned' : record.outcome;
  return { outcome, attempt, label: extractLabel(value), startedAtMs, endedAtMs: endedAtMs || undefined };
}
