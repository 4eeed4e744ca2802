/**
 * Keeps the callers of a semaphore in one process in order, although they ask at the same time. A caller that wins a permit
 * holds it back until the older callers have theirs. If one of those is refused, it takes the youngest caller's permit,
 * and that caller waits again.
 */
import type { ResolvedLockOptions } from '../../option.ts';
import type { RoundRunner } from '../../voting/round-runner.ts';
import type { GroupMember } from '../../wait/caller-group.ts';

/** The options that are part of a grant. A caller can use another one's grant only if these are equal. */
type GrantTerms = Pick<ResolvedLockOptions, 'ttlMs' | 'minValidityMs' | 'label'>;

/** Nobody renews a permit that is held back, so it may only spend this share of its remaining time that way. */
const MAX_HELD_BACK_SHARE = 0.25;

interface HeldBackPermit {
  readonly grant: RoundRunner;
  readonly terms: GrantTerms;
}

/** The permits that the callers of one group have won, but don't use yet. */
export class HeldBackPermits {
  readonly #permitByMember = new Map<GroupMember, HeldBackPermit>();

  findGrant(member: GroupMember): RoundRunner | undefined {
    return this.#permitByMember.get(member)?.grant;
  }

  /** Offers a grant to the older callers. Returns how long the caller may wait for them. */
  holdBack(member: GroupMember, permit: HeldBackPermit): number {
    this.#permitByMember.set(member, permit);
    member.group.admitWaiting();
    member.group.leader?.wake();
    const { budgetMs, tookMs, elapsedMs } = permit.grant.ballot;
    return tookMs + (budgetMs - tookMs) * MAX_HELD_BACK_SHARE - elapsedMs;
  }

  /** Returns the grant for the caller to use, unless it has become too old. No other caller can take it after this. */
  claim(member: GroupMember): RoundRunner | undefined {
    const grant = this.findGrant(member);
    if (grant !== undefined && grant.ballot.elapsedMs >= grant.ballot.budgetMs) this.release(member);
    return this.#permitByMember.delete(member) ? grant : undefined;
  }

  release(member: GroupMember): void {
    this.findGrant(member)?.decline();
    this.#permitByMember.delete(member);
  }

  /**
   * Takes the permit of the youngest caller that has one, if that caller is younger, and returns its index. If their terms
   * differ, the permit is released instead, and this caller must ask for it.
   */
  takeFromYounger(member: GroupMember, terms: GrantTerms): number | undefined {
    let youngest = member;
    for (const other of this.#permitByMember.keys()) if (other.rank > youngest.rank) youngest = other;
    const permit = this.#permitByMember.get(youngest);
    if (youngest === member || permit === undefined) return undefined;
    if (haveSameTerms(terms, permit.terms)) this.#permitByMember.set(member, permit);
    else permit.grant.decline();
    this.#permitByMember.delete(youngest);
    youngest.stepBack();
    return permit.grant.claim.slot;
  }
}

function haveSameTerms(a: GrantTerms, b: GrantTerms): boolean {
  return a.ttlMs === b.ttlMs && a.minValidityMs === b.minValidityMs && a.label === b.label;
}
