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

/** One caller's permit, from its grant until the caller uses it. */
export class HeldBackPermit {
  readonly #member: GroupMember;
  readonly #terms: GrantTerms;
  /** The grants of all callers in the member's group. */
  readonly #grants: Map<HeldBackPermit, RoundRunner>;

  constructor(member: GroupMember, terms: GrantTerms, grants: Map<HeldBackPermit, RoundRunner>) {
    this.#member = member;
    this.#terms = terms;
    this.#grants = grants;
  }

  get grant(): RoundRunner | undefined {
    return this.#grants.get(this);
  }

  /** Offers a grant to the older callers. Returns how long the caller may wait for them. */
  holdBack(grant: RoundRunner): number {
    const { group } = this.#member;
    this.#grants.set(this, grant);
    group.admitWaiting();
    group.leader?.wake();
    const { budgetMs, tookMs, elapsedMs } = grant.ballot;
    return tookMs + (budgetMs - tookMs) * MAX_HELD_BACK_SHARE - elapsedMs;
  }

  /** Returns the grant for the caller to use, unless it has become too old. No other caller can take it after this. */
  claim(): RoundRunner | undefined {
    const { grant } = this;
    if (grant !== undefined && grant.ballot.elapsedMs >= grant.ballot.budgetMs) this.release();
    return this.#grants.delete(this) ? grant : undefined;
  }

  release(): void {
    this.grant?.decline();
    this.#grants.delete(this);
  }

  /**
   * Takes the permit of the youngest caller that has one, if that caller is younger, and returns its index. If their terms
   * differ, the permit is released instead, and this caller must ask for it.
   */
  takeFromYounger(): number | undefined {
    const youngest = this.#findYoungest();
    const { grant } = youngest;
    if (youngest === this || grant === undefined) return undefined;
    if (haveSameTerms(this.#terms, youngest.#terms)) this.#grants.set(this, grant);
    else grant.decline();
    this.#grants.delete(youngest);
    youngest.#member.stepBack();
    return grant.claim.slot;
  }

  #findYoungest(): HeldBackPermit {
    let youngest: HeldBackPermit = this;
    for (const other of this.#grants.keys()) if (other.#member.rank > youngest.#member.rank) youngest = other;
    return youngest;
  }
}

function haveSameTerms(a: GrantTerms, b: GrantTerms): boolean {
  return a.ttlMs === b.ttlMs && a.minValidityMs === b.minValidityMs && a.label === b.label;
}
