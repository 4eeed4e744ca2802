import { Redis } from 'ioredis';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { IS_WINDOWS } from '../../support/platform.ts';

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

it('`tidelock sentinel` runs a master, replicas and sentinels until it gets a signal', async () => {
  const group = tidelock.start([
    'sentinel',
    '--port',
    '0',
    '--server-port',
    '0',
    '--replicas',
    '1',
    '--name',
    'main',
  ]);
  await group.waitForOutput(/Ready: connect to the sentinels with the master name main\n/);
  const [, port] = await group.waitForOutput(/sentinel 127\.0\.0\.1:(\d+)\n/);
  const redis = new Redis({ name: 'main', sentinels: [{ host: '127.0.0.1', port: Number(port) }] });
  expect(await redis.set('k', 'v')).toBe('OK');
  redis.disconnect();
  group.process.kill('SIGTERM');
  const { code, stdout } = await group.waitForExit();
  // Windows has no signals, so the process is killed.
  expect(code).toBe(IS_WINDOWS ? null : 0);
  expect(stdout.match(/^(master|replica|sentinel)/gm)).toEqual([
    'master',
    'replica',
    'sentinel',
    'sentinel',
    'sentinel',
  ]);
});
