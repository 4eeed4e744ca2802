/** The topologies that tidelock offers to tests, on a virtual clock: an engine with a replica, a ReplicaSet and a Cluster. */
import { Engine } from '../../../../../src/embedded/engine/engine.ts';
import { Cluster } from '../../../../../src/embedded/topology/cluster.ts';
import type { ClusterNode } from '../../../../../src/embedded/topology/cluster-node.ts';
import { ReplicaSet } from '../../../../../src/embedded/topology/replica-set.ts';
import type { ReplicaSetNode } from '../../../../../src/embedded/topology/replica-set-node.ts';
import { resolveSlot } from '../../../../../src/embedded/topology/slot-move.ts';
import { call, connectInProcess, type WalkNode } from '../client.ts';
import { SimulationClock } from '../clock.ts';
import type { Dice, WeightedTable } from '../dice.ts';
import type { Step, Topology, Walk } from '../walk.ts';
import { SHORT_TTLS_MS } from '../workload.ts';

const HOUR_MS = 3_600_000;
/** A group takes long to simulate an hour, so its `repl-backlog-ttl` is shorter than this instead. */
const LONG_WAIT_MS = 3500;
/** Enough for a healed group to agree on its masters. */
const ELECTION_MS = 2500;
const TAGS = ['{a}', '{b}', '{c}'];

type GroupNode = ClusterNode | ReplicaSetNode;

function drawConfig(dice: Dice) {
  return { 'repl-backlog-size': dice.pick(['16384', '1048576']), 'stream-node-max-entries': '4' };
}

export async function startEngineWithReplica(dice: Dice): Promise<Topology> {
  const clock = new SimulationClock(dice.below(2 ** 30));
  const engine = new Engine({ world: clock.world, replica: true, config: drawConfig(dice) });
  const node: WalkNode = { name: 'the engine', ports: [], connect: () => connectInProcess(engine) };
  let snapshot = engine.snapshot();
  // The replica can only be read once a failover has promoted it.
  const withoutLoss =
    (fault: () => Promise<unknown>): Step =>
    (walk) =>
      walk.expectNoLoss(node, () => fault().then(() => node));
  return {
    clock,
    nodes: [node],
    steps: {
      wait: [6, () => clock.pass(dice.pick(SHORT_TTLS_MS))],
      hour: [2, () => clock.pass(HOUR_MS + 1)],
      snapshot: [1, async () => (snapshot = engine.snapshot())],
      restore: [2, async () => engine.restore(snapshot)],
      'lossy failover': [1, () => engine.failover({ loseLastMs: 50 })],
      'restart without data': [1, () => engine.restart({ memory: 'lost', settings: 'kept' })],
    },
    losslessSteps: {
      failover: [2, withoutLoss(() => engine.failover())],
      'planned failover': [2, withoutLoss(() => engine.failover({ planned: true }))],
      restart: [1, withoutLoss(() => engine.restart())],
    },
    listMasters: () => [{ node }],
    describe: () => node.name,
    heal: async () => {},
    close: () => engine.close(),
  };
}

/** The parts that a ReplicaSet and a Cluster have in common. */
function describeGroup<Node extends GroupNode>(
  group: {
    readonly nodes: readonly Node[];
    cut(a: Node, b: Node): void;
    heal(): void;
    close(): Promise<void>;
  },
  { clock, dice }: { readonly clock: SimulationClock; readonly dice: Dice },
) {
  const nodes = group.nodes.map(
    (node, at): WalkNode => ({
      name: `#${at}`,
      ports: [node.port],
      connect: () => connectInProcess(node.engine),
    }),
  );
  const walkNodeOf = (node: Node) => nodes[group.nodes.indexOf(node)]!;
  const on =
    (step: (node: Node, walk: Walk) => unknown): Step =>
    async (walk) => {
      const node = dice.pick(group.nodes);
      walk.note(walkNodeOf(node).name);
      await step(node, walk);
    };
  const steps: WeightedTable<Step> = {
    wait: [5, () => clock.pass(dice.pick([...SHORT_TTLS_MS, 600]))],
    'long wait': [1, () => clock.pass(LONG_WAIT_MS)],
    kill: [2, on((node) => node.kill())],
    restart: [2, on((node) => node.restart())],
    'restart without data': [1, on((node) => node.restart({ memory: 'lost', settings: 'kept' }))],
    cut: [3, on((node) => group.cut(node, dice.pick(group.nodes.filter((other) => other !== node))))],
    heal: [2, async () => group.heal()],
    lag: [2, on((node) => node.lag(dice.pick([30, 200])))],
  };
  const heal = async () => {
    group.heal();
    for (const node of group.nodes) {
      node.lag(0);
      if (!node.isRunning) await node.restart();
    }
  };
  const describe = () =>
    group.nodes.map((node) => `${walkNodeOf(node).name} ${node.isRunning ? node.role : 'killed'}`).join(', ');
  return { common: { clock, nodes, heal, describe, close: () => group.close() }, steps, on, walkNodeOf };
}

/** Returns a node, its master, that one's master, and so on. */
function listChainOf(node: ReplicaSetNode): ReadonlySet<ReplicaSetNode> {
  const chain = new Set([node]);
  for (const { master } of chain) if (master !== undefined) chain.add(master);
  return chain;
}

export async function startReplicaSet(dice: Dice): Promise<Topology> {
  const clock = new SimulationClock(dice.below(2 ** 30));
  const config = { ...drawConfig(dice), 'repl-backlog-ttl': '3' };
  const group = await ReplicaSet.start({ world: clock.world, replicas: 1 + dice.below(3), config });
  const { common, steps, on, walkNodeOf } = describeGroup<ReplicaSetNode>(group, { clock, dice });
  const isWritable = (node: ReplicaSetNode) => node.isRunning && node.role === 'master';
  let snapshot = group.master.engine.snapshot();
  const chain = async (node: ReplicaSetNode, walk: Walk) => {
    const master = dice.pick(group.nodes);
    if (!node.isRunning || node.role === 'master' || listChainOf(master).has(node)) return;
    walk.note(`to ${walkNodeOf(master).name}`);
    if (dice.chance(0.5)) await call(walkNodeOf(node), 'REPLICAOF', 'NO', 'ONE');
    await call(walkNodeOf(node), 'REPLICAOF', master.host, master.port);
  };
  const handOver = async () => {
    await call(walkNodeOf(group.master), 'FAILOVER', 'TIMEOUT', 100);
    for (const ms of [0, 150]) await clock.pass(ms);
  };
  // Without a timeout, the writes stay paused until the sentinels demote the master, or the command is aborted.
  const overtakeHandOver = async () => {
    const { master } = group;
    await call(walkNodeOf(master), 'FAILOVER');
    await ignoreRefusal(async () => group.failover());
    if (master.role === 'master') await call(walkNodeOf(master), 'FAILOVER', 'ABORT');
  };
  const planFailover: Step = async (walk) => {
    await clock.pass(ELECTION_MS);
    await walk.write();
    await walk.expectNoLoss(walkNodeOf(group.master), async () =>
      walkNodeOf(group.failover({ planned: true })),
    );
  };
  return {
    ...common,
    steps: {
      ...steps,
      chain: [4, on(chain)],
      failover: [2, () => ignoreRefusal(async () => group.failover({ loseLastMs: dice.pick([0, 50]) }))],
      FAILOVER: [1, handOver],
      'failover during FAILOVER': [1, overtakeHandOver],
      snapshot: [1, on((node) => node.isRunning && (snapshot = node.engine.snapshot()))],
      restore: [1, on((node) => isWritable(node) && node.engine.restore(snapshot))],
    },
    losslessSteps: { 'planned failover': [1, planFailover] },
    listMasters: () => group.nodes.filter(isWritable).map((node) => ({ node: walkNodeOf(node) })),
  };
}

export async function startCluster(dice: Dice): Promise<Topology> {
  const clock = new SimulationClock(dice.below(2 ** 30));
  const config = { ...drawConfig(dice), 'repl-backlog-ttl': '3' };
  const group = await Cluster.start({ world: clock.world, masters: 3, replicas: 1, config });
  const { common, steps, on, walkNodeOf } = describeGroup(group, { clock, dice });
  const ownersOf = (tag: string) => group.nodes.filter(({ local }) => local?.owns(resolveSlot(tag)));
  const planFailover: Step = async (walk) => {
    await clock.pass(ELECTION_MS);
    await walk.write();
    const master = group.masterOf(dice.pick(TAGS));
    if (group.replicasOf(master).length === 0) return;
    await walk.expectNoLoss(walkNodeOf(master), async () =>
      walkNodeOf(await group.failover(master, { planned: true })),
    );
  };
  const moveSlot: Step = async (walk) => {
    await clock.pass(ELECTION_MS);
    const tag = dice.pick(TAGS);
    const from = group.masterOf(tag);
    const to = dice.pick(group.nodes.filter((node) => node !== from && node.role === 'master'));
    // A node that was cut off refuses the move until gossip has told it of the other's promotion.
    if (!seesAsMaster(from, to) || !seesAsMaster(to, from)) return;
    // As in Redis, a lossy failover after a move leaves old keys on the source, which would return with the slot.
    for (const key of to.engine.call('KEYS', `${tag}*`) as string[]) to.engine.call('DEL', key);
    await walk.writeExpiring();
    await clock.pass(dice.pick(SHORT_TTLS_MS));
    const migrate = async () => {
      const move = group.moveSlot(tag, to);
      await move.keys(1 + dice.below(8));
      await (dice.chance(0.3) ? move.cancel() : move.finish());
      return walkNodeOf(group.masterOf(tag));
    };
    await walk.expectNoLoss(walkNodeOf(from), migrate, (_, name) => name.startsWith(tag));
  };
  return {
    ...common,
    steps: {
      ...steps,
      failover: [
        3,
        on((node) => ignoreRefusal(() => group.failover(node, { loseLastMs: dice.pick([0, 50]) }))),
      ],
    },
    losslessSteps: { 'planned failover': [1, planFailover], 'move a slot': [3, moveSlot] },
    listMasters: () => TAGS.flatMap((tag) => ownersOf(tag).map((node) => ({ node: walkNodeOf(node), tag }))),
  };
}

function seesAsMaster(node: ClusterNode, other: ClusterNode): boolean {
  return new RegExp(`^${other.id} \\S+ master`, 'm').test(String(node.engine.call('CLUSTER', 'NODES')));
}

/** A failover is refused if the faults have left no replica to promote. */
async function ignoreRefusal(failOver: () => Promise<unknown>): Promise<void> {
  await failOver().catch((error: Error) => {
    if (!/eligible replica|no running replica/.test(error.message)) throw error;
  });
}
