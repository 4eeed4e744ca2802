/**
 * The command table, which maps names to commands. The build records which commands each family contains, and a family
 * is loaded when one of its commands is first used. Most programs use few commands, so this shortens startup.
 */
import { CommandTable, type FamilySummary, summarizeFamily } from '../core/command/command-table.ts';
import { aclCommands } from './acl.ts';
import { adminCommands } from './admin.ts';
import { bitmapCommands } from './bitmap.ts';
import { clusterCommands } from './cluster.ts';
import { connectionCommands } from './connection.ts';
import { debugCommands } from './debug.ts';
import { geoCommands } from './geo.ts';
import { hashCommands } from './hash.ts';
import { hashExpiryCommands } from './hash-expiry.ts';
import { hyperloglogCommands } from './hyperloglog.ts';
import { jsonCommands } from './json.ts';
import { keyCommands } from './key.ts';
import { keyTransferCommands } from './key-transfer.ts';
import { listCommands } from './list.ts';
import { memoryCommands } from './memory.ts';
import { observeCommands } from './observe.ts';
import { persistenceCommands } from './persistence.ts';
import { pubsubCommands } from './pubsub.ts';
import { replicationCommands } from './replication.ts';
import { scriptingCommands } from './scripting.ts';
import { scriptingFunctionCommands } from './scripting-function.ts';
import { serverCommands } from './server.ts';
import { setCommands } from './set.ts';
import { sortCommands } from './sort.ts';
import { streamCommands } from './stream.ts';
import { streamGroupCommands } from './stream-group.ts';
import { stringCommands } from './string.ts';
import { stringIncrexCommands } from './string-increx.ts';
import { transactionCommands } from './transaction.ts';
import { vectorCommands } from './vector.ts';
import { zsetCommands } from './zset.ts';
import { zsetCombinationCommands } from './zset-combination.ts';

/** The loader of each command family. To register a new family, add a line here. */
const FAMILY_LOADERS = [
  () => stringCommands,
  () => stringIncrexCommands,
  () => bitmapCommands,
  () => hyperloglogCommands,
  () => keyCommands,
  () => keyTransferCommands,
  () => sortCommands,
  () => hashCommands,
  () => hashExpiryCommands,
  () => listCommands,
  () => setCommands,
  () => zsetCommands,
  () => zsetCombinationCommands,
  () => geoCommands,
  () => streamCommands,
  () => streamGroupCommands,
  () => vectorCommands,
  () => jsonCommands,
  () => pubsubCommands,
  () => transactionCommands,
  () => scriptingCommands,
  () => scriptingFunctionCommands,
  () => connectionCommands,
  () => aclCommands,
  () => serverCommands,
  () => adminCommands,
  () => debugCommands,
  () => memoryCommands,
  () => observeCommands,
  () => clusterCommands,
  () => persistenceCommands,
  () => replicationCommands,
];

/**
 * The contents of each command family, injected by the build. It is a JSON string, because if it were an object,
 * esbuild would add an import of it to every module.
 */
declare const __COMMAND_FAMILIES__: string | undefined;
const PREBUILT_FAMILY_SUMMARIES: readonly FamilySummary[] =
  typeof __COMMAND_FAMILIES__ === 'undefined' ? summarizeFamilies() : JSON.parse(__COMMAND_FAMILIES__);

export const commandTable = new CommandTable(
  FAMILY_LOADERS.map((load, i) => ({ ...PREBUILT_FAMILY_SUMMARIES[i]!, load })),
);

/** Lists the contents of each family. The build stores the result in `__COMMAND_FAMILIES__`. */
export function summarizeFamilies(): readonly FamilySummary[] {
  return FAMILY_LOADERS.map((load) => summarizeFamily(load()));
}
