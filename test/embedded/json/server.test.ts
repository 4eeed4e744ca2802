/** JSON documents in the rest of the server: scripts, ACLs, events, memory limits, files, replicas and HTTP. */
import { Redis } from '@upstash/redis';
import { expect, it, onTestFinished } from 'vitest';
import { startSingleNodeCluster } from '../../../src/embedded/topology/single-node-cluster.ts';
import { Engine, type OpenOptions } from '../../../src/index.ts';
import { EngineConnection, splitRequests } from '../../support/commands/differential.ts';
import { startPair } from '../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const DOCUMENT = '{"z":9223372036854775807,"a":[1.0,"é",null]}';

function run(ours: EngineConnection, requests: string): readonly string[] {
  return splitRequests(requests).map((request) => ours.call(request.split(' ')).trim());
}

it('JSON commands work in scripts and transactions', () => {
  const engine = new Engine();
  const script =
    "redis.call('JSON.SET', KEYS[1], '$', '[1]') return redis.call('JSON.ARRAPPEND', KEYS[1], '$', 2)";
  expect(engine.call('EVAL', script, 1, 'k')).toEqual([2]);
  const ours = new EngineConnection(engine);
  expect(run(ours, 'MULTI | JSON.ARRLEN k | EXEC | WATCH k').at(2)).toBe('*1\r\n:2');
  engine.call('JSON.ARRPOP', 'k');
  expect(run(ours, 'MULTI | EXEC | TYPE k | GET k').slice(1)).toEqual([
    '*-1',
    '+ReJSON-RL',
    expect.stringContaining('WRONGTYPE'),
  ]);
});

it('JSON commands obey ACL categories and key patterns', () => {
  const ours = new EngineConnection(new Engine());
  run(ours, 'JSON.SET a $ 1 | ACL SETUSER u on nopass ~a +@json -@write | AUTH u x');
  const replies = run(ours, 'JSON.GET a | JSON.GET b | JSON.MGET a b $ | JSON.SET a $ 2 | GET a');
  expect(replies.map((reply) => reply.split(' ')[0])).toEqual(['$1\r\n1', ...Array(4).fill('-NOPERM')]);
});

it('publishes keyspace events for changes only', () => {
  const engine = new Engine({ config: { 'notify-keyspace-events': 'Kd' } });
  const listener = new EngineConnection(engine);
  run(listener, 'SUBSCRIBE __keyspace@0__:k');
  run(
    new EngineConnection(engine),
    'JSON.SET k $ [1] | JSON.SET k $ 2 NX | JSON.NUMINCRBY k $[0] 1 | JSON.DEL k $.none',
  );
  expect(listener.received.join('').match(/json\.\w+/g)).toEqual(['json.set', 'json.numincrby']);
});

it('a document counts towards maxmemory as it grows and shrinks', () => {
  const engine = new Engine();
  engine.call('JSON.SET', 'k', '$', '[]');
  const used = (): number => Number(/used_memory:(\d+)/.exec(String(engine.call('INFO', 'memory')))?.[1]);
  engine.call('CONFIG', 'SET', 'maxmemory', used() + 500_000);
  engine.call('JSON.ARRAPPEND', 'k', '$', JSON.stringify('x'.repeat(1_000_000)));
  expect(engine.call('MEMORY', 'USAGE', 'k')).toBeGreaterThan(1_000_000);
  expect(() => engine.call('JSON.SET', 'other', '$', '1')).toThrow(/^OOM/);
  engine.call('JSON.DEL', 'k', '$[0]');
  expect(engine.call('JSON.SET', 'other', '$', '1')).toBe('OK');
});

it('a document is independent of its copies, forks and dumps', () => {
  const engine = new Engine();
  engine.call('JSON.SET', 'k', '$', DOCUMENT);
  const fork = engine.fork();
  engine.call('COPY', 'k', 'copy');
  engine.call('RESTORE', 'restored', 0, engine.callBuffer('DUMP', 'k') as Buffer);
  engine.call('JSON.CLEAR', 'k', '$.a');
  expect(engine.call('JSON.MGET', 'copy', 'restored', '.')).toEqual([DOCUMENT, DOCUMENT]);
  expect(fork.call('JSON.GET', 'k')).toBe(DOCUMENT);
});

it.each<[string, Omit<OpenOptions, 'dir'>]>([
  ['a snapshot', { save: '' }],
  ['the AOF', { appendonly: true }],
  ['an AOF without an RDB preamble', { appendonly: true, config: { 'aof-use-rdb-preamble': 'no' } }],
])('a document survives a restart from %s', async (_title, options) => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ ...options, dir });
  engine.call('JSON.SET', 'k', '$', DOCUMENT);
  // Nested more deeply than a single argument may be.
  for (const path of ['$', `$${'[0]'.repeat(100)}`])
    engine.call('JSON.SET', 'deep', path, `${'['.repeat(100)}0${']'.repeat(100)}`);
  if (options.appendonly) engine.call('BGREWRITEAOF');
  engine.call('JSON.ARRAPPEND', 'k', '$.a', '2');
  if (!options.appendonly) await engine.save();
  const before = engine.call('JSON.MGET', 'k', 'deep', '$');
  await engine.close();
  const again = await Engine.open({ ...options, dir });
  expect(again.call('JSON.MGET', 'k', 'deep', '$')).toEqual(before);
  await again.close();
});

it('JSON writes are replicated', async () => {
  const { master, replica, world } = startPair();
  master.call('JSON.SET', 'k', '$', DOCUMENT);
  master.call('JSON.MERGE', 'k', '$', '{"a":null}');
  await world.advance(10);
  expect(replica.call('JSON.GET', 'k')).toBe('{"z":9223372036854775807}');
});

it('JSON.MSET and JSON.MGET reply CROSSSLOT on a cluster if their keys are in different hash slots', () => {
  const engine = new Engine({ clock: 'manual' });
  startSingleNodeCluster(engine.core, { port: 7000, savedConfig: undefined, saveConfig: () => {} });
  const ours = new EngineConnection(engine);
  run(ours, 'CLUSTER ADDSLOTSRANGE 0 16383');
  expect(run(ours, 'JSON.MSET {a}1 $ 1 {a}2 $ 2 | JSON.MSET a $ 1 b $ 2 | JSON.MGET a b $')).toEqual([
    '+OK',
    expect.stringContaining('CROSSSLOT'),
    expect.stringContaining('CROSSSLOT'),
  ]);
});

it('JSON commands work with the Upstash client', async () => {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  const { url } = await engine.listen({ http: { token: 'token' } });
  const redis = new Redis({ url, token: 'token' });
  await redis.json.set('k', '$', { visits: 1 });
  expect(await redis.json.numincrby('k', '$.visits', 2)).toEqual([3]);
  expect(await redis.json.get('k')).toEqual({ visits: 3 });
});
