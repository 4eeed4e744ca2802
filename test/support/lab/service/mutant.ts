/** Our locks with one safeguard of the grace period, hand-over or jobs removed, and the guarantee that must then break. */
import { type DataLoss, planFor, type ServicePlan, type ServiceSpace } from './plan.ts';
import type { Guarantee, Violation } from './referee.ts';
import { type Subject, simulate } from './simulation.ts';

export interface ServiceMutant extends Subject {
  /** The safeguard that is removed. */
  readonly name: string;
  readonly breaks: Guarantee;
  /** The plans that give it a chance. */
  readonly space: Partial<ServiceSpace>;
  /** Replaces parts of each plan, where chance alone would rarely give the right faults. */
  readonly pinned?: Partial<ServicePlan>;
  /** The seed at which `npm run lab -- mutants` last caught it. */
  readonly seenAt: number;
}

/** One server, one data loss, and no other fault. */
const CALM: Partial<ServiceSpace> = {
  workloads: ['locks'],
  instances: [1],
  identities: ['all'],
  ttlMs: [1_000],
  longShares: [0],
  declares: [false],
  losses: ['snapshot'],
  lossCounts: [1],
  faults: [],
  length: 5,
};
const LOSSLESS: Partial<ServiceSpace> = { ...CALM, lossCounts: [0] };

/** The server loses the writes of the last 600 ms while c1 is paused, so that c1 can't learn of it in time. */
function lossDuringPause(kind: DataLoss['kind'], pauseMs: number): Partial<ServicePlan> {
  return {
    losses: [{ kind, instance: 'i1', atMs: 1_500, ageMs: 600, forMs: kind === 'snapshot' ? 10 : 0 }],
    faults: [{ kind: 'pause', node: 'c1', atMs: 1_499, forMs: pauseMs }],
  };
}

export const SERVICE_MUTANTS: readonly ServiceMutant[] = [
  {
    name: 'the overlap after a promotion',
    seenAt: 2,
    safeguards: { overlapMs: 0 },
    breaks: 'one holder',
    space: { ...CALM, losses: ['overlap'], faults: ['reset'] },
  },
  {
    name: 'the witness',
    seenAt: 1,
    edits: [
      ["redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw'", 'true'],
      ["type(encoding) == 'string' and not has_witness", 'false'],
      ['if has_failed_back() then', 'if false then'],
    ],
    breaks: 'one holder',
    space: { ...CALM, length: 2.5 },
    pinned: lossDuringPause('failback', 400),
  },
  {
    name: 'the comparison of server ids',
    seenAt: 1,
    edits: [
      ["server_id() == redis.call('HGET', record, 'id')", 'true'],
      ["previous_id ~= '' and id ~= previous_id", 'false'],
    ],
    breaks: 'one holder',
    space: { ...CALM, identities: ['info'], length: 2.5 },
    pinned: lossDuringPause('snapshot', 400),
  },
  {
    name: 'the client’s memory of the server',
    seenAt: 15,
    edits: [["client.last_id ~= '' and client.last_id ~= id", 'false']],
    breaks: 'one holder',
    space: { ...CALM, losses: ['empty'] },
  },
  {
    name: 'suspicion of an unknown server after a reconnect',
    seenAt: 1,
    edits: [["client.last_id == '?'", 'false']],
    breaks: 'one holder',
    space: { ...CALM, identities: ['none'], length: 2.5 },
    pinned: lossDuringPause('snapshot', 400),
  },
  {
    name: 'the longest declared grace period',
    seenAt: 3,
    edits: [['math.max(client.grace_ms, tonumber(stored.grace) or 0)', 'client.grace_ms']],
    breaks: 'one holder',
    space: { ...CALM, longShares: [0.5], declares: [true], length: 4 },
    pinned: lossDuringPause('snapshot', 2_000),
  },
  {
    name: 'the time to reclaim after a slow start',
    seenAt: 7,
    edits: [['ready_ms - math.floor(grace_ms / 2)', '0']],
    breaks: 'holders survive data loss',
    space: { ...CALM, ttlMs: [10_000], longShares: [1], length: 2 },
    pinned: { losses: [{ kind: 'slow-start', instance: 'i1', atMs: 5_000, ageMs: 4_000, forMs: 13_000 }] },
  },
  {
    name: 're-assertion',
    seenAt: 7,
    safeguards: { reasserts: false },
    breaks: 'one holder',
    space: { ...CALM, longShares: [1], losses: ['empty'] },
  },
  {
    name: 'a reclaim over a smaller token',
    seenAt: 6,
    edits: [['holder_token < token', 'holder_token == 0']],
    breaks: 'holders survive data loss',
    space: { ...CALM, longShares: [1] },
  },
  {
    name: 'the refusal of a reclaim over a larger token',
    seenAt: 4,
    edits: [[/ and holder_token < token and \(is_reader .*/, '']],
    breaks: 'holders survive data loss',
    space: { ...CALM, longShares: [1] },
    // c1 misses one grace period, and comes back during the next.
    pinned: {
      losses: [
        { kind: 'empty', instance: 'i1', atMs: 300, ageMs: 0, forMs: 10 },
        { kind: 'snapshot', instance: 'i1', atMs: 1_450, ageMs: 0, forMs: 10 },
      ],
      faults: [{ kind: 'pause', node: 'c1', atMs: 299, forMs: 1_300 }],
    },
  },
  {
    name: 'the schedule of a job',
    seenAt: 2,
    edits: [['now >= due_ms - tolerance_ms', 'now >= due_ms - 3 * tolerance_ms']],
    breaks: 'one run per period',
    space: { ...LOSSLESS, workloads: ['jobs'] },
  },
  {
    name: 'the start of the lease after a hand-over',
    seenAt: 23,
    // The waiter then counts from the arrival of the message.
    edits: [['value, shown, waited_ms)', 'value, shown, waited_ms + STALE_MS)']],
    breaks: 'one holder',
    space: { ...LOSSLESS, ttlMs: [10_000], length: 3 },
    pinned: { faults: [{ kind: 'slow', client: 'c1', instance: 'i1', atMs: 0, forMs: 30_000, byMs: 200 }] },
  },
  {
    name: 'the allowance for drift in a leader’s term',
    seenAt: 23,
    safeguards: { drift: false },
    breaks: 'one holder',
    space: { ...LOSSLESS, workloads: ['leader'], ttlMs: [10_000], length: 1.5 },
    pinned: {
      faults: [{ kind: 'partition', client: 'c1', instance: 'i1', atMs: 500, forMs: 15_000, way: 'both' }],
    },
  },
  {
    name: 'the sender’s value in an adoption',
    seenAt: 1,
    // Any holder then counts as the sender.
    edits: [
      [
        'if token_of(holder, old_value) then',
        "old_value = string.match(holder or '', '^[^|]*') if holder then",
      ],
    ],
    breaks: 'one adopter',
    space: { ...LOSSLESS, workloads: ['transfer'] },
  },
  {
    name: 'the check that a waiter is subscribed',
    seenAt: 1,
    edits: [['listening ~= 0 and ', '']],
    breaks: 'no grant to a dead waiter',
    space: { ...LOSSLESS, faults: ['kill'] },
  },
  {
    name: 'the expiry of a waiter’s place',
    seenAt: 4,
    edits: [[' and waited_ms < STALE_MS', '']],
    breaks: 'no grant to a dead waiter',
    space: { ...LOSSLESS, ttlMs: [10_000], faults: ['pause'], length: 4 },
  },
];

/** The first seed on which the mutant breaks its guarantee inside the assumptions, and the intact locks don't. */
export async function huntInServices(
  mutant: ServiceMutant,
  seeds: readonly number[],
): Promise<(Violation & { readonly seed: number }) | undefined> {
  const isBug = ({ guarantee, limit }: Violation) => guarantee === mutant.breaks && limit === undefined;
  for (const seed of seeds) {
    const plan = { ...planFor(seed, mutant.space), ...mutant.pinned };
    const found = (await simulate(plan, mutant)).violations.find(isBug);
    if (found !== undefined && !(await simulate(plan)).violations.some(isBug)) return { ...found, seed };
  }
  return undefined;
}
