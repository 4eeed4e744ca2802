/** Runs the samples of docs/migration/hand-written-lock.md on redis-server, beside a hand-written lock and redis-py's. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { Redis } from 'ioredis';
import DropIn from 'tidelock/node-redlock';
import { Redlock } from 'tidelock/redlock';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { findOnPath, findPythonWithRedis } from '../support/installed.ts';
import { readProjectFile } from '../support/project-files.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { until } from '../support/until.ts';

type WithLock = (name: string, work: () => Promise<unknown>) => Promise<unknown>;

const PAGE = readProjectFile('docs/migration/hand-written-lock.md');
const [BOTH = '', NEW = '', SHARED = '', PYTHON = ''] = [...PAGE.matchAll(/^```\w+\n(.*?)^```/gms)].map(
  ([, code]) => code,
);
const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
/** A caller that has looked at the lock this often without getting it is waiting. */
const ATTEMPTS_OF_A_WAITER = 3;
const python = findPythonWithRedis();

let server: RedisProcess;

function connect(): Redis {
  const redis = new Redis(server.port, '127.0.0.1');
  onTestFinished(() => redis.disconnect());
  return redis;
}

function createOldLock(redis: Redis): WithLock {
  return async (name, work) => {
    const [key, value] = [`lock:${name}`, randomUUID()];
    await until(
      'the old lock is free',
      async () => (await redis.set(key, value, 'PX', 60_000, 'NX')) === 'OK',
    );
    return work().finally(() => redis.eval(RELEASE, 1, key, value));
  };
}

function loadSample(code: string, lockClass: unknown): WithLock {
  const redis = connect();
  const body = `${code.replace(/^import .*/gm, '')} return withLock;`;
  return new Function('Redlock', 'redis', 'withOldLock', body)(lockClass, redis, createOldLock(redis));
}

/** The Python process holds its lock from when it prints a line until its input is closed. */
const withPythonLock: WithLock = async (_, work) => {
  const setup = `import sys
from redis import Redis
redis = Redis("127.0.0.1", ${server.port})
def work(): print(flush=True); sys.stdin.read()`;
  const child = spawn(python ?? '', ['-c', `${setup}\n${PYTHON}`], { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill());
  const exited = once(child, 'exit');
  await once(child.stdout, 'readable');
  await work();
  child.stdin.end();
  expect(await exited).toEqual([0, null]);
};

const VERSIONS = {
  'the original code': () => createOldLock(connect()),
  'step 1': () => loadSample(BOTH, Redlock),
  'step 2': () => loadSample(NEW, Redlock),
  'the drop-in': () => loadSample(SHARED, DropIn),
  'redis-py': () => withPythonLock,
};
type Version = keyof typeof VERSIONS;

/** Whether `second` gets the lock while `first` holds it. Both must get it in the end. */
async function overlaps(first: Version, second: Version): Promise<boolean> {
  const [withFirst, withSecond] = [VERSIONS[first](), VERSIONS[second]()];
  // The first lock of a client takes extra requests, which would look like attempts.
  await withSecond('report', async () => {});
  const monitor = await connect().monitor();
  onTestFinished(() => monitor.disconnect());
  let [hasEntered, hasOverlapped] = [false, false];
  let secondCall: Promise<unknown> | undefined;
  await withFirst('report', async () => {
    let attempts = 0;
    monitor.on('monitor', (_, args: string[], source: string) => {
      if (source !== 'lua' && /^(set|eval).*report/is.test(args.join(' '))) attempts++;
    });
    secondCall = withSecond('report', async () => (hasEntered = true));
    await until('the second caller enters or waits', () => hasEntered || attempts > ATTEMPTS_OF_A_WAITER);
    hasOverlapped = hasEntered;
  });
  await secondCall;
  expect(hasEntered).toBe(true);
  return hasOverlapped;
}

describe.skipIf(!findOnPath('redis-server'))('replacing a hand-written lock', () => {
  beforeEach(async () => {
    server = await RedisProcess.start();
    onTestFinished(() => server.stop());
  });

  it.each([
    ['the original code', 'step 1'],
    ['step 1', 'the original code'],
    ['step 1', 'step 2'],
    ['step 2', 'step 1'],
  ] as const)('%s excludes %s', async (first, second) => {
    expect(await overlaps(first, second)).toBe(false);
  });

  it('a direct switch gives two holders', async () => {
    expect(await overlaps('the original code', 'step 2')).toBe(true);
    expect(await overlaps('step 2', 'the original code')).toBe(true);
  });

  it.skipIf(python === undefined).each([
    ['the drop-in', 'redis-py'],
    ['redis-py', 'the drop-in'],
  ] as const)('%s excludes %s', async (first, second) => {
    expect(await overlaps(first, second)).toBe(false);
  });
});
