/** The public face of the fuzzer. The work is in fuzz-in-test.ts, which applications never load. */
import type { BunClient, GlideClient } from '../../client/native-client.ts';
import type { ScriptClient } from '../../client/script/call.ts';
import type { FuzzFinding } from './finding.ts';
import { fuzzInTest } from './fuzz-in-test.ts';
import type { FuzzScriptOptions } from './option.ts';

/**
 * Runs a typed script or function once, and then replays that call with one thing changed at a time, as `tidelock fuzz`
 * does. It also tries random arguments and times, which requires fast-check.
 *
 * @returns The warnings: bugs that take an unusual argument, and work that grows too fast.
 * @throws Error that describes each bug, if there are errors. Its `findings` property contains them.
 *
 * @example
 * ```ts
 * await fuzzScript(buy, {
 *   setup: (redis) => redis.call('SET', 'stock', 10),
 *   args: ['stock', 2],
 *   invariant: ({ redis }) => Number(redis.call('GET', 'stock')) >= 0,
 * });
 * ```
 */
export function fuzzScript<Args extends readonly unknown[], Reply>(
  script: (client: Exclude<ScriptClient, BunClient | GlideClient>, ...args: Args) => Promise<Reply>,
  options: FuzzScriptOptions<Args, Reply>,
): Promise<readonly FuzzFinding[]> {
  return fuzzInTest(script, options);
}
