/**
 * The supported combinations of API, deployment, option and event, with what the locks promise in each. The tests on real
 * servers (run.ts) and docs/reference/lock-deployments.md are both generated from this file.
 */
import { toMs } from '../../../../src/base/input/duration.ts';
import type { RedlockOptions } from '../../../../src/redlock.ts';

export const APIS = {
  'ioredis 5': '`Redlock` on ioredis 5',
  ioredis: '`Redlock` on ioredis 6',
  'node-redis 4.7': '`Redlock` on node-redis 4.7',
  'node-redis 6': '`Redlock` on node-redis 6',
  Bun: "`Redlock` on Bun's built-in client",
  GLIDE: '`Redlock` on Valkey GLIDE',
  Deno: '`Redlock` on ioredis, in Deno',
  'drop-in': '`tidelock/node-redlock` on ioredis, beside redlock 5',
} as const;

export const DEPLOYMENTS = {
  'one server': 'one Redis, or a primary and its replica behind one address',
  'three servers': 'three independent servers',
  Sentinel: 'Sentinel',
  Cluster: 'Redis Cluster',
  twemproxy: 'twemproxy with one shard',
  'sharded twemproxy': 'twemproxy with several shards',
  Valkey: 'Valkey',
  Kvrocks: 'Kvrocks',
} as const;

export const MAX_TTL_MS = 8_000;

/** The options that concern safety or durability. `isSynced` is the server's `appendfsync always`. */
export const OPTIONS = {
  defaults: { title: 'the defaults' },
  'appendfsync always': { title: '`appendfsync always` on the server', isSynced: true },
  maxTtlMs: { title: '`maxTtlMs`', options: { maxTtlMs: MAX_TTL_MS } },
  quarantineNewServers: { title: '`quarantineNewServers`', options: { quarantineNewServers: true } },
  waitForDisk: { title: '`waitForDisk`', options: { waitForDisk: true }, isSynced: true },
  'restart: run-id': { title: "`restart: 'run-id'`", options: { restart: 'run-id' } },
  'restart: disk': { title: "`restart: 'disk'`", options: { restart: 'disk' }, isSynced: true },
  'restart: nothing': { title: "`restart: 'nothing'`", options: { restart: 'nothing' } },
  tolerate: {
    title: "`tolerate: { dataLoss: 1 }` with `restart: 'nothing'`",
    options: { tolerate: { dataLoss: 1 }, restart: 'nothing' },
  },
} as const satisfies Record<string, OptionRow>;

interface OptionRow {
  readonly title: string;
  readonly options?: RedlockOptions;
  readonly isSynced?: true;
}

export const EVENTS = {
  restart: 'a crash and a restart with data, which lacks the last writes unless the server syncs each one',
  'empty restart': 'a restart without data',
  'slow start': 'a restart without data, after which the server is unreachable for 12 s',
  eviction: 'the eviction of every key with a TTL, under `volatile-lru`',
  'full eviction': 'the eviction of every key, under `allkeys-lru`',
  failover: 'a crash of the master, and a failover that loses the last writes',
  'planned failover': 'a failover that leaves the old master running as a replica',
  'CLIENT KILL': '`CLIENT KILL` of all connections',
  'slot migration': 'a hash slot that takes 9 s to migrate',
  'slow replies': 'replies that take 2 s',
} as const;

export interface Setup {
  readonly api: keyof typeof APIS;
  readonly deployment: keyof typeof DEPLOYMENTS;
  readonly option: keyof typeof OPTIONS;
  readonly event: keyof typeof EVENTS;
}

export const COLUMNS = { api: APIS, deployment: DEPLOYMENTS, option: OPTIONS, event: EVENTS } as const;

/** Matches the setups that have one of the listed values in each listed column. */
export type Pattern = { readonly [Column in keyof Setup]?: readonly Setup[Column][] };

const PROXIES = ['twemproxy', 'sharded twemproxy'] as const;
const DATA_LOSS = ['restart', 'empty restart', 'slow start', 'failover', 'planned failover'] as const;
const EVICTIONS = ['eviction', 'full eviction'] as const;
const FAILOVERS = ['failover', 'planned failover'] as const;

function allBut<Column extends keyof Setup>(column: Column, ...values: Setup[Column][]): Setup[Column][] {
  return (Object.keys(COLUMNS[column]) as Setup[Column][]).filter((value) => !values.includes(value));
}

/** The combinations that don't exist. */
export const IMPOSSIBLE: readonly (readonly [Pattern, why: string])[] = [
  [{ api: ['node-redis 4.7'], deployment: ['Sentinel'] }, 'node-redis 4 has no Sentinel client'],
  [
    { api: ['Bun'], deployment: ['Sentinel', 'Cluster', ...PROXIES] },
    "Bun's client supports neither Sentinel, Cluster nor twemproxy",
  ],
  [{ api: ['GLIDE'], deployment: ['Sentinel', ...PROXIES] }, 'GLIDE supports neither Sentinel nor twemproxy'],
  [
    { option: ['tolerate'], deployment: allBut('deployment', 'three servers') },
    '`tolerate` needs several servers',
  ],
  [
    { event: ['slot migration'], deployment: allBut('deployment', 'Cluster') },
    'only a cluster has hash slots',
  ],
  [{ option: ['appendfsync always'], deployment: ['Kvrocks'] }, 'Kvrocks has no AOF'],
  [{ event: EVICTIONS, deployment: ['Kvrocks'] }, "Kvrocks doesn't evict"],
];

/** The combinations that tidelock rejects at first use, whatever the event. If several match, the first gives the error. */
export const REFUSED: readonly { when: Pattern; error: RegExp; why: string }[] = [
  {
    when: { api: ['GLIDE'], option: ['waitForDisk'] },
    error: /does not support waitForDisk/,
    why: "GLIDE doesn't report whether it has reconnected between a script and its `WAITAOF`",
  },
  {
    when: { option: ['waitForDisk'], deployment: ['Cluster'] },
    error: /does not support waitForDisk/,
    why: "A cluster client can't send `WAITAOF` on the connection that ran the script",
  },
  {
    when: { option: ['waitForDisk'], deployment: PROXIES },
    error: /closes the connection when it receives INFO/,
    why: "twemproxy doesn't pass `WAITAOF` on",
  },
  {
    when: { api: ['drop-in'], deployment: ['sharded twemproxy'] },
    error: /a proxy in front of several shards/,
    why: 'redlock and the drop-in would store a lock on different shards. If no process uses redlock, set `allowShardingProxy: true`. Up to eight names can succeed before the error, if both would store them on the same shard',
  },
  {
    when: { option: ['waitForDisk'], deployment: ['Kvrocks'] },
    error: /requires WAITAOF/,
    why: 'Kvrocks has no `WAITAOF`',
  },
  {
    when: { option: ['restart: run-id'], deployment: ['Kvrocks'] },
    error: /'run-id' needs INFO/,
    why: 'Kvrocks has no run ID',
  },
];

/** The combinations in which two clients can hold a lock, because an option has turned the protection off. */
export const UNPROTECTED: readonly Pattern[] = [
  { option: ['restart: nothing'], event: [...DATA_LOSS, ...EVICTIONS] },
  { option: ['restart: disk'], event: FAILOVERS },
];

/** The combinations in which the client stays on the old master until you reconnect it. */
export const STRANDED: readonly Pattern[] = [
  { event: ['failover'], api: ['node-redis 4.7'], deployment: ['Cluster'] },
  {
    event: ['planned failover'],
    api: allBut('api', 'Bun'),
    deployment: allBut('deployment', 'Sentinel', 'Cluster'),
  },
];

/** The combinations in which only a process that used the server before the event is safe, because the server has no identity. */
export const NEEDS_WITNESS: readonly Pattern[] = [
  { event: ['restart', ...FAILOVERS], deployment: ['Kvrocks'] },
];

/**
 * The longest pause in granting new locks once the server is back. The first row that matches applies, and other
 * combinations have none. `grace` is 10 s or `maxTtlMs`, and `failover` is 15 s more. docs/locks/limits.md lists the same limits.
 */
const PAUSES: readonly (readonly [Pattern, 'none' | 'grace' | 'failover'])[] = [
  [{ option: ['restart: nothing', 'tolerate'] }, 'none'],
  // A cluster node that was once a replica can't tell an evicted record from one that a failover has lost.
  [{ event: ['full eviction'], deployment: ['Cluster'] }, 'failover'],
  [{ event: ['full eviction'] }, 'grace'],
  // On a cluster, a slot that a client hasn't used can't show that its node has kept its data.
  [{ option: ['restart: disk'], deployment: ['Cluster'], event: FAILOVERS }, 'failover'],
  [{ option: ['restart: disk'], deployment: ['Cluster'], event: ['restart'] }, 'grace'],
  [{ option: ['restart: disk'], event: allBut('event', 'empty restart', 'slow start') }, 'none'],
  [{ deployment: ['Kvrocks'], event: ['restart', 'CLIENT KILL'] }, 'grace'],
  [{ deployment: ['Kvrocks'], event: DATA_LOSS }, 'failover'],
  // A node that receives a slot can't tell when it was promoted, if it ever was.
  [{ event: [...FAILOVERS, 'slot migration'] }, 'failover'],
  [
    {
      option: ['appendfsync always', 'waitForDisk'],
      deployment: ['one server', 'three servers', 'Sentinel', 'Valkey'],
      event: ['restart'],
    },
    'none',
  ],
  [{ event: ['restart', 'empty restart', 'slow start'] }, 'grace'],
];

export function matches(setup: Setup, ...patterns: readonly Pattern[]): boolean {
  return patterns.some((pattern) =>
    Object.entries(pattern).every(([column, values]) =>
      (values as readonly string[]).includes(setup[column as keyof Setup]),
    ),
  );
}

export function optionOf({ option }: Setup): OptionRow {
  return OPTIONS[option];
}

export function refusalOf(setup: Setup): RegExp | undefined {
  return REFUSED.find(({ when }) => matches(setup, when))?.error;
}

/** Returns the documented pause, including the allowance for clock drift. */
export function pauseMsOf(setup: Setup): number {
  const [, pause = 'none'] = PAUSES.find(([pattern]) => matches(setup, pattern)) ?? [];
  const graceMs = 1.02 * toMs('maxTtlMs', optionOf(setup).options?.maxTtlMs ?? 10_000);
  return { none: 0, grace: graceMs, failover: graceMs + 1.01 * 15_000 }[pause];
}

export function titleOf({ api, deployment, option, event }: Setup): string {
  return [api, deployment, option, event].join(', ');
}

/** Returns every combination that exists. */
export function allSetups(): readonly Setup[] {
  let setups: object[] = [{}];
  for (const [column, values] of Object.entries(COLUMNS))
    setups = setups.flatMap((setup) => Object.keys(values).map((value) => ({ ...setup, [column]: value })));
  return (setups as Setup[]).filter((setup) => !matches(setup, ...IMPOSSIBLE.map(([pattern]) => pattern)));
}

export function pairsOf(setup: Setup): readonly string[] {
  const values = Object.entries(setup).map((entry) => entry.join('='));
  return values.flatMap((one, index) => values.slice(index + 1).map((other) => `${one} ${other}`));
}

/**
 * Returns setups that together contain every pair of values that works, by the usual greedy method of pairwise testing,
 * followed by one for each combination that is refused.
 */
export function pairwiseSetups(random: () => number): readonly Setup[] {
  const shuffled = allSetups()
    .map((setup) => ({ setup, pairs: pairsOf(setup), rank: random() }))
    .sort((a, b) => a.rank - b.rank);
  const working = shuffled.filter(({ setup }) => refusalOf(setup) === undefined);
  const uncovered = new Set(working.flatMap(({ pairs }) => pairs));
  const chosen: Setup[] = [];
  while (uncovered.size > 0) {
    const gains = working.map(({ pairs }) => pairs.filter((pair) => uncovered.has(pair)).length);
    const { setup, pairs } = working[gains.indexOf(Math.max(...gains))]!;
    for (const pair of pairs) uncovered.delete(pair);
    chosen.push(setup);
  }
  const refused = REFUSED.flatMap(({ when, error }) =>
    (when.deployment ?? ['one server' as const]).flatMap(
      (deployment) =>
        shuffled.find(
          ({ setup }) => matches(setup, { ...when, deployment: [deployment] }) && refusalOf(setup) === error,
        )?.setup ?? [],
    ),
  );
  return [...chosen, ...refused];
}
