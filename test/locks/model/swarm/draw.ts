/**
 * Draws the scenario of a walk. As in swarm testing (Groce et al., 2012), each walk gets a random subset of the
 * features, because a mistake that needs one kind of move several times is unlikely to show while all kinds compete.
 */

import type { RedlockOptions } from '../../../../src/redlock.ts';
import type { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import type { Library } from '../machine/process.ts';
import { OLDER_CLIENTS, type Release } from '../machine/tidelock-application.ts';
import { acquireAndRelease, FIRST_WAIT } from '../scenario/outline.ts';
import { DEFAULT_DEPLOYMENT } from '../scenario.ts';
import type { Scenario } from '../search.ts';
import { CALL_KINDS, FAULT_KINDS, type MoveKind, WAIT_KINDS } from '../world/move.ts';
import { type Deployment, hidesUptime, type Neighbour } from '../world/setting.ts';

const UNLIMITED = Number.POSITIVE_INFINITY;
/** These faults always break an assumption. */
const EXCLUDED: readonly MoveKind[] = [
  ...['restart behind', 'two masters for ever', 'flood', 'clock jump', 'delete'],
  ...['pause before a write', 'suspend and set back'],
] as MoveKind[];
const LOSSES: readonly MoveKind[] = [
  'roll back',
  'roll back',
  'restart',
  'restart empty',
  'restart empty',
  'failover',
];
const LOCK_CALLS: readonly MoveKind[] = [
  'try long',
  'retry',
  'retry long',
  'acquire',
  'acquire long',
  'using',
];

export function drawScenario(random: SeededRandom, name: string): Scenario {
  const some = (kinds: readonly MoveKind[], share: number) => kinds.filter(() => random.chance(share));
  // A hand-over is only due at once in the quiet states that its own scenarios lead to, and walks never outlast half an hour.
  const calls = CALL_KINDS.filter((kind) => kind !== 'hand over' && kind !== 'try very long');
  // Declaring a server new only matters with a long maxTtlMs, which has its own scenario.
  const faults = FAULT_KINDS.filter((kind) => !EXCLUDED.includes(kind) && kind !== 'resume new server');
  const moves = new Set([
    pick(random, LOCK_CALLS),
    ...some(calls, pick(random, [0.1, 0.2, 0.4])),
    ...some(['try', 'release', 'extend', 'cut', 'partition', 'save', pick(random, LOSSES)], 0.75),
    ...some(faults, pick(random, [0.05, 0.15, 0.3])),
    pick(random, WAIT_KINDS.slice(0, 5)),
    ...some(WAIT_KINDS.slice(0, 5), 0.3),
    ...some(['wait very long', 'wait for a tick'], 0.05),
  ]);
  if (moves.has('transfer')) moves.add(pick(random, ['adopt', 'adopt long']));
  if (moves.has('start a successor') || moves.has('take over'))
    moves.add('start a successor').add('take over');
  if (moves.has('follow')) moves.add('two masters');
  if (moves.has('crash')) moves.add('restart');
  const deployment = drawDeployment(random);
  if (deployment.neighbours.length > 0)
    moves.add('try other').add(pick(random, ['restart empty', 'roll back']));
  if (deployment.libraries.length > 0 && random.chance(0.6)) moves.add('use sibling');
  // These faults only matter to a lock that outlasts a grace period.
  for (const kind of ['close', 'restart after silence'] as const)
    if (random.chance(0.15)) moves.add(kind).add('try long').add('roll back');
  if (deployment.limit !== undefined) moves.add('fill').add('try long');
  if (deployment.eviction !== 'noeviction' || moves.has('change policy')) moves.add('evict');
  // With `maxTtlMs`, the first wait takes a minute.
  const warmUp = [
    ...(hidesUptime(deployment) ? [...FIRST_WAIT, '40000 ms pass'] : []),
    ...acquireAndRelease('c1'),
  ];
  return {
    name,
    deployment,
    // Most walks begin on servers that are in use.
    setup: random.chance(0.7) ? warmUp : [],
    moves: [...moves],
    bounds: { calls: UNLIMITED, faults: UNLIMITED, delays: UNLIMITED, waits: UNLIMITED, saves: UNLIMITED },
    isLinear: true,
    goals: ['rival', 'cleanup', 'lock'],
  };
}

export function pick<const T>(random: SeededRandom, choices: readonly T[]): T {
  return choices[random.nextInt(0, choices.length - 1)] as T;
}

function drawDeployment(random: SeededRandom): Deployment {
  const rarely = <const T>(value: T, share = 0.12) => (random.chance(share) ? value : undefined);
  const [servers, clients] = [pick(random, [1, 3, 3]), random.nextInt(2, 4)];
  const isDropIn = random.chance(0.2);
  const isCluster = servers === 1 && !isDropIn && random.chance(0.35);
  const identity = rarely(pick(random, ['outside', 'witness', 'info']), isCluster ? 0.5 : 0.25) ?? 'all';
  // Only INFO shows that a server evicts keys without a TTL.
  const policy = identity === 'witness' || random.chance(0.5) ? 'volatile-lru' : 'allkeys-lru';
  const eviction = random.chance(0.3) ? policy : 'noeviction';
  const library = (): Library => rarely('redlock 5', 0.1) ?? 'drop-in';
  const drawOptions = (): RedlockOptions => ({
    ...rarely({ restart: pick(random, ['nothing', 'disk', identity === 'all' ? 'run-id' : 'record']) }),
    ...rarely({ quarantineNewServers: random.chance(0.3) }),
    ...(!isDropIn && {
      ...(!isCluster && identity !== 'witness' && rarely({ waitForDisk: true }, 0.06)),
      ...rarely({ maxTtlMs: 60_000 }, 0.06),
      ...rarely({ maxHoldMs: 17_000 }, 0.06),
      ...rarely({ minValidityMs: 400 }, 0.06),
      ...rarely({ counterIdleMs: 1_000 }),
      ...rarely({ spareAfterMs: 0 }),
      ...rarely({ instanceTimeoutMs: 2_000 }, 0.06),
    }),
  });
  const drawNeighbour = (): Neighbour => {
    const library = pick(random, [
      'tidelock',
      'tidelock',
      ...(Object.keys(OLDER_CLIENTS) as Release[]).reverse(),
    ]);
    // A release that starts a grace period on a cluster would check all 16,384 slots.
    const isCheap = random.chance(0.5) || (isCluster && library !== 'tidelock');
    const options: RedlockOptions = isCheap ? { restart: 'nothing' } : drawOptions();
    return { library, options, ...(servers > 1 && rarely({ isAlone: true }, 0.2)) };
  };
  const neighbours = Array.from({ length: isDropIn ? 0 : pick(random, [0, 0, 0, 1, 2]) }, drawNeighbour);
  const quorum = servers === 3 && rarely(pick(random, [{ quorum: 3 }, { tolerate: { dataLoss: 1 } }]));
  return {
    ...DEFAULT_DEPLOYMENT,
    servers,
    clients: Math.min(clients + neighbours.length, 4),
    neighbours,
    limit: isDropIn ? undefined : rarely(pick(random, [1, 2]), 0.25),
    isCluster,
    identity,
    eviction,
    libraries: isDropIn ? Array.from({ length: clients }, library) : [],
    replies: (isDropIn ? undefined : rarely('binary')) ?? 'text',
    fast: pick(random, ['servers', 'clients']),
    clocksMs: Array.from({ length: servers + 1 }, () => pick(random, [0, 0, 2_000, -3_000])),
    onLoss: pick(random, ['resend', 'resend', 'reject', 'drop']),
    isSynced: rarely(true) ?? false,
    options: { ...drawOptions(), ...(!isDropIn && { ...quorum, ...rarely({ clockRateBound: 0.05 }) }) },
    clientOptions: Array.from({ length: clients }, () => rarely(drawOptions(), 0.4) ?? {}),
  };
}
