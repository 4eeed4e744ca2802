/** Works out which guarantees a search didn't check, and why. Those must not be reported as kept. */

import type { AdapterMetadata, BasicLock } from '../adapter/adapter.ts';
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

const NO_TOKENS = 'set fenced: true in the adapter to check its fencing tokens';

/** Explains why a guarantee applied to no run, although it could for this kind of lock. */
const UNUSED_REASONS: UncheckedGuarantees = {
  exclusion: NO_MUTEX,
  linearizable: NO_MUTEX,
  'readers-writers': 'no read lock was granted',
  told: 'to check how soon the signal aborts after the lock expires, set a limit with `tells` in the adapter',
  tokens: NO_TOKENS,
  'lost-update': NO_TOKENS,
  bypass:
    'if waiters should be served in order, set space.guarantees to { bypass: 20 }, or another limit on overtaking',
  failover: "if your Redis has replicas, set space.topologies to ['sentinel'] or ['cluster']",
  'once-per-period': 'no periodic job ran',
  'one-adopter': 'no lock was transferred',
  deadline: NO_KEYS,
  orphans: NO_KEYS,
};

interface Requirement {
  readonly isMetBy: (adapter: AdapterMetadata, lock: BasicLock) => boolean;
  /** The reason to give otherwise. */
  readonly lack: string;
}

const isSemaphore = ({ permits = 1 }: AdapterMetadata) => permits > 1;
const MUTEX: Requirement = { isMetBy: (adapter) => !isSemaphore(adapter), lack: 'the lock is not a mutex' };
const FENCED: Requirement = {
  isMetBy: (adapter, { token }) => (adapter.fenced || token !== undefined) && !isSemaphore(adapter),
  lack: 'the lock is not a mutex with fencing tokens',
};

/** The kind of lock that a guarantee is about. Those that aren't listed apply to every lock. */
const REQUIREMENTS: Readonly<Partial<Record<GuaranteeName, Requirement>>> = {
  exclusion: MUTEX,
  linearizable: MUTEX,
  failover: MUTEX,
  permits: { isMetBy: isSemaphore, lack: 'the lock is not a semaphore' },
  'readers-writers': {
    isMetBy: ({ readReader }) => readReader !== undefined,
    lack: 'the lock has no readers',
  },
  told: {
    isMetBy: ({ tells }, { signal, using, elect }) => (tells ?? signal ?? using ?? elect) !== undefined,
    lack: 'the lock has no signal',
  },
  tokens: FENCED,
  'lost-update': FENCED,
  'once-per-period': {
    isMetBy: (_, { runOnce }) => runOnce !== undefined,
    lack: 'the lock runs no periodic jobs',
  },
  'one-adopter': {
    isMetBy: (_, { transfer }) => transfer !== undefined,
    lack: "the lock can't be transferred",
  },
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
  readonly #adapter: AdapterMetadata;
  #lock: BasicLock | undefined;

  constructor(adapter: AdapterMetadata) {
    this.#adapter = adapter;
  }

  addRun({ events }: History, { promises }: Verdict, lock: BasicLock | undefined): void {
    this.#lock ??= lock;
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
        const reason = outcome === 'unpromised' ? this.#explainUnused(promise) : this.#findGap(promise);
        return reason === undefined ? [] : [[promise, reason]];
      }),
    );
  }

  /** Lists the unchecked guarantees that are about another kind of lock, so that no option would turn them on. */
  listInapplicable({ promises }: LibraryTally): readonly GuaranteeName[] {
    return promises
      .filter(({ promise, outcome }) => outcome === 'unpromised' && this.#findLack(promise) !== undefined)
      .map(({ promise }) => promise);
  }

  #findLack(guarantee: GuaranteeName): string | undefined {
    const requirement = REQUIREMENTS[guarantee];
    return this.#lock === undefined || requirement?.isMetBy(this.#adapter, this.#lock)
      ? undefined
      : requirement?.lack;
  }

  #explainUnused(guarantee: GuaranteeName): string {
    if (guarantee === 'told' && this.#adapter.tells !== undefined) return NO_KEYS;
    return this.#findLack(guarantee) ?? UNUSED_REASONS[guarantee] ?? 'it applied to no run';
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
