/** `tidelock pause-locks` and `tidelock resume-locks`: start and end a pause in which a server grants no new locks. */
import pauseScript from '../../../lua/locks/operator/pause.lua';
import resumeScript from '../../../lua/locks/operator/resume.lua';
import { isCrossSlotError, isReadOnlyError } from '../../client/classify-error.ts';
import { restartRecordKey, SlotRecordKeys } from '../../locks/redlock/message/key.ts';
import { hideSecrets } from '../terminal/output.ts';
import { createRecords, noticeLosses, splitIntoBatches } from './notice-losses.ts';
import { DEFAULT_GRACE_MS } from './pause-record.ts';
import { readServerContents } from './scan.ts';
import { createLockServers, type LockServer, ServerError, type ServerOptions } from './server.ts';

const CLUSTER_REFUSAL =
  "it is a cluster, which can't be paused. To move a cluster, stop the old one, and wait for your longest TTL before any client uses the new one";
const REPLICA_REFUSAL =
  'it is a replica, so its master would overwrite the change. Promote it first, or pass the URL of the master';
const FORCE_ADVICE = 'If you are sure that nobody holds such a lock, run this command without --new-server';
const USED_REFUSAL = `it isn't new. Its lock data shows a restart, a failover, a move or eviction, so it may have lost a lock. ${FORCE_ADVICE}`;
const REPLICA_WARNING =
  'is a replica. To end the pause after a failover, run this command on the new master once it is promoted.';

export function pauseLocks(durationMs: number, options: ServerOptions): Promise<void> {
  const record = restartRecordKey(options.prefix);
  return runOnEachServer(createLockServers(options), options, 'pause', async (server) => {
    const keys = [record, ...keysInDifferentSlots(options.prefix)];
    const reply = await server.call(['EVAL', pauseScript, '3', ...keys, String(durationMs)]);
    const [kind, untilMs] = reply as readonly string[];
    if (kind !== 'paused') throw new Error(kind === 'cluster' ? CLUSTER_REFUSAL : REPLICA_REFUSAL);
    return (
      `Paused new locks ${describeTarget(server, options)} until ${new Date(Number(untilMs)).toISOString()}, ` +
      'plus a grace period (10 s, or your maxTtlMs).\n' +
      'All locks from the old server must have expired by then. If the switch takes longer, run this command again.'
    );
  });
}

export async function resumeLocks(options: ServerOptions & { readonly newServer?: true }): Promise<void> {
  const { prefix, newServer } = options;
  const servers = createLockServers(options);
  if (newServer && servers.length > 1) await assertNewQuorum(servers, prefix);
  return runOnEachServer(servers, options, 'resume', async (server) => {
    const isSharded = await checkIsSharded(server, prefix);
    const existing = await listCheckedRecords(server, prefix, isSharded);
    const replies = newServer
      ? await resumeNewServer(server, existing, isSharded ? new SlotRecordKeys(prefix).allRecordKeys() : [])
      : await resumeRecords(server, existing, 'any');
    if (replies.every((reply) => reply === 'missing'))
      throw new Error(
        'no lock has used this prefix there. Check --prefix, and the database in --url. For a new server, add --new-server',
      );
    const target = describeTarget(server, options);
    return replies.includes('resumed')
      ? `Resumed locks ${target}. They are granted again from now on.`
      : `Locks ${target} aren't paused, so nothing was changed.`;
  });
}

/** An empty server looks new by itself, but isn't if another one of its quorum has begun to grant locks. */
async function assertNewQuorum(servers: readonly LockServer[], prefix: string): Promise<void> {
  try {
    const states = await Promise.all(servers.map((server) => readUse(server, prefix)));
    const used = servers[states.indexOf('granting')];
    if (used !== undefined && states.includes('empty'))
      throw new Error(
        `this quorum isn't new: ${used.description} has granted locks, which an empty server may have lost. ${FORCE_ADVICE}`,
      );
  } catch (error) {
    for (const server of servers) server.close();
    throw error;
  }
}

/** Returns whether a quorum has admitted any record of this server, and otherwise whether this command has run there. */
async function readUse(server: LockServer, prefix: string): Promise<'granting' | 'resumed' | 'empty'> {
  const records = (await checkIsSharded(server, prefix))
    ? [...(await readServerContents(server, prefix)).pausesByRecord.keys()]
    : [restartRecordKey(prefix)];
  let use: 'resumed' | 'empty' = 'empty';
  for (const batch of splitIntoBatches(records))
    for (const reply of await server.callAll(batch.map((record) => ['HMGET', record, 'begun', 'ended']))) {
      if (reply instanceof ServerError) throw reply;
      const [begun, ended] = reply as readonly unknown[];
      if (begun !== null) return 'granting';
      if (ended !== null) use = 'resumed';
    }
  return use;
}

/**
 * A missing record would start another wait, so this creates them all. Only a real check may do that, because it writes the
 * witness key, without which a snapshot of the record could hide a later restart.
 * @param ofAllSlots the records of a cluster, including those that don't exist yet
 */
async function resumeNewServer(
  server: LockServer,
  existing: readonly string[],
  ofAllSlots: Iterable<string>,
): Promise<readonly unknown[]> {
  await resumeRecords(server, existing, 'ask');
  const records = [...new Set([...existing, ...ofAllSlots])];
  await createRecords(server, records);
  return resumeRecords(server, records, 'new');
}

/** @param mode see resume.lua */
async function resumeRecords(
  server: LockServer,
  records: readonly string[],
  mode: 'any' | 'new' | 'ask',
): Promise<readonly unknown[]> {
  const replies: unknown[] = [];
  for (const batch of splitIntoBatches(records))
    for (const reply of await server.callAll(
      batch.map((record) => ['EVAL', resumeScript, '1', record, String(DEFAULT_GRACE_MS), mode]),
    )) {
      if (reply instanceof ServerError) throw reply;
      if (reply === 'used') throw new Error(USED_REFUSAL);
      replies.push(reply);
    }
  return replies;
}

/** Prints each server's result. A server that fails sets the exit code, but doesn't stop the others. */
async function runOnEachServer(
  servers: readonly LockServer[],
  options: ServerOptions,
  verb: string,
  run: (server: LockServer) => Promise<string>,
): Promise<void> {
  for (const server of servers) {
    try {
      console.log(await run(server));
    } catch (error) {
      console.error(
        hideSecrets(`Cannot ${verb} locks ${describeTarget(server, options)}: ${explain(error)}`),
      );
      process.exitCode = 1;
    } finally {
      server.close();
    }
  }
}

function explain(error: unknown): string {
  if (isCrossSlotError(error)) return CLUSTER_REFUSAL;
  if (isReadOnlyError(error)) return REPLICA_REFUSAL;
  return error instanceof Error ? error.message : String(error);
}

function describeTarget(server: LockServer, { prefix }: ServerOptions): string {
  return `with the prefix "${prefix}" on ${server.description}`;
}

function checkIsSharded(server: LockServer, prefix: string): Promise<boolean> {
  const probe = "return type(redis.pcall('CLUSTER', 'MYID'))";
  return server.call(['EVAL', probe, '3', restartRecordKey(prefix), ...keysInDifferentSlots(prefix)]).then(
    (type) => type === 'string',
    (error: unknown) => isCrossSlotError(error) || Promise.reject(error),
  );
}

/**
 * Returns the records, after starting any grace period that the next client would start. A cluster has a record for each
 * hash slot. Other servers aren't scanned, because a proxy such as twemproxy can't be.
 */
async function listCheckedRecords(
  server: LockServer,
  prefix: string,
  isSharded: boolean,
): Promise<readonly string[]> {
  const record = restartRecordKey(prefix);
  if (!isSharded) {
    if ((await checkUnlessReplica(server, record)) === 'replica')
      console.error(hideSecrets(`Warning: ${server.description} ${REPLICA_WARNING}`));
    return [record];
  }
  const { pausesByRecord } = await readServerContents(server, prefix);
  const records = [...pausesByRecord.keys()];
  // Checking thousands of paused slots one by one could take longer than their pause.
  await noticeLosses(
    server,
    records.filter((each) => pausesByRecord.get(each) === undefined),
  );
  return records;
}

/** Reads the role in a script, which passes through any proxy. Without INFO, a replica still rejects the first write. */
async function checkUnlessReplica(server: LockServer, record: string): Promise<'checked' | 'replica'> {
  const info = await server.call([
    'EVAL',
    "return tostring(redis.pcall('INFO', 'replication'))",
    '1',
    record,
  ]);
  if (/^role:slave/m.test(String(info))) return 'replica';
  return noticeLosses(server, [record]).then(
    () => 'checked',
    (error: unknown) => (isReadOnlyError(error) ? 'replica' : Promise.reject(error)),
  );
}

function keysInDifferentSlots(prefix: string): readonly string[] {
  return [`${prefix}{a}`, `${prefix}{b}`];
}
