/** The guard's rule: which servers are older than a run, and how the rule reaches other processes. */
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { type AddressInfo, createServer, type ListenOptions } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { addGuard } from '../../../../src/test-tools/testing/guard/flags.ts';
import { parseNetstat } from '../../../../src/test-tools/testing/guard/listeners.ts';
import {
  createRule,
  findRule,
  isForeign,
  isNamed,
  readPassthrough,
} from '../../../../src/test-tools/testing/guard/rule.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const local = (remotePort: number) => ({ localAddress: '127.0.0.1', remoteAddress: '127.0.0.1', remotePort });

async function listen(options: ListenOptions) {
  const server = createServer().listen(options);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

describe('a server is foreign', () => {
  it('if it was listening when the run began', async () => {
    const before = await listen({ host: '127.0.0.1', port: 0 });
    const rule = createRule();
    const after = await listen({ host: '127.0.0.1', port: 0 });
    expect([before, after].map(({ port }) => isForeign(rule, '', local(port)))).toEqual([true, false]);
  });

  it.runIf(process.platform === 'linux')('but not if it has taken over an ephemeral port since', async () => {
    const { server, port } = await listen({ host: '127.0.0.1', port: 0 });
    const rule = createRule();
    await once(server.close(), 'close');
    await listen({ host: '127.0.0.1', port });
    expect(isForeign(rule, '', local(port))).toBe(false);
  });

  it.skipIf(IS_WINDOWS)('if its Unix socket is older than the run, also through a link', async () => {
    const paths = ['before', 'link', 'after'].map((name) => join(directory, name));
    await listen({ path: paths[0] });
    symlinkSync(paths[0]!, paths[1]!);
    const rule = createRule();
    await listen({ path: paths[2] });
    expect(paths.map((path) => isForeign(rule, path, {}))).toEqual([true, true, false]);
  });

  it.each([
    ['10.0.0.1', '10.0.0.2', true],
    ['2001:db8::1', '2001:db8::2', true],
    ['10.0.0.1', '10.0.0.1', false],
    ['127.0.0.1', '127.0.0.2', false],
    ['::1', '::1', false],
  ])('if it is on another machine: from %s to %s, %s', (localAddress, remoteAddress, expected) => {
    const peer = { localAddress, remoteAddress, remotePort: 7000 };
    expect(isForeign({ rootPid: process.pid, older: [], allowed: [] }, '', peer)).toBe(expected);
  });

  it.each([
    ['cache.invalid:40000', true],
    ['127.cache.invalid:40000', true],
    ['[2001:db8::2]:40000', true],
    ['localhost:40000', false],
    ['127.0.0.2:40000', false],
    [`${hostname().toLowerCase()}:40000`, false],
  ])("if a native client asks for a host that isn't this machine: %s, %s", (address, expected) => {
    expect(isForeign({ rootPid: process.pid, older: [], allowed: [] }, address)).toBe(expected);
  });

  it("if it has port 6379, and the servers can't be listed", () => {
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('freebsd');
    vi.stubEnv('PATH', directory);
    const rule = createRule();
    vi.unstubAllEnvs();
    platform.mockRestore();
    expect([6379, 6380].map((port) => isForeign(rule, '', local(port)))).toEqual([true, false]);
  });
});

it.each([
  [
    'macOS',
    `Proto Recv-Q Send-Q  Local Address          Foreign Address        (state)
tcp4       0      0  127.0.0.1.6379         *.*                    LISTEN
tcp6       0      0  *.7000                 *.*                    LISTEN
tcp4       0      0  127.0.0.1.50123        127.0.0.1.6379         ESTABLISHED
udp4       0      0  *.5353                 *.*`,
    ['6379', '7000'],
  ],
  [
    'a German Windows',
    `  TCP    0.0.0.0:6379           0.0.0.0:0              ABHÖREN\r
  TCP    127.0.0.1:50123        127.0.0.1:6379         HERGESTELLT\r
  TCP    [::1]:7000             [::]:0                 ABHÖREN\r
  UDP    0.0.0.0:5353           *:*\r`,
    ['6379', '7000'],
  ],
  ['a system that hides its TCP table', 'Active LOCAL (UNIX) domain sockets', undefined],
])("reads netstat's table on %s", (_, table, expected) => {
  expect(parseNetstat(table)).toEqual(expected);
});

describe('TIDELOCK_PASSTHROUGH', () => {
  it.each([
    ['127.0.0.1:6379', 'localhost:6379', true],
    ['6379', 'localhost:6380', false],
    ['redis://user:secret@Cache', 'cache:6379', true],
    ['a:1, cache:*', 'cache:7000', true],
    ['cache:*', 'localhost:7000', false],
    ['[::1]:*', 'localhost:7000', true],
    ['/run/redis.sock', '/run/redis.sock', true],
  ])('%s names %s: %s', (TIDELOCK_PASSTHROUGH, address, expected) => {
    expect(
      isNamed(
        { rootPid: process.pid, older: [], allowed: readPassthrough({ TIDELOCK_PASSTHROUGH }) },
        address,
      ),
    ).toBe(expected);
  });

  it.each(['cache:port', '*', '*:6379'])('must not contain %s', (entry) => {
    expect(() => readPassthrough({ TIDELOCK_PASSTHROUGH: `a:1,${entry}` })).toThrow(/^entry 2 of/);
  });
});

it("a nested run keeps the outermost run's list, and adds the servers that it names", () => {
  const add = (nodeOptions: string, older: string[], allowed: string[]) =>
    addGuard({ nodeOptions, mayBeRestricted: false }, '/a b/guard.cjs', { rootPid: 1, older, allowed });
  const outer = add('--no-warnings', ['6379'], ['/a b/redis.sock']);
  expect(add(outer, ['6379'], ['/a b/redis.sock'])).toBe(outer);
  expect(findRule({ NODE_OPTIONS: add(outer, ['7000'], ['cache:*']) })).toEqual({
    rootPid: 1,
    older: ['6379'],
    allowed: ['/a b/redis.sock', 'cache:*'],
  });
});
