/** Turns the options of `tidelock exec` into the servers to start. Port 0 means a free port. */
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { optionsFromEnvironment } from '../../embedded/engine/option/environment.ts';
import { checkClusterSize } from '../../embedded/topology/cluster-option.ts';
import type { GroupOptions } from '../../embedded/topology/option.ts';

export interface ExecOptions {
  readonly port?: readonly number[];
  readonly redirect?: boolean;
  readonly addresses?: readonly string[];
  readonly servers?: number;
  readonly cluster?: boolean;
  readonly clusterPort?: number;
  readonly masters?: number;
  readonly sentinel?: boolean;
  readonly sentinelPort?: number;
  readonly sentinels?: number;
  readonly masterName?: string;
  readonly masterPort?: number;
  readonly replicas?: number;
  readonly requirepass?: string;
  readonly databases?: number;
  readonly config?: Readonly<Record<string, string>>;
  readonly compat?: CompatServer;
  /** For other tidelock commands: the file that receives the error if the command can't be started. */
  readonly startErrorFile?: string;
}

/** Settings that apply to every server. */
export type ServerSettings = Pick<GroupOptions, 'password' | 'config' | 'compat'>;

export interface ServersPlan {
  readonly ports: readonly number[];
  readonly databases: number | undefined;
  readonly redirect?: true;
}

export interface ClusterPlan {
  readonly port: number;
  readonly masters: number;
  readonly replicas: number;
}

export interface SentinelPlan {
  readonly name: string;
  readonly port: number;
  readonly replicas: number;
  readonly sentinelPort: number;
  readonly sentinels: number;
}

export interface Plan {
  readonly servers: ServersPlan | undefined;
  readonly cluster: ClusterPlan | undefined;
  readonly sentinel: SentinelPlan | undefined;
  readonly settings: ServerSettings;
}

/** @throws Error if options contradict each other or would have no effect */
export function planServices(options: ExecOptions): Plan {
  const cluster = planCluster(options);
  const sentinel = planSentinel(options);
  const hasGroup = cluster !== undefined || sentinel !== undefined;
  if (options.replicas !== undefined && !hasGroup)
    throw new Error('--replicas requires --cluster or --sentinel.');
  if (options.addresses !== undefined && !options.redirect)
    throw new Error('--addresses requires --redirect.');
  if (options.redirect && hasGroup)
    throw new Error(
      "--redirect can't be combined with --cluster or --sentinel. By itself, it gives cluster and Sentinel clients a single node.",
    );
  const { requirepass: password, config, compat = optionsFromEnvironment().compat } = options;
  const settings = { ...(password && { password }), ...(config && { config }), ...(compat && { compat }) };
  return { servers: planServers(options, hasGroup), cluster, sentinel, settings };
}

function planServers(options: ExecOptions, hasGroup: boolean): ServersPlan | undefined {
  const { port, servers, databases, redirect } = options;
  if (port !== undefined && servers !== undefined)
    throw new Error('Use either --port or --servers. For several fixed ports, write --port 6379,6380.');
  if (port !== undefined || servers !== undefined || !hasGroup)
    return {
      ports: port ?? new Array<number>(servers ?? 1).fill(0),
      databases,
      ...(redirect && { redirect }),
    };
  if (databases !== undefined)
    throw new Error('--databases only applies to independent servers. Add --port or --servers.');
  return undefined;
}

function planCluster({ cluster, clusterPort, masters, replicas = 0 }: ExecOptions): ClusterPlan | undefined {
  if ((cluster ?? clusterPort ?? masters) === undefined) return undefined;
  const plan = { port: clusterPort ?? 0, masters: masters ?? 3, replicas };
  checkClusterSize(plan.masters, replicas);
  return plan;
}

function planSentinel(options: ExecOptions): SentinelPlan | undefined {
  const { sentinel, sentinelPort, sentinels, masterName, masterPort, replicas = 1 } = options;
  if ((sentinel ?? sentinelPort ?? sentinels ?? masterName ?? masterPort) === undefined) return undefined;
  return {
    name: masterName ?? 'mymaster',
    port: masterPort ?? 0,
    replicas,
    sentinelPort: sentinelPort ?? 0,
    sentinels: sentinels ?? 3,
  };
}

/** Lists the ports that the user has chosen. */
export function listRequestedPorts({ servers, cluster, sentinel }: Plan): readonly number[] {
  const range = (first: number, length: number): readonly number[] =>
    first === 0 ? [] : Array.from({ length }, (_, index) => first + index);
  return [
    ...(servers?.ports.filter((port) => port !== 0) ?? []),
    ...(cluster ? range(cluster.port, cluster.masters * (1 + cluster.replicas)) : []),
    ...(sentinel ? range(sentinel.port, 1 + sentinel.replicas) : []),
    ...(sentinel ? range(sentinel.sentinelPort, sentinel.sentinels) : []),
  ];
}
