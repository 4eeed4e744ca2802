/** The setups that a walk can run on. Those with real servers alone are controls: a failure there is the walk's own. */
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { VALKEY_9 } from '../../../support/redis/newer-server.ts';
import type { ServerName } from '../../../support/redis/oracle.ts';
import type { Request } from '../../persistence/propagation/requests.ts';
import { RealClock, VirtualClock } from './clock.ts';
import { Dice } from './dice.ts';
import { type ChainOptions, Chains } from './topology/chains.ts';
import { EngineMember } from './topology/engine-member.ts';
import { startCluster, startEngineWithReplica, startReplicaSet } from './topology/groups.ts';
import { drawSettings, type Member } from './topology/member.ts';
import { createProcessMember } from './topology/process-member.ts';
import { type Tally, type Topology, Walk } from './walk.ts';
import { LONG_TTL_SECONDS, type WorkloadOptions } from './workload.ts';

export interface Setup extends WorkloadOptions {
  /** The real server that it needs. */
  readonly server?: ServerName;
  start(dice: Dice): Promise<Topology>;
}

export type Setups = Readonly<Record<string, Setup>>;

async function startChains(options: ChainOptions): Promise<Topology> {
  const chains = new Chains(options);
  await chains.start().catch(async (error: unknown) => {
    await chains.close();
    throw error;
  });
  return chains;
}

function withEngines(socketShare: number): Setup {
  return {
    async start(dice) {
      const clock = new VirtualClock(dice.below(2 ** 30));
      const members: EngineMember[] = [];
      for (const name of ['#0', '#1', '#2', '#3'])
        members.push(
          await EngineMember.create({ name, settings: drawSettings(dice), clock, peers: members }),
        );
      return startChains({ members, clock, dice, socketShare });
    },
  };
}

const matching =
  (...patterns: RegExp[]) =>
  (request: Request) =>
    patterns.some((pattern) => pattern.test(request.join(' ')));

/** These run on a virtual clock. */
export const IN_PROCESS_SETUPS: Setups = {
  engine: { start: startEngineWithReplica },
  'replica-set': { start: startReplicaSet },
  cluster: { start: startCluster, avoids: matching(/^(MOVE|SWAPDB|COPY .* DB) /) },
  chains: withEngines(0),
  'chains-with-sockets': withEngines(0.5),
};

interface Lineup extends Omit<Setup, 'start'> {
  /** `tidelock`, a real server, or the path of another tidelock's `cli.js`. */
  readonly programs: readonly string[];
  readonly without?: readonly string[];
}

async function commandOf(program: string, compat: CompatServer | undefined): Promise<readonly string[]> {
  if (program !== 'tidelock' && !program.endsWith('cli.js')) return [program];
  const path = program === 'tidelock' ? (await buildCommandLine()).path : program;
  return [process.execPath, path, 'serve', ...(compat === undefined ? [] : ['--compat', compat])];
}

function withProcesses({ programs, without = [], ...setup }: Lineup): Setup {
  return {
    ...setup,
    async start(dice) {
      const clock = new RealClock();
      const members: Member[] = [];
      for (const [at, program] of programs.entries()) {
        const name = `${program.endsWith('cli.js') ? 'release' : program}#${at}`;
        const command = await commandOf(program, setup.compat);
        members.push(await createProcessMember({ name, command, settings: drawSettings(dice), clock }));
      }
      return startChains({ members, clock, dice, socketShare: 1, without: ['hour', ...without] });
    },
  };
}

/** JSON and vector sets are modules, which the installed servers may lack. */
const MODULE_COMMANDS = /^(JSON\.|V)/;
/** The last digit of a stored distance can differ (see docs/embedded/differences.md). */
const STORED_DISTANCES = / STOREDIST/;
/** Redis doesn't propagate a BITFIELD that creates or extends its string, if all of its writes overflow. */
const FAILING_BITFIELDS = /^BITFIELD .* FAIL /;
/** FLUSHALL saves with the offset from before the command, so a crash can leave a replica with the old keys. */
const FLUSHALL = /^FLUSHALL/;
/** A lagging Redis 8.8 replica deletes a field that has expired by its own clock, even if its master has saved it in time. */
const SHORT_FIELD_TTLS = new RegExp(`^(H(P?EXPIRE|[GS]ETEX) (?!.* ${LONG_TTL_SECONDS} )|RESTORE )`);
/** Redis leaves the order of equal weights to chance, and each replica sorts again. */
const STORED_SORT_TIES = /^SORT (?=.* BY )(?=.* ALPHA).* STORE /;
/** Redis 8.8 doesn't propagate an XDELEX that only removes the references to an entry that is already gone. */
const DANGLING_REFERENCES = /^XDELEX .* DELREF /;
/** If MSETEX names a key twice with a past time, Redis 8.8 propagates a DEL first, after which XX fails on the replica. */
const CONDITIONAL_PAST_TIMES = /^MSETEX (?=.* XX).* [EP]XAT /;
/** If Valkey 9.1 copies a hash whose fields have all expired, the copy is empty, and crashes every later fork that saves it. */
const COPIES = /^COPY /;
/** In Redis, DEBUG RELOAD drops expired keys without telling the replicas. */
const UNSAFE_STEPS = ['reload', 'crash after FLUSHALL'];

function withRealServer(compat: CompatServer, server: ServerName, ...avoided: RegExp[]): Setups {
  const lineup = {
    compat,
    server,
    without: UNSAFE_STEPS,
    avoids: matching(
      MODULE_COMMANDS,
      STORED_DISTANCES,
      FAILING_BITFIELDS,
      STORED_SORT_TIES,
      FLUSHALL,
      ...avoided,
    ),
  };
  return {
    [compat]: withProcesses({ ...lineup, programs: ['tidelock', server, 'tidelock', server] }),
    [`${compat}-alone`]: withProcesses({ ...lineup, programs: [server, server, server, server] }),
  };
}

/** These run each server in its own process, on the real clock. */
export const SOCKET_SETUPS: Setups = {
  tidelock: withProcesses({ programs: ['tidelock', 'tidelock', 'tidelock', 'tidelock'] }),
  ...withRealServer('redis-7.0', 'redis-server'),
  ...withRealServer(
    'redis-8.8',
    'redis-server-8.8',
    SHORT_FIELD_TTLS,
    DANGLING_REFERENCES,
    CONDITIONAL_PAST_TIMES,
  ),
  ...withRealServer('valkey-9.1', VALKEY_9, COPIES),
};

/** Pairs tidelock with an earlier release. It leaves out what 0.15 gets wrong by itself, which includes chains. */
export function withRelease(cliPath: string): Setup {
  return withProcesses({
    programs: ['tidelock', cliPath],
    without: UNSAFE_STEPS,
    avoids: matching(FLUSHALL, SHORT_FIELD_TTLS, /set_repl/),
  });
}

/** Runs one walk. @throws Error if a replica diverges, stops or never catches up, or if data is lost */
export async function runWalk(
  setup: Setup,
  { seed, steps }: { seed: number; steps: number },
): Promise<Tally> {
  const dice = new Dice(seed);
  const topology = await setup.start(dice);
  const walk = new Walk(topology, dice, setup);
  await walk.run(steps).finally(() => topology.close());
  return walk.tally;
}
