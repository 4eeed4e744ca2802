/** Works out which guarantees a search didn't check, and why. Those must not be reported as kept. */

import type { Verdict } from '../check/check-run.ts';
import { WatchedKeys } from '../check/facts/watched-keys.ts';
import type { GuaranteeName } from '../check/guarantee/violation.ts';
import type { EventOf } from '../history/event.ts';
import type { History } from '../history/history.ts';
import type { LibraryTally } from '../report/tally.ts';

type Mode = EventOf<'acquire'>['mode'];

/** The reason for each guarantee that wasn't checked. */
export type UncheckedGuarantees = Readonly<Partial<Record<GuaranteeName, string>>>;

const NO_MUTEX = 'no run used the lock as a mutex';
const NO_KEYS = "the adapter didn't recognise the lock's keys";
const NO_READER_KEYS = "the adapter didn't recognise the readers' keys";

/** Explains why a guarantee applied to no run. */
const NOT_APPLICABLE_REASONS: UncheckedGuarantees = {
  exclusion: NO_MUTEX,
  linearizable: NO_MUTEX,
  'readers-writers': 'no read lock was granted (see readReader)',
  permits: 'the lock is not a semaphore (see permits)',
  told: 'the adapter has no tells, or the lab saw neither a deadline nor a key',
  tokens: 'the adapter has fenced: false, or the lock is a semaphore',
  'lost-update': 'the adapter has fenced: false',
  bypass: 'the search sets no limit (see guarantees.bypass)',
  failover: 'no mutex was tested in a Sentinel or cluster failover',
  'once-per-period': 'no periodic job ran',
  'one-adopter': 'no lock was transferred',
  deadline: NO_KEYS,
  orphans: NO_KEYS,
};

/** Without a lock's keys, the lab misses its heartbeat and its real TTL, and so can't tell how long it is held. */
const GUARANTEES_THAT_NEED_KEYS: readonly GuaranteeName[] = [
  'exclusion',
  'linearizable',
  'readers-writers',
  'permits',
  'deadline',
  'orphans',
  'failover',
];

export class Coverage {
  readonly #decided = new Set<GuaranteeName>();
  readonly #grantedModes = new Set<Mode>();
  readonly #watchedModes = new Set<Mode>();

  addRun({ events }: History, { promises }: Verdict): void {
    for (const { promise, outcome } of promises)
      if (outcome !== 'unpromised' && outcome !== 'undecided') this.#decided.add(promise);
    const requests = new Map<number, EventOf<'acquire'>>();
    let watched: WatchedKeys | undefined;
    for (const event of events) {
      if (event.kind === 'acquire' && !this.#watchedModes.has(event.mode)) requests.set(event.op, event);
      const request = event.kind === 'granted' ? requests.get(event.op) : undefined;
      if (request === undefined) continue;
      this.#grantedModes.add(request.mode);
      watched ??= new WatchedKeys(events);
      if (watched.includes(request)) this.#watchedModes.add(request.mode);
    }
  }

  /** Whether locks of this mode were granted, but the adapter never recognised a key of theirs. */
  isUnseen(mode: Mode): boolean {
    return this.#grantedModes.has(mode) && !this.#watchedModes.has(mode);
  }

  /** A guarantee with a bug is never listed, however little the lab could see. */
  listUnchecked({ promises }: LibraryTally): UncheckedGuarantees {
    return Object.fromEntries(
      promises.flatMap(({ promise, outcome }) => {
        if (outcome === 'inside') return [];
        const reason =
          outcome === 'unpromised'
            ? (NOT_APPLICABLE_REASONS[promise] ?? 'it applied to no run')
            : this.#findGap(promise);
        return reason === undefined ? [] : [[promise, reason]];
      }),
    );
  }

  #findGap(guarantee: GuaranteeName): string | undefined {
    if (this.isUnseen('exclusive') && GUARANTEES_THAT_NEED_KEYS.includes(guarantee)) return NO_KEYS;
    if (this.isUnseen('shared') && guarantee === 'readers-writers') return NO_READER_KEYS;
    return this.#decided.has(guarantee) ? undefined : 'every run was too large to check';
  }
}

/** Corrects a tally, so that reports don't show a guarantee as kept if it wasn't checked. */
export function withoutUncheckedPasses(tally: LibraryTally, unchecked: UncheckedGuarantees): LibraryTally {
  const promises = tally.promises.map((each) =>
    each.outcome === 'kept' && each.promise in unchecked ? { ...each, outcome: 'unpromised' as const } : each,
  );
  return { ...tally, promises };
}
