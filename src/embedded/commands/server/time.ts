/** TIME. */
import { bytes } from '../../../base/bytes.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';

export const time = command(
  {
    group: 'server',
    name: 'time',
    summary: 'Returns the server time as Unix seconds and microseconds.',
    since: '2.6.0',
    complexity: 'O(1)',
    arity: 1,
    flags: 'loading stale fast',
    acl: 'fast',
    tips: ['nondeterministic_output'],
    syntax: '',
    reply: '[string string]',
  },
  (ctx) => {
    const micros = nowMicros(ctx);
    const seconds = Math.floor(micros / 1e6);
    // Avoid `%`: for numbers this large, V8 calls a slow C function.
    return [bytes(String(seconds)), bytes(String((micros - seconds * 1e6) | 0))];
  },
);

function nowMicros(ctx: Context): number {
  const { world, compat } = ctx;
  if (!compat.freezesTime || !(ctx.inScript || ctx.inTransaction)) return world.nowMicros();
  ctx.frozenTimeMicros ??= world.nowMicros();
  return ctx.frozenTimeMicros;
}
