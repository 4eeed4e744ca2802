/**
 * A seeded random walk over replication. Each step is a random event, such as a failover or a crash, between random
 * writes. Every few steps, the walk heals all faults and waits for a quiet point, at which every replica must have the
 * data of the master at the top of its chain.
 *
 * A slow machine can't cause a divergence, because data is only compared while all offsets are equal and unchanged.
 */
import { setImmediate } from 'node:timers/promises';
import { RELAY, type Request } from '../../persistence/propagation/requests.ts';
import { type Info, readInfo, type WalkNode, withClient } from './client.ts';
import type { Clock } from './clock.ts';
import {
  DATABASES,
  type Dataset,
  filterDataset,
  findDifference,
  type ItemFilter,
  readDataset,
} from './dataset.ts';
import type { Dice, WeightedTable } from './dice.ts';
import { Workload, type WorkloadOptions, type WriteScope } from './workload.ts';

export type Step = (walk: Walk) => Promise<unknown>;

/** Some servers, and the events that can happen to them. */
export interface Topology {
  readonly clock: Clock;
  readonly nodes: readonly WalkNode[];
  readonly steps: WeightedTable<Step>;
  /** Steps that start from a quiet point, and check that they lose no data. */
  readonly losslessSteps: WeightedTable<Step>;
  /** Returns the servers that accept writes. In a cluster, each comes with the hash tag of one of its slots. */
  listMasters(): readonly { readonly node: WalkNode; readonly tag?: string }[];
  /** Describes who replicates whom. */
  describe(): string;
  /** Ends all faults. */
  heal(): Promise<void>;
  close(): Promise<void>;
}

export interface Tally {
  steps: number;
  /** The requests that didn't fail. */
  requests: number;
  comparisons: number;
}

const MAX_STEPS_PER_ROUND = 8;
const WRITES_PER_BURST = 10;
const SHOWN_STEPS = 14;
const SHOWN_INFO_FIELDS = [
  'role',
  'master_port',
  'master_link_status',
  'master_replid',
  'master_repl_offset',
];
const SHOWN_REQUESTS = 14;
const MAX_SHOWN_REQUEST_LENGTH = 200;

export class Walk {
  readonly dice: Dice;
  readonly clock: Clock;
  readonly tally: Tally = { steps: 0, requests: 0, comparisons: 0 };
  readonly #topology: Topology;
  readonly #workload: Workload;
  readonly #steps: string[] = [];
  readonly #requests: { readonly step: number; readonly db: string; readonly request: Request }[] = [];
  #lastInfos: ReadonlyMap<WalkNode, Info> = new Map();
  #scope = { db: '0', selects: false };

  constructor(topology: Topology, dice: Dice, options: WorkloadOptions) {
    this.dice = dice;
    this.clock = topology.clock;
    this.#topology = topology;
    this.#workload = new Workload(dice, options);
  }

  /** @throws Error that describes the failure and the steps before it */
  async run(stepCount: number): Promise<void> {
    try {
      await this.#compareAtQuietPoint();
      while (this.tally.steps < stepCount) await this.#runRound();
    } catch (error) {
      const steps = this.#steps.slice(-SHOWN_STEPS).join('\n  ');
      const states = [...this.#lastInfos]
        .map(
          ([{ name, ports }, info]) =>
            `${name} on ${ports}: ${SHOWN_INFO_FIELDS.flatMap((field) => info[field] ?? []).join(' ')}`,
        )
        .join('\n  ');
      throw new Error(
        `${(error as Error).message}\nThe last steps:\n  ${steps}\nThe last INFO:\n  ${states}`,
        { cause: error },
      );
    }
  }

  /** Adds a detail to the description of the current step. */
  note(detail: string): void {
    this.#steps.push(`${this.#steps.pop()}, ${detail}`);
  }

  /** Makes the writes until the next quiet point stay in another database. */
  switchDatabase(): void {
    this.#scope = { db: this.dice.pick(DATABASES.filter((db) => db !== this.#scope.db)), selects: false };
  }

  /** Sends random writes to every master. */
  write(count = WRITES_PER_BURST): Promise<void> {
    return this.#send((scope) => Array.from({ length: count }, () => this.#workload.next(scope)));
  }

  /** Writes keys and hash fields that expire soon. */
  writeExpiring(): Promise<void> {
    return this.#send((scope) => [this.#workload.nextExpiring(scope)]);
  }

  /** Sends a transaction to every master. */
  writeTransaction(...lines: string[]): Promise<void> {
    return this.#send(() => [['MULTI', ...lines, 'EXEC'].map((line) => line.split(' '))]);
  }

  /** Checks that `action` loses no data. It returns the server that should have the data of `node` afterwards. */
  async expectNoLoss(
    node: WalkNode,
    action: () => Promise<WalkNode>,
    keeps: ItemFilter = () => true,
  ): Promise<void> {
    const before = await readDataset(node);
    const successor = await action();
    const after = await readDataset(successor);
    // A key that is moved in its last millisecond gets one more.
    const nowMs = this.clock.nowMs() + 1;
    const isCompared: ItemFilter = (item, name) =>
      item.kind !== 'size' && item.expiresAtMs > nowMs && keeps(item, name);
    this.#expectEqual(
      filterDataset(before, isCompared),
      filterDataset(after, isCompared),
      `${successor.name} lacks the data that ${node.name} had`,
    );
  }

  async #runRound(): Promise<void> {
    const { dice } = this;
    const { steps, losslessSteps } = this.#topology;
    this.#scope = { db: dice.chance(0.3) ? dice.pick(DATABASES) : this.#scope.db, selects: dice.chance(0.4) };
    if (dice.chance(0.5)) await this.#runStep(losslessSteps);
    const block: Step = () => this.#serveBlockedClients();
    for (let left = 1 + dice.below(MAX_STEPS_PER_ROUND); left > 0; left--) {
      if (dice.chance(0.7)) await this.write();
      await this.#runStep({ ...steps, block: [2, block] });
    }
    await this.#compareAtQuietPoint();
  }

  async #runStep(table: WeightedTable<Step>): Promise<void> {
    const [name, step] = this.dice.pickWeighted(table);
    this.#steps.push(`${++this.tally.steps}. [${this.#topology.describe()}] ${name}`);
    await step(this);
    await this.write();
  }

  async #send(generate: (scope: WriteScope) => readonly (readonly Request[])[]): Promise<void> {
    for (const { node, tag } of this.#topology.listMasters()) {
      const scope = this.#scopeFor(tag);
      const units = generate(scope);
      // Writes that are spread over many turns of the event loop arrive in the middle of handshakes and snapshots.
      const batches = this.dice.chance(0.5) ? units : [units.flat()];
      await withClient(node, async (client) => {
        await client.send([['SELECT', scope.db]]);
        for (const batch of batches) {
          for (const request of batch) this.#requests.push({ step: this.tally.steps, db: scope.db, request });
          this.tally.requests += (await client.send(batch)).filter((reply) => /^[^-]/.test(reply)).length;
          await setImmediate();
        }
      });
    }
  }

  async #serveBlockedClients(): Promise<void> {
    for (const { node, tag } of this.#topology.listMasters()) {
      const scope = this.#scopeFor(tag);
      const { request, wakeUp } = this.#workload.nextBlocking(scope);
      const waiter = await node.connect();
      await waiter.send([['SELECT', scope.db]]);
      const answered = waiter.send([request]);
      await this.write();
      await this.#send((other) => (other.tag === scope.tag ? [[wakeUp]] : []));
      waiter.close();
      await answered;
    }
  }

  #scopeFor(tag: string | undefined): WriteScope {
    return tag === undefined ? { ...this.#scope, tag: '' } : { db: '0', selects: false, tag };
  }

  async #compareAtQuietPoint(): Promise<void> {
    await this.#topology.heal();
    this.#steps.push('quiet point');
    await this.#waitForSync(async () => true);
    // Writes after a sync show whether it has left the replica in the right state.
    await this.write();
    await this.#waitForSync((chains) => this.#compareIfUnchanged(chains));
  }

  async #waitForSync(isDone: (chains: readonly Chain[]) => Promise<boolean>): Promise<void> {
    await this.clock.waitFor('all replicas to catch up', async () => {
      const chains = await this.#findChainsInSync();
      return chains !== undefined && isDone(chains);
    });
  }

  /** Groups the replicas by the master at the top of their chain. Returns undefined unless all have its offset. */
  async #findChainsInSync(): Promise<readonly Chain[] | undefined> {
    const { nodes } = this.#topology;
    const infos = new Map<WalkNode, Info>();
    for (const node of nodes) infos.set(node, await readInfo(node));
    this.#lastInfos = infos;
    for (const [{ name }, { replica_error }] of infos)
      if (replica_error !== undefined) throw new Error(`${name} has stopped replicating: ${replica_error}`);
    const chains = [...infos]
      .filter(([, { role }]) => role === 'master')
      .map(([master, info]) => ({ master, info, replicas: [] as WalkNode[] }));
    for (const [node, info] of infos) {
      if (info.role === 'master') continue;
      const top = findTopMaster(node, infos);
      const chain = chains.find(({ master }) => master === top);
      if (chain === undefined || info.master_link_status !== 'up' || !isSamePosition(info, chain.info))
        return undefined;
      chain.replicas.push(node);
    }
    return chains;
  }

  /**
   * Returns false if something has expired meanwhile, so that the comparison must be repeated. A replica hides an expired
   * key before its master deletes it, so the master is read again if any time has passed.
   */
  async #compareIfUnchanged(chains: readonly Chain[]): Promise<boolean> {
    for (const { master, info, replicas } of chains.filter((chain) => chain.replicas.length > 0)) {
      const readAtMs = this.clock.nowMs();
      const expected = await readDataset(master);
      const copies = await Promise.all(replicas.map(readDataset));
      const latest = this.clock.nowMs() === readAtMs ? expected : await readDataset(master);
      if (findDifference(expected, latest) !== undefined || !isSamePosition(info, await readInfo(master)))
        return false;
      for (const [at, { name }] of replicas.entries())
        this.#expectEqual(
          expected,
          copies[at]!,
          `${name} says that its link is up, but differs from ${master.name}`,
        );
    }
    return true;
  }

  #expectEqual(expected: Dataset, actual: Dataset, problem: string): void {
    this.tally.comparisons++;
    const difference = findDifference(expected, actual);
    if (difference === undefined) return;
    const [key = ''] = difference.name.split(' ');
    const lines = this.#requests
      .filter(({ request }) => request.includes(key))
      .slice(-SHOWN_REQUESTS)
      .map(({ step, db, request }) => `\n  step ${step}, database ${db}: ${formatRequest(request)}`);
    throw new Error(
      `${problem}. ${difference.description}\nThe last requests for that key:${lines.join('')}`,
    );
  }
}

interface Chain {
  readonly master: WalkNode;
  readonly info: Info;
  readonly replicas: readonly WalkNode[];
}

/** Returns undefined if the chain ends at an unknown server, or forms a cycle. */
function findTopMaster(replica: WalkNode, infos: ReadonlyMap<WalkNode, Info>): WalkNode | undefined {
  let node: WalkNode | undefined = replica;
  for (let hops = 0; node !== undefined && hops < infos.size; hops++) {
    const info: Info | undefined = infos.get(node);
    if (info?.role === 'master') return node;
    node = [...infos.keys()].find(({ ports }) => ports.includes(Number(info?.master_port)));
  }
  return undefined;
}

function isSamePosition(one: Info, other: Info): boolean {
  return one.master_replid === other.master_replid && one.master_repl_offset === other.master_repl_offset;
}

function formatRequest(request: Request): string {
  return JSON.stringify(request.join(' ').replace(RELAY, '…')).slice(0, MAX_SHOWN_REQUEST_LENGTH);
}
