/** Tests replicas that run in the same process as their master. */
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { infoOf, replicationOf, startEngines, startPair } from '../../../support/replication/engines.ts';
import { until } from '../../../support/until.ts';

describe('an in-process replica', () => {
  it("receives the master's data at once, and every later write", () => {
    const { nodes } = startEngines(2);
    const [master, replica] = nodes as [Engine, Engine];
    master.call('SET', 'before', '1');
    const f =
      "redis.register_function{function_name='f', callback=function() return 7 end, flags={'no-writes'}}";
    master.call('FUNCTION', 'LOAD', `#!lua name=lib\n${f}`);
    replica.call('SET', 'own', 'lost');
    replicationOf(replica).replicateFrom(master.core);
    master.call('RPUSH', 'list', 'a', 'b');
    master.call('SELECT', '3');
    master.eval("redis.call('SET', 'x', 1) redis.call('INCR', 'x')");
    expect(replica.call('GET', 'before')).toBe('1');
    expect(replica.call('EXISTS', 'own')).toBe(0);
    expect(replica.call('LRANGE', 'list', 0, -1)).toEqual(['a', 'b']);
    expect(replica.call('FCALL_RO', 'f', 0)).toBe(7);
    expect(replica.call('DEBUG', 'DIGEST')).toBe(master.call('DEBUG', 'DIGEST'));
  });

  it('rejects writes, including from scripts, until it is promoted', () => {
    const { replica } = startPair();
    const refusal = "READONLY You can't write against a read only replica.";
    expect(() => replica.call('SET', 'k', 'v')).toThrow(refusal);
    expect(() => replica.eval("return redis.call('SET', 'k', 'v')")).toThrow(refusal);
    replicationOf(replica).promote();
    expect(replica.call('SET', 'k', 'v')).toBe('OK');
  });

  it('counts replicated commands that fail, and shuts down with propagation-error-behavior panic-on-replicas', async () => {
    const { master, replica } = startPair();
    const readOnly = (value: string): unknown => replica.call('CONFIG', 'SET', 'replica-read-only', value);
    replica.call('CONFIG', 'SET', 'skip-unsupported-data', 'yes');
    readOnly('no');
    replica.call('SET', 'k', 'text');
    readOnly('yes');
    master.call('LPUSH', 'k', 'element');
    expect(replica.call('INFO', 'stats')).toContain('unexpected_error_replies:1');
    expect(replica.core.isClosed).toBe(false);
    replica.call('CONFIG', 'SET', 'propagation-error-behavior', 'panic-on-replicas');
    master.call('LPUSH', 'k', 'element');
    replica.call('PING');
    await until('the replica to end', () => replica.core.isClosed);
    expect(master.call('LLEN', 'k')).toBe(2);
  });

  it('stays down if a queued write fails while it reconnects', () => {
    const { master, replica, link } = startPair();
    replica.call('CONFIG', 'SET', 'replica-read-only', 'no');
    replica.call('SET', 'k', 'text');
    master.call('LPUSH', 'k', 'element');
    link.cut();
    link.heal();
    expect(infoOf(replica)).toMatchObject({
      master_link_status: 'down',
      replica_error: expect.stringContaining('WRONGTYPE'),
    });
  });

  it('evicts keys only with replica-ignore-maxmemory no', () => {
    const { master, replica } = startPair();
    master.call('SET', 'k', 'x'.repeat(1000));
    replica.call('CONFIG', 'SET', 'maxmemory', 1, 'maxmemory-policy', 'allkeys-lru');
    expect(replica.call('EXISTS', 'k')).toBe(1);
    replica.call('CONFIG', 'SET', 'replica-ignore-maxmemory', 'no');
    expect(replica.call('EXISTS', 'k')).toBe(0);
    expect(master.call('EXISTS', 'k')).toBe(1);
  });

  it('expires keys that its own clients gave a TTL, if it is writable', () => {
    const { world, master, replica } = startPair();
    master.call('SET', 'of-master', '1', 'EX', 10);
    replica.call('CONFIG', 'SET', 'replica-read-only', 'no');
    replica.call('SET', 'own', '1', 'EX', 10);
    replica.call('SET', 'kept', '1', 'EX', 10);
    expect(replica.call('INFO', 'stats')).toContain('slave_expires_tracked_keys:2\r\n');
    replica.call('PERSIST', 'kept');
    world.advance(11_000);
    replica.call('PING');
    world.advance(200);
    expect(replica.call('KEYS', '*')).toEqual(['kept']);
    expect(replica.core.keyspace.databases[0]?.volatileSize).toBe(0);
    expect(replica.call('INFO', 'stats')).toContain('slave_expires_tracked_keys:0\r\n');
  });

  it("lets its own clients delete and overwrite the master's expired keys, if it is writable", () => {
    const { world, master, replica } = startPair();
    master.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    for (const key of ['deleted', 'counted']) master.call('SET', key, 5, 'EX', 10);
    replica.call('CONFIG', 'SET', 'replica-read-only', 'no');
    world.advance(11_000);
    expect([replica.call('GET', 'deleted'), replica.call('DBSIZE')]).toEqual([null, 2]);
    expect([replica.call('DEL', 'deleted'), replica.call('INCR', 'counted')]).toEqual([1, 1]);
    expect([replica.call('TTL', 'counted'), replica.call('DBSIZE')]).toEqual([-1, 1]);
  });

  it('aborts EXEC with MASTERDOWN after losing its master, with replica-serve-stale-data no', () => {
    const { replica, link } = startPair();
    replica.call('CONFIG', 'SET', 'replica-serve-stale-data', 'no');
    const client = new EngineConnection(replica);
    client.call(['MULTI']);
    expect(client.call(['GET', 'k'])).toBe('+QUEUED\r\n');
    link.cut();
    expect(client.call(['EXEC'])).toMatch(/^-EXECABORT Transaction discarded because of: MASTERDOWN /);
  });

  it('applies a command sent by DEBUG REPLICATE, which the master does not run', () => {
    const { master, replica } = startPair();
    master.call('DEBUG', 'REPLICATE', 'SET', 'k', 'v');
    expect([master.call('GET', 'k'), replica.call('GET', 'k')]).toEqual([null, 'v']);
  });

  it("delays writes by the link's lag, and loses in-flight writes when the link is cut", () => {
    const { world, master, replica, link } = startPair();
    link.setLag(200);
    master.call('SET', 'k', '1');
    expect(replica.call('GET', 'k')).toBeNull();
    world.advance(200);
    expect(replica.call('GET', 'k')).toBe('1');
    master.call('SET', 'k', '2');
    link.cut();
    world.advance(1000);
    expect(replica.call('GET', 'k')).toBe('1');
    expect(infoOf(replica)).toMatchObject({
      master_link_status: 'down',
      master_link_down_since_seconds: '1',
    });
    link.heal();
    expect(replica.call('GET', 'k')).toBe('1');
    world.advance(200);
    expect(replica.call('GET', 'k')).toBe('2');
  });

  it('keeps the same lag when the wall clock jumps', () => {
    const { world, master, replica, link } = startPair();
    const wallMs = world.nowMs();
    link.setLag(200);
    master.call('SET', 'k', '1');
    world.nowMs = () => wallMs + 3_600_000;
    expect(replica.call('GET', 'k')).toBeNull();
    world.nowMs = () => wallMs - 3_600_000;
    world.advance(200);
    expect(replica.call('GET', 'k')).toBe('1');
  });

  it('calls its onPromoted callback with its former master only once, even if it is promoted twice', () => {
    const { master, replica } = startPair();
    const promoted: unknown[] = [];
    replicationOf(replica).onPromoted = (before) => promoted.push(before);
    replicationOf(replica).promote();
    replicationOf(replica).promote();
    expect(promoted).toEqual([master.core]);
  });

  it('applies each write exactly once if its link is cut and restored before any client has read from it', () => {
    const { master, replica, link } = startPair();
    for (let i = 0; i < 3; i++) master.call('INCR', 'n');
    link.cut();
    master.call('INCR', 'n');
    link.heal();
    expect(replica.call('GET', 'n')).toBe('4');
  });

  it("does a full resync after restore() replaces the master's data", () => {
    const { master, replica } = startPair();
    master.call('SET', 'k', 'old');
    const snapshot = master.snapshot();
    master.call('SET', 'k', 'new');
    expect(replica.call('GET', 'k')).toBe('new');
    master.restore(snapshot);
    expect(replica.call('GET', 'k')).toBe('old');
    master.call('APPEND', 'k', 'er');
    expect(replica.call('GET', 'k')).toBe('older');
  });

  it('includes pending replicated writes in fork() and snapshot()', () => {
    const { master, replica } = startPair();
    master.call('SET', 'k', 'v');
    expect(replica.fork().call('GET', 'k')).toBe('v');
    master.call('SET', 'k', 'w');
    const snapshot = replica.snapshot();
    const other = replica.fork();
    other.restore(snapshot);
    expect(other.call('GET', 'k')).toBe('w');
  });

  it('resyncs partially while the backlog covers the gap, and fully otherwise', () => {
    const { master, replica, link } = startPair();
    const lines: string[] = [];
    replica.on('log', ({ message }) => lines.push(message));
    link.cut();
    master.call('SET', 'k', 'v');
    link.heal();
    expect(replica.call('GET', 'k')).toBe('v');
    link.cut();
    master.call('SET', 'large', 'x'.repeat(2 ** 20));
    link.heal();
    expect(replica.call('STRLEN', 'large')).toBe(2 ** 20);
    expect(lines.filter((line) => line.includes('Finished with success'))).toEqual([
      expect.stringMatching(/got \d+ bytes/),
      expect.stringMatching(/got all data/),
    ]);
  });

  it('discards its most recent writes when promoted with loseLastMs, and other nodes can then replicate from it', () => {
    const { world, nodes } = startEngines(3);
    const [master, first, second] = nodes as [Engine, Engine, Engine];
    replicationOf(first).replicateFrom(master.core);
    replicationOf(second).replicateFrom(master.core);
    master.call('SET', 'k', 'old');
    world.advance(100);
    master.call('SET', 'k', 'new');
    world.advance(30);
    expect(replicationOf(first).promote({ loseLastMs: 50 })).toBe(1);
    expect(first.call('GET', 'k')).toBe('old');
    replicationOf(second).replicateFrom(first.core);
    expect(infoOf(second).master_replid).toBe(infoOf(first).master_replid);
    first.call('SET', 'k', 'newest');
    replicationOf(master).replicateFrom(first.core);
    for (const node of nodes) expect(node.call('GET', 'k')).toBe('newest');
    expect(new Set(nodes.map((node) => infoOf(node).master_repl_offset)).size).toBe(1);
  });

  it('forwards the replication stream to its own replicas', () => {
    const { nodes } = startEngines(3);
    const [master, middle, last] = nodes as [Engine, Engine, Engine];
    replicationOf(middle).replicateFrom(master.core);
    replicationOf(last).replicateFrom(middle.core);
    master.call('SET', 'k', 'v');
    expect(last.call('GET', 'k')).toBe('v');
    expect(infoOf(last).master_repl_offset).toBe(infoOf(master).master_repl_offset);
  });

  it('keeps its master link down in a replication cycle until one node is promoted, and cannot replicate itself', () => {
    const { nodes } = startEngines(3);
    const [first, second, third] = nodes as [Engine, Engine, Engine];
    replicationOf(second).replicateFrom(first.core);
    replicationOf(third).replicateFrom(second.core);
    first.call('SET', 'k', 'v');
    const link = replicationOf(first).replicateFrom(third.core);
    expect(infoOf(first)).toMatchObject({ role: 'slave', master_link_status: 'down' });
    for (const node of nodes) expect(node.call('GET', 'k')).toBe('v');
    replicationOf(third).promote();
    link.heal();
    third.call('SET', 'k', 'newest');
    expect(first.call('GET', 'k')).toBe('newest');
    expect(() => replicationOf(third).replicateFrom(third.core)).toThrow(
      'an engine cannot be a replica of itself',
    );
  });
});

describe('ROLE and INFO', () => {
  it('report the role and address of both master and replica', async () => {
    const { master, replica } = startPair();
    const { port } = await master.listen();
    const server = await replica.listen();
    replicationOf(replica).replicateFrom(master.core);
    master.call('SET', 'k', 'v');
    const offset = Number(infoOf(master).master_repl_offset);
    expect(offset).toBeGreaterThan(0);
    expect(replica.call('ROLE')).toEqual(['slave', '127.0.0.1', port, 'connected', offset]);
    expect(master.call('ROLE')).toEqual(['master', offset, [['127.0.0.1', `${server.port}`, `${offset}`]]]);
    expect(infoOf(master).slave0).toBe(
      `ip=127.0.0.1,port=${server.port},state=online,offset=${offset},lag=0`,
    );
    expect(infoOf(replica)).toMatchObject({
      role: 'slave',
      master_link_status: 'up',
      master_port: `${port}`,
    });
  });
});

it('report no lag for a replica that is still loading its snapshot', async () => {
  const master = new Engine();
  const { port } = await master.listen();
  const replica = connect(port, '127.0.0.1');
  replica.write('REPLCONF capa eof\r\nPSYNC ? -1\r\n');
  await until('the snapshot', () => infoOf(master).slave0?.includes('state=send_bulk') === true);
  expect(infoOf(master).slave0).toMatch(/,lag=0$/);
  replica.destroy();
  await master.close();
});

describe('WAIT', () => {
  it("counts the replicas that have received the connection's writes", async () => {
    const { world, master, link } = startPair();
    const { core } = master;
    const answers: unknown[] = [];
    const session = core.clients.open({
      push: () => {},
      answer: (reply) => answers.push(reply),
      close: () => {},
      describe: () => ({ addr: '', laddr: '', fd: -1, inputBytes: 0, outputBytes: 0 }),
    });
    const call = (...argv: string[]): unknown =>
      core.executor.execute(session, core.commands.find(argv[0]!), argv as never);
    call('SET', 'k', 'v');
    expect(call('WAIT', '1', '0')).toBe(1);
    link.setLag(100);
    call('SET', 'k', 'w');
    expect(call('WAIT', '1', '0')).toBeUndefined();
    world.advance(99);
    expect(answers).toEqual([]);
    world.advance(1);
    expect(answers).toEqual([1]);
    call('SET', 'k', 'x');
    expect(call('WAIT', '1', '50')).toBeUndefined();
    world.advance(50);
    expect(answers).toEqual([1, 0]);
  });
});

describe('min-replicas-to-write', () => {
  it('rejects writes when there are too few replicas', () => {
    const { master, link } = startPair();
    master.call('CONFIG', 'SET', 'min-replicas-to-write', '1');
    expect(master.call('SET', 'k', 'v')).toBe('OK');
    link.cut();
    expect(() => master.call('SET', 'k', 'v')).toThrow('NOREPLICAS Not enough good replicas to write.');
    expect(master.call('GET', 'k')).toBe('v');
  });
});
