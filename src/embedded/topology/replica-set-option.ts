/** The options of a `ReplicaSet`, and their validation. */

import { mayContainPassword } from '../../base/input/credentials.ts';
import { checkBoolean, checkInteger } from '../../base/input/option-value.ts';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import type { MonitorSettings } from '../sentinel/monitor/monitor.ts';
import {
  GROUP_OPTION_NAMES,
  type GroupOptions,
  MAX_NODES,
  MAX_PORT,
  type ResolvedGroupOptions,
  readGroupOptions,
} from './option.ts';

/** Options for {@link ReplicaSet.start}. */
export interface ReplicaSetOptions extends GroupOptions {
  /**
   * The master name that clients pass to the sentinels.
   * @defaultValue `'mymaster'`
   */
  readonly name?: string | undefined;
  /**
   * The number of replicas.
   * @defaultValue `1`
   */
  readonly replicas?: number | undefined;
  /**
   * The number of sentinels.
   * @defaultValue `3`
   */
  readonly sentinels?: number | undefined;
  /**
   * How many sentinels must agree that the master is down before a failover starts.
   * @defaultValue A majority of the sentinels
   */
  readonly quorum?: number | undefined;
  /**
   * The first sentinel's port. The others count up from it. With 0, each sentinel gets a free port.
   * @defaultValue `0`
   */
  readonly sentinelPort?: number | undefined;
  /** The password that clients must send to the sentinels. `password` only protects the master and the replicas. */
  readonly sentinelPassword?: string | undefined;
  /**
   * Whether sentinels without a password refuse clients on other machines. With `false`, anyone who can reach `host` can
   * cause a failover.
   * @defaultValue `true`
   */
  readonly sentinelProtectedMode?: boolean | undefined;
  /**
   * How long a server may be unreachable before the sentinels consider it down, in milliseconds. Redis Sentinel's own
   * default is 30,000.
   * @defaultValue `100`
   */
  readonly downAfterMs?: number | undefined;
  /**
   * The sentinels' `failover-timeout`, in milliseconds. A failed election is retried after twice this time. Redis
   * Sentinel's own default is 180,000.
   * @defaultValue `1_000`
   */
  readonly failoverTimeoutMs?: number | undefined;
}

const OPTION_NAMES = optionNames<ReplicaSetOptions>({
  name: true,
  replicas: true,
  sentinels: true,
  quorum: true,
  sentinelPort: true,
  sentinelPassword: true,
  sentinelProtectedMode: true,
  downAfterMs: true,
  failoverTimeoutMs: true,
  ...GROUP_OPTION_NAMES,
});
const OPTION_ALIASES = {
  requirepass: 'password',
  slaves: 'replicas',
  masterName: 'name',
  ports: 'port',
  timeout: 'failoverTimeoutMs',
};

export interface ResolvedReplicaSetOptions extends ResolvedGroupOptions {
  readonly replicas: number;
  readonly sentinels: number;
  readonly sentinelPort: number;
  readonly sentinelPassword: string;
  readonly sentinelProtectedMode: boolean;
  readonly settings: MonitorSettings;
}

/**
 * Validates the options and fills in defaults. @throws TypeError for an unknown name, RangeError for a number out of
 * range
 */
export function readReplicaSetOptions(options: ReplicaSetOptions): ResolvedReplicaSetOptions {
  checkOptions(options, OPTION_NAMES, { ownerName: 'ReplicaSet.start', aliases: OPTION_ALIASES });
  const { name = 'mymaster', replicas = 1, sentinels = 3, sentinelPort = 0, sentinelPassword = '' } = options;
  const { quorum = Math.floor(sentinels / 2) + 1, downAfterMs = 100, failoverTimeoutMs = 1000 } = options;
  if (!/^[\w.-]+$/.test(name))
    throw new TypeError(
      `name may only contain letters, digits, '.', '-' and '_', got ${mayContainPassword(name) ? 'a URL' : JSON.stringify(name)}`,
    );
  checkInteger('replicas', replicas, 0, MAX_NODES);
  checkInteger('sentinels', sentinels, 1, MAX_NODES);
  checkInteger('quorum', quorum, 1, sentinels);
  checkInteger('sentinelPort', sentinelPort, 0, MAX_PORT);
  checkInteger('downAfterMs', downAfterMs, 1, Number.MAX_SAFE_INTEGER);
  checkInteger('failoverTimeoutMs', failoverTimeoutMs, 1, Number.MAX_SAFE_INTEGER);
  const sentinelProtectedMode = checkBoolean('sentinelProtectedMode', options.sentinelProtectedMode ?? true);
  const settings = { name, quorum, downAfterMs, failoverTimeoutMs };
  return {
    ...readGroupOptions(options),
    replicas,
    sentinels,
    sentinelPort,
    sentinelPassword,
    sentinelProtectedMode,
    settings,
  };
}
