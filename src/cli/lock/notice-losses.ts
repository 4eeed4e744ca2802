/** Checks a server as its first client after a restart or failover would, so that `resume-locks` has a grace period to end. */

import { RealWorld } from '../../base/world.ts';
import { FAILOVER_OVERLAP_MS, RestartCheck } from '../../locks/redlock/core/restart-check.ts';
import { createHeadLookup } from '../../locks/redlock/message/head.ts';
import { ReplyTags } from '../../locks/redlock/message/reply-tag.ts';
import { loadScripts } from '../../locks/redlock/script/scripts.ts';
import { DEFAULT_GRACE_MS } from './pause-record.ts';
import type { LockServer } from './server.ts';

const CLIENT_ID_BYTES = 8;

export async function noticeLosses(server: LockServer, records: readonly string[]): Promise<void> {
  const [first] = records;
  if (first === undefined) return;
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
  const check = new RestartCheck(server.instance, {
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
  await check.noticeLosses(records);
}
