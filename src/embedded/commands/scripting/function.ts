/** FUNCTION: loads, removes, dumps and restores libraries of functions. */
import type { ByteString } from '../../../base/bytes.ts';
import { errorReply, subcommandSyntaxError, untilNul } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { baseSpec, functionRunnerOf, writeSpec } from './function-base-spec.ts';
import { functionHelp } from './function-help.ts';
import { list, stats } from './function-list.ts';

const LIBRARY_NOT_FOUND = new ErrorReply('ERR Library not found');
const INVALID_FLUSH_OPTION = new ErrorReply('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
const INVALID_RESTORE_POLICY = new ErrorReply(
  'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
);

const load = command(
  {
    ...writeSpec,
    name: 'load',
    summary: 'Loads a library by running its source, which registers its functions.',
    complexity: 'O(1), not counting compilation',
    arity: -3,
    flags: 'write denyoom noscript',
    syntax: '[REPLACE] function-code',
  },
  (ctx, argv) => {
    const options = argv.slice(2, -1);
    const unknown = options.find((option) => !isKeyword(option, 'REPLACE'));
    if (unknown !== undefined) throw errorReply(`Unknown option given: ${untilNul(unknown)}`);
    const name = functionRunnerOf(ctx).load(argv.at(-1) as ByteString, { replace: options.length > 0 });
    ctx.dirty++;
    return name;
  },
);

const remove = command(
  {
    ...writeSpec,
    name: 'delete',
    summary: 'Removes a library and its functions.',
    arity: 3,
    syntax: 'library-name',
  },
  (ctx, argv) => {
    if (!functionRunnerOf(ctx).delete(argv[2])) throw LIBRARY_NOT_FOUND;
    ctx.dirty++;
    return OK;
  },
);

const flush = command(
  {
    ...writeSpec,
    name: 'flush',
    summary: 'Removes every library.',
    complexity: 'O(n) where n is the number of functions',
    arity: -2,
    syntax: '[async(ASYNC|SYNC)]',
  },
  (ctx, argv) => {
    if (argv.length > 3) throw subcommandSyntaxError('function', argv[1]);
    if (argv.length === 3 && !isKeyword(argv[2], 'SYNC') && !isKeyword(argv[2], 'ASYNC'))
      throw INVALID_FLUSH_OPTION;
    functionRunnerOf(ctx).flush();
    ctx.dirty++;
    return OK;
  },
);

const dump = command(
  {
    ...baseSpec,
    name: 'dump',
    summary: 'Serialises all libraries into a payload for FUNCTION RESTORE.',
    complexity: 'O(n) where n is the number of functions',
    arity: 2,
    syntax: '',
  },
  (ctx) => functionRunnerOf(ctx).dump(),
);

const RESTORE_POLICIES = { APPEND: 'append', REPLACE: 'replace', FLUSH: 'flush' } as const;

const restore = command(
  {
    ...writeSpec,
    name: 'restore',
    summary: 'Loads the libraries in a FUNCTION DUMP payload.',
    complexity: 'O(n) where n is the number of functions in the payload',
    arity: -3,
    flags: 'write denyoom noscript',
    syntax: 'serialized-value [policy(FLUSH|APPEND|REPLACE)]',
  },
  (ctx, argv) => {
    if (argv.length > 4) throw subcommandSyntaxError('function', argv[1]);
    const policy = argv[3] === undefined ? 'append' : parseRestorePolicy(argv[3]);
    functionRunnerOf(ctx).restore(argv[2], policy);
    ctx.dirty++;
    return OK;
  },
);

function parseRestorePolicy(arg: ByteString): 'append' | 'replace' | 'flush' {
  for (const [name, policy] of Object.entries(RESTORE_POLICIES)) if (isKeyword(arg, name)) return policy;
  throw INVALID_RESTORE_POLICY;
}

const kill = command(
  {
    ...baseSpec,
    name: 'kill',
    summary: 'Stops the running function, unless it has already written data.',
    arity: 2,
    flags: 'noscript allow_busy',
    tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
    syntax: '',
  },
  ({ server }) => server.executor.busyScripts.kill('function'),
);

export const functionContainer = containerCommand({
  ...baseSpec,
  name: 'function',
  summary: 'Manages function libraries.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [remove, dump, flush, functionHelp, kill, list, load, restore, stats],
});
