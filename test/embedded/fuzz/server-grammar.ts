/** Grammar rules for server commands: users, clients, parameters, and queries about keys and time. */
import * as fc from 'fast-check';
import { lit, opt, pick, type Rule, seq, some } from './combinators.ts';

const key = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const odd = fc.constantFrom('0', '1', '-1', '-2', 'x', '', '99999999999999999999');
const user = fc.constantFrom('u1', 'u2', 'u2', 'nobody');
const category = fc.constantFrom('read', 'write', 'string', 'keyspace', 'admin', 'fast', 'all', 'nosuch');
const commandName = fc.constantFrom(
  'get',
  'set',
  'mget',
  'config|get',
  'config',
  'client|id',
  'eval',
  'nosuch',
);
const rule = pick(
  ...[
    'on',
    'off',
    'nopass',
    'resetpass',
    'allkeys',
    'resetkeys',
    'allchannels',
    'resetchannels',
    'allcommands',
  ],
  ...[
    'nocommands',
    'reset',
    'clearselectors',
    'sanitize-payload',
    'skip-sanitize-payload',
    '>secret',
    '<secret',
  ],
  ...['~a*', '~*', '%R~b', '%W~b', '%RW~c', '%X~c', '&ch*', '&*', '#12', '~', 'x'],
  ...['(+get ~a)', '(~c %R~d +@write)', '(+nosuch)', '(', '()'],
  fc.tuple(fc.constantFrom('+', '-'), commandName).map((parts) => parts.join('')),
  fc.tuple(fc.constantFrom('+@', '-@'), category).map((parts) => parts.join('')),
);

const ACL: readonly Rule[] = [
  [4, 'exact', seq('ACL', 'SETUSER', user, some(rule, 0, 4))],
  [2, 'exact', seq('ACL', 'GETUSER', user)],
  [1, 'exact', seq('ACL', 'DELUSER', some(user, 1, 2))],
  [1, 'exact', seq('ACL', pick('LIST', 'USERS', 'WHOAMI'))],
  // The categories also contain newer commands.
  [1, 'unordered', seq('ACL', 'CAT', opt('nosuch'))],
  [1, 'any', seq('ACL', 'GENPASS', opt(odd))],
  [
    3,
    'exact',
    seq(
      'ACL',
      'DRYRUN',
      user,
      pick(
        seq('GET', key),
        seq('SET', key, 'v'),
        seq('MGET', key, key),
        seq('PUBLISH', 'ch1', 'm'),
        lit('CONFIG', 'GET', 'x'),
        seq('COPY', key, key),
        lit('NOSUCH'),
      ),
    ),
  ],
];

const CLIENTS: readonly Rule[] = [
  [1, 'exact', seq('CLIENT', 'SETNAME', fc.constantFrom('me', '', 'a b', 'ü', 'x\n'))],
  [1, 'exact', seq('CLIENT', pick('GETNAME', 'TRACKINGINFO', 'GETREDIR', 'UNPAUSE'))],
  [1, 'any', seq('CLIENT', pick('ID', 'INFO', 'LIST'), opt(pick('TYPE', 'ID', odd)))],
  [1, 'exact', seq('CLIENT', 'LIST', 'TYPE', fc.constantFrom('master', 'replica', 'pubsub', 'x'))],
  [1, 'exact', seq('CLIENT', 'NO-EVICT', fc.constantFrom('on', 'off', 'x'))],
  [1, 'exact', seq('CLIENT', 'CACHING', fc.constantFrom('yes', 'no', 'x'))],
  [1, 'exact', seq('CLIENT', 'UNBLOCK', fc.constantFrom('999999', 'x'), opt(pick('TIMEOUT', 'ERROR', 'x')))],
  [
    1,
    'exact',
    seq(
      'CLIENT',
      'KILL',
      some(
        seq(pick('ID', 'TYPE', 'ADDR', 'USER', 'SKIPME', 'x'), fc.constantFrom('999999', 'master', 'x')),
        1,
        2,
      ),
    ),
  ],
];

/** Parameters and their defaults, which are restored before each sequence. */
export const PARAMETERS = {
  'hash-max-listpack-entries': '128',
  'hash-max-listpack-value': '64',
  'set-max-intset-entries': '512',
  'zset-max-listpack-entries': '128',
  'zset-max-listpack-value': '64',
  'list-max-listpack-size': '-2',
} as const;
const parameter = fc.constantFrom(
  ...Object.keys(PARAMETERS),
  'nosuch',
  'databases',
  'hash-max-ziplist-value',
);
const setting = seq(parameter, fc.constantFrom('0', '1', '2', '5', '64', '512', '-1', '-5', '1k', 'x', ''));

const SERVER: readonly Rule[] = [
  [3, 'exact', seq('CONFIG', 'SET', some(setting, 1, 2))],
  [
    2,
    'pairs',
    seq('CONFIG', 'GET', some(fc.oneof(parameter, fc.constantFrom('*-max-listpack-*', 'SET-*')), 1, 2)),
  ],
  [1, 'exact', seq('OBJECT', 'FREQ', key)],
  [1, 'any', seq('OBJECT', pick('IDLETIME', 'REFCOUNT'), key)],
  [1, 'any', seq('MEMORY', 'USAGE', key, opt(seq('SAMPLES', odd)))],
  [
    1,
    'exact',
    seq('SLOWLOG', pick(seq('GET', fc.constantFrom('0', '-2', 'x')), 'RESET', seq('LEN', 'x'), 'NOSUCH')),
  ],
  [
    1,
    'exact',
    seq('LATENCY', pick(seq(pick('HISTORY', 'GRAPH', 'RESET'), fc.constantFrom('x', 'y')), 'LATEST')),
  ],
  [1, 'exact', seq('SWAPDB', fc.constantFrom('0', '1', '99', 'x'), fc.constantFrom('0', '1', 'x'))],
];

export const SERVER_FAMILIES: readonly Rule[] = [...ACL, ...CLIENTS, ...SERVER];

/** Requests that undo the changes these rules make to a server. */
export const RESET_REQUESTS: readonly (readonly string[])[] = [
  ['ACL', 'DELUSER', 'u1', 'u2', 'nobody'],
  ['ACL', 'LOG', 'RESET'],
  ['CONFIG', 'SET', ...Object.entries(PARAMETERS).flat()],
  ['CLIENT', 'SETNAME', ''],
  ['CLIENT', 'NO-EVICT', 'off'],
];
