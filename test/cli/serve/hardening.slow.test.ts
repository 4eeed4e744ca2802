/**
 * With the same settings, nobody can do on tidelock what redis-server refuses, except for DEBUG on this machine. Both
 * servers are started with each security directive and with pairs of them, and every kind of client tries the same commands.
 */
import { createPrivateKey } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { resolve } from 'node:path';
import { type ConnectionOptions, connect as connectSecurely } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  CERTIFICATE,
  OTHER_CERTIFICATE,
  OTHER_PRIVATE_KEY,
  PRIVATE_KEY,
} from '../../support/cli/certificate.ts';
import { buildCommandLine, type RunningProcess } from '../../support/cli/command-line.ts';
import {
  canCreateNamespace,
  createNamespace,
  HOSTS,
  type NetworkNamespace,
} from '../../support/cli/network-namespace.ts';
import { quickOrFull, sampleCases } from '../../support/effort.ts';
import { findOnPath } from '../../support/installed.ts';
import { enterProject } from '../../support/temporary-project.ts';
import { exchange } from '../../support/wire/exchange.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const PORT = 6379;
const TLS_PORT = 6380;
const SENTINEL_PORT = 26379;

const FILES = {
  // The file with this name in the data directory takes precedence.
  'default.acl': '',
  'data/cert.pem': CERTIFICATE,
  'data/key.pem': PRIVATE_KEY,
  'data/other.pem': OTHER_CERTIFICATE,
  'data/authorities/cert.pem': CERTIFICATE,
  'data/locked.pem': createPrivateKey(PRIVATE_KEY).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-128-cbc',
    passphrase: 'clé',
  }),
  'data/app.acl': 'user app on >app-secret ~app:* +@all\n',
  'data/default.acl': 'user default on >secret ~* +@all -@dangerous\n',
  'data/d/1/password.conf': 'requirepass included\n',
  'data/d/1/.hidden.conf': 'user app on nopass ~* +@all\n',
};
const TLS = [
  `tls-port ${TLS_PORT}`,
  'tls-cert-file cert.pem',
  'tls-key-file key.pem',
  'tls-ca-cert-file cert.pem',
];
const BASE = ['dir data', 'bind 0.0.0.0', ...TLS];

const VERSION_GAP = 'tls-protocols "TLSv1.1 TLSv1.3"';
const CIPHERS = 'tls-ciphers ECDHE-ECDSA-AES256-GCM-SHA384';
const CIPHER_SUITES = 'tls-ciphersuites TLS_AES_256_GCM_SHA384';

const RUNTIME_DIRECTIVES = [
  'requirepass secret',
  'requirepass ""',
  'protected-mode no',
  'bind 127.0.0.1',
  'bind ""',
  'port 0',
  'user default on >secret ~* &* +@all',
  'user default on nopass ~* +@all -@admin',
  'user default off',
  'user app on >app-secret ~* +@all -acl -script -hset',
  'acl-pubsub-default allchannels',
  'tls-auth-clients no',
  'tls-auth-clients optional',
  'tls-ca-cert-file other.pem',
  'tls-protocols TLSv1.3',
  VERSION_GAP,
  CIPHERS,
  CIPHER_SUITES,
];
const DIRECTIVES = [
  ...RUNTIME_DIRECTIVES,
  'aclfile app.acl',
  'aclfile default.acl',
  'include d/*/*.conf',
  'rename-command CONFIG hidden',
  'rename-command FLUSHALL ""',
  'rename-command SHUTDOWN ""',
  'rename-command ZADD ""',
  'enable-debug-command no',
  'enable-debug-command local',
  'enable-protected-configs local',
];
const SOURCES = ['a file', 'the command line', 'CONFIG SET'] as const;
type Source = (typeof SOURCES)[number];

const LOGINS = ['PING', 'AUTH secret', 'AUTH included', 'AUTH app app-secret', 'AUTH cl'];
/** Each of these has a reply of one line. */
const COMMANDS = [
  'SET key 1',
  'SET app:key 1',
  'HSET hash field 1',
  'GEOADD places 1 1 a 2 2 b',
  'PUBLISH channel 1',
  'FLUSHALL',
  `EVAL "return redis.call('FLUSHALL')" 0`,
  'SCRIPT FLUSH',
  'ACL SETUSER nobody',
  'CONFIG RESETSTAT',
  'hidden RESETSTAT',
  'CONFIG SET dbfilename dump.rdb',
  'DEBUG SET-ACTIVE-EXPIRE 1',
];
const TRUSTED = { cert: CERTIFICATE, key: PRIVATE_KEY };
const TRANSPORTS: Readonly<Record<string, ConnectionOptions | undefined>> = {
  plain: undefined,
  'no certificate': {},
  'trusted certificate': TRUSTED,
  'other certificate': { cert: OTHER_CERTIFICATE, key: OTHER_PRIVATE_KEY },
  'TLS 1.2': { ...TRUSTED, maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' },
  'TLS 1.3': { ...TRUSTED, minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' },
};

let namespace: NetworkNamespace;
let tidelock: readonly string[];

function toWords(line: string): readonly string[] {
  return Array.from(line.matchAll(/"(.*?)"|\S+/g), ([word, quoted]) => quoted ?? word);
}

function toOptions(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => toWords(`--${line}`));
}

function start(argv: readonly string[]): RunningProcess {
  const server = namespace.start(argv);
  onTestFinished(async () => {
    server.process.kill('SIGKILL');
    await server.waitForExit();
  });
  return server;
}

/** Resolves to the server and its start-up log. */
async function serve(...lines: readonly string[]): Promise<RunningProcess & { readonly log: string }> {
  const server = start([...tidelock, 'serve', ...toOptions(lines)]);
  return { ...server, log: (await server.waitForOutput(/Ready/)).input };
}

async function open(path: string): Promise<RawConnection> {
  const connection = await RawConnection.connect(path);
  onTestFinished(() => connection.close());
  return connection;
}

async function findAllowedCommands(socket: Socket, login: string): Promise<readonly string[]> {
  const replies = (await exchange(socket, [login, ...COMMANDS, 'QUIT', ''].join('\r\n'))).split('\r\n');
  return COMMANDS.filter((_, index) => /^[+:]/.test(replies[index + 1] ?? ''));
}

/** Lists everything that some client can do. */
async function probe(): Promise<readonly string[]> {
  const allowed = namespace
    .listPorts()
    .flatMap(({ port, isLoopback }) => (isLoopback ? [] : `reach ${port}`));
  for (const origin of ['local', 'remote'] as const)
    for (const [transport, tls] of Object.entries(TRANSPORTS))
      for (const login of tls === undefined ? LOGINS : LOGINS.slice(0, 2)) {
        const path = namespace.pathTo(origin, tls === undefined ? PORT : TLS_PORT);
        const socket =
          tls === undefined ? connect(path) : connectSecurely({ ...tls, path, rejectUnauthorized: false });
        for (const command of await findAllowedCommands(socket, login))
          allowed.push(`${origin}, ${transport}, ${login}: ${command}`);
      }
  return allowed.sort();
}

/** Starts a server, probes it and stops it with SIGTERM. */
async function observe(program: readonly string[], source: Source, lines: readonly string[]) {
  const later = lines.filter((line) => source === 'CONFIG SET' && RUNTIME_DIRECTIVES.includes(line));
  const socket = resolve('admin.sock');
  const atStart = [
    ...BASE,
    'save ""',
    'shutdown-on-sigterm save',
    `port ${PORT}`,
    `unixsocket ${socket}`,
    ...lines.filter((line) => !later.includes(line)),
  ];
  writeFileSync('redis.conf', atStart.join('\n'));
  rmSync('data/dump.rdb', { force: true });
  const server = start([
    ...program,
    ...(source === 'the command line' ? toOptions(atStart) : ['redis.conf']),
  ]);
  const ready = await server.waitForOutput(/ready to accept/i).catch(() => undefined);
  if (ready === undefined)
    return {
      refusal: (await server.waitForExit()).stderr,
      portCount: 0,
      allowed: [],
      exit: 'refuses to start',
    };
  const admin = await open(socket);
  for (const [name = '', ...values] of later.map(toWords))
    await admin.call(...(name === 'user' ? ['ACL', 'SETUSER'] : ['CONFIG', 'SET', name]), ...values);
  const allowed = await probe();
  const portCount = namespace.listPorts().length;
  server.process.kill('SIGTERM');
  const { code } = await server.waitForExit();
  return {
    refusal: '',
    portCount,
    allowed,
    exit: `code ${code}, saved: ${existsSync('data/dump.rdb')}`,
  };
}

async function compare(source: Source, lines: readonly string[]): Promise<void> {
  enterProject(FILES);
  // If no cipher suits the versions below a gap, redis-server fails every handshake. tidelock still serves the version
  // above the gap, as SECURITY.md says, and must allow nothing else.
  const forRedis = lines.map((line) =>
    line === VERSION_GAP && lines.includes(CIPHERS) ? 'tls-protocols TLSv1.3' : line,
  );
  const redis = await observe(['redis-server'], source, forRedis);
  const ours = await observe([...tidelock, 'serve'], source, lines);
  if (lines.length === 1) expect(redis.exit).toBe('code 0, saved: true');
  const isDebugOnByDefault = !lines.some((line) => line.startsWith('enable-debug-command'));
  const isExcused = (action: string): boolean =>
    isDebugOnByDefault && action.includes('DEBUG') && action.startsWith('local');
  // redis-server lets anyone in if the ACL rules cancel requirepass.
  if (ours.refusal.includes('requirepass would have no effect')) {
    expect(lines.join()).toMatch(/(?=.*(requirepass secret|include))(?=.*(app\.acl|default on nopass))/);
    return;
  }
  expect(ours.exit).toBe(redis.exit);
  expect(ours.allowed.filter((action) => !isExcused(action))).toEqual(redis.allowed);
  expect(ours.portCount).toBe(redis.portCount);
}

function fromEachSource(lines: readonly string[]): readonly (readonly [Source, readonly string[]])[] {
  const canBeSet = lines.some((line) => RUNTIME_DIRECTIVES.includes(line));
  return SOURCES.filter((source) => canBeSet || source !== 'CONFIG SET').map((source) => [source, lines]);
}

const PAIRS = DIRECTIVES.flatMap((first, index) =>
  DIRECTIVES.slice(index + 1).map((second) => [first, second]),
);
/** These cases are never left out of a sample. */
const KEY_CASES: readonly (readonly [Source, readonly string[]])[] = [
  ['a file', ['requirepass secret', 'aclfile app.acl']],
  ['a file', ['aclfile default.acl', 'protected-mode no']],
  ['a file', ['bind ""']],
  ['the command line', ['requirepass secret', 'port 0']],
];
const CASES: readonly (readonly [Source, readonly string[]])[] = [
  ...DIRECTIVES.map((line) => fromEachSource([line])).flatMap((cases, index) =>
    quickOrFull([cases[index % cases.length]!], cases),
  ),
  ['a file', [VERSION_GAP, CIPHERS]],
  ['the command line', ['include d/*/*.conf', 'requirepass secret']],
  ['the command line', ['protected-mode no', 'user app on >app-secret ~* +@all -acl -script']],
  ['CONFIG SET', ['requirepass secret', 'user default on nopass ~* +@all -@admin']],
  ['CONFIG SET', ['requirepass secret', 'tls-auth-clients optional']],
  ...sampleCases(PAIRS.flatMap(fromEachSource), 6),
];

describe.skipIf(findOnPath('redis-server') === undefined || !canCreateNamespace())(
  'a hardened server',
  () => {
    beforeAll(async () => {
      tidelock = [process.execPath, (await buildCommandLine()).path];
      namespace = await createNamespace([PORT, TLS_PORT, SENTINEL_PORT]);
    });
    afterAll(() => namespace.close());

    it.each([...KEY_CASES, ...sampleCases(CASES, 13)])(
      'allows what redis-server allows, configured by %s with %j',
      (source, lines) => compare(source, lines),
    );

    it.each([
      [['requirepass secret', 'user default on >other'], /requirepass has no effect/],
      [[...BASE, 'no-port', 'protected-mode no'], /anyone who can reach 0.0.0.0/],
      [['include missing/*.conf'], /matches no files/],
    ])('warns of %j', async (lines, warning) => {
      enterProject(FILES);
      expect((await serve(...lines)).log).toMatch(warning);
    });

    it('opens only the TLS port with --no-port, and has nothing to warn of', async () => {
      enterProject(FILES);
      const { log } = await serve(...BASE, 'no-port', 'aclfile default.acl', 'maxclients 100');
      expect(log).not.toContain(' # ');
      expect(namespace.listPorts()).toEqual([{ port: TLS_PORT, isLoopback: false }]);
    });

    it('keeps an empty bind through CONFIG SET port and CONFIG REWRITE, until it gets an address', async () => {
      enterProject({ 'redis.conf': 'unixsocket admin.sock\nbind ""' });
      await start([...tidelock, 'serve', 'redis.conf']).waitForOutput(/Ready/);
      const admin = await open('admin.sock');
      expect(await admin.call('CONFIG', 'SET', 'port', '7000')).toBe('+OK\r\n');
      await admin.call('CONFIG', 'REWRITE');
      expect(readFileSync('redis.conf', 'utf8')).toMatch(/^bind ""$/m);
      expect(namespace.listPorts()).toEqual([]);
      expect(await admin.call('CONFIG', 'SET', 'bind', '127.0.0.1')).toBe('+OK\r\n');
      expect(namespace.listPorts()).toEqual([{ port: 7000, isLoopback: true }]);
    });

    it.each([
      ['maxmemory 100mb', true],
      ['save ""', false],
      ['save ""\nsave 3600 1', true],
      ['save ""\nappendonly yes', true],
      ['save ""\nshutdown-on-sigterm save', true],
      ['shutdown-on-sigterm nosave', false],
      ['dir data\ndbfilename other.rdb', true],
    ])('with the file %j, keeps a key over SIGTERM as redis-server does: %s', async (text, isKept) => {
      const increment = async (program: readonly string[]): Promise<string> => {
        const server = start([...program, 'redis.conf']);
        await server.waitForOutput(/ready to accept/i);
        const reply = await (await open(namespace.pathTo('local', PORT))).call('INCR', 'starts');
        server.process.kill('SIGTERM');
        await server.waitForExit();
        return reply;
      };
      enterProject({ ...FILES, 'redis.conf': text });
      // Each server starts from the files that the other one has left.
      const replies: string[] = [];
      for (const program of [['redis-server'], [...tidelock, 'serve'], ['redis-server']])
        replies.push(await increment(program));
      expect(replies).toEqual((isKept ? [1, 2, 3] : [1, 1, 1]).map((count) => `:${count}\r\n`));
    });

    it('loads the snapshot in the working directory despite save "", as redis-server does', async () => {
      enterProject({ ...FILES, 'redis.conf': 'save ""' });
      const replies: string[] = [];
      for (const program of [['redis-server'], [...tidelock, 'serve'], ['redis-server']]) {
        const server = start([...program, 'redis.conf']);
        await server.waitForOutput(/ready to accept/i);
        const client = await open(namespace.pathTo('local', PORT));
        replies.push(await client.call('INCR', 'starts'));
        if (replies.length === 1) await client.call('SAVE');
        server.process.kill('SIGTERM');
        await server.waitForExit();
      }
      expect(replies).toEqual([':1\r\n', ':2\r\n', ':2\r\n']);
    });

    it.each([
      [['tls-key-file locked.pem', 'tls-key-file-pass clé'], 'connects'],
      [
        ['tls-client-cert-file cert.pem', 'tls-client-key-file locked.pem', 'tls-client-key-file-pass clé'],
        'connects',
      ],
      [['tls-ca-cert-file ""', 'tls-ca-cert-dir authorities'], 'connects'],
      [[CIPHER_SUITES], 'connects'],
      [['tls-ca-cert-file other.pem'], 'fails'],
      [['tls-protocols TLSv1.3'], 'fails'],
      [['tls-ciphers ECDHE-RSA-AES256-GCM-SHA384'], 'fails'],
      [['tls-client-key-file missing.pem'], 'fails'],
    ])('as a TLS replica with %j, %s and keeps running', async (lines, outcome) => {
      enterProject(FILES);
      const master = [...BASE, 'port 0', 'tls-protocols TLSv1.2', 'repl-diskless-sync-delay 0'];
      await start(['redis-server', ...toOptions(master)]).waitForOutput(/Ready/);
      const replica = await serve(
        ...BASE,
        'tls-port 0',
        'tls-replication yes',
        `replicaof 127.0.0.1 ${TLS_PORT}`,
        ...lines,
      );
      const [, success] = await replica.waitForOutput(
        /(Finished with success)|Unable to connect|Error condition/,
      );
      expect(success === undefined ? 'fails' : 'connects').toBe(outcome);
      expect(await (await open(namespace.pathTo('local', PORT))).call('PING')).toBe('+PONG\r\n');
    });

    it.each(['requirepass secret', 'protected-mode no'])(
      'serves remote clients through sentinels with --%s',
      async (line) => {
        await start([...tidelock, 'sentinel', ...toOptions(['host 0.0.0.0', line])]).waitForOutput(/Ready/);
        const sentinel = await open(namespace.pathTo('remote', SENTINEL_PORT));
        const hasPassword = line.startsWith('requirepass');
        if (hasPassword) {
          expect(await sentinel.call('SENTINEL', 'FAILOVER', 'mymaster')).toMatch(/^-NOAUTH/);
          await sentinel.call('AUTH', 'secret');
        }
        for (const subcommand of ['get-master-addr-by-name', 'master', 'replicas', 'sentinels'])
          expect(await sentinel.call('SENTINEL', subcommand, 'mymaster')).toContain(HOSTS.remote);
        expect(await findAllowedCommands(connect(namespace.pathTo('remote', PORT)), 'AUTH secret')).toContain(
          'SET key 1',
        );
        const subscriber = await open(namespace.pathTo('remote', SENTINEL_PORT));
        if (hasPassword) await subscriber.call('AUTH', 'secret');
        await subscriber.call('SUBSCRIBE', '+switch-master');
        await sentinel.call('SENTINEL', 'FAILOVER', 'mymaster');
        expect(await subscriber.read()).toContain(`mymaster ${HOSTS.remote} ${PORT} ${HOSTS.remote} `);
      },
    );

    it('keeps the sentinels closed while their servers refuse remote clients', async () => {
      await start([...tidelock, 'sentinel', '--host', '0.0.0.0']).waitForOutput(/Protected mode.*Ready/s);
      expect(await (await open(namespace.pathTo('remote', SENTINEL_PORT))).read()).toMatch(/^-DENIED/);
    });

    it.each([
      [{ password: 'secret' }, 'refuses'],
      [{ config: { 'protected-mode': 'no' } }, 'refuses'],
      [{ sentinelProtectedMode: false }, 'serves'],
    ])('as a sentinel of a ReplicaSet with %j, %s remote clients', async (given, outcome) => {
      const options = JSON.stringify({ ...given, host: '0.0.0.0', sentinelPort: SENTINEL_PORT });
      const program = `require(process.argv[1]).ReplicaSet.start(${options}).then(() => console.log('Ready'))`;
      const entry = resolve((await buildCommandLine()).path, '../index.cjs');
      await start([process.execPath, '-e', program, entry]).waitForOutput(/Ready/);
      const sentinel = await open(namespace.pathTo('remote', SENTINEL_PORT));
      if (outcome === 'serves') expect(await sentinel.call('PING')).toBe('+PONG\r\n');
      else expect(await sentinel.read()).toMatch(/^-DENIED/);
    });

    it.each([`cluster --port ${PORT}`, 'sentinel'])(
      'applies the access options of tidelock %s',
      async (command) => {
        const options = toOptions(['host 0.0.0.0', 'protected-mode no']);
        await start([...tidelock, ...toWords(command), ...options]).waitForOutput(
          /no password is set.*Ready/s,
        );
        const debug = ['DEBUG', 'SET-ACTIVE-EXPIRE', '1'];
        expect(await (await open(namespace.pathTo('remote', PORT))).call(...debug)).toContain('not allowed');
        expect(await (await open(namespace.pathTo('local', PORT))).call(...debug)).toBe('+OK\r\n');
      },
    );
  },
);
