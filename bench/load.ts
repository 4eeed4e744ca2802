/**
 * Times the start of a server on a snapshot of a million keys, beside redis-server, in CPU time until it is ready. That includes
 * Node's own start. Needs the built package. Run: npm run ts -- bench/load.ts
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { installPackage } from './part/installed-package.ts';
import { findFreePort, readCpuMicros, startRedis } from './part/server-process.ts';
import { median, printTable, type Row } from './part/table.ts';

const KEY_COUNT = 1_000_000;
/** In the first runs, the code cache fills. */
const [WARM_UPS, RUNS] = [2, 7];

/** Lua that writes key number `i`. */
const DATASETS = {
  'short strings': "redis.call('SET', 'key:' .. i, 'value-' .. i * 31)",
  'strings with a TTL': "redis.call('SET', 'token:' .. i, 'account-' .. i * 31, 'EX', 86400)",
  'hashes of three fields':
    "redis.call('HSET', 'user:' .. i, 'name', 'n' .. i, 'email', i .. '@example.com', 'age', i % 90)",
  'small sets, sorted sets and lists': `
    if i % 3 == 0 then redis.call('SADD', 's:' .. i, 'a' .. i, 'b', 'c')
    elseif i % 3 == 1 then redis.call('ZADD', 'z:' .. i, i, 'a' .. i, 2.5, 'b')
    else redis.call('RPUSH', 'l:' .. i, 'a' .. i, 'b', 'c') end`,
};

const { directory, cli } = installPackage();

async function saveSnapshot(writeKey: string): Promise<void> {
  const server = await startRedis('--dir', directory, '--dbfilename', 'dump.rdb');
  const redis = new Redis(server.port);
  await redis.flushall();
  await redis.eval(`for i = 1, ${KEY_COUNT} do ${writeKey} end`, 0);
  await redis.save();
  redis.disconnect();
  server.stop();
}

async function measureCpuMs(command: string, ...args: readonly string[]): Promise<number> {
  const options = ['--port', String(await findFreePort()), '--save', '', '--dir', directory];
  const child = spawn(command, [...args, ...options], { env: { PATH: process.env.PATH } });
  let log = '';
  for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
    log += chunk;
    if (!log.includes('Ready to accept connections')) continue;
    const micros = await readCpuMicros(child.pid as number);
    child.kill();
    await once(child, 'exit');
    return micros / 1000;
  }
  throw new Error(`${command} exited before it was ready:\n${log}`);
}

const rows: Row[] = [];
for (const [label, writeKey] of Object.entries(DATASETS)) {
  await saveSnapshot(writeKey);
  const [ours, peer]: [number[], number[]] = [[], []];
  for (let run = 0; run < WARM_UPS + RUNS; run++) {
    ours.push(await measureCpuMs(process.execPath, cli, 'serve'));
    peer.push(await measureCpuMs('redis-server'));
  }
  rows.push({
    label,
    ours: median(ours.slice(WARM_UPS)),
    peer: median(peer.slice(WARM_UPS)),
    peerName: 'redis-server',
    unit: 'ms',
    better: 'lower',
    targetRatio: 1.5,
  });
}
printTable('CPU time of starting a server with a million keys', rows);
