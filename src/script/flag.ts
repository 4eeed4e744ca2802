/** The flags that a script or function can declare, in the order in which the server lists them. */

export const SCRIPT_FLAGS = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
  // Only Upstash has this flag. The script may then use only the keys in KEYS.
  'allow-key-locking',
] as const;

export type ScriptFlag = (typeof SCRIPT_FLAGS)[number];

/** The flag of this name, if the server has one. */
export function flagNamed(name: string, acceptsKeyLocking = false): ScriptFlag | undefined {
  if (name === 'allow-key-locking' && !acceptsKeyLocking) return undefined;
  return SCRIPT_FLAGS.find((flag) => flag === name);
}

/** How a script with these flags runs on a node of a cluster: not at all, with keys of one slot, or of several. */
export function inCluster(flags: ReadonlySet<ScriptFlag>): 'refuse' | 'one slot' | 'any slots' {
  if (flags.has('no-cluster')) return 'refuse';
  return flags.has('allow-cross-slot-keys') ? 'any slots' : 'one slot';
}

/** Whether a script with these flags may run when memory is short. One that does not write always may. */
export function whenShortOfMemory(flags: ReadonlySet<ScriptFlag>): 'refuse' | 'allow' {
  return flags.has('allow-oom') || flags.has('no-writes') ? 'allow' : 'refuse';
}
