/** The errors of locks that cannot be acquired or are no longer held, with what the instances answered. */
import { recogniseCopies } from '../../base/error.ts';
import { describeVote, type Vote } from './vote.ts';

/** What one instance answered in the last round. */
export type Verdict = {
  readonly instance: string;
  /** If it did not answer: what is wrong with the connection, if that is known. */
  readonly connectionError?: Error;
} & (Vote | { readonly kind: 'unanswered' });

/** Why a lock was not granted. */
export type UnavailableReason =
  /** No quorum of instances granted it: another client holds it, or too few instances are available. */
  | 'refused'
  /** A quorum granted it, but too late for the TTL. */
  | 'too-late'
  /** The time was over while other callers were ahead in the queue of a fair lock. */
  | 'behind'
  /** The time was over while other callers in this process were ahead; no instance was asked. */
  | 'queued';

/**
 * The lock could not be acquired or extended. `isContention` tells a lock that is held by someone else from an outage;
 * for an outage, the message and `cause` say what is wrong. `verdicts` has each instance's answer in the last round.
 */
export class LockUnavailable extends Error {
  static {
    recogniseCopies(LockUnavailable, 'LockUnavailable');
  }
  readonly resources: readonly string[];
  readonly reason: UnavailableReason;
  readonly verdicts: readonly Verdict[];
  /** How many votes were needed. */
  readonly quorum: number;
  /** How many rounds were made. */
  readonly attempts: number;
  /** True if Redis works, and another caller holds the lock or is ahead in its queue. False for an outage. */
  readonly isContention: boolean;

  constructor(evidence: {
    readonly resources: readonly string[];
    readonly reason: UnavailableReason;
    readonly verdicts: readonly Verdict[];
    readonly quorum: number;
    readonly attempts: number;
    /** Sentences about what can be done. Default none. */
    readonly advice?: readonly string[];
    /** The operation that failed. Default `acquire`. */
    readonly action?: string;
  }) {
    const isContention = isContended(evidence);
    const cause = isContention ? undefined : evidence.verdicts.map(causeOf).find(Boolean);
    super([describe(evidence, isContention), ...(evidence.advice ?? [])].join('. '), cause && { cause });
    this.isContention = isContention;
    this.name = 'LockUnavailable';
    this.resources = evidence.resources;
    this.reason = evidence.reason;
    this.verdicts = evidence.verdicts;
    this.quorum = evidence.quorum;
    this.attempts = evidence.attempts;
  }
}

/** Why a lock is no longer held. */
export type LossReason =
  /** Its time was over. */
  | 'expired'
  /** A quorum answered that this holder does not have it. */
  | 'lost'
  /** It was released. */
  | 'released';

/** The lock is no longer held. `atMs` is when its holder was notified, by the wall clock. */
export class LockLost extends Error {
  static {
    recogniseCopies(LockLost, 'LockLost');
  }
  readonly resources: readonly string[];
  readonly reason: LossReason;
  readonly atMs: number;
  /** The answers of the instances, if the loss was detected by asking them; otherwise empty. */
  readonly verdicts: readonly Verdict[];

  constructor(evidence: {
    readonly resources: readonly string[];
    readonly reason: LossReason;
    readonly atMs: number;
    readonly verdicts?: readonly Verdict[];
    /** Replaces the usual words for the reason. */
    readonly detail?: string | undefined;
  }) {
    super(`the lock on ${evidence.resources.join(', ')} ${evidence.detail ?? LOSSES[evidence.reason]}`);
    this.name = 'LockLost';
    this.resources = evidence.resources;
    this.reason = evidence.reason;
    this.atMs = evidence.atMs;
    this.verdicts = evidence.verdicts ?? [];
  }
}

const LOSSES: Readonly<Record<LossReason, string>> = {
  expired: 'has expired',
  lost: 'is no longer held in Redis',
  released: 'was released',
};

interface Refusal {
  readonly resources: readonly string[];
  readonly reason: UnavailableReason;
  readonly verdicts: readonly Verdict[];
  readonly quorum: number;
  readonly action?: string;
}

/** Whether a holder was seen, and enough instances work that the lock could have been granted without it. */
export function isContended({ reason, verdicts, quorum }: Omit<Refusal, 'resources'>): boolean {
  if (reason === 'queued' || reason === 'behind') return true;
  return verdicts.some(({ kind }) => kind === 'held') && verdicts.filter(isWorking).length >= quorum;
}

function isWorking({ kind }: Verdict): boolean {
  return kind === 'held' || kind === 'granted' || kind === 'unanswered';
}

function causeOf(verdict: Verdict): Error | undefined {
  return verdict.connectionError ?? (verdict.kind === 'down' ? verdict.cause : undefined);
}

function describe(refusal: Refusal, isContention: boolean): string {
  const { resources, reason, verdicts, quorum, action = 'acquire' } = refusal;
  const lock = `the lock on ${resources.join(', ')}`;
  if (reason === 'queued') return `${lock} is held or awaited by other callers in this process`;
  if (reason === 'behind') return `${lock} is held or awaited by other callers that came first`;
  const held = verdicts.find((verdict) => verdict.kind === 'held');
  if (isContention && held !== undefined) return `${lock} is taken by another client (${describeVote(held)})`;
  // An instance that the round didn't wait for is not at fault.
  const known = verdicts.filter(({ kind, connectionError }) => kind !== 'unanswered' || connectionError);
  const said = known.map((verdict) => `${verdict.instance}: ${describeVerdict(verdict)}`).join('; ');
  if (reason === 'too-late')
    return `could not ${action} ${lock}: the answers came too late for its TTL (${said})`;
  if (verdicts.length === 1) return `could not ${action} ${lock} (${said})`;
  return `could not ${action} ${lock}, which needs ${quorum} of ${verdicts.length} instances (${said})`;
}

function describeVerdict(verdict: Verdict): string {
  const said = verdict.kind === 'unanswered' ? 'no answer yet' : describeVote(verdict);
  const cause = verdict.connectionError?.message ?? '';
  return cause === '' || said.includes(cause) ? said : `${said}: ${cause}`;
}
