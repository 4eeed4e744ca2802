/** The options about server restarts, as the scripts get them (part/record.lua). */

/** How the lock scripts detect that the server has restarted or changed since the last check (see part/record.lua). */
export type RestartDetection = 'witness' | 'id' | 'token-id' | 'record' | 'doubt';

/** The lock options that control how server restarts are handled. */
export interface RestartPolicy {
  /**
   * The effective `restart` option. `disk` assumes that stored data is never out of date, and `run-id` compares the
   * server's run ID in every call.
   */
  readonly mode: 'record' | 'run-id' | 'disk' | 'nothing';
  readonly graceMs: number;
  /** How long a replaced master may keep accepting writes, by the new master's clock. */
  readonly overlapMs: number;
  /** Whether this is the quorum's only instance. */
  readonly isOnlyInstance: boolean;
  /** See the option `quarantineNewServers`. */
  readonly quarantinesNewServers: boolean;
  /** Whether that is only the default, under which some servers wait less or not at all (wiring/environment.ts). */
  readonly hasShortcuts: boolean;
}

/** Whether the client relies on the data after a restart, and only detects one to keep its fencing tokens increasing. */
export function trustsData({ mode }: RestartPolicy): boolean {
  return mode === 'disk' || mode === 'nothing';
}

/** Returns the name under which check.lua notes that a client with this policy has checked a record. */
export function policyNameOf({
  mode,
  graceMs,
  quarantinesNewServers,
  isOnlyInstance,
}: RestartPolicy): string {
  if (mode === 'nothing') return '0';
  const parts = [
    graceMs,
    mode === 'disk' && 'disk',
    quarantinesNewServers && 'new',
    !isOnlyInstance && 'quorum',
  ];
  return parts.filter((part) => part !== false).join(':');
}
