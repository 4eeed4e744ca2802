/**
 * The declared limits of the guarantees (docs/lock-safety.md), as predicates over a run. A violation is only excused if
 * one of them applies to the processes that it concerns.
 */
import type { ClientFault, DataLoss, ServicePlan } from './plan.ts';
import { OVERLAP_TTLS } from './plan.ts';

export type Limit =
  /** A lock is longer than the grace period, and its holder doesn't reach the server within that period. */
  | 'missed grace period'
  /** A holder moves to the new master while another client still gets locks from the old one. */
  | 'two masters'
  /** A client first connects after a restart that left no trace: the server is empty, or can't be identified. */
  | 'unwitnessed restart'
  /** The server loses a schedule or an adoption that must be remembered for longer than the grace period. */
  | 'forgotten record'
  /**
   * Scripts can't identify the server, so it grants a request that arrives before the client's check. The client discards
   * that grant, but its token keeps the holder from reclaiming. The holder is told during the grace period.
   */
  | 'unchecked grant';

/** A client's process, as far as the limits depend on it. */
export interface Party {
  readonly name: string;
  /** When it got its first answer from each instance. */
  readonly firstAnswerAtMs: ReadonlyMap<string, number>;
}

/** A lock that was granted. Times are true time. */
export interface Grant {
  readonly party: Party;
  readonly askedAtMs: number;
  readonly atMs: number;
  readonly isLong: boolean;
  /** Whether its process was connected to a replaced master when it asked, or when it got the lock. */
  readonly isFromOldMaster: boolean;
}

/** A holder needs several round trips to reconnect, check the server and reclaim its lock. */
const MESSAGES_TO_RECLAIM = 16;

/** The limit that explains why a holder was not protected until `nowMs`. */
export function limitOfHolder(plan: ServicePlan, grant: Grant, nowMs: number): Limit | undefined {
  const losses = lossesBetween(plan, grant.askedAtMs, nowMs);
  const isExposed = grant.isLong && !isDeclared(plan, grant, nowMs);
  return isExposed && losses.some((loss) => missesGrace(plan, grant.party, loss))
    ? 'missed grace period'
    : undefined;
}

/** The limit that explains why a lock was granted although it should not have been. */
export function limitOfGrant(plan: ServicePlan, { party, atMs }: Grant): Limit | undefined {
  const isUnwitnessed = (loss: DataLoss) =>
    leavesNoTrace(plan, loss) && !((party.firstAnswerAtMs.get(loss.instance) ?? atMs) < loss.atMs);
  return lossesBetween(plan, 0, atMs).some(isUnwitnessed) ? 'unwitnessed restart' : undefined;
}

/** Whether the server runs requests before any client has noticed its restart. */
export function grantsUnchecked({ identity }: ServicePlan): boolean {
  return identity === 'client' || identity === 'none';
}

/** The data losses that can undo a write from this time span. */
export function lossesBetween({ losses }: ServicePlan, fromMs: number, untilMs: number): readonly DataLoss[] {
  return losses.filter(({ atMs, forMs }) => atMs + forMs >= fromMs && atMs <= untilMs);
}

/** Whether the process or its link is disturbed for half of a grace period that follows the loss. */
export function missesGrace({ faults, ttlMs }: ServicePlan, { name }: Party, loss: DataLoss): boolean {
  const untilMs = loss.atMs + loss.forMs + ttlMs * (1 + OVERLAP_TTLS);
  const delayMs = (fault: ClientFault): number => {
    if (fault.kind === 'reset' || fault.atMs > untilMs || fault.atMs + fault.forMs < loss.atMs) return 0;
    if ('node' in fault) return fault.node === name ? fault.forMs : 0;
    if (fault.client !== name || fault.instance !== loss.instance) return 0;
    // TCP retransmits 200 ms after a partition has ended.
    return fault.kind === 'slow'
      ? Math.min(fault.forMs, MESSAGES_TO_RECLAIM * fault.byMs)
      : fault.forMs + 200;
  };
  // After a slow start, only half of the period is left.
  const graceMs = loss.kind === 'slow-start' ? ttlMs / 2 : ttlMs;
  return faults.reduce((sum, fault) => sum + delayMs(fault), 0) > graceMs / 2;
}

/** Whether the holder has set `maxTtlMs`, and the only loss so far has kept the server's record of that. */
function isDeclared(plan: ServicePlan, { party }: Grant, nowMs: number): boolean {
  const [loss, ...more] = lossesBetween(plan, 0, nowMs);
  if (!plan.declares || party.name !== 'c1' || loss === undefined || more.length > 0) return false;
  const declaredAtMs = party.firstAnswerAtMs.get(loss.instance) ?? Number.POSITIVE_INFINITY;
  return loss.kind !== 'empty' && declaredAtMs < loss.atMs - loss.ageMs;
}

function leavesNoTrace({ identity, ttlMs }: ServicePlan, { kind, atMs, ageMs }: DataLoss): boolean {
  // A snapshot from before the first lock is as good as none.
  const isEmpty = kind === 'empty' || atMs - ageMs < 0.2 * ttlMs;
  return isEmpty || identity === 'none';
}
