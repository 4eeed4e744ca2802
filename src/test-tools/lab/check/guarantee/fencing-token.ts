/**
 * The `tokens` guarantee: fencing tokens are unique per resource, and a request made after a grant gets a larger token
 * than that grant.
 */
import { formatInstant } from '../../history/format-time.ts';
import type { GrantedLock } from '../facts/claim.ts';
import { groupByResource } from '../facts/overlap.ts';
import { type Checker, DATA_LOSS_ASSUMPTIONS, type Violation } from './violation.ts';

export const fencingTokenChecker: Checker = {
  guarantee: 'tokens',
  description: 'Fencing tokens are unique for a resource and increase from holder to holder.',
  appliesTo: ({ header, holds }) => header.promises.fenced && holds.some(hasOnePermit),
  *findViolations({ holds }) {
    for (const ofResource of groupByResource(holds.filter(hasOnePermit)).values()) {
      yield* findMissingTokens(ofResource);
      yield* findDuplicateTokens(ofResource.filter(({ acquireEvent }) => acquireEvent.mode === 'exclusive'));
      yield* findDecreasingTokens(ofResource);
    }
  },
};

function hasOnePermit({ acquireEvent }: GrantedLock): boolean {
  return acquireEvent.limit === 1;
}

function* findMissingTokens(holds: readonly GrantedLock[]): Iterable<Violation> {
  for (const hold of holds)
    if (hold.grantEvent.token === undefined) yield createViolation([hold], 'without a fencing token');
}

function* findDuplicateTokens(holds: readonly GrantedLock[]): Iterable<Violation> {
  const seen = new Map<number, GrantedLock>();
  for (const hold of holds) {
    const { token } = hold.grantEvent;
    if (token === undefined) continue;
    const before = seen.get(token);
    if (before !== undefined)
      yield createViolation([before, hold], `with fencing token ${token}, but ${describeGrant(before)}`);
    seen.set(token, before ?? hold);
  }
}

/**
 * Finds grants whose fencing token is smaller than a token that had already been granted when the lock was requested.
 * Readers may share a token with each other and with the preceding writer.
 */
function* findDecreasingTokens(holds: readonly GrantedLock[]): Iterable<Violation> {
  const asking = [...holds].sort((a, b) => a.acquireEvent.at - b.acquireEvent.at);
  const largest: { exclusive: GrantedLock | undefined; shared: GrantedLock | undefined } = {
    exclusive: undefined,
    shared: undefined,
  };
  let next = 0;
  for (const hold of asking) {
    for (; (holds[next]?.grantEvent.at ?? Number.POSITIVE_INFINITY) < hold.acquireEvent.at; next++) {
      const earlier = holds[next]!;
      if (tokenOf(earlier) > tokenOf(largest[earlier.acquireEvent.mode]))
        largest[earlier.acquireEvent.mode] = earlier;
    }
    const before = findEarlierLargerGrant(hold, largest);
    if (before !== undefined)
      yield createViolation(
        [before, hold],
        `with fencing token ${tokenOf(hold)}, but ${describeGrant(before)}`,
      );
  }
}

function findEarlierLargerGrant(
  hold: GrantedLock,
  {
    exclusive,
    shared,
  }: { readonly exclusive: GrantedLock | undefined; readonly shared: GrantedLock | undefined },
): GrantedLock | undefined {
  const token = hold.grantEvent.token;
  if (token === undefined) return undefined;
  if (hold.acquireEvent.mode === 'shared') return token < tokenOf(exclusive) ? exclusive : undefined;
  if (token < tokenOf(exclusive)) return exclusive;
  return token < tokenOf(shared) ? shared : undefined;
}

function tokenOf(hold: GrantedLock | undefined): number {
  return hold?.grantEvent.token ?? -1;
}

function describeGrant({ acquireEvent, grantEvent }: GrantedLock): string {
  return `${acquireEvent.client} already got token ${grantEvent.token} at ${formatInstant(grantEvent.at)}`;
}

function createViolation(holds: readonly GrantedLock[], what: string): Violation {
  const last = holds.at(-1) as GrantedLock;
  const { client, resource } = last.acquireEvent;
  return {
    promise: 'tokens',
    // Losing the fencing counter can cause a violation at any later time, so any earlier fault may be the cause.
    sinceUs: 0,
    atUs: last.grantEvent.at,
    untilUs: last.grantEvent.at,
    locks: holds.map(({ name }) => name),
    resource,
    sentence: `${client} acquires ${resource} at ${formatInstant(last.grantEvent.at)} ${what}.`,
    reliesOn: DATA_LOSS_ASSUMPTIONS,
  };
}
