/** Checks a server as its first client would, so that `resume-locks` has a record with a grace period to end. */

import { setImmediate } from 'node:timers/promises';
import { RealWorld } from '../../base/world.ts';
import type { Instance } from '../../client/instance.ts';
import { rawTransport } from '../../client/transport/raw.ts';
import { createEvaluate } from '../../client/transport/sender.ts';
import { FAILOVER_OVERLAP_MS, RestartCheck } from '../../locks/redlock/core/restart-check.ts';
import { createHeadLookup } from '../../locks/redlock/message/head.ts';
import { ReplyTags } from '../../locks/redlock/message/reply-tag.ts';
import { loadScripts } from '../../locks/redlock/script/scripts.ts';
import { DEFAULT_GRACE_MS } from './pause-record.ts';
import { type LockServer, ServerError } from './server.ts';

const CLIENT_ID_BYTES = 8;
/** Keeps a pipeline well within the timeout of a request. */
const MAX_BATCH_SIZE = 256;

/** Starts any grace period that is due after a restart or failover, and leaves the other records as they are. */
export async function noticeLosses(server: LockServer, records: readonly string[]): Promise<void> {
  if (records[0] !== undefined)
    await (await createCheck(server, server.instance, records[0])).noticeLosses(records);
}

/** Checks the records as a client that uses them would, which creates those that are missing. */
export async function createRecords(server: LockServer, records: readonly string[]): Promise<void> {
  const instance = records.length > 1 ? createPipeliningInstance(server) : server.instance;
  const check = await createCheck(server, instance, records[0]!);
  for (const batch of splitIntoBatches(records))
    for (const error of await Promise.all(batch.map((record) => check.check(record))))
      if (error !== undefined) throw error;
}

export function splitIntoBatches(records: readonly string[]): readonly (readonly string[])[] {
  return Array.from({ length: Math.ceil(records.length / MAX_BATCH_SIZE) }, (_, index) =>
    records.slice(index * MAX_BATCH_SIZE, (index + 1) * MAX_BATCH_SIZE),
  );
}

async function createCheck(server: LockServer, instance: Instance, first: string): Promise<RestartCheck> {
  const world = new RealWorld();
  // A check stores its own grace period, which must stay that of the application.
  const graceMs = Number((await server.call(['HGET', first, 'grace'])) ?? DEFAULT_GRACE_MS);
  const layout = { naming: 'prefixed' } as const;
  const restartPolicy = {
    mode: 'record',
    graceMs,
    overlapMs: FAILOVER_OVERLAP_MS,
    isOnlyInstance: true,
    quarantinesNewServers: false,
    hasShortcuts: false,
  } as const;
  return new RestartCheck(instance, {
    scripts: loadScripts(),
    tags: new ReplyTags(world.randomName(CLIENT_ID_BYTES)),
    layout,
    heads: createHeadLookup(
      { layout, restartPolicy, counterIdleMs: 0, tombstoneMs: 0, diskTimeoutMs: undefined },
      'PUBLISH',
    ),
    restartPolicy,
    setup: '',
    world,
    signal: new AbortController().signal,
    maxProbedRecords: 0,
    allRecordKeys: () => undefined,
    shortcuts: () => '',
    onChecked: () => {},
  });
}

/** Returns an instance that sends all scripts of one turn of the event loop as a pipeline. Like a cluster client, it has no INFO. */
function createPipeliningInstance(server: LockServer): Instance {
  let batch:
    | { readonly commands: (readonly string[])[]; readonly replies: Promise<readonly unknown[]> }
    | undefined;
  const startBatch = () => {
    const commands: (readonly string[])[] = [];
    const replies = setImmediate().then(() => {
      batch = undefined;
      return server.callAll(commands);
    });
    return { commands, replies };
  };
  const send = async (command: readonly string[]) => {
    const { commands, replies } = (batch ??= startBatch());
    const index = commands.push(command) - 1;
    const reply = (await replies)[index];
    if (reply instanceof ServerError) throw reply;
    return reply;
  };
  return { name: server.instance.name, evaluate: createEvaluate(rawTransport(send, () => undefined)) };
}
