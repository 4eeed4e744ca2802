/** Converts a recorded script call into what the playground opens. */
import { toText } from '../../base/bytes.ts';
import type { Config } from '../../embedded/core/parameter/config.ts';
import { createCallEngine } from '../../script-tools/debugger/apply-context.ts';
import type { ForwardedCall } from '../../script-tools/debugger/forwarded-call.ts';
import { loadCallData } from '../../script-tools/debugger/open-forwarded-call.ts';
import type { Project } from '../../script-tools/playground/protocol.ts';
import { datasetOf } from './dataset.ts';
import { formatArguments } from './quote-argument.ts';

/** The settings that can change a script's outcome. The others stay out of links, because some are paths or passwords. */
const SCRIPT_SETTINGS: readonly (keyof Config)[] = [
  'databases',
  'maxmemory',
  'maxmemory-policy',
  'proto-max-bulk-len',
  'hash-max-listpack-entries',
  'hash-max-listpack-value',
  'list-max-listpack-size',
  'set-max-intset-entries',
  'set-max-listpack-entries',
  'set-max-listpack-value',
  'zset-max-listpack-entries',
  'zset-max-listpack-value',
  'stream-idmp-duration',
  'stream-idmp-maxsize',
  'stream-node-max-bytes',
  'stream-node-max-entries',
  'hll-sparse-max-bytes',
];

/** @param snapshot an RDB file with the data that the call started with */
export async function projectOf(call: ForwardedCall, snapshot: Uint8Array): Promise<Project> {
  const { source, keys, args, kind, name, compat, nowMs, context } = call;
  await using engine = await loadCallData(call, snapshot);
  await using defaults = createCallEngine(nowMs, compat);
  const { config } = engine.core;
  const changed = SCRIPT_SETTINGS.filter((each) => config[each] !== defaults.core.config[each]);
  const input = {
    script: toText(source),
    keys: formatArguments(keys),
    args: formatArguments(args),
    functionName: kind === 'function' ? toText(name) : '',
    server: compat ?? '',
    nowMs,
    context: { ...context, config: Object.fromEntries(changed.map((each) => [each, config[each]])) },
  };
  return { files: [], input, dataset: datasetOf(engine) };
}
