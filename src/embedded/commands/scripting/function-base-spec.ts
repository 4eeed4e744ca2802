/** Command metadata and helpers shared by the FUNCTION subcommands. */
import type { CommandSpec } from '../../core/command/command.ts';
import type { FunctionRunner } from '../../core/port/function-runner.ts';
import type { Context } from '../../core/run/context.ts';
import { runnerOf } from './call.ts';

export const baseSpec = {
  group: 'scripting',
  since: '7.0.0',
  complexity: 'O(1)',
  flags: 'noscript',
  acl: 'slow scripting',
} as const satisfies Partial<CommandSpec>;

export const writeSpec = {
  ...baseSpec,
  flags: 'write noscript',
  acl: 'write slow scripting',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
} as const satisfies Partial<CommandSpec>;

export function functionRunnerOf(ctx: Context): FunctionRunner {
  return runnerOf(ctx).functions;
}
