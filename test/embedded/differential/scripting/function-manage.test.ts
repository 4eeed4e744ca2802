/** Tests FUNCTION LIST, STATS, DELETE, FLUSH and KILL, and that libraries survive FLUSHALL. */
import { differential, exact, type Request, type Step } from '../../../support/commands/differential.ts';
import { REFERENCE_COMPAT, SENDS_LINE_BREAKS_IN_ERRORS } from '../../../support/redis/reference-server.ts';
import { library, withoutLibraries } from '../../../support/script/function-row.ts';

/** FUNCTION LIST returns libraries and functions in unspecified order. */
const list = (...args: readonly string[]): Step => ({
  argv: ['FUNCTION', 'LIST', ...args],
  unordered: 'deep',
});

const TWO: readonly Request[] = [
  library(
    "redis.register_function{function_name='f', callback=function() end, description='d',\n" +
      "flags={'no-cluster', 'no-writes'}} redis.register_function('g', function() end)",
  ),
  library("redis.register_function('h', function() end)", 'Other'),
];

differential('FUNCTION LIST', [
  withoutLibraries(
    'with and without WITHCODE',
    list(),
    ...TWO,
    list(),
    list('WITHCODE'),
    list('withcode'),
    list('LIBRARYNAME', 'mylib'),
    list('LIBRARYNAME', 'mylib', 'WITHCODE'),
    list('withcode', 'libraryname', 'mylib'),
  ),
  withoutLibraries(
    'LIBRARYNAME matches patterns case-insensitively',
    ...TWO,
    ...['*', 'MY*', 'o*', 'O????', '[mo]*', 'x*', '', 'withcode', 'mylib', '\\o*'].map((pattern) =>
      list('LIBRARYNAME', pattern),
    ),
  ),
  withoutLibraries(
    'with wrong arguments',
    list('x'),
    list('libraryname'),
    list('withcode', 'withcode'),
    list('libraryname', 'x', 'libraryname', 'y'),
    list('withcode', 'libraryname'),
    list('libraryname', 'x', 'y'),
    // Valkey includes the line break, which truncates the reply.
    ...(REFERENCE_COMPAT.startsWith('valkey') || SENDS_LINE_BREAKS_IN_ERRORS
      ? []
      : [exact('FUNCTION', 'LIST', 'a\r\nb')]),
    exact('FUNCTION', 'LIST', 'a\0b'),
  ),
]);

differential('FUNCTION', [
  withoutLibraries(
    'STATS counts libraries and functions after DELETE and FLUSH',
    'FUNCTION STATS',
    ...TWO,
    'FUNCTION STATS',
    'FUNCTION DELETE other',
    'FUNCTION DELETE Other',
    'FUNCTION DELETE Other',
    'FUNCTION STATS',
    'FUNCTION FLUSH',
    'FUNCTION STATS',
    list(),
    'FCALL f 0',
    ...TWO,
    'FUNCTION FLUSH SYNC',
    list(),
    ...TWO,
    'FUNCTION FLUSH async',
    list(),
  ),
  withoutLibraries(
    'libraries survive FLUSHALL, FLUSHDB and SCRIPT FLUSH',
    ...TWO,
    'FLUSHALL',
    'FLUSHDB',
    'SCRIPT FLUSH',
    'FUNCTION STATS',
    'FCALL g 0',
  ),
  withoutLibraries(
    'with wrong arguments',
    'FUNCTION',
    'FUNCTION nosuch',
    'FUNCTION HELP x',
    'FUNCTION DELETE',
    'FUNCTION DELETE x',
    'FUNCTION DELETE x y',
    'FUNCTION FLUSH x',
    'FUNCTION FLUSH sync x',
    'FUNCTION FLUSH x x',
    'FUNCTION flush sync async',
    'FUNCTION STATS x',
    'FUNCTION KILL',
    'FUNCTION KILL x',
    'FUNCTION DUMP x',
    'FUNCTION RESTORE',
    'SCRIPT KILL',
  ),
]);
