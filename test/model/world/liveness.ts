/**
 * The liveness properties, as bounded liveness. From a state, all faults stop: connections flow, and paused clients
 * resume. A crashed minority stays down. Then a call must succeed within a fixed time.
 */
import { NAMES } from '../machine/process.ts';
import type { Operation, Report } from '../machine/protocol.ts';
import { fieldOf } from '../machine/server.ts';
import { GRACE_MS, OLD_MASTER_MS } from './assumption.ts';
import { restart } from './fault.ts';
import { entriesOf, isLockKey, timeAfter } from './host.ts';
import { holdOf, type Property } from './property.ts';
import type { Run } from './run.ts';

export type Goal = 'lock' | 'extension' | 'readers' | 'force' | 'job' | 'ticket';

/** The time that recovery may take after a grace period or a TTL has ended: some backoff and a timeout. */
const SLACK_MS = 3_000;
/** A release must reach a waiter much sooner than the waiter's next poll, which comes every second. */
const HAND_OVER_MS = 100;

export const PROBES: Readonly<Record<Goal, (run: Run) => void>> = {
  lock: (run) => {
    const client = heal(run);
    if (client === undefined) return;
    run.pass(Math.max(freeAtMs(run), graceOverAtMs(run)));
    // An instance that has lost everything is only quarantined once a client asks for a lock.
    const withinMs = needsGrace(run) ? GRACE_MS + SLACK_MS : SLACK_MS;
    expect(
      run,
      client,
      { kind: 'acquire', name: NAMES[0], ttlMs: GRACE_MS, waitMs: withinMs },
      'granted',
      'a free lock is granted',
    );
  },
  extension: (run) => {
    const holder = [...run.state.clients.keys()].find(
      (client) => isIdle(run, client) && holdOf(run, client) !== undefined,
    );
    const isReachable = run.state.servers.every(({ downAtMs }) => downAtMs === undefined) && isFlowing(run);
    if (holder === undefined || !isReachable) return;
    expect(run, holder, { kind: 'extend' }, 'extended', 'a holder can extend');
    // The new deadline must hold on the servers too, so another client tries just before it.
    const rival = [...run.state.clients.keys()].find(
      (client) => client !== holder && isIdle(run, client) && holdOf(run, client) === undefined,
    );
    const hold = holdOf(run, holder);
    if (run.isOver || rival === undefined || hold === undefined) return;
    run.pass(hold.untilMs - 1);
    run.input(rival, {
      kind: 'call',
      operation: { kind: 'acquire', name: hold.names.at(-1) ?? '', ttlMs: GRACE_MS, waitMs: 0 },
    });
    run.settle();
  },
  readers: (run) => {
    const clients = [...run.state.clients.keys()];
    const holds = clients.flatMap((client) => holdOf(run, client) ?? []);
    const reader = clients.find((client) => isIdle(run, client) && holdOf(run, client) === undefined);
    if (
      !isCalm(run) ||
      reader === undefined ||
      holds.length === 0 ||
      !holds.every(({ isShared }) => isShared)
    )
      return;
    const read = { kind: 'acquire', name: NAMES[0], ttlMs: GRACE_MS, waitMs: 0, shared: true } as const;
    const wanted = clients.every((client) => isIdle(run, client)) ? 'granted' : 'skipped';
    expect(run, reader, read, wanted, 'readers share, unless a writer waits');
  },
  force: (run) => {
    const clients = [...run.state.clients.keys()];
    const [token] = clients.flatMap((client) => holdOf(run, client)?.token ?? []);
    const operator = clients.find((client) => isIdle(run, client) && holdOf(run, client) === undefined);
    if (!isCalm(run) || token === undefined || operator === undefined) return;
    run.state.ledger = { ...run.state.ledger, targeted: [...run.state.ledger.targeted, token] };
    expect(
      run,
      operator,
      { kind: 'forceRelease', name: NAMES[0], token },
      'revoked',
      'a lock can be released by force',
    );
  },
  job: (run) => {
    const client = heal(run);
    if (client === undefined) return;
    const { periodMs } = run.setting;
    const dueAtMs = (run.state.ledger.jobAtMs ?? -periodMs) + periodMs * 1.02;
    run.pass(Math.ceil(Math.max(dueAtMs, freeAtMs(run), graceOverAtMs(run))));
    expect(run, client, { kind: 'runOnce', name: NAMES[0], periodMs }, 'ran', 'a due job runs');
  },
  ticket: (run) => {
    const client = heal(run);
    if (client === undefined) return;
    // A ticket that has been shortened to the adopter's TTL expires meanwhile.
    run.pass(Math.max(run.state.nowMs + GRACE_MS + SLACK_MS, graceOverAtMs(run)));
    const { ticket, hasLoss } = run.state.ledger;
    if (ticket === undefined || ticket.isAdopted || hasLoss || ticket.untilMs < run.state.nowMs + SLACK_MS)
      return;
    expect(
      run,
      client,
      { kind: 'adopt', ticket: ticket.text, ttlMs: GRACE_MS },
      'adopted',
      'an unused ticket can be adopted',
    );
  },
};

/** Whether no server has failed, and no message is lost or held up. */
export function isCalm(run: Run): boolean {
  return run.state.ids === run.setting.servers && !run.state.ledger.hasLoss && isFlowing(run);
}

/**
 * Checks that one of these clients gets the lock promptly after a release. A caller that is fair, or that gathers
 * two names, must not be overtaken.
 */
export function checkHandOver(run: Run, waiters: readonly number[]): void {
  const first = run.state.ledger.line.find((client) => waiters.includes(client));
  const hasLock = (client: number) => holdOf(run, client) !== undefined && (first ?? client) === client;
  run.pass(run.state.nowMs + HAND_OVER_MS, () => waiters.some(hasLock));
  if (!waiters.some(hasLock))
    run.violates({
      property: 'a released lock is handed over',
      text: "The next waiting client doesn't get the lock after its release.",
    });
}

function isFlowing({ state }: Run): boolean {
  return state.links.flat().every(({ stalled, strays }) => stalled === undefined && strays.length === 0);
}

function isIdle(run: Run, client: number): boolean {
  const { status, state } = run.client(client);
  return status === 'running' && state.output.pending.length === 0;
}

/** Ends all faults and calls. Returns the client that makes the next call, which is the last that is alive. */
function heal(run: Run): number | undefined {
  const { clients, servers } = run.state;
  const down = [...servers.keys()].filter((server) => run.server(server).downAtMs !== undefined);
  const isNew = servers.every(
    ({ master }) => !master.data.entries.some((entry) => fieldOf(entry, 'high') !== undefined),
  );
  // A new quorum needs all its servers.
  if (2 * down.length >= servers.length || isNew) for (const server of down) restart(run, server, 'all');
  for (const [client, { status }] of clients.entries()) {
    for (const server of servers.keys())
      if (run.link(client, server).stalled !== undefined) run.stall(client, server, undefined);
    if (status !== 'paused') continue;
    Object.assign(run.client(client), { status: 'running', isWriting: false });
    run.input(client, { kind: 'resume', hides: [] });
  }
  run.settle();
  const alive = [...clients.keys()].filter((client) => run.client(client).status === 'running');
  const outputOf = (client: number) => run.client(client).state.output;
  for (const client of alive)
    if (outputOf(client).pending.length > 0)
      run.input(client, { kind: 'call', operation: { kind: 'cancel' } });
  run.pass(run.state.nowMs + 2 * GRACE_MS, () =>
    alive.every((client) => outputOf(client).pending.length === 0),
  );
  for (const client of alive) run.input(client, { kind: 'call', operation: { kind: 'release' } });
  run.settle();
  return run.isOver ? undefined : alive.at(-1);
}

function expect(
  run: Run,
  client: number,
  operation: Operation,
  wanted: Report['kind'],
  property: Property,
): void {
  if (run.isOver) return;
  const before = run.client(client).state;
  run.client(client).calledAtMs = run.state.nowMs;
  run.input(client, { kind: 'call', operation });
  run.pass(
    run.state.nowMs + 12 * GRACE_MS,
    () => !run.client(client).state.output.pending.includes(operation.kind),
  );
  const reports: Report[] = [];
  for (let state = run.client(client).state; state !== before; state = state.parent ?? before)
    reports.push(...state.output.reports);
  if (reports.some(({ kind }) => kind === wanted)) return;
  const why = reports.flatMap((report) => ('error' in report ? report.error : [])).at(0) ?? 'it is skipped';
  run.violates({
    property,
    text: `All faults are over, but c${client + 1}'s ${operation.kind} fails: ${why}.`,
    clients: [client],
  });
}

/**
 * Returns when the locks that nobody could release have expired. If no request was lost and no data was restored, every
 * lock has been released, so there is nothing to wait for.
 */
function freeAtMs({ state, setting }: Run): number {
  const isAbandoned = state.ledger.hasLoss || state.ledger.ticket?.isAdopted === false;
  const ends = state.servers.flatMap(({ master, downAtMs }) =>
    downAtMs !== undefined || !isAbandoned
      ? []
      : entriesOf(setting, master, state.nowMs)
          .filter(isLockKey)
          .map(({ expiresAtMs }) => timeAfter(setting, master, expiresAtMs)),
  );
  return Math.min(Math.max(state.nowMs, ...ends), state.nowMs + 6 * GRACE_MS + SLACK_MS);
}

/** Returns when every grace period that has begun by now must be over. */
function graceOverAtMs(run: Run): number {
  const { state, setting } = run;
  if (!needsGrace(run)) return state.nowMs;
  const hasFailedOver = state.servers.some(({ master }) => master.term > 0) || setting.identity === 'witness';
  return (
    state.nowMs +
    1.02 * (setting.firstOptions.maxTtlMs ?? GRACE_MS) +
    SLACK_MS +
    (hasFailedOver ? 2 * OLD_MASTER_MS : 0)
  );
}

/** Whether a server has been replaced in a way that can justify a grace period. */
function needsGrace({ state, setting }: Run): boolean {
  const isReloaded = setting.isSynced && !state.ledger.hasLoss && state.ids === setting.servers + 1;
  return (
    state.ids > setting.servers && !(isReloaded && state.servers.every(({ master }) => master.term === 0))
  );
}
