/** The state that Redis 8.8 added to streams, exchanged with redis-server 8.8 in both directions. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection, REDIS_8_8, splitRequests } from '../../support/commands/differential.ts';
import { isInstalled, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

const { server, compat } = REDIS_8_8;

/** One value for each range of lengths that XXH3 hashes in its own way. */
const AUTOMATIC = [1, 5, 12, 100, 200, 2000].map(
  (length) => `XADD s IDMPAUTO auto * f ${'v'.repeat(length)}`,
);
const WRITES = [
  ...splitRequests(`
    XADD s 1-1 f 1 | XADD s 2-1 f 2 | XADD s 3-1 f 3 | XADD s 4-1 f 4 | XADD s 32503680000000-0 f 5 | XCFGSET s IDMP-DURATION 5000 IDMP-MAXSIZE 50
    XADD s IDMP p a * f 6 | XADD s IDMP p a * f 7 | XGROUP CREATE s g 0 | XREADGROUP GROUP g c COUNT 4 STREAMS s > | XNACK s g FAIL IDS 3 4-1 2-1 3-1
    XTRIM s MINID 2 DELREF | XREADGROUP GROUP g d COUNT 1 CLAIM 100000 STREAMS s > | XACK s g 4-1 | XNACK s g FATAL IDS 1 2-1
    INCREX n BYINT 9 UBOUND 5 SATURATE EXAT 32503680000 | INCREX x BYFLOAT 0.1 | ZADD a 1 m | ZUNIONSTORE z 2 a a AGGREGATE COUNT
  `),
  ...AUTOMATIC,
];
/** Duplicates return their first IDs only if the producers' records have survived. */
const STATE_QUERIES = [
  ...splitRequests(`
    XPENDING s g | XADD s IDMP p a * f 8 | XREADGROUP GROUP g e COUNT 2 CLAIM 100000 STREAMS s >
    GET n | EXPIRETIME n | GET x | ZSCORE z m
  `),
  ...AUTOMATIC,
  'XRANGE s - +',
];

interface Side {
  readonly port: number;
  readonly dir: string;
  call(...argv: string[]): Promise<string> | string;
}

function directory(from?: string): string {
  const dir = createTemporaryDirectory();
  if (from !== undefined)
    cpSync(join(from, 'appendonlydir'), join(dir, 'appendonlydir'), { recursive: true });
  return dir;
}

async function redis(dir = directory()): Promise<Side> {
  const settings = `--appendonly yes --appendfsync always --repl-diskless-sync-delay 0`.split(' ');
  const oracle = await requireOracle(['--dir', dir, ...settings], { server });
  const client = await RawConnection.connect(oracle.port);
  onTestFinished(async () => {
    client.close();
    await oracle.stop();
  });
  return { port: oracle.port, dir, call: (...argv) => client.call(...argv) };
}

async function tidelock(dir = directory()): Promise<Side> {
  const engine = await Engine.open({
    dir,
    compat,
    appendonly: true,
    config: { 'repl-diskless-sync-delay': '0' },
  });
  onTestFinished(() => engine.close());
  const { port } = await engine.listen();
  const client = await RawConnection.connect(port);
  onTestFinished(() => client.close());
  return { port, dir, call: (...argv) => client.call(...argv) };
}

async function run(side: Pick<Side, 'call'>, requests: readonly string[]): Promise<readonly string[]> {
  const replies: string[] = [];
  for (const request of requests) replies.push(await side.call(...request.split(' ')));
  // The idle time of a released entry is the current time.
  return replies.map((reply) => reply.replace(/:[12]\d{12}\r/g, ':now\r'));
}

async function follow(replica: Side, master: Side): Promise<void> {
  await replica.call('REPLICAOF', '127.0.0.1', String(master.port));
  await until('the replica to sync', async () =>
    (await replica.call('INFO', 'replication')).includes('link_status:up'),
  );
}

/** The answers of an engine that has run the writes itself. */
async function expectedAnswers(): Promise<readonly string[]> {
  const ours = new EngineConnection(new Engine({ compat }));
  const replies = await run({ call: (...argv) => ours.call(argv) }, [...WRITES, ...STATE_QUERIES]);
  expect(replies.filter((reply) => reply.startsWith('-'))).toEqual([]);
  return replies.slice(WRITES.length);
}

describe.skipIf(!isInstalled(server)).each([
  ['from Redis to tidelock', redis, tidelock],
  ['from tidelock to Redis', tidelock, redis],
])(`%s (needs ${server})`, (_title, startSource, startTarget) => {
  it('DUMP and the AOF preserve the stream state of Redis 8.8', async () => {
    const source = await startSource();
    await run(source, WRITES);
    const replayed = await startTarget(directory(source.dir));
    expect(await run(replayed, STATE_QUERIES)).toEqual(await expectedAnswers());

    const dump = await source.call('DUMP', 's');
    expect(await replayed.call('RESTORE', 's', '0', dump.slice(dump.indexOf('\n') + 1, -2), 'REPLACE')).toBe(
      '+OK\r\n',
    );
    expect(await run(replayed, STATE_QUERIES)).toEqual(await expectedAnswers());
  });

  it('a rewritten AOF without an RDB preamble preserves the stream state', async () => {
    const source = await startSource();
    await run(source, [...WRITES, 'CONFIG SET aof-use-rdb-preamble no', 'BGREWRITEAOF']);
    await until('the rewrite', async () =>
      (await source.call('INFO', 'persistence')).includes('aof_rewrite_in_progress:0'),
    );
    expect(await run(await startTarget(directory(source.dir)), STATE_QUERIES)).toEqual(
      await expectedAnswers(),
    );
  });

  it('a full sync and the replication stream preserve the stream state', async () => {
    const [source, target] = await Promise.all([startSource(), startTarget()]);
    const half = WRITES.findIndex((request) => request.startsWith('XTRIM'));
    await run(source, WRITES.slice(0, half));
    await follow(target, source);
    await run(source, [...WRITES.slice(half), 'SET done 1']);
    await until('the last write', async () => (await target.call('EXISTS', 'done')) === ':1\r\n');
    await target.call('REPLICAOF', 'NO', 'ONE');
    expect(await run(target, STATE_QUERIES)).toEqual(await expectedAnswers());
  });
});
