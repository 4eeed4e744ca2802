/**
 * Tells a taken lock from a *split vote*, in which each contender gets a few servers and nobody wins. A refusal alone
 * doesn't show which it is, least of all while a server is down. So a contender that got any votes backs off and retries
 * until it wins or has found a holder. One that got no votes may report the lock as taken: even if nobody holds it yet, the
 * contenders that did get votes keep trying.
 *
 * A *rival* is the lock value that a server names when it refuses. It belongs either to the holder or to another contender.
 */
import { blocksQuorum, isQuorum, type Quorum } from '../core/quorum.ts';
import { isContended, type Verdict } from '../error.ts';
import { instanceTimeoutOf } from '../option.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { RoundRunner } from '../voting/round-runner.ts';
import { MAX_POLL_INTERVAL_MS } from './retry.ts';

/**
 * A rival that is seen in this many rounds is assumed to hold the lock. Usually its age shows that, but on a manual clock no
 * time may pass between the rounds.
 */
const MAX_SIGHTINGS = 8;

interface Sighting {
  readonly firstAtMs: number;
  readonly count: number;
}

export class SplitVotes {
  /** How many attempts in a row ended in a split vote. */
  count = 0;
  readonly #context: QuorumContext;
  readonly #ttlMs: number;
  /** The rivals of the last round, by lock value. */
  #sightings: ReadonlyMap<string, Sighting> | undefined;
  #rechecksLeft = 0;
  #roundTripMs = 0;
  #goesFirst = false;
  #hadGrant = true;

  constructor(context: QuorumContext, ttlMs: number) {
    this.#context = context;
    this.#ttlMs = ttlMs;
  }

  get hasRechecksLeft(): boolean {
    return this.#rechecksLeft > 0;
  }

  /**
   * Sets how many more times the caller may ask again after a refusal that names no rival. Contenders for a fair lock's tickets,
   * or for a transferred lock, have no other way to find out whether the votes were split or somebody else has won.
   */
  allowRechecks(count: number): void {
    this.#rechecksLeft = count;
  }

  /** Uses up one of the attempts that `allowRechecks` has allowed. Returns false if there was none left. */
  spendRecheck(): boolean {
    if (!this.hasRechecksLeft) return false;
    this.#rechecksLeft--;
    return true;
  }

  /**
   * Whether to wait for the remaining answers of a round that is already lost. One refusal and one failure lose a round on three
   * servers, but only the third answer shows whether the rival holds the lock. On a manual clock the caller doesn't wait,
   * because the wait would only time out if the test advanced that clock.
   */
  needsMoreAnswers({ rivalValues: { length }, expectsAnswer }: RoundRunner): boolean {
    const { quorum, settings } = this.#context;
    return length > 0 && !blocksQuorum(quorum, length) && expectsAnswer && settings.world.isManual !== true;
  }

  /** Whether the round only asked the wrong instances: one refused, another failed, and nothing was granted. */
  get retriesAtOnce(): boolean {
    return this.count === 1 && !this.#hadGrant;
  }

  /** Whether the last round was a split vote, after which this contender goes first. */
  get hasWonTieBreak(): boolean {
    return this.count > 0 && this.#goesFirst;
  }

  /** Records a lost round. */
  recordRound(runner: RoundRunner, verdicts: readonly Verdict[]): void {
    // Break the tie by the order of the servers: the contender that got the first working server goes first.
    const first = verdicts.find(({ kind }) => kind === 'granted' || kind === 'held');
    this.#hadGrant = countOf(verdicts, 'granted') > 0;
    const goesFirst = first?.kind === 'granted' || !this.#hadGrant;
    this.record(this.#isSplit(runner, verdicts), runner.lastAnswerMs, goesFirst);
  }

  /** @param goesFirst breaks the tie: it should be true for one of the contenders */
  record(isSplit: boolean, roundTripMs: number, goesFirst: boolean): void {
    this.count = isSplit ? this.count + 1 : 0;
    this.#roundTripMs = roundTripMs;
    this.#goesFirst = goesFirst;
  }

  /**
   * Returns the time to add to the caller's own backoff. Contenders collide again unless they are a round trip apart, so
   * the one that got the first server retries at once, and the others leave it time to win.
   */
  extraDelayMs(): number {
    if (this.count === 0 || this.#roundTripMs === 0) return 0;
    const random = this.#context.settings.world.random();
    const roundTrips = this.#goesFirst ? (this.count - 1) * random : 1.5 + this.count * random;
    return Math.min(roundTrips * this.#roundTripMs, MAX_POLL_INTERVAL_MS);
  }

  #isSplit(runner: RoundRunner, verdicts: readonly Verdict[]): boolean {
    const { quorum } = this.#context;
    const [grants, rivals] = [countOf(verdicts, 'granted'), runner.rivalValues];
    // No server has named a rival. Another round can still win if some servers granted the lock while others reported it as
    // lost, or if a quorum granted it in time but didn't agree on the fencing token.
    if (rivals.length === 0)
      return (
        grants > 0 &&
        (countOf(verdicts, 'lost') > 0 || (isQuorum(quorum, grants) && !runner.round.hasExceededBudget))
      );
    const isOutage = !isContended({ reason: 'refused', verdicts, quorum: quorum.votes });
    if (grants === 0 && (blocksQuorum(quorum, rivals.length) || isOutage)) return false;
    return !hasRivalWithQuorum(quorum, rivals) && !this.#hasLastingRival(runner);
  }

  /** A contender gives its grants back within the instance timeout, so a value that stays for longer is a holder's. */
  #hasLastingRival({ rivalValues, lastAnswerMs }: RoundRunner): boolean {
    const { settings } = this.#context;
    const nowMs = settings.world.monotonicMs();
    const sightings = rivalValues.map((value): [string, Sighting] => {
      const { firstAtMs = nowMs, count = 0 } = this.#sightings?.get(value) ?? {};
      return [value, { firstAtMs, count: count + 1 }];
    });
    this.#sightings = new Map(sightings);
    const attemptMs = settings.spareAfterMs + instanceTimeoutOf(settings, this.#ttlMs) + 2 * lastAnswerMs;
    return sightings.some(
      ([, { firstAtMs, count }]) => nowMs - firstAtMs > attemptMs || count >= MAX_SIGHTINGS,
    );
  }
}

export function hasRivalWithQuorum(quorum: Quorum, rivals: readonly string[]): boolean {
  return rivals.some((rival) => isQuorum(quorum, rivals.filter((other) => other === rival).length));
}

function countOf(verdicts: readonly Verdict[], kind: Verdict['kind']): number {
  return verdicts.filter((verdict) => verdict.kind === kind).length;
}
