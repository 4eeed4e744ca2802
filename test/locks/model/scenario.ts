/** All scenarios that are searched. scenario/ has their outlines. */
import { NEEDS } from './scenario/assumption.ts';
import { DEFAULTS } from './scenario/default.ts';
import { DELAYS } from './scenario/delay.ts';
import { DROP_IN } from './scenario/drop-in.ts';
import { IDLE_LOCKS } from './scenario/idle-lock.ts';
import { LOCKS } from './scenario/lock.ts';
import { NEIGHBOURS } from './scenario/neighbour.ts';
import { OPTIONS } from './scenario/option.ts';
import { FIRST_WAIT, type Outline } from './scenario/outline.ts';
import { QUORUMS } from './scenario/quorum.ts';
import { RENEWALS } from './scenario/renewal.ts';
import { SEMAPHORES } from './scenario/semaphore.ts';
import type { Scenario } from './search.ts';
import { ASSUMPTIONS, type Assumption } from './world/assumption.ts';
import { type Deployment, hidesUptime } from './world/setting.ts';

export type Size = 'quick' | 'small' | 'large';

export const DEFAULT_DEPLOYMENT: Deployment = {
  ...{
    servers: 1,
    clients: 2,
    libraries: [],
    replies: 'text',
    isCluster: false,
    fast: 'servers',
    onLoss: 'resend',
  },
  ...{
    identity: 'all',
    eviction: 'noeviction',
    clocksMs: [0, -3_000],
    isSynced: false,
    hasIoThreads: false,
    areClones: false,
    options: {},
    clientOptions: [],
    neighbours: [],
    listSizes: [],
    comparesLists: false,
    limit: undefined,
    periodMs: 60_000,
  },
};

const OUTLINES = {
  ...LOCKS,
  ...DEFAULTS,
  ...QUORUMS,
  ...IDLE_LOCKS,
  ...RENEWALS,
  ...SEMAPHORES,
  ...OPTIONS,
  ...DROP_IN,
};

export type ScenarioName = keyof typeof OUTLINES;

/** Scenarios that are repeated with another deployment. */
const VARIANTS: readonly (readonly [ScenarioName, string, Partial<Outline>])[] = [
  ['one server, hand-over', 'fast clients', { fast: 'clients', quick: [1, 0, 0, 1] }],
  ['one server, hand-over', 'on a cluster', { isCluster: true, quick: [1, 0, 0, 1], large: [2, 0, 1, 1] }],
  [
    'one server, forced release',
    'on a cluster',
    { isCluster: true, quick: [2, 0, 0, 0], small: [2, 1, 0, 0], large: [2, 1, 1, 1] },
  ],
  ['one server, restarts', 'INFO only outside scripts', { identity: 'outside' }],
  ['one server, rejected requests', "restart: 'nothing'", { options: { restart: 'nothing' } }],
  ['one server, restarts', 'no INFO', { identity: 'witness', quick: [1, 1, 1, 0], small: [2, 1, 1, 0] }],
  ['one server, restarts', 'binary replies', { replies: 'binary', quick: [2, 1, 0, 0], large: [2, 1, 1, 1] }],
  ['one server, restarts', 'no OBJECT', { identity: 'info' }],
  [
    'one server, every loss of data',
    'INFO only outside scripts',
    { identity: 'outside', quick: [0, 1, 0, 1] },
  ],
  ['one server, every loss of data', 'no OBJECT', { identity: 'info', quick: [0, 1, 0, 1] }],
  ['replica, failback', 'INFO only outside scripts', { identity: 'outside' }],
  ['replica, failback without INFO', 'both records dated in the same millisecond', { clocksMs: [] }],
  ['replica, failback with a full resync', 'INFO only outside scripts', { identity: 'outside' }],
  ['replica, failback with a full resync', 'no OBJECT', { identity: 'info' }],
  ['replica, failback with a full resync', 'no INFO', { identity: 'witness' }],
  ['cluster, processes that join later', 'INFO only outside scripts', { identity: 'outside' }],
  ['cluster, processes that join later', 'no INFO', { identity: 'witness' }],
  [
    'cluster, a new process asks for a lost first lock',
    'INFO only outside scripts',
    { identity: 'outside', quick: [1, 1, 1, 0] },
  ],
  ['cluster, a new process asks for a lost first lock', 'no INFO', { identity: 'witness' }],
  ['cluster, a second restart loses a slot', 'no INFO', { identity: 'witness' }],
  ['empty restart, a new process comes first', 'on a cluster', { isCluster: true }],
  ['empty restart, a new process comes first', 'no INFO', { identity: 'witness', quick: [1, 1, 0, 1] }],
  [
    'empty restart, a new process comes first',
    'drop-in',
    { libraries: ['drop-in', 'drop-in'], quick: [1, 1, 0, 1] },
  ],
  ['long TTL, using', 'drop-in', { libraries: ['drop-in', 'drop-in'], quick: [1, 1, 1, 1] }],
  ['replica, failover and failback', 'replica clock ahead', { clocksMs: [0, 3_600_000] }],
];

export function scenarioOf(name: ScenarioName, size: Size, changes: Partial<Outline> = {}): Scenario {
  return build(name, { ...OUTLINES[name], ...changes }, size);
}

export function scenariosOf(size: Size): readonly Scenario[] {
  const outlines: readonly (readonly [string, Outline])[] = [
    ...Object.entries(OUTLINES),
    ...VARIANTS.map(
      ([name, variant, changes]) => [`${name}, ${variant}`, { ...OUTLINES[name], ...changes }] as const,
    ),
    ...Object.entries(DELAYS),
    ...NEIGHBOURS,
    // Clones break their assumption from the start.
    ...ASSUMPTIONS.map((name) => [`assumption ${name}`, { ...outlineFor(name), areClones: false }] as const),
  ];
  return outlines.map(([name, outline]) => build(name, outline, size));
}

/** Returns the scenario that shows why an assumption is needed, with that assumption switched off. */
export function scenarioWithout(assumption: Assumption): Scenario {
  const despite = { switchedOff: [assumption], only: NEEDS[assumption][0] };
  return build(`without ${assumption}`, { ...outlineFor(assumption), despite }, 'small');
}

function outlineFor(assumption: Assumption): Outline {
  const [, outline] = NEEDS[assumption];
  const [calls, faults, , waits] = outline.small;
  return { ...outline, large: [calls, faults, 1, waits] };
}

function build(name: string, outline: Outline, size: Size): Scenario {
  const { setup, moves, goals = [], despite, small, quick = small, large, ...deployment } = outline;
  const [calls, faults, delays, waits] = { quick, small, large }[size];
  const bounds = { calls, faults, delays, waits, saves: 1 };
  const whole = { ...DEFAULT_DEPLOYMENT, ...deployment };
  const firstWait = hidesUptime(whole) && setup.length > 0 ? FIRST_WAIT : [];
  return { name, deployment: whole, setup: [...firstWait, ...setup], moves, bounds, goals, despite };
}
