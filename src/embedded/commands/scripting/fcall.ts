/** FCALL and FCALL_RO. They look up the function, locate its keys and arguments, then call the FunctionRunner. */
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

const FUNCTION_NOT_FOUND = new ErrorReply('ERR Function not found');
const INVALID_NUMKEYS = new ErrorReply('ERR Bad number of keys provided');

const baseSpec = {
  since: '7.0.0',
  complexity: 'Depends on the function',
  syntax: 'function numkeys [key ...] [arg ...]',
} as const;

export const fcall = command(
  {
    ...callSpec,
    ...baseSpec,
    name: 'fcall',
    summary: 'Calls a function from a loaded library.',
    keys: keySpecsWithNotes,
  },
  (ctx, argv) => callFunction(ctx, argv, READ_WRITE_MODE),
);

export const fcallReadonly = command(
  {
    ...readonlyCallSpec,
    ...baseSpec,
    name: 'fcall_ro',
    summary: 'Calls a read-only function.',
    keys: readonlyKeySpecsWithNotes,
  },
  (ctx, argv) => callFunction(ctx, argv, READ_ONLY_MODE),
);

function callFunction(ctx: Context, argv: Argv<-3>, mode: ScriptMode): Outcome {
  const { functions } = runnerOf(ctx);
  if (!functions.has(argv[1])) throw FUNCTION_NOT_FOUND;
  return functions.call(argv[1], parseScriptArguments(argv, INVALID_NUMKEYS), mode);
}
