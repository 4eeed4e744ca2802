/** Engines and redis-servers that listen on ports and replicate each other. They are stopped when the test ends. */
import { expect, onTestFinished } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { EngineOptions } from '../../../src/embedded/engine/option/engine-option.ts';
import { RedisProcess } from '../redis/redis-process.ts';
import { REFERENCE_COMPAT } from '../redis/reference-server.ts';
import { until } from '../until.ts';
import { fieldsOf, infoOf } from './engines.ts';

const FAST_REPLICATION_ARGS = [
  '--repl-diskless-sync-delay',
  '0',
  '--repl-ping-replica-period',
  '1',
  '--enable-debug-command',
  'yes',
];

export async function startEngine(
  options: EngineOptions = {},
  wantedPort = 0,
): Promise<{ engine: Engine; port: number }> {
  const engine = new Engine({ compat: REFERENCE_COMPAT, ...options });
  onTestFinished(() => engine.close());
  const { port } = await engine.listen(wantedPort);
  return { engine, port };
}

export async function startRedis(...args: string[]): Promise<RedisProcess> {
  const redis = await RedisProcess.start([...FAST_REPLICATION_ARGS, ...args]);
  onTestFinished(() => redis.stop());
  return redis;
}

export async function infoOfRedis(redis: RedisProcess): Promise<Readonly<Record<string, string>>> {
  return fieldsOf(await redis.call('INFO', 'replication'));
}

export async function waitUntilInSync(engine: Engine, redis: RedisProcess): Promise<void> {
  await until('both to be at the same offset', async () => {
    const theirs = await infoOfRedis(redis);
    return theirs.master_repl_offset === infoOf(engine).master_repl_offset;
  });
  expect(await redis.call('DEBUG', 'DIGEST')).toBe(`+${engine.call('DEBUG', 'DIGEST')}\r\n`);
}
