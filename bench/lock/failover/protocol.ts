/** The messages between the failover benchmark and its application processes. */

export const HOST = '127.0.0.1';
/** All locks share a hash slot, so that a fault of one cluster node hits them all. */
export const HASH_TAG = '{wallet}';

export type Topology = 'Sentinel' | 'proxy' | 'cluster';

/** The argument of an application process. */
export interface Plan {
  readonly cell: string;
  readonly topology: Topology;
  readonly ports: readonly number[];
  readonly postgresHost: string;
  /** Selects services by their titles. */
  readonly pattern: string;
}

/** Times are on the machine's monotonic clock, which all processes share. */
export type Report = { readonly service: string } & (
  | { readonly kind: 'call' | 'write' }
  | { readonly kind: 'stay'; readonly wallet: string; readonly fromMs: number; readonly untilMs: number }
  | { readonly kind: 'success'; readonly tookMs: number }
  | { readonly kind: 'failure'; readonly message: string }
);
