/**
 * The work that a script call makes redis-server do, as counts that are the same on every machine, and the estimated
 * time for it.
 */

/** The nanoseconds that each unit of work takes on redis-server 7.0. bench/script-cost.ts fits and checks them. */
export const NS_PER_UNIT = {
  /** Lua instructions, and the bytes that a pattern examines. */
  instructions: 4,
  /** Instructions that read or write a table. */
  lookups: 20,
  /** Function calls, and the comparisons of a sort. */
  calls: 40,
  /** New tables, closures and strings, and the arguments of commands. */
  allocations: 170,
  /** Bytes that are copied or hashed. */
  bytes: 2,
  /** Table elements that are shifted or unpacked. */
  shifts: 14,
  /** Numbers that are formatted as strings. */
  conversions: 300,
  /** Values that are encoded to or decoded from JSON or MessagePack, and numbers that are parsed. */
  encodedValues: 40,
  commands: 150,
  /** The elements of replies, of KEYS and of ARGV. */
  transferredValues: 290,
  /** Elements of lists and streams that a command steps over. They are packed, so that is fast. */
  packedElements: 30,
  /** Hash table entries that a command such as KEYS, SCAN or SUNION reads. */
  entries: 190,
  /** Skiplist and quicklist nodes that a command steps over. */
  nodes: 2,
  /** Members that a command adds to or removes from a hash, set or sorted set. */
  changedMembers: 130,
} as const;

export type WorkUnit = keyof typeof NS_PER_UNIT;
export type Work = Record<WorkUnit, number>;

export const WORK_UNITS = Object.keys(NS_PER_UNIT) as readonly WorkUnit[];

export function createWork(): Work {
  return {
    instructions: 0,
    lookups: 0,
    calls: 0,
    allocations: 0,
    bytes: 0,
    shifts: 0,
    conversions: 0,
    encodedValues: 0,
    commands: 0,
    transferredValues: 0,
    packedElements: 0,
    entries: 0,
    nodes: 0,
    changedMembers: 0,
  };
}

/** The work of a line's Lua code, or of one Redis command on that line. */
export interface LineWork {
  readonly line: number;
  /** The line on which the enclosing function starts, or 0 for the main chunk. */
  readonly functionLine: number;
  /** The command's name in upper case, or an empty string for Lua code. */
  readonly command: string;
  readonly work: Work;
}

export function estimateMs(work: Work): number {
  return WORK_UNITS.reduce((ns, unit) => ns + work[unit] * NS_PER_UNIT[unit], 0) / 1e6;
}

const TIME_UNITS = [
  ['days', 172_800_000, 86_400_000],
  ['h', 3_600_000, 3_600_000],
  ['min', 120_000, 60_000],
  ['s', 1000, 1000],
  ['ms', 1, 1],
  ['µs', 0.001, 0.001],
] as const;

/** Formats an estimate with two significant digits, because it has no more. */
export function formatEstimate(ms: number): string {
  const round = (value: number): number => Number(value.toPrecision(2));
  const [name, , unitMs] = TIME_UNITS.find(([, fromMs]) => round(ms) >= fromMs) ?? ['ns', 0, 1e-6];
  return `${round(ms / unitMs).toLocaleString('en')} ${name}`;
}
