/** Draws the values of a random step. Most lie next to a value in the current state, where mistakes at a boundary show. */
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import type { Client, Host, Resource, State } from '../state.ts';

/** Some values are prefixes of others, one has the mark of a permit, and two have no label, as in tidelock 0.1. */
const VALUES = ['a-1@x', 'a-12@x', 'b-1@y', 'b-p2@y', 'c1', 'c12'];
export const WAITERS = ['w1', 'w12', 'w2'];
/** The clients of semaphores. The one without permits can't use any that is released. */
export const PERMIT_WAITERS = ['+3.b1', '+3.b12', '+0.b2'];
const IDS = ['p1', 'p12', 'p2'];

export class Draw {
  readonly state: State;
  readonly #random: SeededRandom;

  constructor(seed: number, state: State) {
    this.#random = new SeededRandom(seed);
    this.state = state;
  }

  chance(share: number): boolean {
    return this.#random.chance(share);
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.#random.nextInt(0, choices.length - 1)] as T;
  }

  /** Returns one of the numbers that are given, or one of its neighbours. */
  near(numbers: readonly (number | undefined)[]): number {
    return this.pick(numbers.filter((each) => each !== undefined)) + this.pick([-1, 0, 0, 1]);
  }

  /** Returns the indexes of some resources, in order. */
  indexes(maxCount = 3): readonly number[] {
    return this.pick(
      [[0], [0], [0], [0], [1], [1], [2], [0, 1], [0, 1], [1, 2], [0, 1, 2]].filter(
        ({ length }) => length <= maxCount,
      ),
    );
  }

  /** @param knownShare how often it is a value that these resources store */
  value(resources: readonly Resource[], knownShare: number): string {
    const known = resources.flatMap(({ lock, backup, tombstones }) => [
      ...(backup?.holder ? [backup.holder.value] : []),
      ...(lock?.kind === 'shared' ? lock.deadlines.keys() : []),
      ...(lock?.kind === 'exclusive' ? [lock.value, lock.value] : []),
      ...[...tombstones.values()].flatMap(({ adopter }) => adopter?.value ?? []),
    ]);
    const stored = known.filter((value) => value !== '!');
    if (stored.length > 0 && this.chance(knownShare)) return this.pick(stored);
    // Values with a tombstone would soon be the majority.
    const unused = VALUES.filter((value) => !resources.some(({ tombstones }) => tombstones.has(value)));
    return this.pick(unused.length > 0 && this.chance(0.8) ? unused : VALUES);
  }

  token(resources: readonly Resource[]): number {
    const { high = 1, floor } = this.state.record;
    const stored = resources.flatMap(({ lock, counter, confirmed }) => [
      lock?.kind === 'exclusive' ? lock.token : undefined,
      counter?.token,
      counter && counter.token + 1,
      confirmed?.token,
    ]);
    return Math.max(
      1,
      this.near(stored.some(Boolean) && this.chance(0.6) ? stored : [5, high, high + 1, floor]),
    );
  }

  ttlMs(resources: readonly Resource[]): number {
    const left = resources.flatMap(({ lock }) =>
      lock === undefined ? [] : lock.expiresAtMs - this.state.nowMs,
    );
    if (left.length > 0 && this.chance(0.3)) return Math.max(1, this.near(left));
    return this.pick([5, 1_000, 4_000, 10_000, 10_000, 10_001, 60_000]);
  }

  /** Returns a time to pass, usually until just before, at or after the next few moments at which something changes. */
  waitMs(): number {
    const { nowMs, record, witnesses, resources } = this.state;
    const moments = resources.flatMap(
      ({ lock, backup, counter, confirmed, tombstones, queue, line, schedule }) => [
        ...[lock, counter, confirmed, queue, line, schedule, ...tombstones.values()].map(
          (key) => key?.expiresAtMs,
        ),
        backup?.endsAtMs,
        ...(lock?.kind === 'shared' ? lock.deadlines.values() : []),
        ...(queue?.waiters.map(({ queuedAtMs }) => queuedAtMs + 3_000) ?? []),
        ...[...(line?.places.values() ?? [])].map(({ aliveUntilMs }) => aliveUntilMs),
        ...[-15_000, 15_000].map((slackMs) => schedule && schedule.dueAtMs + slackMs),
      ],
    );
    const all = [...moments, record.until, record.doubt, record.expiresAtMs, witnesses.memory?.expiresAtMs];
    const next = all
      .flatMap((atMs) => (atMs !== undefined && atMs > nowMs ? atMs - nowMs : []))
      .sort((a, b) => a - b);
    return next.length > 0 && this.chance(0.6)
      ? this.near(next.slice(0, 3))
      : this.pick([1, 7, 400, 2_000, 20_000]);
  }

  client({ offers }: Host): Client {
    const best = offers.witness ? 'witness' : offers.info ? 'id' : this.pick(['record', 'doubt']);
    return {
      restart: this.pick(['record', 'record', 'record', 'record', 'disk', 'nothing']),
      sign: this.chance(0.85) ? best : this.pick(['witness', 'id', 'record', 'doubt']),
      graceMs: this.pick([10_102, 10_102, 10_102, 60_602, 2_023]),
      isAlone: this.chance(0.6),
      quarantinesNewServers: this.chance(0.6),
      counterIdleMs: this.pick([300_000, 300_000, 1_000]),
      tombstoneMs: this.pick([10_000, 10_000, 500, 0]),
    };
  }

  id(): string {
    return this.pick(IDS);
  }

  /** Returns a new process of the same kind of server. */
  process({ offers, cluster, listeners }: Pick<Host, 'offers' | 'cluster' | 'listeners'>): Host {
    const epoch = this.pick([0, 1, 2, 3]);
    return {
      offers,
      listeners,
      id: this.id(),
      uptimeS: this.pick([0, 1, 2, 4, 7, 12, 30, 40, 895, 901, 905, 920, 86_400]),
      secondId: this.pick(['', '', 'r1', 'r2']),
      wasPromoted: this.pick([false, false, false, false, true, true, undefined]),
      hasReplicated: this.chance(0.6),
      loadMs: this.pick([5_000, 6_000, 25_000, 2_000_000, undefined]),
      hasAof: this.chance(0.3),
      hasAcl: this.chance(0.3),
      evictionPolicy: this.pick([undefined, 'noeviction', 'noeviction', 'volatile-lru', 'allkeys-lru']),
      evictionCount: this.pick([0, 0, 1, 7]),
      wasReset: this.chance(0.15),
      wasFlushed: this.chance(0.2),
      cluster: cluster && {
        node: this.pick(['n1', 'n1', 'n12']),
        nodeEpoch: this.pick([epoch, epoch, 0, undefined]),
        epoch,
      },
    };
  }

  listeners(): Host['listeners'] {
    const clients = [...WAITERS, ...PERMIT_WAITERS].filter(() => this.chance(0.85));
    return { clients, others: this.pick([0, 0, 1, 2]), areVisible: this.chance(0.9) };
  }
}
