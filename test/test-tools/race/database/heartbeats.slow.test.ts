/** Mongoose stops sending queries if the date of its last heartbeat falls behind a `Date` that it has saved. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { isInstalled, loadDriver } from '../../../support/race/other-databases.ts';

it.runIf(isInstalled('mongodb'))("gives the listeners of MongoDB's heartbeats the real time", async () => {
  const realStartMs = Date.now();
  vi.setSystemTime(0);
  onTestFinished(() => void vi.useRealTimers());
  const client = new (loadDriver('mongodb').MongoClient)('mongodb://127.0.0.1:3');
  const timesMs: number[] = [];
  client.on('serverHeartbeatSucceeded', () => timesMs.push(Date.now()));
  await explore({
    clients: [(redis) => redis.incr('total')],
    finally: () => client.emit('serverHeartbeatSucceeded') && Date.now() === 0,
  });
  expect(Math.min(...timesMs)).toBeGreaterThanOrEqual(realStartMs);
});
