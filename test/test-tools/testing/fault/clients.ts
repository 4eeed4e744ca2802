/** Real clients of `servers`, which reconnect at once, and are closed when the test ends. */
import type { RedisOptions } from 'ioredis';
import { onTestFinished, vi } from 'vitest';
import { manualClock } from '../../../../src/index.ts';
import { Redis } from '../../../../src/ioredis.ts';
import { createClient } from '../../../../src/redis.ts';

export const URL = 'redis://outage:6379';

export function connectIoredis(options: Omit<RedisOptions, 'replyMapping'> = {}): Redis {
  const redis = new Redis(URL, { retryStrategy: () => 1, maxRetriesPerRequest: null, ...options });
  onTestFinished(() => redis.disconnect());
  return redis.on('error', () => {});
}

export function createNodeRedis(socket: { connectTimeout?: number; reconnectStrategy?: false } = {}) {
  const client = createClient({ url: URL, socket: { reconnectStrategy: () => 1, ...socket } });
  onTestFinished(() => void (client.isOpen && client.destroy()));
  return client.on('error', () => {});
}

/** Unlike `once` of node:events, it ignores the errors that come first. */
export function nextEvent(
  client: { once(event: never, listener: () => void): unknown },
  event: string,
): Promise<unknown> {
  return new Promise((resolve) => client.once(event as never, resolve as () => void));
}

/** Puts the servers and the clients' timers on a manual clock. node-redis needs the real `setImmediate`. */
export function useManualTime() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] });
  return manualClock({ fakeTimers: true });
}
