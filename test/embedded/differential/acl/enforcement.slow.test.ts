/** Tests what clients can do before they authenticate and after they lose a permission, beside the real servers. */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createServerFiles } from '../../../../src/cli/serve/server-files.ts';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { FLAGS } from '../../../../src/embedded/core/command/command.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { sampleOf } from '../../../support/property.ts';
import { NEWER_SERVERS } from '../../../support/redis/newer-server.ts';
import { isInstalled, RawConnection, requireOracle, type ServerName } from '../../../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { requestsOf } from '../../fuzz/row-grammar.ts';

const USER = 'user u on >p ~* &* +@all';
const SERVERS = [
  { server: 'redis-server', compat: 'redis-7.0' },
  { server: 'redis-server-8.8', compat: 'redis-8.8' },
  ...NEWER_SERVERS,
] as const satisfies readonly { server: ServerName; compat: CompatServer }[];

/** Returns the means to use a server whose ACL file defines the user `u`. */
async function start(listen: (aclFile: string) => Promise<number>) {
  const aclFile = join(createTemporaryDirectory(), 'users.acl');
  writeFileSync(aclFile, `${USER}\n`);
  const port = await listen(aclFile);
  const open = async (...requests: string[]) => {
    const connection = await RawConnection.connect(port);
    onTestFinished(() => connection.close());
    const ask = (request: string) => connection.call(...request.split(' ')).catch(() => 'closed');
    for (const request of requests) await ask(request);
    return Object.assign(ask, { connection });
  };
  const admin = await open('ACL LOAD');
  const load = (text: string) => {
    writeFileSync(aclFile, `${text}\n`);
    return admin('ACL LOAD');
  };
  const waitUntilBlocked = () =>
    until('a blocked client', async () => (await admin('INFO clients')).includes('blocked_clients:1'));
  return { port, open, admin, load, waitUntilBlocked };
}
type Server = Awaited<ReturnType<typeof start>>;

const startOurs = (compat: CompatServer | undefined) =>
  start(async (aclFile) => {
    const engine = await Engine.open({
      ...(compat && { compat }),
      dir: createTemporaryDirectory(),
      save: '',
    });
    onTestFinished(() => engine.close());
    engine.core.files = createServerFiles(engine.core, { configFile: undefined, aclFile });
    return (await engine.listen()).port;
  });

const startReal = (server: ServerName) =>
  start(async (aclFile) => {
    const oracle = await requireOracle(['--aclfile', aclFile], { server });
    onTestFinished(() => oracle.stop());
    return oracle.port;
  });

/** For each blocking command, a request that blocks on `k`, and the write that wakes it. */
const BLOCKING_REQUESTS = {
  'BLPOP k 0': 'RPUSH k a',
  'BRPOP k 0': 'RPUSH k a',
  'BLMPOP 0 1 k LEFT': 'RPUSH k a',
  'BLMOVE k to LEFT LEFT 0': 'RPUSH k a',
  'BRPOPLPUSH k to 0': 'RPUSH k a',
  'BZPOPMIN k 0': 'ZADD k 1 a',
  'BZPOPMAX k 0': 'ZADD k 1 a',
  'BZMPOP 0 1 k MIN': 'ZADD k 1 a',
  'XREAD BLOCK 0 STREAMS k $': 'XADD k 1-1 f v',
  'XREADGROUP GROUP g c BLOCK 0 STREAMS k >': 'XADD k 1-1 f v',
};

async function losePermissionWhileBlocked({ open, admin, waitUntilBlocked }: Server): Promise<string[]> {
  const seen = [];
  const client = await open('AUTH u p');
  for (const [request, write] of Object.entries(BLOCKING_REQUESTS))
    for (const rule of ['resetkeys', '-@all']) {
      await admin('FLUSHALL');
      await admin('ACL SETUSER u allkeys +@all');
      if (request.startsWith('X')) await admin('XGROUP CREATE k g $ MKSTREAM');
      const reply = client(request);
      await waitUntilBlocked();
      await admin(`ACL SETUSER u ${rule}`);
      await admin(write);
      const pending = request.startsWith('X') ? (await admin('XPENDING k g')).slice(4, 6) : ':0';
      seen.push(`${await reply}${await admin('EXISTS k')}${pending}`);
    }
  return seen;
}

async function failHello({ open }: Server): Promise<string[]> {
  const seen = [];
  for (const options of ['AUTH u p BAD', 'AUTH u p SETNAME \n', 'SETNAME n AUTH u x', 'AUTH u p AUTH u x']) {
    const client = await open();
    seen.push(await client(`HELLO 3 ${options}`), await client('ACL WHOAMI'), await client('CLIENT GETNAME'));
  }
  return seen;
}

async function reloadUsers({ open, load }: Server): Promise<string[]> {
  const [user, subscriber, anonymous] = [
    await open('AUTH u p'),
    await open('AUTH u p', 'SUBSCRIBE c'),
    await open(),
  ];
  const seen = [await load(USER), await user('GET k'), await subscriber('PING')];
  await load('user u on >p ~a +@all\nuser default on nopass ~a &* +@all');
  seen.push(await user('GET k'), await subscriber('PING'), await anonymous('GET k'));
  await load('');
  return [...seen, await user('PING'), await anonymous('GET k')];
}

async function logDenials({ open, admin }: Server): Promise<unknown[]> {
  const seen = [];
  const client = await open('AUTH u p', 'CLIENT SETNAME me');
  await admin('ACL SETUSER u resetkeys');
  for (const request of ['GET k', "EVAL redis.call('get','k') 0"]) {
    await client(request);
    const entry = await admin('ACL LOG 1');
    seen.push(entry.match(/ (addr=127\.0\.0\.1|name=\S*|cmd=\S*|user=\S*)/g));
  }
  return seen;
}

async function useKeyRulesWithoutPattern({ admin }: Server): Promise<string[]> {
  const seen = [];
  for (const rule of ['%RW', '%R', '%w', '%', '%RR', '%Rx'])
    seen.push(await admin(`ACL SETUSER u resetkeys ${rule}`), await admin('ACL GETUSER u'));
  return seen;
}

async function turnOffAofDuringWait({ open, admin, waitUntilBlocked }: Server): Promise<string> {
  await admin('CONFIG SET appendfsync no appendonly yes');
  await until('the AOF', async () =>
    /aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0/.test(await admin('INFO persistence')),
  );
  const reply = (await open('SET k v'))('WAITAOF 1 0 0');
  await waitUntilBlocked();
  await admin('CONFIG SET appendonly no');
  return reply;
}

/** Sends requests without reading the errors, and returns whether the server has closed the connection. */
async function ignoreErrors({ port, admin }: Server): Promise<boolean> {
  await admin('CONFIG SET requirepass secret');
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  const batch = 'GET k\r\n'.repeat(1000);
  for (let i = 0; i < 1000 && !socket.destroyed; i++) {
    await new Promise((sent) => socket.pause().write(batch, sent));
    const held = [...(await admin('CLIENT LIST')).matchAll(/ omem=(\d+)/g)].map(([, bytes]) => Number(bytes));
    expect(Math.max(...held)).toBeLessThanOrEqual(64 * 1024);
  }
  return socket.destroyed;
}

type Scenario = readonly [title: string, play: (server: Server) => Promise<unknown>];

const ON_ALL_SERVERS: readonly Scenario[] = [
  ['ACL LOAD applies to open connections', reloadUsers],
  ['ACL LOG names the client and its denied command', logDenials],
  ['a key rule may lack its pattern', useKeyRulesWithoutPattern],
  ['WAIT handles the largest timeout', ({ admin }) => admin('WAIT 0 9223372036854775807')],
  ['HGETEX fails without a field count', ({ admin }) => admin('HGETEX k EX 100 FIELDS')],
];
const SINCE_7_2: readonly Scenario[] = [
  ['a blocked command fails once its user has lost the permission', losePermissionWhileBlocked],
  ['a HELLO that fails changes nothing', failHello],
  ['WAITAOF fails when the AOF is turned off', turnOffAofDuringWait],
];

describe.each(SERVERS)('as in $server', ({ server, compat }) => {
  const scenarios = compat === 'redis-7.0' ? ON_ALL_SERVERS : [...ON_ALL_SERVERS, ...SINCE_7_2];

  it.runIf(isInstalled(server)).each(scenarios)('%s', async (_, play) => {
    const [ours, real] = await Promise.all([startOurs(compat).then(play), startReal(server).then(play)]);
    expect(ours).toEqual(real);
  });
});

describe.each([undefined, 'redis-7.0'] as const)('unlike Redis 7.0, with compat %s', (compat) => {
  it('a blocked command whose user has lost the permission fails, and takes nothing', async () => {
    for (const seen of await losePermissionWhileBlocked(await startOurs(compat)))
      expect(seen).toMatch(/^-NOPERM .*\r\n:1\r\n:0$/);
  });

  it('a HELLO that fails changes neither the user, the name nor the protocol', async () => {
    const unchanged = [expect.stringMatching(/^-/), '$7\r\ndefault\r\n', '$-1\r\n'];
    expect(await failHello(await startOurs(compat))).toEqual(Array(4).fill(unchanged).flat());
  });
});

it('every command that blocks on keys is tested for lost permissions', () => {
  const blocking = [...new Engine().core.commands.values()].filter(
    ({ mask }) => (mask & FLAGS.blocking) !== 0 && (mask & (FLAGS.write | FLAGS.readonly)) !== 0,
  );
  const tested = Object.keys(BLOCKING_REQUESTS).map((request) => request.split(' ')[0]?.toLowerCase());
  expect(blocking.map(({ name }) => name).sort()).toEqual(tested.sort());
});

it('a postponed command is refused if its user has lost the permission meanwhile', async () => {
  const { open, admin } = await startOurs(undefined);
  const client = await open('AUTH u p');
  await admin('CLIENT PAUSE 600000 WRITE');
  const reply = client('SET k v');
  await until('the request', async () => (await admin('CLIENT LIST')).includes('flags=b'));
  await admin('ACL SETUSER u resetkeys');
  await admin('CLIENT UNPAUSE');
  expect([await reply, await admin('DBSIZE')]).toEqual([expect.stringMatching(/^-NOPERM/), ':0\r\n']);
});

describe('a client without the password', () => {
  it('is disconnected if it does not read its errors', async () => {
    expect(await ignoreErrors(await startOurs(undefined))).toBe(true);
  });

  it.runIf(isInstalled('redis-server-8.8'))('is disconnected by redis-server too', async () => {
    expect(await ignoreErrors(await startReal('redis-server-8.8'))).toBe(true);
  });

  it('gets an error for every command, changes nothing, and can still log in', async () => {
    const { open, admin } = await startOurs(undefined);
    await admin('CONFIG SET requirepass secret');
    await admin('SET a 1');
    const client = await open();
    const describeState = async () => [
      ...(await Promise.all(['MGET a', 'KEYS *', 'ACL LIST', 'CONFIG GET *', 'FUNCTION LIST'].map(admin))),
      (await admin('CLIENT LIST')).match(/ (name|flags|db|sub|psub|ssub|multi|user|resp|lib-name)=\S*/g),
    ];
    const before = await describeState();
    const commands = [...new Engine().core.commands.values()].flatMap((each) => each.subcommands ?? [each]);
    for (const command of commands.filter(({ name }) => name !== 'quit' && name !== 'reset')) {
      const [request = []] = sampleOf(requestsOf(command, {}), { seed: 1, numRuns: 1 });
      // A longer request is a protocol error before authentication.
      expect(await client.connection.call(...request.slice(0, 10)), command.fullName).toMatch(/^-/);
    }
    expect(await describeState()).toEqual(before);
    expect(await client('AUTH secret')).toBe('+OK\r\n');
  });

  it('is disconnected if it pipelines many REST requests, but not if it waits for each response', async () => {
    await using engine = new Engine({ password: 'secret' });
    const { port } = await engine.listen({ http: { token: 'secret' } });
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    let received = '';
    socket.on('data', (chunk: Buffer) => (received += chunk));
    const countRefusals = () => received.split('HTTP/1.1 401').length - 1;
    const request = 'GET /get/k HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n';
    for (let sent = 1; sent <= 20; sent++) {
      socket.write(request);
      await until('the response', () => countRefusals() === sent);
    }
    socket.write(request.repeat(1000));
    await until('the connection to close', () => socket.destroyed);
    expect(countRefusals()).toBeLessThan(1000);
  });

  it('has little of its pipeline read while AUTH is postponed, and all of it run afterwards', async () => {
    await using engine = new Engine({ password: 'secret' });
    const connection = await RawConnection.connect((await engine.listen()).port);
    engine.call('CLIENT', 'PAUSE', 600_000);
    const replies = connection.pipeline([
      ['AUTH', 'secret'],
      ...Array(300).fill(['APPEND', 'k', 'v'.repeat(10_000)]),
    ]);
    const heldBytes = () =>
      Math.max(...[...engine.core.clients.sessions.values()].map(({ peer }) => peer.describe().inputBytes));
    await until('the input', () => heldBytes() > 64 * 1024);
    for (let turn = 0; turn < 20; turn++) await setImmediate();
    expect(heldBytes()).toBeLessThanOrEqual(256 * 1024);
    engine.call('CLIENT', 'UNPAUSE');
    expect((await replies).at(-1)).toBe(':3000000\r\n');
  });

  it('may pipeline large reads between AUTH and RESET', async () => {
    const { open, admin } = await startOurs(undefined);
    await admin('CONFIG SET requirepass secret');
    await admin('SETRANGE k 199999 x');
    const { connection } = await open();
    const replies = await connection.pipeline([['AUTH', 'secret'], ['GET', 'k'], ['RESET']]);
    expect(replies.map((reply) => reply.slice(0, 6))).toEqual(['+OK\r\n', '$20000', '+RESET']);
  });
});
