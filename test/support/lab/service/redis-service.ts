/**
 * One instance of a service run: an address behind which server processes replace each other. Unlike the lab's Server, it
 * tells a restart from a promotion, and can keep an old master running for the connections that it already has.
 */
import type { Engine } from '../../../../src/engine/engine.ts';
import type { EnginePool } from '../../../../src/lab/instance/engine-pool.ts';
import { Link } from '../../../../src/lab/network/link.ts';
import type { Machine } from '../../../../src/lab/world/machine.ts';
import type { Timeline } from '../../../../src/lab/world/timeline.ts';
import type { DataLoss } from './plan.ts';

/** The commands that recreate the data. */
type Snapshot = readonly (readonly (string | number)[])[];

const US_PER_MS = 1_000;
const NETWORK = { leastUs: 200, mostUs: 2_000, lossShare: 0, jitterShare: 1 };

export class RedisService {
  readonly machine: Machine;
  readonly #pool: EnginePool;
  readonly #links: Link[] = [];
  /** Undefined while the server is down. */
  #master: Engine | undefined;
  /** The links whose connections still lead to a replaced master. */
  readonly #staying = new Map<Link, Engine>();
  readonly #engines: Engine[] = [];

  constructor(machine: Machine, pool: EnginePool) {
    this.machine = machine;
    this.#pool = pool;
    this.#master = this.#keep(pool.take(machine));
  }

  linkTo(client: Machine, tools: ConstructorParameters<typeof Link>[2]): Link {
    const staying = this.#staying;
    const link = new (class extends Link {
      /** The next connection leads to the current master. */
      override cut(): void {
        staying.delete(this);
        super.cut();
      }
    })({ client, instance: this.machine }, NETWORK, tools);
    this.#links.push(link);
    return link;
  }

  /** The process that a link leads to. @throws Error while the server is down */
  engineOf(link: Link): Engine {
    const engine = this.#staying.get(link) ?? this.#master;
    if (engine === undefined) throw new Error('ECONNREFUSED');
    return engine;
  }

  isOnOldMaster(link: Link): boolean {
    return this.#staying.has(link);
  }

  plan(timeline: Timeline, { kind, atMs, ageMs, forMs }: DataLoss): void {
    let snapshot: Snapshot = [];
    const at = (ms: number, action: () => void) => timeline.planExternal(ms * US_PER_MS, action);
    const save = () => {
      if (kind !== 'empty' && this.#master !== undefined) snapshot = snapshotOf(this.#master);
    };
    if (ageMs > 0) at(atMs - ageMs, save);
    at(atMs, () => {
      const old = this.#master as Engine;
      // A snapshot can't be taken while the server is down.
      if (ageMs === 0 || snapshot.length === 0) save();
      if (kind === 'snapshot' || kind === 'slow-start' || kind === 'empty') {
        const start = () => this.#keep(this.#pool.take(this.machine));
        const started = kind === 'slow-start' ? start() : undefined;
        this.#master = undefined;
        this.#stop(old, this.#links);
        at(atMs + forMs, () => this.#serve(started ?? start(), snapshot));
      } else if (kind === 'failback') {
        // The same process is the master again, after it has been a replica of one that lacked its last writes.
        for (const link of this.#links) link.drop();
        const interim = this.#promoteReplica(old);
        old.core.replication.get()?.follow(interim.core);
        interim.call('PUBLISH', 'heartbeat', '');
        old.core.replication.get()?.promote({ loseLastMs: 0 });
        this.#serve(old, snapshot);
      } else {
        this.#serve(this.#promoteReplica(old), snapshot);
        for (const link of this.#links) this.#staying.set(link, old);
        at(atMs + forMs, () => this.#stop(old, [...this.#staying.keys()]));
      }
    });
  }

  close(): void {
    for (const engine of this.#engines) this.#pool.giveBack(engine);
  }

  #promoteReplica(master: Engine): Engine {
    const replica = this.#keep(this.#pool.follow(master, this.machine));
    // A replica that has received nothing looks like a restarted master.
    master.call('PUBLISH', 'heartbeat', '');
    this.#pool.promote(replica, 0);
    return replica;
  }

  #serve(engine: Engine, snapshot: Snapshot): void {
    engine.call('FLUSHALL');
    for (const [name, ...words] of snapshot) engine.call(String(name), ...words);
    this.#master = engine;
  }

  #stop(engine: Engine, links: readonly Link[]): void {
    this.#pool.stop(engine);
    this.#staying.clear();
    for (const link of links) link.drop();
  }

  #keep(engine: Engine): Engine {
    this.#engines.push(engine);
    return engine;
  }
}

function snapshotOf(engine: Engine): Snapshot {
  return (engine.call('KEYS', '*') as string[]).sort().flatMap((key) => {
    const untilMs = engine.call('PEXPIRETIME', key) as number;
    return [writeOf(engine, key), ...(untilMs < 0 ? [] : [['PEXPIREAT', key, untilMs]])];
  });
}

function writeOf(engine: Engine, key: string): Snapshot[number] {
  const type = engine.call('TYPE', key);
  if (type === 'string') return ['SET', key, engine.call('GET', key) as string];
  if (type === 'hash') return ['HSET', key, ...Object.entries(engine.call('HGETALL', key) as object).flat()];
  const members = engine.call('ZRANGE', key, 0, -1, 'WITHSCORES') as [string, number][];
  return ['ZADD', key, ...members.flatMap(([member, score]) => [score, member])];
}
