/**
 * Lists every job in an index on each server, and deletes the jobs that are out of use, because their keys have no TTL. On a
 * cluster or behind a proxy, a job's keys are on another node than the index, so each deletion is a request of its own.
 */

import { tryOrUndefined } from '../../../base/error.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { Failure, ScriptReply } from '../message/answer.ts';
import { keysOf } from '../message/key.ts';
import type { Request } from '../message/request.ts';
import { scheduleRequest } from '../script/schedule.ts';
import { runQuery } from '../voting/ask-quorum.ts';
import type { QuorumLocks } from '../wiring/quorum-locks.ts';
import { jobKeysOf } from './schedule.ts';

/** A run can be due in 1.25 periods, and schedule.lua keeps it for one more. */
const INDEXED_PERIODS = 2.5;
/** A cleanup takes no further page once it has tried this many jobs. */
const MAX_JOBS_PER_CLEANUP = 1_000;
/** A server has one cleanup at a time. But a client may drop a request without settling it, so an older one doesn't count. */
const MAX_CLEANUP_MS = 60_000;

/** Lists a job, and starts a cleanup in the background on each server that has jobs out of use. Never rejects. */
export async function indexJob(locks: QuorumLocks, name: string, periodMs: number): Promise<void> {
  const { context } = locks;
  await runQuery(context, {
    request: scheduleRequest(indexKeysOf(context.settings.prefix), 'index', {
      // JSON keeps a lone surrogate intact. Replies are split at spaces.
      name: JSON.stringify(name).replaceAll(' ', '\\u0020'),
      keep_ms: Math.ceil(INDEXED_PERIODS * periodMs),
    }),
    // This also sees the reply of a slow server, for which the query doesn't wait.
    select: ({ names }, instance) => {
      if (names.length > 0) void cleanUp(locks, instance, names);
      return true;
    },
  });
}

async function cleanUp(locks: QuorumLocks, instance: number, firstPage: readonly string[]): Promise<void> {
  const { settings, batchers, cancellations } = locks.context;
  const { world, prefix } = settings;
  const startedAtMs = locks.jobCleanupStartsMs.get(instance) ?? Number.NEGATIVE_INFINITY;
  if (world.monotonicMs() < startedAtMs + MAX_CLEANUP_MS) return;
  locks.jobCleanupStartsMs.set(instance, world.monotonicMs());
  // A job whose deletion has failed is on the next page again, and is left to the next cleanup.
  const tried = new Set<string>();
  let page = firstPage;
  while (page.length > 0 && tried.size < MAX_JOBS_PER_CLEANUP && !cancellations.isClosed) {
    for (const member of page) tried.add(member);
    page = (await deleteJobs(batchers[instance]!, prefix, page)).filter((member) => !tried.has(member));
    // An engine in this process replies at once, so the loop would block the event loop.
    if (page.length > 0) await new Promise<void>((resolve) => world.defer(resolve));
  }
  locks.jobCleanupStartsMs.delete(instance);
}

/** Deletes each of these members of the index unless its job is in use, and resolves to the next page. */
async function deleteJobs(
  batcher: RequestBatcher,
  prefix: string,
  members: readonly string[],
): Promise<readonly string[]> {
  const send = <Reply extends ScriptReply>(request: Request<Reply>) =>
    new Promise<Reply | Failure>((resolve) => batcher.send(request, resolve));
  const replies = await Promise.all(
    members.map((member) => {
      const name = tryOrUndefined(() => String(JSON.parse(member))) ?? member;
      const keys = { ...jobKeysOf(prefix, name), lock: keysOf(prefix, name).lock };
      return send(scheduleRequest(keys, 'forget', {}));
    }),
  );
  const join = (kind: string) => members.filter((_, index) => replies[index]!.kind === kind).join(' ');
  const results = { forgotten: join('forgotten'), kept: join('kept') };
  const next = await send(scheduleRequest(indexKeysOf(prefix), 'prune', results));
  return next.kind === 'unused' ? next.names : [];
}

function indexKeysOf(prefix: string): { readonly run: string } {
  return { run: `${prefix}run:index` };
}
