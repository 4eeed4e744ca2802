/** A fence only throws StaleToken if the script hasn't run, whatever the client does after it has lost a reply. */
import { Cluster as IoCluster, Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { type LockClient, OutcomeUnknown, redisFence, StaleToken } from '../../../../src/redlock.ts';
import { defineScript } from '../../../../src/scripts.ts';
import { AUTO_PIPELINING_ROWS, CLIENT_ROWS, SENTINEL_ROWS } from '../../../client/client-version.ts';
import { sampleCases } from '../../../support/effort.ts';
import { readProjectFile } from '../../../support/project-files.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { type Sentinel, startSentinel } from '../../../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../../../support/redis/tcp-proxy.ts';

const LOCK = { resources: ['account'], token: 1 };
/** The proxy cuts the connection when it sees this balance in a reply. */
const DEBITED = 987_654_311;
const BALANCE = DEBITED + 10;
/** It also plays the later holder, who enters before the client has reconnected. */
const DEBIT_AND_LOSE_LOCK = "redis.call('INCR', KEYS[2]) return redis.call('DECRBY', KEYS[1], 10)";
const ROWS = [...CLIENT_ROWS, ...AUTO_PIPELINING_ROWS, ...SENTINEL_ROWS].filter(
  ({ isCluster }) => !isCluster,
);

describe.skipIf(!oracleAvailable)('after a lost reply (needs redis-server)', () => {
  let server: RedisProcess;
  let proxy: TcpProxy;
  let sentinel: Sentinel;
  beforeAll(async () => {
    server = await RedisProcess.start([]);
    proxy = await TcpProxy.startForPort(server.port);
    sentinel = await startSentinel(proxy.port);
  });
  afterAll(() => Promise.all([sentinel.server.stop(), proxy.close(), server.stop()]));

  it.each(sampleCases(ROWS, 6).map((row) => [row.title, row] as const))(
    'the error on %s says that the script may have run',
    async (_, row) => {
      await server.call('FLUSHALL');
      const { client, end } = await row.open(row.isSentinel ? sentinel.port : proxy.port);
      onTestFinished(async () => void (await end()));
      await expectHonestErrors(client, proxy, row.library === 'ioredis' || row.isSentinel === true);
    },
  );

  it("the manual's idempotent script debits once, where a plain one debits twice", async () => {
    const [, source = ''] =
      /```lua\n(-- debit-once.*?)```/s.exec(readProjectFile('docs/script-tools/guide.md')) ?? [];
    const redis = new Redis(proxy.port);
    onTestFinished(() => redis.disconnect());
    const debit = async (lua: string) => {
      await redis.set('balance', BALANCE);
      proxy.dropReplyContaining(String(DEBITED));
      const reply = await defineScript({ name: 'debit.lua', source: lua, keys: 2 })(
        redis,
        'balance',
        'receipt',
        10,
      );
      return [reply, Number(await redis.get('balance'))];
    };
    expect(await debit(source)).toEqual([DEBITED, DEBITED]);
    expect(await debit("return redis.call('DECRBY', KEYS[1], ARGV[1])")).toEqual([
      DEBITED - 10,
      DEBITED - 10,
    ]);
  });
});

async function expectHonestErrors(client: LockClient, proxy: TcpProxy, resends: boolean): Promise<void> {
  const [fence, redis] = [redisFence(client), (client as Redis).on('error', () => {})];
  const debit = () =>
    fence.eval(LOCK, DEBIT_AND_LOSE_LOCK, ['{account}', 'fence:{account}']).catch((error) => error);
  await redis.set('{account}', String(BALANCE));
  await fence.enter(LOCK);
  proxy.dropReplyContaining(String(DEBITED));
  const error = await debit();
  expect(error).toBeInstanceOf(resends ? OutcomeUnknown : Error);
  expect(error).not.toBeInstanceOf(StaleToken);
  await expect.poll(() => redis.get('{account}')).toBe(String(DEBITED));
  expect(await debit()).toBeInstanceOf(StaleToken);
}

it.each([false, true])(
  'on a cluster, a lost reply is told from a redirection (auto-pipelining: %s)',
  async (enableAutoPipelining) => {
    const cluster = await Cluster.start({ masters: 2 });
    const { port } = cluster.masterOf('{account}');
    const proxy = await TcpProxy.startForPort(port);
    const natMap = { [`127.0.0.1:${port}`]: { host: '127.0.0.1', port: proxy.port } };
    const client = new IoCluster(cluster.addresses, { enableAutoPipelining, natMap });
    onTestFinished(async () => {
      client.disconnect();
      await Promise.all([proxy.close(), cluster.close()]);
    });
    await expectHonestErrors(client, proxy, true);

    const other = cluster.nodes.find((node) => node.port !== port);
    client.slots[await client.cluster('KEYSLOT', '{account}')] = [`127.0.0.1:${other?.port}`];
    other?.engine.call('CONFIG', 'RESETSTAT');
    await expect(redisFence(client).eval(LOCK, 'return 1', [])).rejects.toThrow(StaleToken);
    expect(other?.engine.call('INFO', 'errorstats')).toContain('MOVED');
  },
);
