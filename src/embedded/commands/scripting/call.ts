/** Command metadata and argument parsing shared by EVAL and FCALL. */
import { NUMKEYS_NEGATIVE, NUMKEYS_TOO_LARGE } from '../../../base/error-reply.ts';
import type { ErrorReply } from '../../../base/reply.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import { integerArg } from '../../core/command/argument.ts';
import type { Argv, CommandSpec } from '../../core/command/command.ts';
import { keysByNumkeys } from '../../core/command/key-spec.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import type { Context } from '../../core/run/context.ts';

export const callSpec = {
  group: 'scripting',
  complexity: 'Depends on the script',
  arity: -3,
  flags: 'noscript stale skip_monitor may_replicate no_mandatory_keys movablekeys',
  acl: 'slow scripting',
  keys: [keysByNumkeys(2, 'RW access update')],
  syntax: 'script numkeys [key ...] [arg ...]',
} as const satisfies Partial<CommandSpec>;

export const readonlyCallSpec = {
  ...callSpec,
  since: '7.0.0',
  flags: 'readonly noscript stale skip_monitor no_mandatory_keys movablekeys',
  keys: [keysByNumkeys(2, 'RO access')],
} as const satisfies Partial<CommandSpec>;

/** The same key specification as in `callSpec`, with the `notes` field that COMMAND INFO shows. */
export const keySpecsWithNotes = [
  {
    ...keysByNumkeys(2, 'RW access update'),
    notes: 'We cannot tell how the keys will be used so we assume the worst, RW and UPDATE',
  },
];
export const readonlyKeySpecsWithNotes = [
  {
    ...keysByNumkeys(2, 'RO access'),
    notes: 'We cannot tell how the keys will be used so we assume the worst, RO and ACCESS',
  },
];

export const READ_WRITE_MODE = { readonly: false };
export const READ_ONLY_MODE = { readonly: true };

const FIRST_KEY_INDEX = 3;

/** Locates the keys and the arguments in a request. `error` is thrown if numkeys is not an integer. */
export function parseScriptArguments(argv: Argv<-3>, error?: ErrorReply): ScriptArguments {
  const count = argv[2] === '0' ? 0 : integerArg(argv[2], error);
  if (count > argv.length - FIRST_KEY_INDEX) throw NUMKEYS_TOO_LARGE;
  if (count < 0) throw NUMKEYS_NEGATIVE;
  return { argv, firstKeyIndex: FIRST_KEY_INDEX, firstArgIndex: FIRST_KEY_INDEX + count };
}

/** Returns the engine's script runner, creating it on first use. */
export function runnerOf(ctx: Context): ScriptRunner {
  const scripts = ctx.server.scripts.get();
  if (scripts === undefined) throw new Error('this engine has no script runner');
  return scripts;
}
