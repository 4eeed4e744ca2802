/** The long-lived clients of an application under test. */
import { Redis } from 'ioredis';
import { onTestFinished } from 'vitest';
import { Engine } from '../../../../src/index.ts';

export function connect(options: { readonly db?: number; readonly port?: number } = {}): Redis {
  const redis = new Redis({ ...new Engine().ioredis(), lazyConnect: true, ...options });
  onTestFinished(() => redis.disconnect());
  return redis;
}

/** Increments non-atomically, so one of two concurrent updates is lost. */
export async function count(redis: Redis): Promise<void> {
  await redis.set('total', Number(await redis.get('total')) + 1);
}

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
