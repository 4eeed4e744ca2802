/** Jobs in real processes that are killed, on real servers, beside processes of the last release. */
import { fork } from 'node:child_process';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster, Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { Redlock, type RunOnceOptions } from '../../../../src/redlock.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { sampleCases } from '../../../support/effort.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../../support/redis/redis-cluster.ts';
import { type RedisProcess, startServers } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';
import { LAST_RELEASE_URL } from '../released/index.ts';

const CURRENT_URL = pathToFileURL(join(dirname((await buildCommandLine()).path), 'redlock.js')).href;
const HOUR = { periodMs: 3_600_000 };
/** The short TTL is how long a takeover waits. */
const KILLABLE = { ...HOUR, ttlMs: 3_000 };
const [RAN, SKIPPED] = [{ ran: true }, { ran: false }];

interface Setup {
  readonly servers: readonly RedisProcess[];
  readonly cluster?: RedisCluster;
}

const SETUPS: Readonly<Record<string, () => Promise<Setup>>> = {
  'one server': async () => ({ servers: await startServers(1) }),
  'a quorum': async () => ({ servers: await startServers(3) }),
  'a cluster': () => startCluster().then((cluster) => ({ servers: cluster.servers, cluster })),
};

/** Each kill costs a TTL. */
const KILLING_SETUPS = sampleCases(Object.keys(SETUPS), 1);

class Pod {
  readonly #child;
  readonly #messages: { readonly kind: string; readonly result?: object }[] = [];

  constructor({ servers, cluster }: Setup, moduleUrl: string, onStart: (pod: Pod) => void) {
    const plan = { moduleUrl, ports: servers.map(({ port }) => port), isCluster: cluster !== undefined };
    this.#child = fork(new URL('pod.mjs', import.meta.url), [JSON.stringify(plan)], {
      execArgv: ['--no-warnings'],
    });
    this.#child.on('message', (message: { kind: string }) =>
      message.kind === 'started' ? onStart(this) : this.#messages.push(message),
    );
    onTestFinished(() => this.kill());
  }

  get label(): string {
    return String(this.#child.pid);
  }

  /** Resolves to the result of the oldest call that hasn't been asked for. The first message only says that the pod is ready. */
  async next(): Promise<object | undefined> {
    await until(`a message from process ${this.label}`, () => this.#messages.length > 0);
    return this.#messages.shift()?.result;
  }

  call(name: string, options: RunOnceOptions): this {
    this.#child.send({ kind: 'call', name, options });
    return this;
  }

  endAttempt(kind: 'return' | 'throw'): this {
    this.#child.send({ kind });
    return this;
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }
}

function connect({ servers, cluster }: Setup): Redlock {
  const clients = cluster
    ? [new Cluster([...cluster.nodes])]
    : servers.map(({ port }) => new Redis(port, '127.0.0.1'));
  const locks = new Redlock(clients, { quarantineNewServers: false });
  onTestFinished(() => locks.close().then(() => void clients.map((client) => client.disconnect())));
  return locks;
}

async function startService(setup: Setup, podCount: number) {
  /** The pod of each attempt so far. */
  const starts: Pod[] = [];
  const start = (url: string) => new Pod(setup, url, (pod) => starts.push(pod));
  const [old, pods] = [start(LAST_RELEASE_URL), Array.from({ length: podCount }, () => start(CURRENT_URL))];
  await Promise.all([old, ...pods].map((pod) => pod.next()));
  const waitForAttempt = (count: number) =>
    until(`attempt ${count}`, () => starts.length >= count).then(() => starts[count - 1]!);
  return { old, pods, starts, waitForAttempt, locks: connect(setup) };
}

describe.runIf(clusterAvailable).each(Object.entries(SETUPS))('on %s', (setupName, start) => {
  let setup: Setup;
  beforeAll(async () => {
    setup = await start();
  });
  afterAll(() => Promise.all(setup.servers.map((server) => server.stop())));

  if (KILLING_SETUPS.includes(setupName))
    it('a run that is killed, and then throws, is finished by exactly one process', async () => {
      const { old, pods, starts, waitForAttempt, locks } = await startService(setup, 3);
      for (const pod of pods) pod.call('bill', { ...KILLABLE, periodMs: 20_000, retries: 3 });
      const killed = await waitForAttempt(1);
      expect(await locks.lastRun('bill')).toMatchObject({ outcome: 'running', label: killed.label });
      killed.kill();
      expect(await old.call('bill', { periodMs: 20_000 }).next()).toEqual(SKIPPED);
      (await waitForAttempt(2)).endAttempt('throw');
      const last = (await waitForAttempt(3)).endAttempt('return');
      const survivors = pods.filter((pod) => pod !== killed);
      expect(await Promise.all(survivors.map((pod) => pod.next()))).toEqual(
        survivors.map((pod) => (pod === last ? RAN : SKIPPED)),
      );
      expect(await locks.lastRun('bill')).toMatchObject({
        outcome: 'succeeded',
        attempt: 3,
        label: last.label,
      });
      expect(starts).toHaveLength(3);
    });

  it('each version honours the schedule that the other has stored', async () => {
    const { old, pods, waitForAttempt, locks } = await startService(setup, 1);
    const pod = pods[0]!;
    old.call('by old', HOUR);
    expect(await (await waitForAttempt(1)).endAttempt('return').next()).toEqual(RAN);
    expect(await pod.call('by old', { ...HOUR, retries: 3 }).next()).toEqual(SKIPPED);
    expect(await locks.lastRun('by old')).toMatchObject({ outcome: 'succeeded' });
    pod.call('by new', HOUR);
    expect(await (await waitForAttempt(2)).endAttempt('return').next()).toEqual(RAN);
    expect(await old.call('by new', HOUR).next()).toEqual(SKIPPED);
  });

  if (KILLING_SETUPS.includes(setupName))
    it('a killed run is only repeated if it has retries, also by a process that was not waiting', async () => {
      const { pods, starts, waitForAttempt, locks } = await startService(setup, 3);
      const [once, retried, later] = pods as [Pod, Pod, Pod];
      once.call('once', KILLABLE);
      retried.call('retried', { ...KILLABLE, retries: 1 });
      await waitForAttempt(2);
      for (const pod of starts) pod.kill();
      for (const name of ['once', 'retried'])
        await until('the lock to expire', async () => (await locks.lastRun(name))?.outcome === 'abandoned');
      expect(await later.call('once', { ...HOUR, retries: 1 }).next()).toEqual(SKIPPED);
      later.call('retried', { ...HOUR, retries: 1, when: 'unfinished' });
      expect(await (await waitForAttempt(3)).endAttempt('return').next()).toEqual(RAN);
    });

  if (setupName === 'one server')
    it('a job is not repeated after Redis has evicted every key with a TTL', async () => {
      const [server, locks] = [setup.servers[0]!, connect(setup)];
      expect(await locks.runOnce('cached', HOUR, () => {})).toMatchObject(RAN);
      await server.call('SET', 'page', '', 'EX', '3600');
      await server.call('CONFIG', 'SET', 'maxmemory-policy', 'volatile-lru', 'maxmemory', '1');
      await until('the eviction', async () => /expires=0/.test(await server.call('INFO', 'keyspace')));
      await server.call('CONFIG', 'SET', 'maxmemory', '0');
      expect(await locks.runOnce('cached', HOUR, () => {})).toEqual(SKIPPED);
    });

  if (setupName === 'a cluster')
    it.each(['due', 'run'])(
      "a success is recorded while only the job's %s key has migrated",
      async (kind) => {
        const [name, locks, cluster] = [`moved-${kind}`, connect(setup), setup.cluster!];
        const slot = slotOf(name);
        const [source, target] = [
          await cluster.masterOf(slot),
          await cluster.masterOf((slot + 8_192) % 16_384),
        ];
        const idOf = async (server: RedisProcess) => (await server.call('CLUSTER', 'MYID')).split('\r\n')[1]!;
        const migrate = (keys: readonly string[]) =>
          source.call('MIGRATE', '127.0.0.1', String(target.port), '', '0', '5000', 'KEYS', ...keys);
        const job = async () => {
          await target.call('CLUSTER', 'SETSLOT', String(slot), 'IMPORTING', await idOf(source));
          await source.call('CLUSTER', 'SETSLOT', String(slot), 'MIGRATING', await idOf(target));
          return migrate([`lock:${kind}:{${name}}`]);
        };
        expect(await locks.runOnce(name, { ...HOUR, retries: 1 }, job)).toEqual({
          ran: true,
          value: '+OK\r\n',
        });
        await migrate((await source.keys('*')).filter((key) => slotOf(key) === slot));
        for (const server of [target, source])
          await server.call('CLUSTER', 'SETSLOT', String(slot), 'NODE', await idOf(target));
        expect(await locks.lastRun(name)).toMatchObject({ outcome: 'succeeded', attempt: 1 });
      },
    );
});
