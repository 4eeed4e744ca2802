/** The safety properties. They are checked after every step, and only use what the applications are told. */
import { toMs } from '../../../../src/base/input/duration.ts';
import type { Hold, Report } from '../machine/protocol.ts';
import { GRACE_MS, PERMITS } from './assumption.ts';
import { entriesOf } from './host.ts';
import type { Run } from './run.ts';
import { neighbourOf, optionsOf, rateBoundOf } from './setting.ts';
import type { Ledger } from './state.ts';

export type Property =
  | 'one holder'
  | 'increasing tokens'
  | 'one adopter'
  | 'one run per period'
  | 'holders keep their locks'
  | 'a forced release is final'
  | 'using returns the result of its callback'
  | 'locks keep to their options'
  | 'no unexpected error'
  | 'no livelock'
  // The invariants (invariant.ts).
  | 'a quorum stores each lock'
  | 'a quorum stores each token'
  | 'a server protects the locks that it has lost'
  | 'scripts keep their invariants'
  | 'clients keep their invariants'
  // A mutant can make the setup of a scenario impossible.
  | 'every move is possible'
  // The liveness properties (liveness.ts).
  | 'a free lock is granted'
  | 'locks pause only once'
  | 'a holder learns of its loss'
  | 'calls end in time'
  | 'no lock is left behind'
  | 'using keeps its lock'
  | 'a free permit is granted'
  | 'a leader is elected'
  | 'a released lock is handed over'
  | 'a holder can extend'
  | 'readers share, unless a writer waits'
  | 'a lock can be released by force'
  | 'a due job runs'
  | 'an unused ticket can be adopted';

export interface Violation {
  readonly property: Property;
  /** A sentence, in which clients and servers have the lab's IDs. */
  readonly text: string;
  /** The clients that are involved. */
  readonly clients?: readonly number[];
}

/** The allowance for clock drift in a lock's validity and a ticket's TTL. */
const DRIFT = 0.99;

/** Checks that no two clients rely on conflicting locks now. */
export function checkHolders(run: Run): void {
  const { clients } = run.state;
  for (let one = 0; one < clients.length; one++) {
    const hold = holdOf(run, one);
    if (hold === undefined || isUnprotected(run, hold)) continue;
    checkAlone(run, one, hold);
    const { token = Number.POSITIVE_INFINITY } = hold;
    if (lockNamesOf(hold).some((name) => token < (run.state.ledger.tokens[name]?.writer ?? 0)))
      run.violates({
        property: 'one holder',
        text: `c${one + 1} holds its lock again, although another client has had it in between.`,
        clients: [one],
      });
  }
}

/**
 * Returns the lock that a client relies on now. A paused client does, because it can resume at any time. Neighbours are
 * part of the environment, so their locks are ignored.
 */
export function holdOf({ state, setting }: Run, client: number): Hold | undefined {
  if (neighbourOf(setting, client) !== undefined) return undefined;
  const { status, isWriting, state: process } = state.clients[client]!;
  const { hold } = process.output;
  if (hold === undefined || status === 'killed' || isTargeted(state.ledger, hold)) return undefined;
  return isWriting || hold.untilMs > state.nowMs ? hold : undefined;
}

function isTargeted({ targeted }: Ledger, { token }: Hold): boolean {
  return token !== undefined && targeted.includes(token);
}

/**
 * Whether a loss of data may have cost this lock its exclusion, because some caller of the same name has turned the
 * grace period off. `tolerate` covers as many servers as it says.
 */
export function isUnprotected({ state, setting }: Run, hold: Pick<Hold, 'names'>): boolean {
  if (!hasSkippedGrace(state.ledger, hold)) return false;
  const lossy = state.servers.filter(({ hasLostData }) => hasLostData).length;
  return lossy > (setting.options.tolerate?.dataLoss ?? 0);
}

function hasSkippedGrace({ loss, trusted }: Ledger, { names }: Pick<Hold, 'names'>): boolean {
  return loss !== 'none' && names.some((name) => trusted.includes(`${loss} ${name}`));
}

/** Whether a caller of this name has turned off the grace period for some loss of data. */
export function isTrusting({ trusted }: Ledger, name: string): boolean {
  return trusted.includes(`stale ${name.slice(-1)}`);
}

/** Each permit of a semaphore is a lock of its own, with its own fencing tokens. */
export function lockNamesOf({ names, slot }: Hold): readonly string[] {
  return slot === undefined ? names : [`permit:${slot}:${names[0]}`];
}

function checkAlone(run: Run, client: number, hold: Hold): void {
  if (isUnprotected(run, hold)) return;
  for (let other = 0; other < run.state.clients.length; other++) {
    const rival = other === client ? undefined : holdOf(run, other);
    if (rival === undefined || isUnprotected(run, rival) || (rival.isShared && hold.isShared)) continue;
    if (!lockNamesOf(rival).some((name) => lockNamesOf(hold).includes(name))) continue;
    const text = `c${client + 1} and c${other + 1} both hold the lock.`;
    run.violates({ property: 'one holder', text, clients: [client, other] });
  }
}

export function checkReport(run: Run, client: number, report: Report): void {
  if (neighbourOf(run.setting, client) !== undefined) return;
  if (report.kind === 'granted' || report.kind === 'adopted' || report.kind === 'ran')
    checkAlone(run, client, report.hold);
  const [property, text] = faultIn(run, client, report) ?? [];
  if (property !== undefined) run.violates({ property, text: `c${client + 1} ${text}.`, clients: [client] });
  run.state.ledger = { ...run.state.ledger, ...changesBy(run, client, report) };
}

function faultIn(run: Run, client: number, report: Report): readonly [Property, string] | undefined {
  const { state, setting } = run;
  const { ticket, runs } = state.ledger;
  if (report.kind === 'crashed') return ['no unexpected error', `gets the error "${report.error}"`];
  if (report.kind === 'unjustified')
    return setting.checksInvariants ? ['clients keep their invariants', report.text] : undefined;
  if (!('hold' in report)) return undefined;
  if (report.kind === 'threw')
    return run.client(client).state.output.isClosed || mayThrow(run, report.hold)
      ? undefined
      : ['using returns the result of its callback', `gets the error "${report.error}" from using`];
  const minValidityMs = toMs('minValidityMs', optionsOf(setting, client).minValidityMs ?? 0);
  if (report.kind !== 'lost' && report.hold.untilMs - state.nowMs < minValidityMs * DRIFT)
    return ['locks keep to their options', 'gets a lock with less than minValidityMs left'];
  if ((report.hold.slot ?? 0) >= PERMITS)
    return ['one holder', "gets a permit that the semaphore doesn't have"];
  if (report.kind === 'extended') return undefined;
  // A release that arrives once the lock is no longer trusted can report, correctly, that the server had lost it.
  if (report.kind === 'lost' && isLateAfterLoss(run, report.hold)) return undefined;
  // So can one that finds both the lock and the record evicted, before a confirmation has reclaimed it.
  const hasEvictedRecord =
    setting.eviction === 'allkeys-lru' &&
    state.servers.some(({ master, hasLostData }) => master.evictions !== undefined && hasLostData);
  if (report.kind === 'lost' && report.isFoundByRelease && hasEvictedRecord) return undefined;
  if (report.kind === 'lost')
    return mayBeLost(state.ledger, report.hold)
      ? undefined
      : ['holders keep their locks', 'loses its lock before its deadline'];
  if (report.kind === 'adopted' && ticket?.isAdopted === true)
    return ['one adopter', 'adopts a ticket that has been adopted before'];
  // A run may be half a period early. On one server, that doesn't add up over several runs.
  const periodsAfter = (index: number) => (setting.servers === 1 ? runs.length - index : 1) - 0.5;
  const shortestPeriodMs = setting.periodMs * (1 - 2 * rateBoundOf(setting));
  const isEarly = (atMs: number, index: number) =>
    state.nowMs - atMs < periodsAfter(index) * shortestPeriodMs;
  if (report.kind === 'ran' && runs.some(isEarly))
    return ['one run per period', 'runs the job again too early'];
  // Without a grace period, a grant from before a loss can arrive after later ones.
  const isOvertaken =
    isUnprotected(run, report.hold) &&
    state.servers.some(({ owed }) => owed.some(({ value }) => value === report.hold.value.split('|')[0]));
  // `clock-after-loss`: without a grace period, nothing gives the clock time to catch up with the tokens.
  if (state.ledger.isClockBehind && report.hold.names.some((name) => isTrusting(state.ledger, name)))
    run.breaks('clock-after-loss');
  return isOvertaken || isIncreasing(state.ledger, report.hold)
    ? undefined
    : ['increasing tokens', 'gets a fencing token that is not larger than an earlier one'];
}

function isLateAfterLoss({ state }: Run, hold: Hold): boolean {
  return (
    state.nowMs >= hold.untilMs &&
    hold.ttlMs > GRACE_MS &&
    state.servers.some(({ hasLostData }) => hasLostData)
  );
}

/** `tolerate` keeps others out, but without a grace period the holder can't reclaim its lock. */
function mayBeLost(ledger: Ledger, hold: Hold): boolean {
  return isTargeted(ledger, hold) || hasSkippedGrace(ledger, hold);
}

/** Whether `using` may throw although its callback has returned in time. */
function mayThrow(run: Run, hold: Hold): boolean {
  const { state, setting } = run;
  if (mayBeLost(state.ledger, hold) || isLateAfterLoss(run, hold)) return true;
  // Like redlock 5, the drop-in throws whenever its release misses the lock, even if that is because it came too late.
  return setting.libraries.length > 0 && (state.ledger.hasLoss || state.nowMs >= hold.untilMs);
}

function changesBy(run: Run, client: number, report: Report): Partial<Ledger> {
  const { ledger, nowMs } = run.state;
  const { calledAtMs } = run.client(client);
  switch (report.kind) {
    case 'granted':
      return { tokens: tokensAfter(ledger, report.hold) };
    case 'adopted':
      return {
        tokens: tokensAfter(ledger, report.hold),
        ticket: ledger.ticket && { ...ledger.ticket, isAdopted: true },
      };
    case 'ran':
      return { tokens: tokensAfter(ledger, report.hold), runs: [...ledger.runs, calledAtMs], jobAtMs: nowMs };
    case 'transferred':
      return {
        ticket: { text: report.ticket, untilMs: calledAtMs + report.ttlMs * DRIFT, isAdopted: false },
        // An adoption that fails can bring the ticket back on a server that the real adopter has missed.
        restored: [...ledger.restored, report.value],
      };
    case 'failed':
      return { jobAtMs: ledger.jobAtMs === undefined ? undefined : nowMs };
    case 'revoked':
      return { revoked: [...ledger.revoked, report.token] };
    default:
      return {};
  }
}

/** Checks that no quorum stores a lock that was released by force, for as long as its holder may rely on it. */
export function checkRevoked(run: Run): void {
  const { state, setting } = run;
  for (const token of state.ledger.revoked) {
    const storing = state.servers.filter(({ master }) =>
      entriesOf(setting, master, state.nowMs).some(
        (entry) => /^(lock:\{0\}|0)$/.test(entry.key) && entry.words[0]?.endsWith(`|${token}`),
      ),
    );
    const isTrusted = state.clients.some(
      ({ state: { output } }) => output.hold?.token === token && output.hold.untilMs > state.nowMs,
    );
    if (isTrusted && 2 * storing.length > state.servers.length)
      run.violates({
        property: 'a forced release is final',
        text: 'The lock is back after forceRelease returned true.',
      });
  }
}

/** A reader's token must exceed those of earlier writers, and a writer's those of all earlier holders. */
function isIncreasing({ tokens }: Ledger, hold: Hold): boolean {
  const { token, isShared } = hold;
  return (
    token === undefined ||
    lockNamesOf(hold).every((name) => token > (tokens[name]?.[isShared ? 'writer' : 'any'] ?? 0))
  );
}

function tokensAfter({ tokens }: Ledger, hold: Hold): Ledger['tokens'] {
  const { token, isShared } = hold;
  if (token === undefined) return tokens;
  const after = lockNamesOf(hold).map((name) => {
    const { any = 0, writer = 0 } = tokens[name] ?? {};
    return [name, { any: Math.max(any, token), writer: isShared ? writer : Math.max(writer, token) }];
  });
  return { ...tokens, ...Object.fromEntries(after) };
}
