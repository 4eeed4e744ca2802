/**
 * Runs every row of the two tables in docs/test-tools/outages.md, with ioredis and node-redis. It evaluates the row's call
 * as it is written, and the clients must give every error that the row names.
 */
import { readFileSync } from 'node:fs';
import { Redis as RealRedis, type RedisOptions } from 'ioredis';
import { createClient as createRealClient } from 'redis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { Redis, servers } from '../../../../src/ioredis.ts';
import { createClient } from '../../../../src/redis.ts';
import { until } from '../../../support/until.ts';

const LIBRARIES = ['ioredis', 'node-redis'] as const;
const FAULTS = ['kill', 'restart', 'failover', 'stall', 'resume', 'silenceConnections', 'loseReply'] as const;
const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

/** The client options that the column "Conditions" mentions. Each library uses those that it has. */
type ClientOptions = Pick<RedisOptions, 'enableReadyCheck' | 'retryStrategy'> & {
  readonly username?: string;
  readonly password?: string;
  readonly connectTimeout?: number;
};

interface Client {
  send(...request: string[]): Promise<unknown>;
  subscribe(channel: string): Promise<unknown>;
  /** Sets ioredis's `commandTimeout`, which would otherwise also apply to connecting. */
  limitCommands?(ms: number): void;
}

interface Context {
  readonly engine: Engine;
  /** Opens a client, without waiting for it. Its errors are recorded. */
  open(options?: ClientOptions): Client;
  /** Evaluates one of the row's calls. */
  run(index?: number, options?: { snapshot?: unknown; edit?: (call: string) => string }): Promise<unknown>;
  /** A client that is connected. */
  readonly client: Client;
}

interface Scenario {
  /** The errors that only one of the libraries gives. Both must give the row's other errors. */
  readonly only?: Partial<Record<(typeof LIBRARIES)[number], readonly string[]>>;
  /** Whether the server needs a replica, and a clock that stands still. */
  readonly losesWrites?: boolean;
  /** The password to configure on `servers`. */
  readonly password?: string;
  play(context: Context): Promise<unknown>;
}

/** Resolves to a command's reply, once the client has reconnected. */
async function sendWhenBack({ send }: Client, ...request: string[]): Promise<unknown> {
  await until('a connection', async () => (await send('PING')) === 'PONG');
  return send(...request);
}

async function hangs(reply: Promise<unknown>): Promise<boolean> {
  let hasSettled = false;
  void reply.then(() => (hasSettled = true));
  for (let turn = 0; turn < 200; turn++) await new Promise(setImmediate);
  return !hasSettled;
}

const REJECTED_WRITE: Scenario = {
  async play({ run, client }) {
    await run();
    await client.send('SET', 'key', 'value');
  },
};

/** By the row's cause, or in the second table by its first cell. */
const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'A crash': {
    only: {
      ioredis: ['MaxRetriesPerRequestError', 'Connection is closed'],
      'node-redis': ['Socket closed unexpectedly'],
    },
    async play({ run, open, client }) {
      const impatient = open({ retryStrategy: () => null });
      await impatient.send('PING');
      await run();
      for (const each of [client, impatient]) void each.send('PING');
    },
  },
  'A restart': {
    async play({ run, open, client, engine }) {
      const sha1 = String(await client.send('SCRIPT', 'LOAD', 'return 1'));
      await open().subscribe('news');
      const restarted = run();
      expect(engine.call('PUBLISH', 'news', 'missed')).toBe(0);
      await restarted;
      await sendWhenBack(client, 'EVALSHA', sha1, '0');
    },
  },
  'A restart without persistence': {
    async play({ run, client }) {
      await client.send('XGROUP', 'CREATE', 'jobs', 'workers', '$', 'MKSTREAM');
      await run();
      expect(await sendWhenBack(client, 'EXISTS', 'jobs')).toBe(0);
      await client.send('XREADGROUP', 'GROUP', 'workers', 'me', 'STREAMS', 'jobs', '>');
    },
  },
  'A restart from a snapshot': {
    async play({ run, client, engine }) {
      await client.send('SET', 'key', 'old');
      const snapshot = engine.snapshot();
      await client.send('SET', 'key', 'new');
      await run(0, { snapshot });
      expect(await sendWhenBack(client, 'GET', 'key')).toBe('old');
    },
  },
  'A slow restart': {
    async play({ run, open }) {
      await run();
      await open({ enableReadyCheck: false }).send('GET', 'key');
    },
  },
  'A restart forgets `CONFIG SET`': {
    async play({ run, client, engine }) {
      await client.send('CONFIG', 'SET', 'notify-keyspace-events', 'KEA');
      await run();
      expect(engine.call('CONFIG', 'GET', 'notify-keyspace-events')).toEqual({
        'notify-keyspace-events': '',
      });
    },
  },
  'A restart forgets `ACL SETUSER`': {
    password: 'default-secret',
    async play({ run, open, client }) {
      await client.send('ACL', 'SETUSER', 'app', 'on', '>secret', '+@all');
      expect(await open({ username: 'app', password: 'secret' }).send('PING')).toBe('PONG');
      await run();
    },
  },
  'A planned failover': {
    async play({ run, open, client, engine }) {
      void open().send('BLPOP', 'jobs', '0');
      await expect.poll(() => engine.call('INFO', 'clients')).toContain('blocked_clients:1');
      await run();
      await client.send('SET', 'key', 'value');
    },
  },
  'An unplanned failover': {
    losesWrites: true,
    async play({ run, client }) {
      expect(await client.send('SET', 'key', 'value')).toBe('OK');
      await run();
      expect(await sendWhenBack(client, 'GET', 'key')).toBeNull();
    },
  },
  'A frozen server, as under `SIGSTOP`': {
    only: { ioredis: ['Command timed out'] },
    async play({ run, client }) {
      await run(0);
      const reply = client.send('PING');
      expect(await hangs(reply)).toBe(true);
      client.limitCommands?.(1);
      if (client.limitCommands !== undefined) await client.send('PING');
      await run(1);
      expect(await reply).toBe('PONG');
    },
  },
  'Half-open connections': {
    async play({ run, open, client }) {
      await run();
      const reply = client.send('PING');
      expect([await open().send('PING'), await hangs(reply)]).toEqual(['PONG', true]);
    },
  },
  'A lost reply': {
    only: { 'node-redis': ['Socket closed unexpectedly'] },
    async play({ run, client }) {
      await run();
      const isIoredis = client.limitCommands !== undefined;
      expect(await client.send('INCR', 'count')).toEqual(isIoredis ? 2 : expect.any(Error));
    },
  },
  'A connection reset': {
    async play({ run, client }) {
      await run();
      const isIoredis = client.limitCommands !== undefined;
      expect(await client.send('INCR', 'count')).toEqual(
        isIoredis ? 2 : expect.objectContaining({ code: 'ECONNRESET', syscall: 'read' }),
      );
    },
  },
  'A crash with unread requests': {
    async play({ run, client }) {
      await run(0);
      void client.send('PING');
      await run(1);
    },
  },
  'An unreachable host': {
    only: { ioredis: ['connect ETIMEDOUT'], 'node-redis': ['Connection timeout'] },
    async play({ run, open }) {
      await run();
      open({ connectTimeout: 10 });
    },
  },
  'A DNS or routing failure': {
    async play({ run, open }) {
      for (const code of ['ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH']) {
        await run(0, { edit: (call) => call.replace('ENOTFOUND', code) });
        await hangs(open().send('PING'));
      }
    },
  },
  '`OOM command not allowed`': REJECTED_WRITE,
  '`NOREPLICAS`': REJECTED_WRITE,
  '`BUSY`': {
    async play({ run, client, engine }) {
      await run(0);
      void run(1);
      await client.send('GET', 'key');
      await client.send('SCRIPT', 'KILL');
      await until('the end of the script', () => !engine.core.executor.busyScripts.isActive);
    },
  },
  '`max number of clients reached`, or from ioredis `MaxRetriesPerRequestError`': {
    only: { ioredis: ['MaxRetriesPerRequestError'], 'node-redis': ['max number of clients reached'] },
    async play({ run, open }) {
      await run();
      void open().send('PING');
    },
  },
  'A latency spike': {
    async play({ run, client, engine }) {
      const startMs = engine.clock.nowMs();
      await run();
      expect(await client.send('PING')).toBe('PONG');
      expect(engine.clock.nowMs() - startMs).toBeGreaterThanOrEqual(300);
    },
  },
};

function readRows() {
  const page = readFileSync(new URL('../../../../docs/test-tools/outages.md', import.meta.url), 'utf8');
  const listCode = (cell = '') => [...cell.matchAll(/`(.+?)`/g)].map(([, code]) => code!);
  const section = page.split(/^## /m).find((text) => text.startsWith('Reproduce an error from production'));
  if (section === undefined) throw new Error('outages.md no longer has the section with the tables');
  return section
    .split(/\r?\n/)
    .filter((line) => line.startsWith('| ') && !line.startsWith('| What you saw'))
    .map((line) => {
      const cells = line.split('|').map((cell) => cell.trim());
      const [saw = '', cause = '', call] = cells.length > 4 ? cells.slice(1) : [cells[1], ...cells.slice(1)];
      return { name: cause.replace(/^\[(.+)\].*/, '$1'), errors: listCode(saw), calls: listCode(call) };
    });
}

/** Opens a client whose commands resolve to their errors. It reconnects at once, and otherwise has the default options. */
function openClient(
  library: (typeof LIBRARIES)[number],
  { url, isRedirected, errors }: { url: string; isRedirected: boolean; errors: string[] },
  options: ClientOptions = {},
): Client {
  const record = (error: Error) => {
    errors.push(String(error));
    return error;
  };
  if (library === 'ioredis') {
    const redis = new (isRedirected ? Redis : RealRedis)(url, { retryStrategy: () => 5, ...options });
    onTestFinished(() => redis.disconnect());
    redis.on('error', record);
    return {
      send: (name = '', ...args) => redis.call(name, ...args).catch(record),
      subscribe: (channel) => redis.subscribe(channel),
      limitCommands: (ms) => (redis.options.commandTimeout = ms),
    };
  }
  const { connectTimeout = 60_000, enableReadyCheck, retryStrategy, ...user } = options;
  const socket = { connectTimeout, reconnectStrategy: () => 5 };
  const client = (isRedirected ? createClient : createRealClient)({ url, socket, ...user });
  onTestFinished(() => void (client.isOpen && client.destroy()));
  const connected = client.on('error', record).connect().catch(record);
  return {
    send: (...request) => connected.then(() => client.sendCommand(request)).catch(record),
    subscribe: (channel) => connected.then(() => client.subscribe(channel, () => {})),
  };
}

async function startServer(isRedirected: boolean, { losesWrites = false, password = '' }: Scenario) {
  if (isRedirected) {
    const url = 'redis://outage-table:6379';
    if (losesWrites) vi.useFakeTimers({ toFake: ['Date', 'performance'] });
    servers.configure({ replica: losesWrites, ...(password !== '' && { password }) });
    const faults = FAULTS.map((name) => (options: never) => servers[name](url, options));
    return { url, engine: servers.at(url), faults };
  }
  const engine = new Engine(losesWrites ? { replica: true, clock: 'manual' } : {});
  onTestFinished(() => engine.close());
  return {
    url: (await engine.listen()).url,
    engine,
    faults: FAULTS.map((name) => engine[name].bind(engine)),
  };
}

afterEach(() => {
  servers.reset();
  servers.configure({});
  vi.useRealTimers();
});

const ROWS = readRows();

it('has a scenario for each row', () => {
  expect(ROWS.map(({ name }) => name)).toEqual(Object.keys(SCENARIOS));
});

describe.each(LIBRARIES)('%s', (library) => {
  describe.each(['servers', 'an Engine'])('on %s', (target) => {
    const isRedirected = target === 'servers';
    const rows = ROWS.filter(({ calls }) => isRedirected || !calls[0]!.includes('servers.'));

    it.each(rows)('$name', async ({ name, errors: named, calls }) => {
      const scenario = SCENARIOS[name]!;
      const { url, engine, faults } = await startServer(isRedirected, scenario);
      const errors: string[] = [];
      const login = isRedirected && scenario.password !== undefined ? { password: scenario.password } : {};
      const open: Context['open'] = (options) =>
        openClient(library, { url, isRedirected, errors }, { ...login, ...options });
      const run: Context['run'] = (index = 0, { snapshot, edit = String } = {}) => {
        const [call, evalAsync] = [engine.call.bind(engine), engine.evalAsync.bind(engine)];
        const scope = { servers, address: url, snapshot, call, evalAsync };
        const evaluate = AsyncFunction(...FAULTS, ...Object.keys(scope), edit(calls[index]!));
        return evaluate(...faults, ...Object.values(scope));
      };
      const client = open();
      expect(await client.send('PING')).toBe('PONG');

      await scenario.play({ engine, open, run, client });

      const ofOther = scenario.only?.[library === 'ioredis' ? 'node-redis' : 'ioredis'] ?? [];
      for (const error of named.filter((each) => !ofOther.includes(each)))
        await expect.poll(() => [...new Set(errors)].join('\n')).toContain(error);
    });
  });
});
