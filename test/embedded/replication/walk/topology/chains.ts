/** Servers with data directories that replicate each other in any shape: chains, trees, or several masters. */
import { call, readInfo } from '../client.ts';
import type { Clock } from '../clock.ts';
import type { Dice, WeightedTable } from '../dice.ts';
import type { Step, Topology, Walk } from '../walk.ts';
import { SHORT_TTLS_MS } from '../workload.ts';
import type { Member } from './member.ts';

export interface ChainOptions {
  readonly members: readonly Member[];
  readonly clock: Clock;
  readonly dice: Dice;
  /** The share of links that use a socket. The others are direct, so their servers must be in this process. */
  readonly socketShare: number;
  /** The names of the steps that don't apply to these servers. */
  readonly without?: readonly string[] | undefined;
}

const HOST = '127.0.0.1';
const HOUR_MS = 3_600_000;
/** Outlasts every short TTL. */
const DOWNTIME_MS = 120;
/** Keys in a database that the walk doesn't read, which make a snapshot last several turns of the event loop. */
const ADD_BALLAST = "redis.call('select', 9) for i = 1, 3000 do redis.call('set', i, string.rep(i, 30)) end";

export class Chains implements Topology {
  readonly clock: Clock;
  readonly nodes: readonly Member[];
  readonly steps: WeightedTable<Step>;
  readonly losslessSteps: WeightedTable<Step>;
  readonly #dice: Dice;
  readonly #socketShare: number;
  readonly #masterOf = new Map<Member, Member | undefined>();
  readonly #stopped = new Set<Member>();

  constructor({ members, clock, dice, socketShare, without = [] }: ChainOptions) {
    this.clock = clock;
    this.nodes = members;
    this.#dice = dice;
    this.#socketShare = socketShare;
    // Faults mostly hit servers that have replicas.
    const on =
      (step: (walk: Walk, member: Member) => Promise<unknown>): Step =>
      (walk) => {
        const feeders = members.filter((member) => this.#replicasOf(member).length > 0);
        const member = dice.pick([...members, ...feeders]);
        walk.note(member.name);
        return step(walk, member);
      };
    const steps: WeightedTable<Step> = {
      wait: [3, () => clock.pass(dice.pick(SHORT_TTLS_MS))],
      hour: [1, () => clock.pass(HOUR_MS + 1)],
      move: [4, on((walk, member) => this.#move(walk, member))],
      resync: [3, on((walk, member) => this.#resync(walk, member))],
      promote: [2, on((walk, member) => this.#promote(walk, member))],
      failover: [2, on((walk, member) => this.#failOver(walk, this.#topOf(member)))],
      lag: [2, on((walk, member) => this.#lag(walk, member))],
      cut: [2, on((walk, member) => this.#cut(walk, member))],
      restart: [3, on((walk, member) => this.#restart(walk, member, 'shutDown'))],
      crash: [1, on((walk, member) => this.#restart(walk, member, 'crash'))],
      'crash after FLUSHALL': [1, on((walk, member) => this.#crashAfterFlush(walk, member))],
      save: [1, on((_, member) => call(member, 'BGSAVE', 'SCHEDULE'))],
      rewrite: [1, on((_, member) => call(member, 'BGREWRITEAOF'))],
      reload: [1, on((walk, member) => this.#reload(walk, member))],
    };
    this.steps = Object.fromEntries(Object.entries(steps).filter(([name]) => !without.includes(name)));
    this.losslessSteps = {
      'restart from the files alone': [2, on((walk, member) => this.#restartAlone(walk, member))],
      'planned failover': [1, on((walk, member) => this.#failOverWithoutLoss(walk, this.#topOf(member)))],
    };
  }

  async start(): Promise<void> {
    for (const member of this.nodes) await member.start(undefined);
    const master = this.#dice.pick(this.nodes);
    if (this.#socketShare > 0 && this.#dice.chance(0.3)) await call(master, 'EVAL', ADD_BALLAST, 0);
    for (const member of this.nodes) if (member !== master) await this.#follow(member, master);
  }

  listMasters(): ReturnType<Topology['listMasters']> {
    return this.nodes
      .filter((node) => this.#masterOf.get(node) === undefined && !this.#stopped.has(node))
      .map((node) => ({ node }));
  }

  describe(): string {
    return this.nodes
      .map((node) =>
        this.#lineOf(node)
          .slice(0, 2)
          .map(({ name }) => name)
          .join(' of '),
      )
      .join(', ');
  }

  async heal(): Promise<void> {
    for (const member of this.nodes) {
      member.proxy.unblockTraffic();
      member.setLag?.(0);
      member.setLinked?.(true);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((member) => member.close()));
  }

  /** Returns a member, its master, that one's master, and so on. */
  #lineOf(member: Member): readonly Member[] {
    const master = this.#masterOf.get(member);
    return master === undefined ? [member] : [member, ...this.#lineOf(master)];
  }

  #topOf(member: Member): Member {
    return this.#lineOf(member).at(-1) as Member;
  }

  #replicasOf(master: Member): readonly Member[] {
    return this.nodes.filter((member) => this.#masterOf.get(member) === master);
  }

  /** Picks a master that doesn't form a cycle. */
  #pickMasterFor(member: Member): Member | undefined {
    return this.#dice.pick(this.nodes.filter((other) => !this.#lineOf(other).includes(member)));
  }

  #pickPort(master: Member): number {
    return this.#dice.chance(this.#socketShare) ? master.proxy.port : master.port;
  }

  async #follow(member: Member, master: Member | undefined): Promise<void> {
    const reply = await call(
      member,
      'REPLICAOF',
      ...(master === undefined ? ['NO', 'ONE'] : [HOST, this.#pickPort(master)]),
    );
    if (reply.startsWith('+OK')) this.#masterOf.set(member, master);
    else if (!reply.startsWith('-LOADING')) throw new Error(`${member.name} refuses REPLICAOF: ${reply}`);
  }

  async #move(walk: Walk, member: Member): Promise<void> {
    const master = this.#pickMasterFor(member);
    if (master === undefined) return;
    walk.note(`to ${master.name}`);
    await this.#follow(member, master);
  }

  /** A promotion gives a replica another replication ID, so that it needs a full sync. */
  async #resync(walk: Walk, member: Member): Promise<void> {
    await this.#follow(member, undefined);
    walk.switchDatabase();
    await walk.write();
    await this.#move(walk, member);
    // If the link breaks before the first write, only the full sync tells the replica which database is selected.
    const isCut = this.#dice.chance(0.5);
    if (isCut) member.setLinked?.(false);
    await walk.write(25);
    if (isCut) member.setLinked?.(true);
  }

  /** Splits off a second master, or else lets one of the masters follow another server. */
  async #promote(walk: Walk, member: Member): Promise<void> {
    if (this.listMasters().length > 1) await this.#move(walk, this.#topOf(member));
    else await this.#follow(member, undefined);
  }

  /** Returns the master afterwards, which is the same if no replica catches up in time. */
  async #failOver(walk: Walk, master: Member): Promise<Member> {
    const target = this.#dice.pick<Member | undefined>(this.#replicasOf(master));
    if (target === undefined) return master;
    walk.note(`from ${master.name} to ${target.name}`);
    await call(master, 'FAILOVER', 'TO', HOST, target.port, 'TIMEOUT', 1500);
    await this.clock.waitFor(
      'the failover to end',
      async () => (await readInfo(master)).master_failover_state === 'no-failover',
    );
    if ((await readInfo(target)).role !== 'master') return master;
    this.#masterOf.set(target, undefined);
    if ((await readInfo(master)).role !== 'master') this.#masterOf.set(master, target);
    return target;
  }

  async #failOverWithoutLoss(walk: Walk, master: Member): Promise<void> {
    await walk.write();
    await walk.expectNoLoss(master, () => this.#failOver(walk, master));
  }

  /** The delay lasts until the next quiet point. */
  async #lag(walk: Walk, member: Member): Promise<void> {
    member.setLag?.(this.#dice.pick([30, 200]));
    this.#masterOf.get(member)?.proxy.blockTraffic();
    await walk.writeExpiring();
    await walk.write();
    await this.clock.pass(DOWNTIME_MS);
  }

  /** A socket breaks in the middle of a command. Many writes overflow a small backlog. */
  async #cut(walk: Walk, member: Member): Promise<void> {
    member.setLinked?.(false);
    this.#masterOf.get(member)?.proxy.dropAfterBytes(this.#dice.below(500));
    await walk.write(this.#dice.pick([5, 5, 200]));
    if (this.#dice.chance(0.5)) member.setLinked?.(true);
  }

  async #restart(walk: Walk, member: Member, how: 'shutDown' | 'crash'): Promise<void> {
    await walk.writeExpiring();
    await member[how]();
    this.#stopped.add(member);
    await walk.write();
    await this.clock.pass(DOWNTIME_MS);
    const isMoved = this.#masterOf.get(member) !== undefined && this.#dice.chance(0.3);
    const master = isMoved ? this.#pickMasterFor(member) : this.#masterOf.get(member);
    this.#masterOf.set(member, master);
    await member.start(master && this.#pickPort(master));
    this.#stopped.delete(member);
  }

  /** FLUSHALL saves a snapshot in the middle of its transaction. */
  async #crashAfterFlush(walk: Walk, member: Member): Promise<void> {
    await walk.writeTransaction('SET renamed 1');
    for (const replica of this.#replicasOf(member)) replica.setLinked?.(false);
    member.proxy.blockTraffic();
    await walk.writeTransaction('RENAME renamed flushed', 'FLUSHALL');
    // A replica in this process applies its master's writes when it gets a request.
    await call(member, 'PING');
    await this.#restart(walk, member, 'crash');
  }

  async #reload(walk: Walk, member: Member): Promise<void> {
    await walk.writeExpiring();
    await this.clock.pass(this.#dice.pick(SHORT_TTLS_MS) + 1);
    await call(member, 'DEBUG', 'RELOAD');
  }

  /** Restarts a server as a master, so that no sync can repair what its files lack. An AOF must survive a crash. */
  async #restartAlone(walk: Walk, member: Member): Promise<void> {
    const hasAof = member.settings.appendonly === 'yes';
    await this.clock.waitFor('the AOF rewrite', async () => {
      const info = await readInfo(member, 'persistence');
      return info.aof_rewrite_in_progress === '0' && info.aof_rewrite_scheduled === '0';
    });
    const restart = async () => {
      await (hasAof ? member.crash() : member.shutDown());
      await member.start(undefined);
      return member;
    };
    // As in Redis, an AOF that consists of commands can't hold a pending entry whose message is deleted.
    const isCommands = hasAof && member.settings['aof-use-rdb-preamble'] === 'no';
    await walk.expectNoLoss(member, restart, ({ kind }) => !isCommands || kind !== 'deleted-pending-entry');
    const master = this.#masterOf.get(member);
    if (master !== undefined) await this.#follow(member, master);
  }
}
