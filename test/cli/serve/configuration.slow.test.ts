/** `tidelock serve redis.conf`: reads, applies and rewrites existing configuration files. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  CERTIFICATE,
  OTHER_CERTIFICATE,
  OTHER_PRIVATE_KEY,
  PRIVATE_KEY,
} from '../../support/cli/certificate.ts';
import { buildCommandLine, type CommandLine, type RunningProcess } from '../../support/cli/command-line.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let tidelock: CommandLine;
const dir = createTemporaryDirectory();
const running: RunningProcess[] = [];
beforeAll(async () => {
  tidelock = await buildCommandLine();
});
afterEach(() => {
  for (const server of running.splice(0)) server.process.kill('SIGKILL');
});

function file(name: string, text: string | Buffer): string {
  const path = join(dir, name);
  writeFileSync(path, text);
  return path;
}

const logOf = (directory: string): string => readFileSync(join(directory, 'server.log'), 'utf8');

async function serve(...args: string[]): Promise<RawConnection> {
  const server = tidelock.start(['serve', ...args], '', {}, createTemporaryDirectory());
  running.push(server);
  const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  return RawConnection.connect(Number(port));
}

/** The file that Debian's package installs, with different paths. */
const DEBIAN = `# Redis configuration file example.
bind 127.0.0.1 -::1
protected-mode yes
port 0
tcp-backlog 511
daemonize yes
pidfile ${dir}/server.pid
loglevel notice
databases 4
always-show-logo no
set-proc-title yes
proc-title-template "{title} {listen-addr} {server-mode}"
save 3600 1
save 300 100
dbfilename dump.rdb
dir ${dir}/data
client-output-buffer-limit normal 0 0 0
client-output-buffer-limit replica 256mb 64mb 60
client-output-buffer-limit pubsub 32mb 8mb 60
disable-thp yes
appendonly no
appendfilename "appendonly.aof"
notify-keyspace-events ""
jemalloc-bg-thread yes
`;

describe('a configuration file', () => {
  it.each([
    ['in plain UTF-8', (text: string) => Buffer.from(text)],
    [
      'with a byte-order mark and CRLF',
      (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
    ],
    ['with CR line endings', (text: string) => Buffer.from(text.replaceAll('\n', '\r'))],
    ['in UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('is read %s, and command-line options override it', async (_, encoded) => {
    const client = await serve(file('redis.conf', encoded(DEBIAN)), '--port', '0', '--hz', '20');
    expect(await client.call('CONFIG', 'GET', 'save')).toContain('3600 1 300 100');
    expect(await client.call('CONFIG', 'GET', 'databases')).toContain('4');
    expect(await client.call('CONFIG', 'GET', 'hz')).toContain('20');
    expect(await client.call('CONFIG', 'GET', 'disable-thp')).toContain('yes');
    expect(Number(readFileSync(join(dir, 'server.pid'), 'utf8'))).toBe(running[0]?.process.pid);
    client.close();
  });

  it('supports include, rename-command and user', async () => {
    mkdirSync(join(dir, 'parts'), { recursive: true });
    file('parts/a.conf', 'timeout 7\n');
    file('parts/b.conf', 'rename-command FLUSHALL ""\nrename-command KEYS list-keys\n');
    const main = file('main.conf', 'include parts/*.conf\nuser alice on >secret ~a* +get +set\n');
    const client = await serve(main, '--port', '0');
    expect(await client.call('CONFIG', 'GET', 'timeout')).toContain('7');
    expect(await client.call('FLUSHALL')).toContain("unknown command 'FLUSHALL'");
    expect(await client.call('KEYS', '*')).toContain("unknown command 'KEYS'");
    expect(await client.call('LIST-KEYS', '*')).toBe('*0\r\n');
    expect(await client.call('AUTH', 'alice', 'secret')).toBe('+OK\r\n');
    expect(await client.call('GET', 'b')).toContain('NOPERM');
    client.close();
  });

  it('from a newer Redis version is accepted, and the log lists the settings that have no effect', async () => {
    const newer = `port 0
locale-collate ""
set-max-listpack-entries 128
commandlog-execution-slower-than 777
commandlog-reply-larger-than 1048576
hide-user-data-from-log yes
activedefrag yes
lazyfree-lazy-user-del yes
primaryauth "voil\u00e0"
`;
    const main = file('newer.conf', newer);
    const client = await serve(main, '--port', '0');
    await running[0]?.waitForOutput(
      /no effect in tidelock: .*newer\.conf:6: hide-user-data-from-log, .*newer\.conf:7: activedefrag\n/,
    );
    expect(await client.call('CONFIG', 'GET', 'slowlog-log-slower-than')).toContain('777');
    expect(await client.call('CONFIG', 'GET', 'locale-collate')).toBe('*0\r\n');
    await client.call('CONFIG', 'SET', 'slowlog-log-slower-than', '888');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('+OK\r\n');
    client.close();
    const lines = readFileSync(main, 'utf8').split('\n');
    expect(lines.slice(1, 9)).toEqual([
      ...newer.split('\n').slice(1, 3),
      'slowlog-log-slower-than 888',
      ...newer.split('\n').slice(4, 8),
      'masterauth "voil\\xc3\\xa0"',
    ]);
  });

  it('resolves relative paths against the data directory', async () => {
    const data = join(dir, 'below');
    mkdirSync(data);
    file('below/users.acl', 'user zoe on nopass +ping\n');
    const main = file(
      'paths.conf',
      `dir ${data}\nlogfile server.log\npidfile server.pid\naclfile users.acl\nport ${await freePort()}\n`,
    );
    const server = tidelock.start(['serve', main]);
    running.push(server);
    await until('the log', () => existsSync(join(data, 'server.log')) && /Ready/.test(logOf(data)));
    const [, port] = /Ready to accept connections on \S+:(\d+)\n/.exec(logOf(data)) ?? [];
    const client = await RawConnection.connect(Number(port));
    expect(await client.call('AUTH', 'zoe', 'x')).toBe('+OK\r\n');
    client.close();
    expect(Number(readFileSync(join(data, 'server.pid'), 'utf8'))).toBe(server.process.pid);
  });

  it('with cluster-enabled starts a single-node cluster that keeps its ID and slots across restarts', async () => {
    const data = createTemporaryDirectory();
    const path = file('node.conf', `cluster-enabled yes\ncluster-config-file n1.conf\ndir ${data}\n`);
    const first = await serve(path, '--port', '0');
    await running[0]?.waitForOutput(/cluster-enabled: this is a single-node cluster/);
    const id = await first.call('CLUSTER', 'MYID');
    expect(await first.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383')).toBe('+OK\r\n');
    await until('the slots to be written', () => /0-16383/.test(readFileSync(join(data, 'n1.conf'), 'utf8')));
    first.close();
    running[0]?.process.kill('SIGTERM');
    await running[0]?.waitForExit();
    const second = await serve(path, '--port', '0');
    expect(await second.call('CLUSTER', 'MYID')).toBe(id);
    expect(await second.call('CLUSTER', 'INFO')).toContain('cluster_slots_assigned:16384');
    second.close();
  });

  it("with cluster-enabled refuses a node's directory from a cluster of several", async () => {
    const data = createTemporaryDirectory();
    const nodes = `${'a'.repeat(40)} :7000@17000 myself,master - 0 0 1 connected 0-99\n${'b'.repeat(40)} 127.0.0.1:7001@17001 master - 0 0 2 connected 100-16383\n`;
    writeFileSync(join(data, 'nodes.conf'), nodes);
    const { code, stderr } = await tidelock.run([
      'serve',
      file('shard.conf', `cluster-enabled yes\ndir ${data}\n`),
      '--port',
      '0',
    ]);
    expect([code, stderr, readdirSync(data)]).toEqual([
      1,
      expect.stringContaining('lists several nodes'),
      ['nodes.conf'],
    ]);
  });

  it('that implies the working directory says how to choose another one, if a server is using it', async () => {
    const cwd = createTemporaryDirectory();
    const args = ['serve', file('cache.conf', 'maxmemory 1gb\n'), '--port', '0'];
    running.push(tidelock.start(args, '', {}, cwd));
    await running[0]?.waitForOutput(/Ready/);
    expect((await tidelock.run(args, '', {}, cwd)).stderr).toMatch(/is in use by another.*add save ""/s);
  });

  it('may have comments after values, with a warning that redis-server rejects them', async () => {
    const path = file(
      'commented.conf',
      'port 0\nrequirepass #1 # ours\nsave 900 1 # if a key has changed\nrename-command FLUSHALL "" # safety\nuser a on nopass # ours\n',
    );
    const client = await serve(path, '--port', '0', '--dir', dir);
    await running[0]?.waitForOutput(
      /commented\.conf:5: redis-server would reject this comment after a value/,
    );
    expect(await client.call('AUTH', '#1')).toBe('+OK\r\n');
    expect(await client.call('CONFIG', 'GET', 'save')).toContain('900 1\r\n');
    expect(await client.call('FLUSHALL')).toContain('unknown command');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('+OK\r\n');
    client.close();
    expect(readFileSync(path, 'utf8')).toContain('# if a key has changed\nsave 900 1\n');
  });

  it('that tidelock 0.16 has rewritten still loads, with its ACL file and its nodes.conf', async () => {
    const directory = createTemporaryDirectory();
    const id = '78c944279183f1503837b4326d3867e7380f2799';
    const stored = {
      'redis.conf':
        'cluster-enabled yes\naclfile "users.acl"\nsave ""\n\n# Generated by CONFIG REWRITE\nnotify-keyspace-events "AKE"\nmaxclients 77\nport 44487\nmasterauth "pass w\\xc3\\xb6rd"\n',
      'users.acl':
        'user bob on #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b ~jobs:* resetchannels &news -@all +get\nuser default on nopass ~* &* +@all\n',
      'nodes.conf': `${id} :44487@54487 myself,master - 0 0 5 connected 1-3 7\nvars currentEpoch 5 lastVoteEpoch 0\n`,
    };
    for (const [name, text] of Object.entries(stored)) writeFileSync(join(directory, name), text);
    const client = await serve(join(directory, 'redis.conf'), '--port', '0', '--dir', directory);
    expect(await client.call('CONFIG', 'GET', 'maxclients')).toContain('77');
    expect(await client.call('CONFIG', 'GET', 'masterauth')).toContain('pass w\xc3\xb6rd');
    expect(await client.call('CLUSTER', 'NODES')).toMatch(new RegExp(`${id} .* 5 connected 1-3 7\n`));
    expect(await client.call('ACL', 'LIST')).toContain('~jobs:* resetchannels &news -@all +get');
    expect(await client.call('AUTH', 'bob', 'secret')).toBe('+OK\r\n');
    client.close();
  });

  it('is updated by CONFIG REWRITE, and can be loaded again', async () => {
    const text = `# ours\r\nport 0\r\ntimeout 9\r\n# the end\r\ntimeout 8\r\nrename-command KEYS ""\r\n`;
    const main = file('rewritten.conf', text);
    const client = await serve(main, '--port', '0');
    await client.call('CONFIG', 'SET', 'timeout', '3', 'maxclients', '77', 'proto-max-bulk-len', '100mb');
    await client.call('CONFIG', 'SET', 'notify-keyspace-events', 'KEA');
    await client.call('ACL', 'SETUSER', 'bob', 'on', 'nopass', '+ping');
    expect(await client.call('CONFIG', 'REWRITE')).toBe('+OK\r\n');
    client.close();
    const lines = readFileSync(main, 'utf8').split('\r\n');
    expect(lines.slice(0, 7)).toEqual([
      '# ours',
      expect.stringMatching(/^port \d+$/),
      'timeout 3',
      '# the end',
      'rename-command KEYS ""',
      '',
      '# Generated by CONFIG REWRITE',
    ]);
    expect(lines).toContain('maxclients 77');
    expect(lines).toContain('proto-max-bulk-len 100mb');
    expect(lines).toContain('notify-keyspace-events "AKE"');
    expect(lines).toContain('user bob on nopass resetchannels -@all +ping');
    running[0]?.process.kill('SIGKILL');
    await running[0]?.waitForExit();
    const again = await serve(main, '--port', '0');
    expect(await again.call('CONFIG', 'GET', 'maxclients')).toContain('77');
    expect(await again.call('AUTH', 'bob', 'x')).toBe('+OK\r\n');
    again.close();
  });

  it.each([
    ['maxclient 5\n', /:1: unknown setting 'maxclient': did you mean maxclients\?/],
    ['\ntimeout "7\n', /:2: a quote is not closed/],
    ['local-collate C\n', /:1: unknown setting 'local-collate': did you mean locale-collate\?/],
    [
      'sentinel monitor m 127.0.0.1 6379 2\n',
      /:1: unknown setting 'sentinel': use 'tidelock sentinel' to run/,
    ],
    ['search-timeout 500\n', /:1: unknown setting 'search-timeout': it belongs to a module/],
    ['requirepass\n', /:1: requirepass has no value: for an empty value, write ""/],
    ['timeout x\n', /:1: timeout x: argument couldn't be parsed into an integer/],
    ['dir /tmp\nsave 60\n', /:2: save 60: Invalid save parameters/],
    ['loadmodule /x.so\n', /:1: this server cannot load modules/],
    ['rename-command nosuch x\n', /:1: No such command in rename-command/],
    ['timeout\u00a05\n', /:1: unknown setting 'timeout\u00a05': it contains a no-break space/],
    ['user a on >my word\n', /:1: rule 3 after the user's name: Syntax error\.$/m],
    ['user a +\u00e9t\u00e9\n', /:1: Error in applying operation '\+\u00e9t\u00e9': Unknown command/],
    ['user a +nosuch\n', /:1: Error in applying operation '\+nosuch': Unknown command/],
    ['tls-port 6380\n', /--tls-port requires --tls-cert-file and --tls-key-file/],
    ['include\n', /:1: include requires the path of a file/],
    [
      'logfile nosuch/redis.log\n',
      /^cannot write the logfile \S*nosuch.redis\.log: its directory does not exist$/m,
    ],
    ['bind ""\n', /nowhere to listen, because bind is empty/],
    ['tls-replication yes\n', /tls-replication requires the CA/],
    ['requirepass secret\nuser default on nopass\n', /requirepass would have no effect/],
    ['port 0\n', /nowhere to listen, because port is 0/],
  ])('is rejected with a one-line error if it contains %j', async (text, message) => {
    const { code, stderr } = await tidelock.run(
      ['serve', file('wrong.conf', text)],
      '',
      {},
      createTemporaryDirectory(),
    );
    expect(stderr).toMatch(message);
    expect([code, stderr.trim().split('\n').length]).toEqual([1, 1]);
  });

  it("that doesn't exist is reported with exit code 1", async () => {
    const { code, stderr } = await tidelock.run(['serve', join(dir, 'nosuch.conf')]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('no such file or directory')]);
  });
});

describe('a TLS port', () => {
  it('serves clients alongside the plain port', async () => {
    const [cert, key] = [file('cert.pem', CERTIFICATE), file('key.pem', PRIVATE_KEY)];
    const port = await freePort();
    const client = await serve(
      ...['--port', String(await freePort()), '--tls-port', String(port), '--tls-cert-file', cert],
      ...['--tls-key-file', key, '--tls-auth-clients', 'no', '--tls-protocols', 'TLSv1.2 TLSv1.3'],
    );
    await client.call('SET', 'greeting', 'x'.repeat(200_000));
    const socket = connectTls({ port, host: '127.0.0.1', ca: CERTIFICATE, servername: 'localhost' });
    const reply = await new Promise<string>((resolve, reject) => {
      let text = '';
      socket.on('data', (chunk) => {
        text += chunk.toString('latin1');
        if (text.endsWith('+PONG\r\n')) resolve(text);
      });
      socket.on('error', reject);
      socket.write('GET greeting\r\nPING\r\n');
    });
    expect(reply).toBe(`$200000\r\n${'x'.repeat(200_000)}\r\n+PONG\r\n`);
    socket.destroy();
    expect(await client.call('CONFIG', 'GET', 'tls-port')).toContain(String(port));
    client.close();
  });

  it('switches to a new certificate at runtime, and keeps the old one if the new one is invalid', async () => {
    const [cert, key] = [file('cert.pem', CERTIFICATE), file('key.pem', PRIVATE_KEY)];
    const [newCert, newKey] = [
      file('new-cert.pem', OTHER_CERTIFICATE),
      file('new-key.pem', OTHER_PRIVATE_KEY),
    ];
    const port = await freePort();
    const client = await serve(
      ...[
        '--port',
        String(await freePort()),
        '--tls-port',
        String(port),
        '--tls-cert-file',
        cert,
        '--tls-key-file',
        key,
      ],
      ...['--tls-auth-clients', 'no'],
    );
    const servedName = async (): Promise<unknown> => {
      const socket = connectTls({ port, host: '127.0.0.1', rejectUnauthorized: false });
      await once(socket, 'secureConnect');
      const { subject } = socket.getPeerCertificate();
      socket.destroy();
      return subject.CN;
    };
    const set = (...args: readonly string[]): Promise<string> => client.call('CONFIG', 'SET', ...args);
    expect(await servedName()).toBe('localhost');
    const refusal = (name: string): string =>
      `-ERR CONFIG SET failed (possibly related to argument '${name}') - Unable to update TLS configuration. Check server logs.\r\n`;
    expect(await set('tls-cert-file', newCert, 'maxclients', '77')).toBe(refusal('tls-cert-file'));
    expect(await set('tls-cert-file', join(dir, 'nosuch'))).toBe(refusal('tls-cert-file'));
    expect(await set('tls-auth-clients', 'yes')).toBe(refusal('tls-auth-clients'));
    expect(await set('tls-cluster', 'yes')).toContain("only the value 'no' is supported");
    expect(await client.call('CONFIG', 'GET', 'tls-cert-file')).toContain(cert);
    expect(await client.call('CONFIG', 'GET', 'maxclients')).not.toContain('77');
    expect(await servedName()).toBe('localhost');
    expect(await set('tls-cert-file', newCert, 'tls-key-file', newKey)).toBe('+OK\r\n');
    expect(await servedName()).toBe('other.example');
    file('new-cert.pem', CERTIFICATE);
    file('new-key.pem', PRIVATE_KEY);
    expect(await set('tls-cert-file', newCert)).toBe('+OK\r\n');
    expect(await servedName()).toBe('localhost');
    expect(await set('tls-ca-cert-file', cert, 'tls-auth-clients', 'yes')).toBe('+OK\r\n');
    const stranger = connectTls({ port, host: '127.0.0.1', rejectUnauthorized: false });
    await once(stranger, 'error');
    client.close();
  });
});
