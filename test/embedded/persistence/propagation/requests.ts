/** Random requests for every command in the table that reads or writes data, made from its declared syntax. */
import type * as fc from 'fast-check';
import { type Command, FLAGS } from '../../../../src/embedded/core/command/command.ts';
import type { Core } from '../../../../src/embedded/core/core.ts';
import { requestsOf, type Vocabulary } from '../../fuzz/row-grammar.ts';

export type Request = readonly string[];

/** The time at which each round starts. */
export const START_MS = 1_800_000_000_000;

const library = (name: string, body: string): string =>
  `#!lua name=${name}\nredis.register_function('${name}', function(KEYS, ARGV) ${body} end)`;
/** Runs the command in its arguments, using the protocol version in the first one. */
export const RELAY = 'redis.setresp(tonumber(table.remove(ARGV, 1))) return redis.call(unpack(ARGV))';

/** The data that each round starts with. Keys are named after their command group. */
export const SEED_DATA: readonly Request[] = [
  ...['1', '2'].flatMap((n) =>
    `SET string${n} ${n}|SET bitmap${n} ab PX 900|HSET hash${n} a 1 b 2 c 3|HPEXPIRE hash${n} 900 FIELDS 1 a
    |RPUSH list${n} a b a c 1 2|SADD set${n} a b c ${n}|ZADD sorted-set${n} 1 a 2 b 3 c 4 ${n}|PFADD hyperloglog${n} ${n}
    |GEOADD geo${n} 1 1 a 2.5 1 b|VADD vector-set${n} VALUES 2 1 2 a|VADD vector-set${n} VALUES 2 2 1 b
    |JSON.SET json${n} $ {"a":[1,2,[3]],"n":9223372036854775807,"s":"x","t":true,"o":{"a":[4.5],"n":2}}
    |XADD stream${n} 1-1 a b|XADD stream${n} 2-1 a b|XADD stream${n} 3-1 a b|XGROUP CREATE stream${n} a 0
    |XREADGROUP GROUP a a COUNT 2 STREAMS stream${n} >|PEXPIRE set${n} 5000`
      .split('|')
      .map((line) => line.trim().split(' ')),
  ),
  ['FUNCTION', 'LOAD', library('relay', RELAY)],
  ['FUNCTION', 'LOAD', library('a', 'return 1')],
];

const GROUPS = 'string bitmap hash list set sorted-set hyperloglog geo vector-set json stream'.split(' ');
const IDS = ['1-1', '2-1', '3-1', '9-1'];

/** Sample values for arguments, by the argument's name or type. */
const SAMPLE_ARGUMENTS: Vocabulary = {
  string: ['a', 'b', '1', '2'],
  integer: ['0', '1', '2', '-1'],
  double: ['1', '2.5', '0.1'],
  positive: ['1', '100', '5000'],
  'unix-time': ['1', `${START_MS / 1000 + 2}`, `${START_MS + 500}`],
  pattern: ['string*', '#', 'hash*->a', 'nosort'],
  timeout: ['0.001'],
  radius: ['900000'],
  encoding: ['u8', 'i5'],
  operation: ['AND', 'OR', 'XOR'],
  subcommand: ['TODENSE', 'GETREG'],
  'function-code': [library('a', 'return 2'), library('b', 'return 3')],
};

/** Overrides for a command or group in which an argument name means something else. */
const ARGUMENTS_BY_COMMAND: Readonly<Record<string, Vocabulary>> = {
  bitmap: { offset: ['0', '9'], value: ['0', '1'] },
  json: {
    path: ['$', '$..a', '$.*', '$..n', '.a', '.n', '.s', '$.t', '$.new'],
    value: ['2', '0.5', '"y"', '"z"', '[1.5]', '{"a":null}'],
  },
  stream: {
    id: IDS,
    group: ['a'],
    groupname: ['a', 'b'],
    start: ['0', '2'],
    threshold: ['1', '2'],
    'last-id': ['9-1'],
    'min-idle-time': ['0', '1'],
    count: ['1', '2'],
    entries_added: ['9'],
  },
  'vector-set': {
    numvalues: ['2'],
    bytes: ['\0\0\x80?\0\0\0@'],
    attributes: ['{"a":1}', ''],
    effort: ['50'],
    links: ['16'],
  },
  'json.strappend': { path: ['$..s', '.s', '$.*'] },
  xreadgroup: { id: ['>', '>', '0'] },
  zremrangebylex: { min: ['-', '[b'], max: ['+', '(c'] },
  zrangestore: { min: ['0', '1'], max: ['2', '3'] },
  restore: { ttl: ['0', '500', `${START_MS + 500}`] },
};

/** These need a second server or a cluster. */
const LEFT_OUT = new Set(['migrate', 'restore-asking', 'cluster|flushslot']);

export function dataCommands({ commands }: Core): readonly Command[] {
  return [...commands.values()]
    .flatMap((command) => command.subcommands ?? [command])
    .filter(({ mask, fullName }) => (mask & (FLAGS.write | FLAGS.readonly)) !== 0 && !LEFT_OUT.has(fullName));
}

/** @param payloads what DUMP and FUNCTION DUMP have returned */
export function requestsFor(
  command: Command,
  payloads: { keys: readonly string[]; functions: string },
): fc.Arbitrary<Request> {
  const { group, name } = command;
  const keys = (GROUPS.includes(group) ? [group, group] : GROUPS).flatMap((each) => [`${each}1`, `${each}2`]);
  return requestsOf(command, {
    ...SAMPLE_ARGUMENTS,
    key: [...keys, 'new', `${group}3`],
    'serialized-value': group === 'scripting' ? [payloads.functions] : payloads.keys,
    ...ARGUMENTS_BY_COMMAND[group],
    ...ARGUMENTS_BY_COMMAND[name],
  });
}

/** DEBUG declares no syntax, so its subcommands that change data are listed here. */
export const DEBUG_REQUESTS: readonly (readonly Request[])[] = [
  [
    ['DEBUG', 'POPULATE', '2', 'key'],
    ['RENAME', 'key:0', 'list1'],
  ],
  [['DEBUG', 'RELOAD']],
];
