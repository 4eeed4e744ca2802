/** A web page can send HTTP requests to any local port, so every port that tidelock opens has to refuse them. */

import { connect } from 'node:net';
import { relative } from 'node:path';
import { connect as connectSecurely } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { encodeMessage } from '../../src/cli/debug/dap/message-stream.ts';
import { servePage } from '../../src/cli/play/page-server.ts';
import { Cluster, Engine, ReplicaSet } from '../../src/index.ts';
import { CERTIFICATE, PRIVATE_KEY } from '../support/cli/certificate.ts';
import { buildCommandLine } from '../support/cli/command-line.ts';
import { filesBelow, readProjectFile, SRC, withSlashes } from '../support/project-files.ts';
import { exchange } from '../support/wire/exchange.ts';
import { RawConnection } from '../support/wire/raw-connection.ts';

const HOST = '127.0.0.1';

/** The files that create a server. A new TCP listener needs a test here, and a row in SECURITY.md. */
const LISTENERS = {
  'cli/debug/dap/transport.ts': 'the debug adapter',
  'cli/play/page-server.ts': 'the playground',
  'embedded/network/listener.ts': 'every Redis port, with or without TLS',
  'embedded/upstash/http-server.ts': 'the HTTP port',
  'embedded/persistence/lock/liveness-socket.ts': 'a Unix socket, which a browser cannot reach',
  'test-tools/testing/worker-thread.ts': 'Unix sockets',
  'test-tools/testing/setup.ts': 'a probe for a free port, which closes before it can accept a connection',
};

/** Formats a POST that a browser sends without a preflight request. */
function formatPost(host: string, body: string, path = '/'): string {
  const headers = [
    `Host: ${host}`,
    'Origin: http://page.example',
    'Content-Type: text/plain',
    `Content-Length: ${body.length}`,
    'Connection: close',
  ];
  return [`POST ${path} HTTP/1.1`, ...headers, '', body].join('\r\n');
}

function post(port: number, body: string): Promise<string> {
  return exchange(connect(port, HOST), formatPost(`${HOST}:${port}`, body));
}

it('the list of listeners is complete', () => {
  const found = filesBelow(SRC, /\.ts$/).filter((path) =>
    /\bcreate(Secure)?Server\(/.test(readProjectFile(path)),
  );
  expect(found.map((path) => withSlashes(relative(SRC, path))).sort()).toEqual(Object.keys(LISTENERS).sort());
});

it('servers, cluster nodes and sentinels run no command from a web page', async () => {
  await using engine = new Engine();
  await using cluster = await Cluster.start();
  await using replicaSet = await ReplicaSet.start();
  for (const { port } of [
    await engine.listen(),
    ...cluster.nodes,
    ...replicaSet.nodes,
    ...replicaSet.sentinels,
  ]) {
    expect(await post(port, 'ACL SETUSER page\r\nQUIT\r\n')).toBe('');
    const client = await RawConnection.connect(port);
    expect(await client.call('ACL', 'USERS')).toBe('*1\r\n$7\r\ndefault\r\n');
    client.close();
  }
});

it('the TLS port runs no command from a web page', async () => {
  await using engine = new Engine();
  const { port } = await engine.listen({ tls: { cert: CERTIFICATE, key: PRIVATE_KEY } });
  const open = () => connectSecurely({ host: HOST, port, ca: CERTIFICATE, servername: 'localhost' });
  const commands = 'INCR count\r\nQUIT\r\n';
  expect(await exchange(open(), formatPost('localhost', commands))).toBe('');
  expect(await exchange(open(), commands)).toBe(':1\r\n+OK\r\n');
});

it('the HTTP port runs no command from a web page', async () => {
  await using engine = new Engine();
  const { port } = await engine.listen({ http: true });
  expect(await post(port, '["SET","key","1"]')).toMatch(/^HTTP\/1.1 403/);
  expect(engine.call('DBSIZE')).toBe(0);
});

it('the playground refuses a page without its token, or under another host name', async () => {
  const server = await servePage('.', { port: 0, handleRequest: async () => ({ status: 200 }) });
  onTestFinished(() => server.close());
  const { port, pathname } = new URL(server.url);
  expect(await post(Number(port), '')).toMatch(/^HTTP\/1.1 403/);
  const rebound = formatPost(`page.example:${port}`, '', pathname);
  expect(await exchange(connect(Number(port), HOST), rebound)).toMatch(/^HTTP\/1.1 403/);
  expect((await fetch(server.url)).status).toBe(200);
});

it('the debug adapter ignores a web page, and still serves an editor', async () => {
  const adapter = (await buildCommandLine()).start(['debug', '--dap', '0']);
  onTestFinished(() => void adapter.process.kill());
  const port = Number((await adapter.waitForOutput(/on port (\d+)/))[1]);
  const request = { seq: 1, type: 'request', command: 'disconnect' };
  expect(await post(port, JSON.stringify(request))).toBe('');
  expect(await exchange(connect(port, HOST), encodeMessage(request))).toContain('"success":true');
});
