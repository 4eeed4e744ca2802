/** EVAL, EVALSHA and their read-only variants. They locate the keys and arguments, then call the ScriptRunner. */
import { noScript } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Argv } from '../../core/command/command.ts';
import type { Outcome } from '../../core/command/outcome.ts';
import type { ScriptMode } from '../../core/port/function-runner.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import {
  callSpec,
  keySpecsWithNotes,
  parseScriptArguments,
  READ_ONLY_MODE,
  READ_WRITE_MODE,
  readonlyCallSpec,
  readonlyKeySpecsWithNotes,
  runnerOf,
} from './call.ts';

const EVALSHA_SYNTAX = 'sha1 numkeys [key ...] [arg ...]';

/** The length of a SHA1 in hex. EVALSHA replies NOSCRIPT to any other length before checking the other arguments. */
const SHA_LENGTH = 40;

const EVALSHA_NOT_DEBUGGABLE = new ErrorReply('ERR Please use EVAL instead of EVALSHA for debugging');

function evaluateSource(ctx: Context, argv: Argv<-3>, mode: ScriptMode): Outcome {
  const runner = runnerOf(ctx);
  return ctx.session.scriptDebugMode === undefined
    ? runner.eval(argv[1], parseScriptArguments(argv), mode)
    : runner.debug(argv, () => parseScriptArguments(argv), mode);
}

export const evaluate = command(
  {
    ...callSpec,
    name: 'eval',
    since: '2.6.0',
    summary: 'Runs a Lua script atomically.',
    keys: keySpecsWithNotes,
  },
  (ctx, argv) => evaluateSource(ctx, argv, READ_WRITE_MODE),
);

export const evaluateReadonly = command(
  {
    ...readonlyCallSpec,
    name: 'eval_ro',
    summary: 'Runs a read-only Lua script.',
    keys: readonlyKeySpecsWithNotes,
  },
  (ctx, argv) => evaluateSource(ctx, argv, READ_ONLY_MODE),
);

export const evaluateSha = command(
  {
    ...callSpec,
    name: 'evalsha',
    since: '2.6.0',
    summary: 'Runs a cached Lua script by its SHA1.',
    syntax: EVALSHA_SYNTAX,
  },
  (ctx, argv) => evaluateCached(ctx, argv, READ_WRITE_MODE),
);

export const evaluateShaReadonly = command(
  {
    ...readonlyCallSpec,
    name: 'evalsha_ro',
    summary: 'Runs a cached read-only Lua script by its SHA1.',
    syntax: EVALSHA_SYNTAX,
  },
  (ctx, argv) => evaluateCached(ctx, argv, READ_ONLY_MODE),
);

function evaluateCached(ctx: Context, argv: Argv<-3>, mode: ScriptMode): Outcome {
  if (argv[1].length !== SHA_LENGTH) throw noScript(ctx.compat);
  if (ctx.session.scriptDebugMode !== undefined) throw EVALSHA_NOT_DEBUGGABLE;
  return runnerOf(ctx).evalSha(argv[1], parseScriptArguments(argv), mode);
}
