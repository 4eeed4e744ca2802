/** The SCRIPT command, which manages the script cache. */

import type { ByteString } from '../../../base/bytes.ts';
import { subcommandSyntaxError } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import { USE_A_DEBUGGER } from '../../core/run/tool-advice.ts';

const INVALID_FLUSH_OPTION = new ErrorReply('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
const INVALID_DEBUG_MODE = new ErrorReply('ERR Use SCRIPT DEBUG YES/SYNC/NO');
const DEBUG_IN_PIPELINE = new ErrorReply('ERR SCRIPT DEBUG must be called outside a pipeline');
/**
 * The error for SCRIPT DEBUG from a synchronous in-process caller, which couldn't send debugger commands while the
 * script is paused.
 */
const DEBUG_NEEDS_CONNECTION = new ErrorReply(
  `ERR the debugger needs an interactive connection. ${USE_A_DEBUGGER}`,
);
const DEBUG_MODES: Readonly<Record<string, 'copy' | 'sync' | 'no'>> = { YES: 'copy', SYNC: 'sync', NO: 'no' };

const baseSpec = {
  group: 'scripting',
  since: '2.6.0',
  complexity: 'O(1)',
  flags: 'noscript',
  acl: 'slow scripting',
} as const satisfies Partial<CommandSpec>;

const ALL_NODES_TIPS = ['request_policy:all_nodes', 'response_policy:all_succeeded'];

const load = command(
  {
    ...baseSpec,
    name: 'load',
    summary: 'Compiles a script into the cache and returns its SHA1.',
    complexity: 'O(n) where n is the length of the script',
    arity: 3,
    flags: 'noscript stale',
    tips: ALL_NODES_TIPS,
    syntax: 'script',
  },
  (ctx, argv) => ctx.server.scripts.get()?.load(argv[2]) ?? null,
);

const exists = command(
  {
    ...baseSpec,
    name: 'exists',
    summary: 'Checks which SHA1s are in the script cache.',
    complexity: 'O(n) where n is the number of SHA1s',
    arity: -3,
    tips: ['request_policy:all_shards', 'response_policy:agg_logical_and'],
    syntax: 'sha1 ...',
  },
  (ctx, argv) => argv.slice(2).map((sha) => (ctx.server.scripts.ifCreated?.exists(sha) ? 1 : 0)),
);

const flush = command(
  {
    ...baseSpec,
    name: 'flush',
    summary: 'Empties the script cache.',
    complexity: 'O(n) where n is the number of scripts',
    arity: -2,
    tips: ALL_NODES_TIPS,
    syntax: '[async(ASYNC|SYNC) +6.2.0]',
  },
  (ctx, argv) => {
    const option: ByteString | undefined = argv[2];
    if (
      argv.length > 3 ||
      (option !== undefined && !isKeyword(option, 'SYNC') && !isKeyword(option, 'ASYNC'))
    )
      throw INVALID_FLUSH_OPTION;
    ctx.server.scripts.ifCreated?.flush();
    return OK;
  },
);

const kill = command(
  {
    ...baseSpec,
    name: 'kill',
    summary: 'Stops the running script, unless it has already written data.',
    arity: 2,
    flags: 'noscript allow_busy',
    tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
    syntax: '',
  },
  ({ server }) => server.executor.busyScripts.kill('script'),
);

const debug = command(
  {
    ...baseSpec,
    name: 'debug',
    summary: 'Sets the debug mode for the scripts that this connection runs next.',
    since: '3.2.0',
    arity: 3,
    syntax: 'mode(YES|SYNC|NO)',
  },
  (ctx, argv) => {
    const client = ctx.session;
    // Only Valkey 9 accepts an extra argument, the name of the scripting engine.
    const [engine, ...others] = argv.slice(3) as readonly ByteString[];
    if (others.length > 0) throw subcommandSyntaxError('script', argv[1]);
    if (engine !== undefined && !isKeyword(engine, 'LUA'))
      throw new ErrorReply(`ERR No scripting engine found with name '${engine}' to enable debug`);
    if (ctx.inTransaction || client.peer.describe().hasUnsentReplies === true) throw DEBUG_IN_PIPELINE;
    const mode = DEBUG_MODES[argv[2].toUpperCase()];
    if (mode === undefined) throw INVALID_DEBUG_MODE;
    if (mode !== 'no' && !client.scriptRunOptions.maySuspend) throw DEBUG_NEEDS_CONNECTION;
    client.scriptDebugMode = mode === 'no' ? undefined : mode;
    return OK;
  },
);

const NOT_CACHED = new ErrorReply('NOSCRIPT No matching script.');

const show = command(
  {
    ...baseSpec,
    name: 'show',
    summary: 'Returns the source of a script in the cache.',
    since: '',
    valkeySince: '8.0.0',
    arity: 3,
    syntax: 'sha1',
  },
  ({ server }, argv) => {
    const source = server.scripts.ifCreated?.sources().get(argv[2].toLowerCase() as ByteString);
    if (source === undefined) throw NOT_CACHED;
    return source;
  },
);

const help = helpCommand('SCRIPT', { group: 'scripting', acl: 'slow scripting', since: '5.0.0' }, [
  'DEBUG (YES|SYNC|NO)',
  '    Set the debug mode for the scripts that this connection runs next.',
  'EXISTS <sha1> [<sha1> ...]',
  '    Show which scripts are in the cache.',
  'FLUSH [ASYNC|SYNC]',
  '    Empty the cache.',
  'KILL',
  '    Stop the script that is running, unless it has already written data.',
  'LOAD <script>',
  '    Put a script into the cache without running it.',
  'SHOW <sha1>',
  '    Show the source of a script in the cache.',
]);

export const script = containerCommand({
  ...baseSpec,
  name: 'script',
  summary: 'Manages the script cache.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [debug, exists, flush, help, kill, load, show],
});
