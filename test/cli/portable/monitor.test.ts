/** Recording scripts through MONITOR, on our server and on real ones. */
import { describe, expect, it } from 'vitest';
import { parseServerUrl } from '../../../src/cli/data/server-url.ts';
import { watchServer } from '../../../src/cli/portable/monitor.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { isInstalled, RawConnection, requireOracle, type ServerName } from '../../support/redis/oracle.ts';

const KNOWN = "return redis.call('GET', KEYS[1] .. 'known')\n";
const UNKNOWN = "return redis.call('GET', KEYS[1] .. 'unknown')";
const LIBRARY = `#!lua name=lib
redis.register_function('read', function(keys) return redis.call('GET', keys[1] .. 'x') end)`;

const watch = (port: number, user = '') =>
  watchServer(parseServerUrl(`redis://${user}127.0.0.1:${port}`), {}, () => [KNOWN]);

async function expectAllSeen(port: number, supportsScriptShow: boolean): Promise<void> {
  const client = await RawConnection.connect(port);
  const call = (...args: readonly string[]) => client.call(...args);
  const shaOf = async (script: string) =>
    (await call('SCRIPT', 'LOAD', script)).replace(/^\$40\r\n|\r\n$/g, '');
  const [known, unknown] = [await shaOf(KNOWN.trim()), await shaOf(UNKNOWN)];
  await call('FUNCTION', 'LOAD', LIBRARY);
  const end = await watch(port);
  await call('EVALSHA', '0'.repeat(40), '0');
  await call('EVAL', "redis.call('SET', KEYS[1], 1)\nreturn redis.call('GET', 'a\"b')", '1', 'k');
  await call('EVALSHA', known, '1', 'k');
  await call('EVALSHA', unknown, '1', 'k');
  await call('FCALL', 'READ', '1', 'k');
  const { scripts } = await end();
  client.close();
  const seen = scripts.map(({ source, uses }) => [
    source.split("'GET'")[0]?.split('\n').at(-1),
    ...uses.map(({ line, command, touched }) =>
      command === undefined ? 'call' : [line, command, ...touched.map(({ key }) => key)].join(' '),
    ),
  ]);
  expect(seen).toEqual([
    ['return redis.call(', 'call', '1 SET k', '2 GET a"b'],
    ['return redis.call(', 'call', '1 GET kknown'],
    [
      supportsScriptShow ? 'return redis.call(' : `EVALSHA ${unknown}`,
      'call',
      `${supportsScriptShow ? 1 : 0} GET kunknown`,
    ],
    ["redis.register_function('read', function(keys) return redis.call(", 'call', '2 GET kx'],
  ]);
}

it('records the scripts that run while it monitors, with the commands that they call', async () => {
  const engine = new Engine();
  const { port } = await engine.listen({ port: 0 });
  await expectAllSeen(port, true);
  await engine.close();
});

const servers: readonly ServerName[] = ['redis-server', 'redis-server-8', 'valkey-server'];
describe.each(servers)('monitoring a real %s', (server) => {
  it.skipIf(!isInstalled(server))(
    `records the scripts that run while it monitors (needs ${server})`,
    async () => {
      const oracle = await requireOracle([], { server });
      await expectAllSeen(oracle.port, server === 'valkey-server');
      await oracle.stop();
    },
  );
});

it('gives advice if the server denies MONITOR, and stops cleanly if the server shuts down', async () => {
  const engine = new Engine();
  const { port } = await engine.listen({ port: 0 });
  engine.call('ACL', 'SETUSER', 'bob', 'on', '>pw', '~*', '+@all', '-monitor');
  await expect(watch(port, 'bob:pw@')).rejects.toThrow(
    /rejected MONITOR: NOPERM .*ACL SETUSER <name> \+monitor/,
  );
  engine.call('ACL', 'SETUSER', 'bob', '+monitor', '-echo');
  await expect(watch(port, 'bob:pw@')).rejects.toThrow(/rejected ECHO: NOPERM /);
  const end = await watch(port);
  await engine.close();
  expect(await end()).toEqual({ scripts: [], isComplete: false });
});
