/** The moves of the model. A scenario chooses kinds of moves, and the search tries each move that is possible. */
import type { Rules } from '../../invariant/rules.ts';
import type { ClientState } from '../machine/client.ts';
import { NAMES } from '../machine/process.ts';
import type { Acquisition, Operation } from '../machine/protocol.ts';
import { fieldOf } from '../machine/server.ts';
import { GRACE_MS, LOCKS_PER_SECOND, OLD_MASTER_MS, PERMITS, RETRY_MS } from './assumption.ts';
import { crash, failback, failover, type Memory, restart, tamper } from './fault.ts';
import { entriesOf, isLockKey, timeAfter } from './host.ts';
import { checkHandOver, isFaultFree } from './liveness.ts';
import { holdOf } from './property.ts';
import type { Run } from './run.ts';
import type { Budget, Client, Link, Server } from './state.ts';

export interface Move {
  /** Unique among the moves of a state. */
  readonly label: string;
  /** The budget that it uses. Moves that only end a fault are free. */
  readonly cost: keyof Budget | undefined;
  readonly make: (run: Run) => void;
}

type Moves = (run: Run) => readonly Move[];

const [NAME, OTHER_NAME] = NAMES;
const LONG_TTL_MS = 6 * GRACE_MS;
const WAIT_MS = 3 * GRACE_MS;
/** A waiter that has been silent for this long loses its place. */
const SKIPPED_AFTER_MS = 3_100;
const HOUR_MS = 3_600_000;

/** A call that each client can make when `operationOf` returns one for it. */
function call(text: string, operationOf: (client: Client, run: Run) => Operation | false | undefined): Moves {
  return (run) =>
    run.state.clients.flatMap((client, index): readonly Move[] => {
      const operation = client.status === 'running' && operationOf(client, run);
      return operation && isSupported(client, operation, run)
        ? [
            {
              label: `c${index + 1} ${text}`,
              cost: 'calls',
              make: (next) => makeCall(next, index, operation),
            },
          ]
        : [];
    });
}

function isSupported({ state }: Client, operation: Operation, { setting }: Run): boolean {
  const { library } = state.setup;
  if (setting.isCluster && 'name' in operation && operation.name.includes(' ')) return false;
  if (library === 'tidelock') return true;
  if (['shared', 'fair', 'permits'].some((option) => option in operation)) return false;
  // A call of this API can't be cancelled, so it only retries briefly.
  if ('waitMs' in operation && operation.waitMs > RETRY_MS) return false;
  // The callback of redlock 5's `using` can outlive its lock unawares, which is one of that package's known bugs.
  const own = library === 'drop-in' ? ['using', 'forceRelease'] : [];
  return ['acquire', 'extend', 'release', 'cancel', ...own].includes(operation.kind);
}

function makeCall(run: Run, client: number, operation: Operation): void {
  const { state } = run;
  if (operation.kind === 'forceRelease')
    state.ledger = { ...state.ledger, targeted: [...state.ledger.targeted, operation.token] };
  if (operation.kind === 'runOnce')
    state.ledger = { ...state.ledger, jobAtMs: state.ledger.jobAtMs ?? state.nowMs };
  if ('fair' in operation || ('name' in operation && operation.name.includes(' ')))
    state.ledger = {
      ...state.ledger,
      line: [...state.ledger.line.filter((other) => other !== client), client],
    };
  const { restart } = run.setting.rules[client] as Rules;
  if ('name' in operation || operation.kind === 'adopt') {
    const losses =
      restart === 'nothing' ? (['empty', 'stale'] as const) : restart === 'disk' ? (['stale'] as const) : [];
    const names = 'name' in operation ? operation.name.split(' ') : NAMES;
    const trusted = losses.flatMap((loss) => names.map((name) => `${loss} ${name}` as const));
    state.ledger = { ...state.ledger, trusted: [...new Set([...state.ledger.trusted, ...trusted])].sort() };
  }
  // Only these two are timed, and other calls would keep equal states apart.
  if (operation.kind === 'runOnce' || operation.kind === 'transfer')
    run.client(client).calledAtMs = state.nowMs;
  run.input(client, { kind: 'call', operation });
}

const isIdle = ({ state }: Client, run: Run) =>
  state.output.pending.length === 0 && (state.output.hold?.untilMs ?? 0) <= run.state.nowMs;
const holds = ({ state }: Client, run: Run) => (state.output.hold?.untilMs ?? 0) > run.state.nowMs;
const holdsQuietly = (client: Client, run: Run) =>
  holds(client, run) && client.state.output.pending.length === 0;

const isWaiting = (client: Client, run: Run) =>
  !holds(client, run) && client.state.output.pending.some((kind) => kind === 'acquire' || kind === 'elect');

function acquire(text: string, terms: Partial<Acquisition>): Moves {
  return call(
    text,
    (client, run) =>
      isIdle(client, run) && { kind: 'acquire', name: NAME, ttlMs: GRACE_MS, waitMs: 0, ...terms },
  );
}

/** A fault of each server for which `isPossible` returns true. */
function serverFault(
  text: string,
  make: (run: Run, server: number) => void,
  isPossible = isUp,
  cost: Move['cost'] | 'restart' = 'faults',
): Moves {
  return (run) =>
    run.state.servers.flatMap((server, index): readonly Move[] => {
      if (!isPossible(server, run)) return [];
      const paid = cost !== 'restart' ? cost : isUp(server, run) ? 'faults' : undefined;
      return [{ label: `i${index + 1} ${text}`, cost: paid, make: (next) => make(next, index) }];
    });
}

const isUp = ({ downAtMs }: Server, _: Run) => downAtMs === undefined;
const isAhead = ({ master, saved }: Server) => master.data !== saved;
const hasOneMaster = (server: Server) => server.oldStopsAtMs === undefined;

function restarts(text: string, memory: Memory, isSlow = false): Moves {
  const isPossible = (server: Server, run: Run) =>
    (memory !== 'older' || server.master.data !== server.onDisk) &&
    (!isSlow || (server.downAtMs ?? run.state.nowMs) < run.state.nowMs);
  return serverFault(text, (run, server) => restart(run, server, memory, isSlow), isPossible, 'restart');
}

function failsOver(text: string, oldMs: number): Moves {
  const make = (run: Run, server: number) => failover(run, server, 'older', oldMs);
  return serverFault(text, make, (server, run) => isUp(server, run) && hasOneMaster(server));
}

function clientFault(text: string, from: Client['status'], make: (run: Run, client: number) => void): Moves {
  const cost = from === 'paused' ? undefined : 'faults';
  return (run) =>
    run.state.clients.flatMap(({ status, state }, index): readonly Move[] =>
      // A process that hasn't made a call yet has nothing to lose.
      status === from && state.parent !== undefined
        ? [{ label: `c${index + 1} ${text}`, cost, make: (next) => make(next, index) }]
        : [],
    );
}

function pause(run: Run, client: number): void {
  run.input(client, { kind: 'pause' });
  run.client(client).status = 'paused';
}

function resumes(text: string, hides: readonly ('wall' | 'monotonic')[], repliesFirst = false): Moves {
  return clientFault(text, 'paused', (run, client) => {
    if (hides.length > 1) run.breaks('one-working-clock');
    Object.assign(run.client(client), { status: 'running', isWriting: false });
    run.input(client, { kind: 'resume', hides, repliesFirst });
  });
}

function linkFault(
  text: string,
  cost: Move['cost'],
  isPossible: (link: Link) => boolean,
  make: (run: Run, client: number, server: number) => void,
): Moves {
  return (run) =>
    run.state.links.flatMap((row, client) =>
      row.flatMap((link, server): readonly Move[] =>
        isPossible(link)
          ? [
              {
                label: `c${client + 1}–i${server + 1} ${text}`,
                cost,
                make: (next) => make(next, client, server),
              },
            ]
          : [],
      ),
    );
}

function reset(run: Run, client: number, server: number): void {
  const link = run.link(client, server);
  link.strays = link.to === 'master' ? link.requests : [];
  link.stalled = undefined;
  run.observer?.onLink(run, client, server, 'reset');
  run.disconnect(client, server);
}

function waits(text: string, durationsOf: (run: Run) => readonly number[]): Moves {
  return (run) =>
    [...new Set(durationsOf(run))]
      .filter((ms) => ms > 0)
      .map((ms) => ({
        label: `${ms} ms pass${text}`,
        cost: 'waits',
        make: (next) => next.pass(next.state.nowMs + ms),
      }));
}

/** Returns the times until each lock expires and each grace period ends. */
function deadlinesOf({ state, setting }: Run): readonly number[] {
  return state.servers.flatMap(({ master, old, oldStopsAtMs }) =>
    [master, ...(old !== undefined && oldStopsAtMs !== undefined ? [old] : [])].flatMap((process) =>
      entriesOf(setting, process, state.nowMs).flatMap((entry) => {
        const shownMs = isLockKey(entry) ? entry.expiresAtMs : Number(fieldOf(entry, 'until') ?? -1);
        return shownMs > 0 ? [timeAfter(setting, process, shownMs) - state.nowMs] : [];
      }),
    ),
  );
}

/** Stands for the locks that other clients take in one second. Each lock can use two tokens (part/counter.lua). */
function burst(text: string, locks: number): Moves {
  return serverFault(text, (run, server) => {
    if (locks > LOCKS_PER_SECOND) run.breaks('token-rate');
    run.pass(run.state.nowMs + 1_000);
    tamper(
      run,
      server,
      `if redis.call('HEXISTS', 'lock:record', 'high') == 1 and redis.call('HEXISTS', 'lock:record', 'until') == 0 then
      redis.call('SET', 'lock:token:{${NAME}}', string.format('%.0f', redis.call('HINCRBY', 'lock:record', 'high', ${2 * locks})), 'PX', 300000) end`,
    );
  });
}

function hasResumed({ input, parent }: ClientState): boolean {
  return input.kind === 'resume' || (parent !== undefined && hasResumed(parent));
}

function shiftClock(run: Run, index: number, byMs: number): void {
  const server = run.server(index);
  server.master = { ...server.master, clockMs: server.master.clockMs + byMs };
}

const CALLS = {
  try: acquire('tries to acquire', {}),
  'try long': acquire('tries to acquire for a minute', { ttlMs: LONG_TTL_MS }),
  'try other': acquire('tries to acquire the other name', { name: OTHER_NAME }),
  'try both': acquire('tries to acquire both names', { name: NAMES.join(' ') }),
  acquire: acquire('acquires', { waitMs: WAIT_MS }),
  'acquire long': acquire('acquires for a minute', { ttlMs: LONG_TTL_MS, waitMs: WAIT_MS }),
  'acquire briefly': acquire('acquires for half a second', { ttlMs: 500, waitMs: WAIT_MS }),
  'acquire other': acquire('acquires the other name', { name: OTHER_NAME, waitMs: WAIT_MS }),
  'acquire both': acquire('acquires both names', { name: NAMES.join(' '), waitMs: WAIT_MS }),
  retry: acquire('acquires with a few retries', { waitMs: RETRY_MS }),
  'retry long': acquire('acquires for a minute with a few retries', { ttlMs: LONG_TTL_MS, waitMs: RETRY_MS }),
  fair: acquire('acquires fairly', { waitMs: WAIT_MS, fair: true }),
  using: acquire('acquires and keeps renewing', { kind: 'using' }),
  'try permit': acquire('tries to acquire a permit', { permits: PERMITS }),
  'acquire permit': acquire('acquires a permit', { permits: PERMITS, waitMs: WAIT_MS }),
  elect: call(
    'joins the election',
    (client, run) => isIdle(client, run) && { kind: 'elect', name: NAME, ttlMs: GRACE_MS },
  ),
  read: acquire('tries to read', { shared: true }),
  'read long': acquire('tries to read for a minute', { shared: true, ttlMs: LONG_TTL_MS }),
  extend: call('extends', (client, run) => holdsQuietly(client, run) && { kind: 'extend' }),
  release: call('releases', (client, run) => holds(client, run) && { kind: 'release' }),
  recreate: call(
    'replaces its Redlock',
    (client, run) =>
      isIdle(client, run) &&
      client.state.output.hold === undefined &&
      client.state.parent !== undefined && { kind: 'recreate' },
  ),
  cancel: call(
    'cancels',
    ({ state }) =>
      state.output.pending.some((kind) => kind === 'acquire' || kind === 'adopt' || kind === 'elect') && {
        kind: 'cancel',
      },
  ),
  transfer: call(
    'transfers',
    (client, run) =>
      holdsQuietly(client, run) &&
      client.state.output.hold?.isShared === false &&
      run.state.ledger.ticket === undefined && { kind: 'transfer', ttlMs: LONG_TTL_MS },
  ),
  adopt: call(
    'adopts',
    (client, run) =>
      isIdle(client, run) &&
      run.state.ledger.ticket && { kind: 'adopt', ticket: run.state.ledger.ticket.text, ttlMs: GRACE_MS },
  ),
  'adopt long': call(
    'adopts for a minute',
    (client, run) =>
      isIdle(client, run) &&
      run.state.ledger.ticket && { kind: 'adopt', ticket: run.state.ledger.ticket.text, ttlMs: LONG_TTL_MS },
  ),
  job: call(
    'calls runOnce',
    (client, run) =>
      isIdle(client, run) && { kind: 'runOnce', name: NAME, periodMs: run.setting.periodMs, ttlMs: GRACE_MS },
  ),
  force: call("releases another's lock", (client, run) => {
    const [hold] = run.state.clients.flatMap((_, other) => holdOf(run, other) ?? []);
    if (!isIdle(client, run) || hold?.token === undefined) return;
    if (hold.isShared || hold.slot !== undefined || !hold.names.includes(NAME)) return;
    return { kind: 'forceRelease', name: NAME, value: hold.value, token: hold.token };
  }),
  /** A release while nothing is wrong, after which a waiter must get the lock at once. */
  'hand over': (run) => {
    const { clients, nowMs } = run.state;
    const isFrozen = ({ status, state }: Client) =>
      status === 'paused' && nowMs - state.atMs > SKIPPED_AFTER_MS;
    const isRunning = (client: number) => run.client(client).status === 'running';
    const waiters = [...clients.keys()].filter(
      (client) => isRunning(client) && isWaiting(run.client(client), run),
    );
    const [holder, ...others] = [...clients.keys()].filter((client) => holdOf(run, client) !== undefined);
    // A reader's release frees nothing while others still read, but a permit's does.
    const frees = others.every((other) => holdOf(run, other)?.slot !== undefined);
    const isClear = clients.every((client, index) => isRunning(index) || isFrozen(client)) && frees;
    if (!isFaultFree(run) || !isClear || waiters.length === 0 || holder === undefined || !isRunning(holder))
      return [];
    // A waiter that has been held up may be backing off, or may have lost its place.
    if (run.state.left.delays < run.setting.delays || clients.some(({ state }) => hasResumed(state)))
      return [];
    const make = (next: Run) => {
      makeCall(next, holder, { kind: 'release' });
      checkHandOver(next, waiters);
    };
    return [{ label: `c${holder + 1} releases to a waiter`, cost: 'calls', make }];
  },
} satisfies Record<string, Moves>;

const WAITS = {
  'wait a moment': waits('', () => [100, 400]),
  wait: waits('', () => [2_500]),
  'wait for a deadline': waits(' until a deadline', deadlinesOf),
  'wait longer': waits('', () => [4_000]),
  'wait long': waits('', () => [12_000]),
  'wait very long': waits('', () => [40_000]),
  'wait for a counter to expire': waits('', () => [301_000]),
  'wait for a tick': waits(' until a tick', ({ setting }) =>
    [0.4, 0.52, 0.98].map((share) => share * setting.periodMs),
  ),
} satisfies Record<string, Moves>;

const FAULTS = {
  crash: serverFault('crashes', crash),
  restart: restarts('restarts with all its data', 'all'),
  'restart older': restarts('restarts with older data', 'older'),
  'roll back': (run) =>
    [1, 2, 3, 5, 8].flatMap((writes) => {
      const make = (next: Run, index: number) => {
        const server = next.server(index);
        server.onDisk = server.unsynced.at(-writes) ?? server.onDisk;
        restart(next, index, 'older');
      };
      const isPossible = ({ unsynced }: Server) => unsynced.length >= writes;
      return serverFault(`restarts without its last ${writes} writes`, make, isPossible, 'restart')(run);
    }),
  'restart empty': restarts('restarts with no data', 'none'),
  'load slowly': restarts('finishes loading older data', 'older', true),
  'start slowly': restarts('becomes reachable, long after it restarted with no data', 'none', true),
  'restart behind': serverFault('restarts with older data, and its clock an hour behind', (run, server) => {
    run.breaks('clock-after-loss');
    shiftClock(run, server, -HOUR_MS);
    restart(run, server, 'older');
  }),
  failover: failsOver('fails over', 0),
  'two masters': failsOver('fails over, and the old master lives on', OLD_MASTER_MS),
  'two masters for ever': failsOver('fails over, and the old master never stops', HOUR_MS),
  failback: serverFault(
    'fails back to the old master',
    failback,
    (server) => server.old !== undefined && hasOneMaster(server),
  ),
  burst: burst('grants 50,000 other locks in a second', LOCKS_PER_SECOND),
  flood: burst('grants five million other locks in a second', 100 * LOCKS_PER_SECOND),
  'clock jump': serverFault('has its clock set forward', (run, server) => {
    run.breaks('clock-rate');
    shiftClock(run, server, GRACE_MS / 2);
  }),
  evict: serverFault('evicts the lock', (run, server) => {
    run.breaks('no-eviction');
    tamper(run, server, `redis.call('DEL', 'lock:{${NAME}}')`);
  }),

  pause: clientFault('is paused', 'running', pause),
  'pause before a write': clientFault('is paused between a check and a write', 'running', (run, client) => {
    run.breaks('timely-writes');
    run.client(client).isWriting = holdOf(run, client) !== undefined;
    pause(run, client);
  }),
  'resume with replies': resumes('resumes, and reads its replies before its timers run', [], true),
  suspend: resumes('resumes from a suspended machine', ['monotonic']),
  'set back': resumes('resumes with its clock set back', ['wall']),
  'suspend and set back': resumes('resumes from a suspended machine, with its clock set back', [
    'wall',
    'monotonic',
  ]),
  kill: clientFault('is killed', 'running', (run, client) => {
    const { state } = run;
    run.client(client).status = 'killed';
    // A call of `runOnce` may already have used up its period.
    const isInJob = run.client(client).state.output.pending.includes('runOnce');
    state.ledger = { ...state.ledger, hasLoss: true, ...(isInJob && { jobAtMs: state.nowMs }) };
    for (const link of state.links[client] ?? []) Object.assign(link, { channels: [], replies: [] });
    run.observer?.onClient(run, client, { kind: 'pause' });
  }),
  cut: linkFault(
    'is cut',
    'delays',
    ({ stalled, hasAnswered }) => stalled === undefined && hasAnswered,
    (run, client, server) => run.stall(client, server, 'requests'),
  ),
  partition: (run) =>
    run.state.links.flatMap((row, client) =>
      row.flatMap((_, server): readonly Move[] => {
        const make = (next: Run) => {
          for (const other of row.keys()) if (other !== server) next.stall(client, other, 'requests');
        };
        const isPossible = row.length > 1 && row.every(({ stalled }) => stalled === undefined);
        return isPossible
          ? [{ label: `c${client + 1} can only reach i${server + 1}`, cost: 'delays', make }]
          : [];
      }),
    ),
  reset: linkFault(
    'is reset',
    'faults',
    ({ to, stalled }) => to === 'old' || (to === 'master' && stalled !== undefined),
    reset,
  ),
} satisfies Record<string, Moves>;

export const MOVES = {
  ...CALLS,
  ...WAITS,
  ...FAULTS,
  save: serverFault(
    'saves a snapshot, or its replica catches up',
    (run, index) => {
      const server = run.server(index);
      Object.assign(server, { saved: server.master.data, onDisk: server.master.data, unsynced: [] });
    },
    (server, run) => isUp(server, run) && isAhead(server),
    'saves',
  ),
} satisfies Record<string, Moves>;

export type MoveKind = keyof typeof MOVES;
export const CALL_KINDS = Object.keys(CALLS) as readonly MoveKind[];
export const WAIT_KINDS = Object.keys(WAITS) as readonly MoveKind[];
export const FAULT_KINDS = Object.keys(FAULTS) as readonly MoveKind[];

/** The moves that end a fault, which every scenario has. */
const RECOVERY_MOVES: readonly Moves[] = [
  resumes('resumes', []),
  linkFault(
    'flows again',
    undefined,
    ({ stalled }) => stalled !== undefined,
    (run, client, server) => run.stall(client, server, undefined),
  ),
  linkFault(
    'delivers the requests of its old connection',
    undefined,
    ({ strays }) => strays.length > 0,
    (run, client, server) => {
      const link = run.link(client, server);
      const { strays } = link;
      link.strays = [];
      // Such a request can take a lock that nobody knows about, or that its client has released.
      run.state.ledger = { ...run.state.ledger, hasLoss: true, hasLostRequest: true };
      for (const request of strays) if (request.kind === 'script') run.serve(client, request);
    },
  ),
];

export function movesOf(run: Run, kinds: readonly MoveKind[]): readonly Move[] {
  return [...kinds.map((kind) => MOVES[kind]), ...RECOVERY_MOVES].flatMap((moves) => moves(run));
}
