/**
 * Runs an application on redis-server, in real time and with random delays, and compares each outcome with those of its
 * serial executions. This shares no code and no rule with the explorer.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { Pool } from 'pg';
import { ManualWorld } from '../../../../src/base/world.ts';
import { createClientSwitch } from '../../../support/race/rewrites.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { type Application, SCHEMA } from './application.ts';

const TABLES = [...SCHEMA.matchAll(/TABLE (\w+)/g)].map(([, name]) => name);
const READ_COMMANDS: Readonly<Record<string, readonly [string, ...string[]]>> = {
  string: ['GET'],
  list: ['LRANGE', '0', '-1'],
  set: ['SMEMBERS'],
  hash: ['HGETALL'],
  zset: ['ZRANGE', '0', '-1', 'WITHSCORES'],
};
const WORD_PATTERN = /[\w-]{6,}/g;
const TIME_PATTERN = /\d{4}-\d\d-\d\dT[\d:.+Z]+|\d{13}/g;
const REFUSAL_PATTERN = /^result \d (HTTP )?4(09|23|29)\b/;
/** Matches the keys in which tidelock's locks note when they checked the server, and how many tokens they issued. */
const LOCK_RECORD_PATTERN = /^lock:(record|token:)/;
/** How long work that the callers have left behind may take. */
const MAX_TRAILING_MS = 1_000;

const countTimers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;

export async function startOracle(db: Pool, seed: number) {
  const server = await RedisProcess.start();
  const world = new ManualWorld({ seed });
  let isSlow = false;
  const pause = async () => isSlow && wait(world.random() < 0.1 ? 25 : world.random() * 4);
  const forward = (from: Socket, to: Socket) => {
    let queue: Promise<unknown> = Promise.resolve();
    from.setNoDelay().on('error', () => {});
    from.on('data', (bytes) => (queue = Promise.all([queue, pause()]).then(() => to.write(bytes))));
    from.on('close', () => to.destroy());
  };
  const proxy = createServer((client) => {
    const upstream = connect(server.port, '127.0.0.1');
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const open = async (port = (proxy.address() as AddressInfo).port) => {
    const client = new Redis(port, '127.0.0.1', { lazyConnect: true });
    await client.connect();
    return client;
  };
  const [shared, inspector] = [await open(), await open(server.port)];

  /** Returns the lines of an outcome. Without an `order`, the callers overlap. */
  const runOnce = async (
    application: Application,
    isFixed: boolean,
    hasOwnClients: boolean,
    order?: number[],
  ) => {
    const { redis, storage } = createClientSwitch(() => shared);
    const { setup, clients, steps = {} } = application(isFixed, { redis, db });
    const lines: string[] = [];
    for (const mock of Object.values(steps))
      for (const [name, method] of Object.entries<(...args: unknown[]) => unknown>(mock))
        mock[name] = (...args: unknown[]) => {
          lines.push(`call ${name} ${JSON.stringify(args)}`);
          return pause().then(() => method(...args));
        };
    await inspector.flushall();
    await setup?.(shared);
    const own = await Promise.all([...clients, ...clients].map(() => open()));
    const timerCount = countTimers();
    const call = async (index: number) => {
      if (isSlow && index > 0 && world.random() < 0.25) await wait(world.random() * 50);
      else await pause();
      const run = async () => clients[index]?.(own[index], own[index]);
      const result = await storage
        .run(hasOwnClients ? own[clients.length + index]! : shared, run)
        .catch((error) => error);
      lines.push(`result ${index} ${await describeResult(result)}`);
    };
    const settle = async () => {
      for (let ms = 0, quiet = 0; ms < MAX_TRAILING_MS && quiet < 3; ms += 5)
        quiet = await wait(5).then(() => (countTimers() > timerCount ? 0 : quiet + 1));
    };
    isSlow = order === undefined;
    if (order === undefined) await Promise.all(clients.map((_, index) => call(index))).then(settle);
    else for (const index of order) await call(index).then(settle);
    isSlow = false;
    for (const client of own) client.disconnect();
    storage.disable();
    return [...lines, ...(await readData(inspector, db))];
  };

  return {
    /** Returns an outcome that no serial execution of the two callers has, if one of the trials gives it. */
    async findRace(application: Application, isFixed: boolean, trials: number): Promise<string | undefined> {
      const serial: string[][] = [];
      for (const order of [
        [0, 1],
        [1, 0],
        [0, 1],
        [1, 0],
      ])
        serial.push(await runOnce(application, isFixed, false, order));
      const isStable = (word: string) => [0, 2].every((at) => `${serial.slice(at, at + 2)}`.includes(word));
      const mask = (line: string) =>
        line.replace(TIME_PATTERN, '*').replace(WORD_PATTERN, (word) => (isStable(word) ? word : '*'));
      const describe = (lines: string[]) => lines.map(mask).sort().join('\n');
      const expected = new Set(serial.map(describe));
      for (let trial = 0; trial < trials; trial++) {
        const lines = await runOnce(application, isFixed, trial % 2 === 0);
        if (!expected.has(describe(lines)) && !lines.some((line) => REFUSAL_PATTERN.test(line)))
          return describe(lines);
      }
      return undefined;
    },
    async stop(): Promise<void> {
      for (const client of [shared, inspector]) client.disconnect();
      proxy.close();
      await server.stop();
    },
  };
}

async function describeResult(result: unknown): Promise<string> {
  if (result instanceof Error) return `throws ${result.message}`;
  if (result instanceof Response)
    return `HTTP ${result.status} ${result.headers.get('location')} ${await result.text()}`;
  const { statusCode, body } = Object(result);
  return statusCode === undefined ? `${JSON.stringify(result)}` : `HTTP ${statusCode} ${body}`;
}

async function readData(redis: Redis, db: Pool): Promise<string[]> {
  const lines: string[] = [];
  for (const key of await redis.keys('*')) {
    const type = await redis.type(key);
    if (type === 'none' || LOCK_RECORD_PATTERN.test(key)) continue;
    const [command, ...args] = READ_COMMANDS[type]!;
    const value = (await redis.call(command, key, ...args)) as string[];
    const items =
      type === 'set'
        ? value
        : type === 'hash'
          ? value.flatMap((text, at) => (at % 2 ? `${value[at - 1]} ${text}` : []))
          : [value];
    lines.push(...items.map((item) => `key ${key} ${item}`));
  }
  const { rows } = await db.query(
    TABLES.map((name) => `SELECT '${name} ' || (to_jsonb(t) - 'id')::text AS line FROM ${name} t`).join(
      ' UNION ALL ',
    ),
  );
  return [...lines, ...rows.map(({ line }) => line)];
}
