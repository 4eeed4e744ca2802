/**
 * The `failover` guarantee: a lock survives the promotion of a replica that is missing the latest writes. A lock counts
 * as lost if, while it is claimed, another client acquires it or none of its keys is left.
 */
import type { EventOf } from '../../history/event.ts';
import { formatInstant } from '../../history/format-time.ts';
import { type GrantedLock, isMutex, type OwnershipClaim } from '../facts/claim.ts';
import { type KeyLifetime, keyLifetimesOf } from '../facts/key-lifetime.ts';
import { groupByResource } from '../facts/overlap.ts';
import { quorumOf, type RunFacts } from '../facts/run-facts.ts';
import type { Span } from '../facts/span.ts';
import { type AssumptionName, type Checker, CLOCK_ASSUMPTIONS, type Violation } from './violation.ts';

const REQUIRED_ASSUMPTIONS: readonly AssumptionName[] = [...CLOCK_ASSUMPTIONS, 'evictions'];

type DataLossEvent = EventOf<'failover' | 'back' | 'flush'>;

export const failoverChecker: Checker = {
  guarantee: 'failover',
  description: 'A lock survives a failover to a replica that is missing the latest writes.',
  appliesTo: ({ header, events, holds }) =>
    header.promises.failovers !== undefined &&
    holds.some(isMutex) &&
    events.some(({ kind }) => kind === 'failover'),
  *findViolations(facts) {
    const losses = facts.events.filter(isDataLossEvent);
    for (const ofResource of groupByResource(facts.holds.filter(isMutex)).values())
      for (const hold of ofResource) {
        const lost = findFirstFailoverLoss(hold, ofResource, facts);
        if (lost !== undefined && mustSurviveDataLoss(lost, losses, facts)) yield lost;
      }
  },
};

function isDataLossEvent(event: RunFacts['events'][number]): event is DataLossEvent {
  const isKind = event.kind === 'failover' || event.kind === 'back' || event.kind === 'flush';
  return isKind && (event.memory !== 'kept' || event.lost.length > 0);
}

/**
 * Whether the library guarantees that a lock survives the data loss behind this violation. The guarantee only applies
 * if at most `promises.failovers` instances lost data while the lock was held.
 */
function mustSurviveDataLoss(
  lost: Violation,
  losses: readonly DataLossEvent[],
  { header }: RunFacts,
): boolean {
  const overlapping = losses.filter(({ at }) => lost.sinceUs <= at && at <= lost.atUs);
  return new Set(overlapping.map(({ instance }) => instance)).size <= (header.promises.failovers ?? 0);
}

/** Returns the violation for the first time that a failover lost this lock, or undefined if none did. */
function findFirstFailoverLoss(
  hold: GrantedLock,
  others: readonly GrantedLock[],
  facts: RunFacts,
): Violation | undefined {
  const lives = keyLifetimesOf(facts.keyLifetimes, hold);
  const promoted = lives.filter(({ endReason }) => endReason === 'failover');
  if (promoted.length === 0) return undefined;
  const isLost = ({ atUs }: FailoverLockLoss): boolean => isLostToFailoverAt(lives, atUs, quorumOf(facts));
  for (const claim of hold.claims) {
    const taken = others
      .filter((rival) => rival !== hold)
      .flatMap((competingHold) =>
        competingHold.claims.map(
          ({ fromUs }): FailoverLockLoss => ({ lifetimes: promoted, atUs: fromUs, competingHold }),
        ),
      );
    const gone = promoted
      .filter(({ untilUs }) => !lives.some((life) => isWithin(life, untilUs)))
      .map((life): FailoverLockLoss => ({ lifetimes: [life], atUs: life.untilUs }));
    const cause = [...taken, ...gone].find((one) => isWithin(claim, one.atUs) && isLost(one));
    if (cause !== undefined) return createViolation(hold, claim, cause);
  }
  return undefined;
}

function isWithin({ fromUs, untilUs }: Span, atUs: number): boolean {
  return fromUs <= atUs && atUs < untilUs;
}

/**
 * Whether the key is on fewer than a majority of instances at `atUs`, but would be on a majority without the failovers.
 */
function isLostToFailoverAt(lives: readonly KeyLifetime[], atUs: number, quorum: number): boolean {
  const left = lives.filter((life) => isWithin(life, atUs)).length;
  const lost = lives.filter(({ endReason, untilUs }) => endReason === 'failover' && untilUs <= atUs).length;
  return left < quorum && left + lost >= quorum;
}

interface FailoverLockLoss {
  readonly lifetimes: readonly KeyLifetime[];
  readonly atUs: number;
  readonly competingHold?: GrantedLock;
}

function createViolation(
  { acquireEvent, name }: GrantedLock,
  { untilUs }: OwnershipClaim,
  { lifetimes, atUs, competingHold }: FailoverLockLoss,
): Violation {
  const { client, resource } = acquireEvent;
  const [first] = lifetimes;
  const cause = `${first?.instance} fails over at ${formatInstant(first?.untilUs ?? atUs)} to a replica that is missing the key`;
  const result =
    competingHold === undefined
      ? 'no server has the key any more'
      : `${competingHold.acquireEvent.client} also holds ${resource} from ${formatInstant(atUs)}`;
  return {
    promise: 'failover',
    sinceUs: acquireEvent.at,
    atUs,
    untilUs: Math.max(atUs, untilUs),
    locks: competingHold === undefined ? [name] : [name, competingHold.name],
    resource,
    sentence: `${client} holds ${resource} until ${formatInstant(untilUs)}, but ${cause}, so ${result}.`,
    reliesOn: REQUIRED_ASSUMPTIONS,
  };
}
