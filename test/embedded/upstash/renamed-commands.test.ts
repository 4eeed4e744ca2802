/** `rename-command` changes the names that clients use, and nothing else. */
import { expect, it, onTestFinished } from 'vitest';
import { Engine, type EngineOptions } from '../../../src/index.ts';

async function serveRenamed(renames: Readonly<Record<string, string>>, options: EngineOptions = {}) {
  const engine = new Engine(options);
  onTestFinished(() => engine.close());
  engine.core.commands = engine.core.commands.copy();
  for (const [from, to] of Object.entries(renames)) engine.core.commands.rename(from, to);
  const { url } = await engine.listen({ http: true });
  const post = async (path: string, body: unknown) =>
    (await fetch(url + path, { method: 'POST', body: JSON.stringify(body) })).text();
  return { engine, post };
}

it.each(['hidden', 'monitor'])('CONFIG is refused over REST under the name %s', async (name) => {
  const { post } = await serveRenamed({ monitor: '', config: name });
  const command = [name, 'GET', 'requirepass'];
  expect(await post('/', command)).toContain('not allowed in REST');
  for (const path of ['/pipeline', '/multi-exec'])
    expect(await post(path, [command])).toContain('not allowed in REST');
});

it("REST's own MULTI, EXEC and TYPE still work when clients can't use them", async () => {
  const { post } = await serveRenamed({ multi: 'begin', exec: '', type: '' });
  expect(await post('/multi-exec', [['INCR', 'count']])).toBe('[{"result":1}]');
  expect(await post('/', ['SCAN', '0', 'WITHTYPE'])).toBe('{"result":["0",["count","string"]]}');
  expect(await post('/', ['TYPE', 'count'])).toContain('unknown command');
});

it.each(['redis-7.0', 'redis-8.0', 'valkey-8.1'] as const)(
  'ACL rules forbid the same commands after a rename on %s',
  async (compat) => {
    const { engine, post } = await serveRenamed({ flushall: 'wipe' }, { compat });
    engine.call('ACL', 'SETUSER', 'default', '-flushall', '-eval', '-xlen');
    for (const command of [['wipe'], ['EVAL', 'return 1', '0'], ['XLEN', 'events']])
      expect(await post('/', command)).toContain('NOPERM');
  },
);
