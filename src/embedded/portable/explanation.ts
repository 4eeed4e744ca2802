/** The description and the suggested fix for each portability rule. */
import type { PortabilityRule } from './target/target-types.ts';

interface Advice {
  readonly problem: string;
  /** The suggested fix. Undefined if it depends on the script. */
  readonly fix?: string;
  /** Set if the fix is to give the keys a common hash tag. */
  readonly suggestsHashTag?: true;
}

const FOREIGN_KEY_ADVICE: Advice = {
  problem: 'the key is not in KEYS, and does not share a hash slot with a key that is',
  fix: "pass it in KEYS, and give all the script's keys the same hash tag",
  suggestsHashTag: true,
};
const OTHER_DATABASE_ADVICE: Advice = {
  problem: 'some servers only have database 0',
  fix: 'use database 0, and separate your data with a key prefix',
};

const ADVICE_BY_RULE: Readonly<Record<PortabilityRule, Advice>> = {
  'keyless-call': {
    problem: 'the script is called without keys',
    fix: 'pass at least one key; any name will do if the script uses none',
  },
  'several-slots': {
    problem: 'the keys in KEYS are in different hash slots',
    fix: 'give all keys in the call the same hash tag',
    suggestsHashTag: true,
  },
  function: { problem: 'some servers do not support Redis functions', fix: 'send the script with EVAL' },
  'library-load': { problem: 'FUNCTION LOAD must be sent to every master of a cluster' },
  shebang: {
    problem: 'some servers do not support the #!lua line',
    fix: 'remove the line, unless the script needs its flags',
  },
  'no-cluster': {
    problem: 'the no-cluster flag prevents the script from running on a cluster',
    fix: 'remove the flag, and pass every key in KEYS',
  },
  'declared-key': { problem: 'the target inspects the source to see how keys are passed' },
  'undeclared-key': { problem: 'the key is not in KEYS', fix: 'pass it in KEYS' },
  'foreign-key': FOREIGN_KEY_ADVICE,
  'foreign-key-of-strict': FOREIGN_KEY_ADVICE,
  'command-across-slots': {
    problem: 'the keys of this command are in different hash slots',
    fix: "give the command's keys the same hash tag",
    suggestsHashTag: true,
  },
  'whole-keyspace': {
    problem: 'the command works on the whole keyspace',
    fix: 'keep your key names in a set, or query each node from your client',
  },
  'other-database': OTHER_DATABASE_ADVICE,
  'copy-to-database': OTHER_DATABASE_ADVICE,
  'sort-pattern': {
    problem: 'the SORT pattern refers to keys that may be in other hash slots',
    fix: 'give the pattern the same hash tag as the key (Redis 8 or later), or sort in Lua',
  },
  'sort-pattern-in-slot': { problem: 'Redis 7 rejects patterns in SORT on a cluster' },
  'lua-version': { problem: 'Lua 5.4 runs this differently than Lua 5.1' },
  command: { problem: 'some servers lack this command, or do not allow it in scripts' },
  member: { problem: 'some servers do not provide this function' },
  flag: { problem: 'some servers do not support every flag in the #!lua line' },
};

export const PORTABILITY_RULES = Object.keys(ADVICE_BY_RULE) as readonly PortabilityRule[];

export function describeRuleProblem(rule: PortabilityRule): string {
  return ADVICE_BY_RULE[rule].problem;
}

/** Returns the suggested fix for a rule, or undefined if there is no general one. */
export function suggestFix(rule: PortabilityRule): string | undefined {
  return ADVICE_BY_RULE[rule].fix;
}

export const isFixedByHashTag = (rule: PortabilityRule): boolean =>
  ADVICE_BY_RULE[rule].suggestsHashTag === true;
