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
  /** Whether the locks depend on one server's data, and the user hasn't decided on `quarantineNewServers`. */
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
  readonly problem: string;
  readonly fix: (server: CheckedServer, checklist: Checklist) => string;
  /** By default, the user turns the warning off in Node. */
  readonly acceptance?: (checklist: Checklist) => string;
}

/** Each API's way to make the same settings. */
const ADVICE = {
  main: {
    quarantine: 'pass { quarantineNewServers: true } to new Redlock()',
    noQuarantine: 'pass { quarantineNewServers: false } to new Redlock()',
    longTtl: 'pass { ttlMs: 30_000 }',
  },
  'drop-in': {
    quarantine: "add quarantineNewServers: true to your Redlock's settings",
    noQuarantine: "add quarantineNewServers: false to your Redlock's settings",
    longTtl: 'lock for 30_000 ms with automaticExtensionThreshold: 20_000',
  },
  command: {
    quarantine: 'pass --quarantine-new-servers',
    noQuarantine: 'pass --no-quarantine-new-servers',
    longTtl: 'pass --ttl 30s',
  },
} satisfies Record<Api, object>;

const ITEMS: readonly Item[] = [
  {
    code: 'TIDELOCK_NO_PERSISTENCE',
    applies: ({ traits }, { needsPersistence }) =>
      needsPersistence && traits.includes('no-aof') && traits.includes('no-replica'),
    problem:
      'has no AOF and no replica, so it can restart empty and grant a lock that another process still holds',
    // On a cluster, the option makes each hash slot wait separately. With restart: 'disk', it doesn't cover an old snapshot.
    fix: ({ isSharded }, { api, trustsDisk }) =>
      isSharded || trustsDisk
        ? `set appendonly yes${isSharded ? ' on every node' : ''}, with a disk that outlives the server`
        : `${ADVICE[api].quarantine}, which makes a new or emptied server wait for old locks to expire (10 seconds by default)`,
    acceptance: ({ api }) => ADVICE[api].noQuarantine,
  },
  {
    code: 'TIDELOCK_NO_INFO',
    applies: ({ traits, isUnknown }) => traits.includes('no-info') && !isUnknown,
    problem:
      "doesn't let your user call INFO, so tidelock can't check its persistence or eviction policy, and can miss a " +
      'restart or failover after which two processes hold the same lock',
    fix: () => 'run ACL SETUSER <your user> +info',
  },
  {
    code: 'TIDELOCK_FAILOVER_DETECTOR',
    applies: ({ instance }) => instance.sentinel === 'stays',
    problem:
      'has a client without failoverDetector, so your process stays on the old master after a planned failover, ' +
      'where it loses its locks and can get one that another process holds',
    fix: () => 'pass { failoverDetector: true } to new Redis()',
  },
  {
    code: 'TIDELOCK_MIN_REPLICAS',
    applies: ({ instance, traits }) => instance.sentinel !== undefined && traits.includes('no-min-replicas'),
    problem:
      'has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can ' +
      'grant the same lock',
    fix: (_, { api }) =>
      `set min-replicas-to-write 1 on the master and its replicas, and ${ADVICE[api].longTtl} so that held locks outlast a failover`,
  },
];

/** Returns undefined if the options already accept two holders after data loss. */
export function createChecklist(
  { restart, quarantineNewServers }: RedlockOptions,
  isOnlyInstance: boolean,
  api: Api = 'main',
): Checklist | undefined {
  if (restart === 'nothing') return undefined;
  const needsPersistence = isOnlyInstance && typeof quarantineNewServers !== 'boolean';
  return { api, needsPersistence, trustsDisk: restart === 'disk' };
}

export function warnOfUnsafeSetup(server: CheckedServer, checklist: Checklist): void {
  const items = ITEMS.filter(({ applies }) => applies(server, checklist));
  if (items.length === 0) return;
  const { name } = server.instance;
  const host = server.instance.host?.();
  if (!seemsProduction(host, server.traits.includes('engine'))) return;
  const subject = host === undefined || name.includes(host) ? name : `${name} (${host})`;
  for (const { code, problem, fix, acceptance } of items) {
    const accept = acceptance?.(checklist) ?? `add --disable-warning=${code} to NODE_OPTIONS`;
    warnOnce(
      code,
      `Redis at ${subject} ${problem}. To fix this, ${fix(server, checklist)}. To accept the risk, ${accept}.`,
    );
  }
}
