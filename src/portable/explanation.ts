/** Says in words what a script does that not every server allows, and what to do about it. */
import { type ByteString, toText } from '../base/bytes.ts';
import { hashTagOf } from '../base/cluster/hash-slot.ts';
import type { Rule } from './target/row.ts';

interface Advice {
  readonly problem: string;
  /** Undefined where it depends on the script. */
  readonly cure?: string;
}

const FOREIGN: Advice = {
  problem: 'the key is not in KEYS, nor in the slot of one that is',
  cure: 'pass it in KEYS, and give all keys of the script one tag',
};
const OTHER_DATABASE: Advice = {
  problem: 'not every server has several databases',
  cure: 'use database 0, and a prefix for the names',
};

const ADVICE: Readonly<Record<Rule, Advice>> = {
  'keyless-call': {
    problem: 'the script is called without keys',
    cure: 'pass at least one key; any name will do if the script uses none',
  },
  'several-slots': {
    problem: 'the keys in KEYS are in several slots',
    cure: 'give all keys of the call one tag',
  },
  function: { problem: 'not every server has functions', cure: 'send the script with EVAL' },
  shebang: {
    problem: 'not every server reads a first line with #!lua',
    cure: 'leave it out, unless the script needs its flags',
  },
  'no-cluster': {
    problem: 'the flag no-cluster excludes clusters',
    cure: 'remove the flag, and pass every key in KEYS',
  },
  'declared-key': { problem: 'the target reads how keys are written' },
  'undeclared-key': { problem: 'the key is not in KEYS', cure: 'pass it in KEYS' },
  'foreign-key': FOREIGN,
  'foreign-key-of-strict': FOREIGN,
  'command-across-slots': {
    problem: 'the keys of the command are in several slots',
    cure: 'give the keys of the command one tag',
  },
  'whole-keyspace': {
    problem: 'the command looks at all keys',
    cure: 'keep the names of your keys in a set, or ask each node from the client',
  },
  'other-database': OTHER_DATABASE,
  'copy-to-database': OTHER_DATABASE,
  'sort-pattern': {
    problem: 'the pattern forms keys that may be in other slots',
    cure: 'give the pattern the tag of the key (from Redis 8 on), or sort in the script',
  },
  'sort-pattern-in-slot': { problem: 'Redis 7 refuses patterns in SORT on a cluster' },
  command: { problem: 'not every server lets scripts call it' },
  member: { problem: 'not every server has it' },
  flag: { problem: 'not every server knows all flags of the first line' },
};

export const RULES = Object.keys(ADVICE) as readonly Rule[];

export function problemOf(rule: Rule): string {
  return ADVICE[rule].problem;
}

/** What to change, with names of these keys that would be right; undefined where that depends on the script. */
export function cureOf(rule: Rule, keys: readonly ByteString[] = []): string | undefined {
  const { cure } = ADVICE[rule];
  const example = cure?.includes('one tag') === true ? taggedNames(keys) : undefined;
  return example === undefined ? cure : `${cure}: ${example}`;
}

/** `{user:1}` and `{user:1}:refill` for two keys that begin alike, and have no tags yet. */
function taggedNames([first, second]: readonly ByteString[]): string | undefined {
  if (first === undefined || second === undefined) return undefined;
  const [one, other] = [toText(first), toText(second)];
  if (hashTagOf(one) !== undefined || hashTagOf(other) !== undefined) return undefined;
  let length = 0;
  while (length < one.length && one[length] === other[length]) length++;
  const common = one.slice(0, length).replace(/[^\p{L}\p{N}]+$/u, '');
  if (common === '') return undefined;
  return [one, other].map((name) => `{${common}}${name.slice(common.length)}`).join(' and ');
}
