/** The flags that a script or function can declare, in the order in which the server lists them. */

export const SCRIPT_FLAGS = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
  // Only Upstash has this flag. A script that sets it may only use the keys in KEYS.
  'allow-key-locking',
] as const;

export type ScriptFlag = (typeof SCRIPT_FLAGS)[number];

/** Looks up a flag by name. Returns undefined if the emulated server doesn't support it. */
export function findScriptFlag(name: string, acceptsKeyLocking = false): ScriptFlag | undefined {
  if (name === 'allow-key-locking' && !acceptsKeyLocking) return undefined;
  return SCRIPT_FLAGS.find((flag) => flag === name);
}

/**
 * How a script with these flags runs on a cluster node: not at all, with keys from one slot, or with keys from any
 * slots.
 */
export function clusterPolicyOf(flags: ReadonlySet<ScriptFlag>): 'refuse' | 'one slot' | 'any slots' {
  if (flags.has('no-cluster')) return 'refuse';
  return flags.has('allow-cross-slot-keys') ? 'any slots' : 'one slot';
}

/** Whether a script with these flags may run when the server is over `maxmemory`. Read-only scripts always may. */
export function oomPolicyOf(flags: ReadonlySet<ScriptFlag>): 'refuse' | 'allow' {
  return flags.has('allow-oom') || flags.has('no-writes') ? 'allow' : 'refuse';
}
