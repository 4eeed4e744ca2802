/**
 * Warns in production if a server falls short of the checklist in docs/locks/locks-in-production.md. It only uses the reply to
 * the first restart check, and the client's options. Each warning has three sentences: the consequence, the fix, and how to
 * accept the risk.
 */
import { warnOnce } from '../../../base/input/warning.ts';
import type { Instance } from '../../../client/instance.ts';
import type { RedlockOptions } from '../option.ts';
import { seemsProduction } from './environment.ts';

/** The main client, `tidelock/node-redlock` or `tidelock lock`. */
export type Api = 'main' | 'drop-in' | 'command';

/** The parts of a client's options that decide which warnings apply, and what they advise. */
export interface Checklist {
  readonly api: Api;
  /** The names of all servers of the quorum. */
  readonly serverNames: readonly string[];
  /** Whether the user hasn't decided on `quarantineNewServers`. */
  readonly needsPersistence: boolean;
  readonly trustsDisk: boolean;
}

interface CheckedServer {
  readonly instance: Instance;
  /** The words of lua/locks/check/traits.lua. */
  readonly traits: readonly string[];
  readonly isSharded: boolean;
  /** Whether TIDELOCK_UNKNOWN_SERVER has already asked for INFO. */
  readonly isUnknown: boolean;
}

interface Item {
  readonly code: string;
  readonly applies: (server: CheckedServer, checklist: Checklist) => boolean;
  /** Continues a sentence that begins with the server's name. */
  readonly problem: (checklist: Checklist) => string;
  /** Whether a quorum gets one warning for all its servers. */
  readonly concernsQuorum?: true;
  readonly fix: (server: CheckedServer, checklist: Checklist) => string;
  /** By default, the user turns the warning off in Node. */
  readonly acceptance?: (checklist: Checklist) => string;
}

/** Each API's way to make the same settings. */
const ADVICE = {
  main: {
    quarantine: 'pass { quarantineNewServers: true } to new Redlock()',
    noQuarantine: 'pass { quarantineNewServers: false } to new Redlock()',
    maxTtl: 'maxTtlMs',
  },
  'drop-in': {
    quarantine: "add quarantineNewServers: true to your Redlock's settings",
    noQuarantine: "add quarantineNewServers: false to your Redlock's settings",
    maxTtl: 'maxTtlMs',
  },
  command: {
    quarantine: 'pass --quarantine-new-servers',
    noQuarantine: 'pass --no-quarantine-new-servers',
    maxTtl: '--max-ttl',
  },
} satisfies Record<Api, object>;

const ITEMS: readonly Item[] = [
  {
    code: 'TIDELOCK_NO_PERSISTENCE',
    // A master that restarts empty also empties its replicas. But a managed cluster could follow neither piece of advice.
    applies: ({ traits, isSharded }, { needsPersistence }) =>
      needsPersistence && traits.includes('no-aof') && !(isSharded && traits.includes('replica')),
    problem: ({ serverNames }) =>
      serverNames.length > 1
        ? "doesn't report an AOF on every server, so they can restart empty together and grant a lock that another process still holds"
        : 'reports no AOF, so it can restart empty and grant a lock that another process still holds',
    concernsQuorum: true,
    // On a cluster, the option makes each hash slot wait separately. With restart: 'disk', it doesn't cover an old snapshot.
    fix: ({ isSharded }, { api, trustsDisk }) => {
      if (!isSharded && !trustsDisk)
        return `${ADVICE[api].quarantine}, which makes a new or emptied server wait for old locks to expire (10 seconds by default)`;
      const settings = trustsDisk ? 'appendonly yes, appendfsync always and io-threads 1' : 'appendonly yes';
      return `set ${settings}${isSharded ? ' on every node' : ''}, with a disk that outlives the server`;
    },
    acceptance: ({ api }) => ADVICE[api].noQuarantine,
  },
  {
    code: 'TIDELOCK_NO_INFO',
    applies: ({ traits, isUnknown }) => traits.includes('no-info') && !isUnknown,
    problem: () =>
      "doesn't let your user call INFO, so tidelock can't check its persistence or eviction policy, and can miss a " +
      'restart or failover after which two processes hold the same lock',
    fix: () => 'run ACL SETUSER <your user> +info',
  },
  {
    code: 'TIDELOCK_FAILOVER_DETECTOR',
    applies: ({ instance }) => instance.sentinel === 'stays',
    problem: () =>
      'has a client without failoverDetector, so your process stays on the old master after a planned failover, ' +
      'where it loses its locks and can get one that another process holds',
    fix: () =>
      'pass { failoverDetector: true } to new Redis(), and close that client with disconnect(), because quit() keeps ' +
      'your process running before ioredis 6.2',
  },
  {
    code: 'TIDELOCK_MIN_REPLICAS',
    applies: ({ instance, traits }) => instance.sentinel !== undefined && traits.includes('no-min-replicas'),
    problem: () =>
      'has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can ' +
      'grant the same lock',
    fix: (_, { api }) =>
      'set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ' +
      `${ADVICE[api].maxTtl} to your longest TTL if that is above 10 seconds`,
  },
];

/** Returns undefined if the options already accept two holders after data loss. */
export function createChecklist(
  { restart, quarantineNewServers }: RedlockOptions,
  instances: readonly Instance[],
  api: Api,
): Checklist | undefined {
  if (restart === 'nothing') return undefined;
  const serverNames = instances.map(({ name }) => name).sort();
  const needsPersistence = typeof quarantineNewServers !== 'boolean';
  return { api, serverNames, needsPersistence, trustsDisk: restart === 'disk' };
}

export function warnOfUnsafeSetup(server: CheckedServer, checklist: Checklist): void {
  const items = ITEMS.filter(({ applies }) => applies(server, checklist));
  if (items.length === 0) return;
  const { name } = server.instance;
  const host = server.instance.host?.();
  if (!seemsProduction(host, server.traits.includes('engine'))) return;
  const { serverNames } = checklist;
  const ownName = host === undefined || name.includes(host) ? name : `${name} (${host})`;
  for (const { code, problem, concernsQuorum, fix, acceptance } of items) {
    const subject = concernsQuorum && serverNames.length > 1 ? serverNames.join(', ') : ownName;
    const accept = acceptance?.(checklist) ?? `add --disable-warning=${code} to NODE_OPTIONS`;
    warnOnce(
      code,
      `Redis at ${subject} ${problem(checklist)}. To fix this, ${fix(server, checklist)}. To accept the risk, ${accept}.`,
    );
  }
}
