/** The scenarios that are searched. Each has small bounds for `npm test`, and large ones for `npm run lab -- model`. */
import type { Scenario } from './search.ts';
import type { Goal } from './world/liveness.ts';
import type { MoveKind } from './world/move.ts';
import type { Deployment } from './world/setting.ts';
import type { Budget } from './world/state.ts';

export type Size = 'small' | 'large';

/** Calls, faults, delays and waits. */
type Bounds = readonly [calls: number, faults: number, delays: number, waits: number];

export interface Outline extends Partial<Deployment>, Record<Size, Bounds> {
  readonly setup: readonly string[];
  readonly moves: readonly MoveKind[];
  readonly goals?: readonly Goal[];
  readonly despite?: Scenario['despite'];
}

const DEFAULTS: Deployment = {
  ...{ servers: 1, clients: 2, isCluster: false, fast: 'servers', onLoss: 'resend', identity: 'all' },
  ...{ clocksMs: [0, -3_000], isSynced: false, options: {}, firstOptions: {}, periodMs: 60_000 },
};
const THREE = { servers: 3, clocksMs: [0, 2_000, -3_000] };

const turn = (client: string) => [`${client} tries to acquire`, `${client} releases`];
const save = (server: string) => `${server} saves a snapshot, or its replica catches up`;
/** Both clients have used the lock, and the snapshot is up to date. */
export const WARM = [...turn('c1'), ...turn('c2'), save('i1')];
const WARM_THREE = [...WARM, save('i2'), save('i3')];
/** The second client is a new process. */
export const HALF_WARM = [...turn('c1'), save('i1')];
const TICKET = ['c1 tries to acquire for a minute', 'c1 transfers'];

const RESTARTS: readonly MoveKind[] = ['restart', 'restart older', 'restart empty'];

const OUTLINES = {
  'one server, restarts': {
    setup: HALF_WARM,
    moves: ['try', 'extend', 'release', ...RESTARTS, 'pause', 'wait', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 1, 0, 1],
    large: [3, 2, 0, 1],
  },
  'one server, first use': {
    setup: [],
    moves: ['try', 'release', ...RESTARTS, 'save', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 1, 1, 0],
    large: [3, 2, 1, 0],
  },
  'one server, long locks': {
    setup: [...HALF_WARM, 'c1 tries to acquire for a minute'],
    moves: ['try', 'release', 'restart older', 'restart empty', 'crash', 'load slowly', 'wait', 'wait long'],
    small: [1, 1, 1, 1],
    large: [2, 2, 1, 1],
  },
  'one server, lost messages': {
    setup: WARM,
    moves: ['try', 'extend', 'release', 'cancel', 'reset', 'kill', 'wait', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 1, 1, 1],
    large: [3, 1, 2, 1],
  },
  'one server, rejected requests': {
    onLoss: 'reject',
    setup: WARM,
    moves: ['try', 'extend', 'release', 'reset', 'restart', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 1, 1, 0],
    large: [3, 1, 1, 1],
  },
  'one server, dropped requests': {
    onLoss: 'drop',
    setup: WARM,
    moves: ['try', 'extend', 'release', 'reset', 'restart', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 1, 1, 0],
    large: [3, 1, 1, 1],
  },
  'one server, clocks': {
    setup: WARM,
    moves: ['try', 'extend', 'pause', 'suspend', 'set back', 'wait', 'wait for a deadline'],
    goals: ['extension'],
    small: [2, 1, 0, 1],
    large: [3, 1, 0, 2],
  },
  'one server, tokens': {
    setup: WARM,
    moves: [
      'try',
      'release',
      'burst',
      'restart older',
      'restart empty',
      'wait long',
      'wait for a counter to expire',
    ],
    goals: ['lock'],
    small: [2, 2, 0, 0],
    large: [3, 2, 0, 1],
  },
  'one server, hand-over': {
    clients: 3,
    setup: [...WARM, 'c1 acquires', 'c2 acquires'],
    moves: [
      'acquire',
      'acquire long',
      'release',
      'hand over',
      'cancel',
      'kill',
      'pause',
      'restart older',
      'wait',
      'wait for a deadline',
    ],
    goals: ['lock'],
    small: [1, 1, 0, 1],
    large: [2, 1, 1, 1],
  },
  'one server, frozen waiter': {
    clients: 3,
    setup: [...WARM, 'c1 tries to acquire', 'c2 acquires', 'c3 acquires'],
    moves: ['hand over', 'pause', 'kill', 'release', 'wait longer'],
    goals: ['lock'],
    small: [1, 1, 0, 1],
    large: [2, 2, 0, 2],
  },
  'one server, fair lock': {
    clients: 3,
    setup: [...WARM, 'c1 acquires fairly', 'c3 acquires fairly'],
    moves: ['fair', 'hand over', 'cancel', 'pause', 'restart older', 'wait longer'],
    goals: ['lock'],
    small: [3, 0, 0, 1],
    large: [3, 1, 0, 1],
  },
  'one server, unnoticed restart': {
    setup: [...HALF_WARM, ...turn('c1'), ...turn('c1'), 'c1 is killed'],
    moves: ['try', ...RESTARTS, 'wait', 'wait very long'],
    goals: ['lock'],
    small: [1, 1, 0, 2],
    large: [2, 2, 0, 2],
  },
  'one server, one client with maxTtlMs': {
    firstOptions: { maxTtlMs: 60_000 },
    setup: [...turn('c2'), ...HALF_WARM],
    moves: ['try', 'restart', 'restart older', 'wait for a deadline'],
    goals: ['lock'],
    small: [1, 1, 0, 1],
    large: [3, 2, 0, 1],
  },
  'one server, readers': {
    clients: 3,
    setup: WARM,
    moves: ['try', 'read', 'read long', 'extend', 'release', 'restart older', 'wait', 'wait for a deadline'],
    goals: ['lock', 'readers', 'extension'],
    small: [2, 1, 0, 0],
    large: [3, 1, 0, 1],
  },
  'one server, waiting readers': {
    clients: 3,
    setup: [...WARM, 'c1 tries to read for a minute'],
    moves: ['try', 'read', 'acquire', 'extend', 'release', 'restart older', 'wait long'],
    goals: ['lock', 'readers'],
    small: [1, 1, 0, 1],
    large: [3, 1, 0, 1],
  },
  'one server, two long readers': {
    clients: 3,
    // The snapshot still has an earlier writer.
    setup: [
      'c3 tries to acquire',
      save('i1'),
      'c3 releases',
      'c1 tries to read for a minute',
      'c2 tries to read for a minute',
    ],
    moves: ['try', 'release', 'restart older', 'restart empty', 'wait long'],
    small: [1, 1, 0, 1],
    large: [2, 1, 1, 2],
  },
  'one server, gathering two names': {
    clients: 3,
    setup: [...WARM, 'c1 tries to acquire the other name', 'c2 acquires both names', '2500 ms pass'],
    moves: [
      'try',
      'try other',
      'release',
      'hand over',
      'cancel',
      'kill',
      'restart older',
      'wait',
      'wait for a deadline',
    ],
    goals: ['lock'],
    small: [2, 0, 0, 1],
    large: [3, 1, 0, 1],
  },
  'one server, a later caller for one of two names': {
    clients: 3,
    setup: [...WARM, 'c1 tries to acquire the other name', 'c2 acquires both names', '2500 ms pass'],
    moves: ['acquire other', 'hand over', 'try', 'extend'],
    small: [3, 0, 1, 0],
    large: [4, 0, 1, 0],
  },
  'one server, lost adoption': {
    despite: { switchedOff: ['records-survive'], only: 'one holder' },
    setup: [...TICKET, save('i1'), 'c2 adopts'],
    moves: ['adopt', 'try', 'restart older', 'wait for a deadline'],
    small: [1, 1, 1, 0],
    large: [2, 1, 1, 1],
  },
  'one server, two names': {
    clients: 3,
    setup: WARM,
    moves: [
      'try',
      'try other',
      'acquire both',
      'extend',
      'release',
      'restart older',
      'wait',
      'wait for a deadline',
    ],
    goals: ['lock', 'extension'],
    small: [2, 0, 0, 1],
    large: [3, 1, 0, 1],
  },
  'one server, tickets': {
    setup: TICKET,
    moves: ['adopt', 'cancel', 'release', 'restart', 'cut', 'wait', 'wait long'],
    goals: ['ticket'],
    small: [2, 0, 1, 1],
    large: [3, 1, 1, 1],
  },
  'one server, adopted lock': {
    setup: [...TICKET, 'c2 adopts for a minute'],
    moves: ['adopt', 'release', 'restart', 'cut', 'wait', 'wait long'],
    small: [2, 1, 1, 1],
    large: [2, 1, 1, 2],
  },
  'one server, forced release': {
    setup: [...WARM, 'c1 tries to acquire for a minute'],
    moves: ['force', 'try', 'extend', 'restart', 'restart older', 'pause', 'wait', 'wait long'],
    goals: ['force'],
    small: [1, 2, 0, 1],
    large: [2, 2, 1, 1],
  },
  'one server, jobs': {
    setup: [],
    moves: ['job', 'restart', 'kill', 'reset', 'wait for a tick'],
    goals: ['job'],
    small: [3, 0, 0, 2],
    large: [3, 1, 1, 1],
  },
  'one server, appendfsync always': {
    isSynced: true,
    setup: HALF_WARM,
    moves: ['try', 'release', 'restart', 'restart empty', 'failover', 'wait for a deadline'],
    goals: ['lock'],
    small: [2, 2, 0, 0],
    large: [3, 2, 1, 0],
  },
  'replica, failover and failback': {
    setup: HALF_WARM,
    moves: [
      'try',
      'try long',
      'release',
      'failover',
      'failback',
      'restart older',
      'pause',
      'wait for a deadline',
    ],
    goals: ['lock'],
    small: [1, 2, 0, 1],
    large: [2, 2, 0, 1],
  },
  'replica, failback': {
    clients: 3,
    setup: [...WARM, 'i1 fails over', '40000 ms pass'],
    moves: ['try', 'try long', 'failback', 'pause', 'kill', 'wait for a deadline'],
    small: [2, 2, 0, 0],
    large: [3, 2, 0, 1],
  },
  'replica, two masters': {
    clients: 3,
    setup: WARM,
    moves: ['try', 'extend', 'two masters', 'reset', 'wait long', 'wait for a deadline'],
    small: [2, 2, 0, 2],
    large: [3, 2, 0, 2],
  },
  'cluster, two slots': {
    isCluster: true,
    clients: 3,
    setup: WARM,
    moves: ['try', 'try other', 'failover', 'restart older', 'restart empty', 'pause', 'wait for a deadline'],
    small: [2, 2, 0, 0],
    large: [2, 2, 0, 1],
  },
  'three servers, restarts': {
    ...THREE,
    setup: WARM_THREE,
    moves: ['try', 'release', 'crash', ...RESTARTS, 'wait long'],
    goals: ['lock'],
    small: [1, 2, 0, 0],
    large: [2, 2, 0, 0],
  },
  'three servers, first use': {
    ...THREE,
    setup: [],
    moves: ['try', 'release', 'restart empty', 'kill', 'wait'],
    goals: ['lock'],
    small: [1, 1, 1, 0],
    large: [2, 1, 1, 0],
  },
  'three servers, lost messages': {
    ...THREE,
    setup: WARM_THREE,
    moves: ['try', 'extend', 'release', 'reset', 'wait', 'wait for a deadline'],
    goals: ['lock', 'extension'],
    small: [2, 0, 1, 1],
    large: [2, 1, 1, 1],
  },
  'three servers, long locks': {
    ...THREE,
    setup: [...WARM_THREE, 'c1 tries to acquire for a minute'],
    moves: ['try', 'force', 'restart older', 'restart empty', 'crash', 'wait', 'wait long'],
    goals: ['extension'],
    small: [1, 2, 0, 0],
    large: [1, 2, 0, 1],
  },
  'three servers, hand-over': {
    ...THREE,
    clients: 3,
    setup: [...WARM_THREE, 'c1 acquires', 'c2 acquires'],
    moves: ['acquire', 'release', 'hand over', 'cancel', 'restart older', 'wait'],
    goals: ['lock'],
    small: [1, 0, 1, 1],
    large: [2, 0, 1, 1],
  },
  'three servers, readers': {
    ...THREE,
    setup: [...WARM_THREE, 'c1 tries to read'],
    moves: ['try', 'read', 'release', 'restart older', 'wait'],
    goals: ['lock', 'extension'],
    small: [1, 1, 0, 1],
    large: [2, 1, 1, 0],
  },
  'three servers, unequal counters': {
    ...THREE,
    clients: 3,
    setup: [...WARM_THREE, 'i1 restarts with all its data', '12000 ms pass'],
    moves: ['try', 'read', 'release', 'crash', 'wait for a deadline'],
    goals: ['lock'],
    small: [1, 0, 1, 1],
    large: [2, 1, 1, 0],
  },
  'three servers, tickets': {
    ...THREE,
    clients: 3,
    setup: TICKET,
    moves: ['adopt', 'cancel', 'release', 'restart', 'wait'],
    goals: ['ticket'],
    small: [2, 0, 1, 0],
    large: [2, 1, 1, 1],
  },
  'three servers, jobs': {
    ...THREE,
    setup: WARM_THREE,
    moves: ['job', 'crash', 'restart', 'wait for a tick'],
    goals: ['job'],
    small: [1, 0, 1, 1],
    large: [2, 1, 1, 1],
  },
} satisfies Record<string, Outline>;

export type ScenarioName = keyof typeof OUTLINES;

/** Scenarios that are repeated with another deployment. */
const VARIANTS: readonly (readonly [ScenarioName, string, Partial<Outline>])[] = [
  ['one server, hand-over', 'fast clients', { fast: 'clients' }],
  ['one server, restarts', 'INFO only outside scripts', { identity: 'outside' }],
  ['one server, rejected requests', "restart: 'nothing'", { options: { restart: 'nothing' } }],
  ['one server, restarts', 'no INFO', { identity: 'witness', small: [2, 1, 1, 0] }],
  ['one server, restarts', 'no OBJECT', { identity: 'info' }],
  ['replica, failback', 'INFO only outside scripts', { identity: 'outside' }],
  ['replica, failover and failback', 'replica clock ahead', { clocksMs: [0, 3_600_000] }],
];

export function scenarioOf(name: ScenarioName, size: Size, changes: Partial<Outline> = {}): Scenario {
  const {
    setup,
    moves,
    goals = [],
    despite,
    small,
    large,
    ...deployment
  }: Outline = { ...OUTLINES[name], ...changes };
  const [calls, faults, delays, waits] = size === 'small' ? small : large;
  const bounds: Budget = { calls, faults, delays, waits, saves: 1 };
  return { name, deployment: { ...DEFAULTS, ...deployment }, setup, moves, bounds, goals, despite };
}

export function scenariosOf(size: Size): readonly Scenario[] {
  return [
    ...(Object.keys(OUTLINES) as ScenarioName[]).map((name) => scenarioOf(name, size)),
    ...VARIANTS.map(([name, variant, changes]) => ({
      ...scenarioOf(name, size, changes),
      name: `${name}, ${variant}`,
    })),
  ];
}
