/**
 * The invariants of one server (lua/locks/README.md), checked on its keys before and after each script call.
 * The model checker and the lab both use them.
 */
import { type Entry, fieldOf } from '../model/machine/server.ts';
import { backupsIn, withEvictedLocks } from './backup.ts';
import { decodeRequests } from './call.ts';

export interface ServerStep {
  readonly script: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** The keys that hadn't expired when the call ran. Only those that it names are needed. */
  readonly before: readonly Entry[];
  readonly after: readonly Entry[];
  readonly nowMs: number;
}

interface StoredLock {
  readonly key: string;
  readonly value: string;
  /** 0 for a reservation, and undefined for a reader or a lock of the `redlock` package. */
  readonly token: number | undefined;
  readonly untilMs: number;
}

interface View {
  readonly high: number | undefined;
  readonly floor: number;
  readonly untilMs: number | undefined;
  readonly locks: readonly StoredLock[];
  /** The largest token that a counter rules out. */
  counterOf(key: string): number;
}

const GRANTING_SCRIPTS = ['acquire', 'share', 'wait', 'adopt', 'release', 'unlock'];

/** Returns a sentence about the first invariant that the step breaks. */
export function findServerViolation(step: ServerStep): string | undefined {
  if (!step.keys[0]?.includes('record')) return undefined;
  const [before, after] = [viewOf(step, step.before), viewOf(step, step.after)];
  const broken = checkGrace(step, before, after) ?? checkLocks(step, before, after);
  return broken ?? checkBackups(step, before, after) ?? checkCounters(step, before, after);
}

/** A lock that is stored or lengthened must have a backup that lasts as long. */
function checkBackups(step: ServerStep, before: View, after: View): string | undefined {
  // touch.lua leaves that to a second call, which the client's invariants require.
  if (step.script === 'touch') return undefined;
  const backups = backupsIn(step.after, step.nowMs);
  const isUnchanged = ({ key, value, untilMs }: StoredLock) =>
    before.locks.some((lock) => lock.key === key && lock.value === value && lock.untilMs === untilMs);
  const isBackedUp = ({ key, value, token, untilMs }: StoredLock) =>
    backups.some(
      (backup) =>
        backup.key === key &&
        backup.expiresAtMs >= untilMs &&
        backup.words.includes(token === undefined ? value : `${value}|${token}`),
    );
  const isExposed = (lock: StoredLock) => lock.token !== 0 && !isUnchanged(lock) && !isBackedUp(lock);
  return after.locks.some(isExposed) ? 'stores a lock without a backup' : undefined;
}

function checkGrace(step: ServerStep, before: View, after: View): string | undefined {
  const { script, nowMs } = step;
  if (before.untilMs === undefined) return undefined;
  if (after.untilMs === undefined && (script !== 'admit' || nowMs < before.untilMs))
    return 'ends a grace period early';
  if ((after.untilMs ?? before.untilMs) < before.untilMs) return 'shortens a grace period';
  const isGrant = script !== 'extend' && newLocks(step, before, after).length > 0;
  return isGrant && !ignoresGrace(step) ? 'grants a lock in a grace period' : undefined;
}

/** A stored lock may only be removed or shortened for its own value, or by a reclaim in a grace period. */
function checkLocks(step: ServerStep, before: View, after: View): string | undefined {
  const requests = decodeRequests(step.script, step.args);
  for (const lock of before.locks.filter(({ token }) => token !== 0)) {
    const kept = after.locks.find(({ key, value }) => key === lock.key && value === lock.value);
    // Older data can still have the holder in the queue, so its release may hand the lock over to the same value.
    const isHandedOver = kept?.token !== lock.token && ['release', 'unlock'].includes(step.script);
    if (kept !== undefined && !isHandedOver && kept.untilMs < lock.untilMs) return 'shortens a lock';
    const confirmedKey = step.keys[step.keys.indexOf(lock.key) + 3];
    const confirmed = Number(step.before.find(({ key }) => key === confirmedKey)?.words[0] ?? 0);
    const mayRemove = requests.some(({ value, replaced, ttlMs, token, args }) => {
      if (step.script !== 'extend') return ttlMs === 0 ? value === lock.value : replaced === lock.value;
      const untilMs = before.untilMs ?? doubtOf(step);
      const insists = Number(args[6]) === untilMs && lock.token !== confirmed;
      return untilMs !== undefined && (token > (lock.token ?? 0) || insists);
    });
    if ((kept === undefined || isHandedOver) && !mayRemove) return "removes another holder's lock";
  }
  return undefined;
}

function checkCounters(step: ServerStep, before: View, after: View): string | undefined {
  if ((after.high ?? 0) < (before.high ?? 0) || after.floor < before.floor) return 'lowers high or floor';
  if (after.floor > (after.high ?? 0)) return 'leaves floor above high';
  for (const key of step.keys.filter((each) => each.includes('token:'))) {
    // A counter can only start above `high` if a fault has deleted the record and kept the counter.
    if (after.counterOf(key) > Math.max(after.high ?? 0, before.counterOf(key)))
      return 'raises a counter above high';
    // Without a floor, nobody draws a token before the grace period has ended.
    const isDormant = before.untilMs !== undefined && before.floor === 0;
    if (!isDormant && after.counterOf(key) < before.counterOf(key)) return 'lowers a counter';
  }
  for (const { key, token } of newLocks(step, before, after)) {
    const counter = step.keys[step.keys.indexOf(key) + 1] ?? '';
    if (token === undefined) continue;
    if (GRANTING_SCRIPTS.includes(step.script) && before.untilMs !== undefined && before.floor === 0)
      return 'grants a token before its counters are known';
    if (token > after.counterOf(counter)) return 'stores a token that its counter has not reached';
    if (GRANTING_SCRIPTS.includes(step.script) && token <= before.counterOf(counter))
      return 'grants a token that is not above its counter';
  }
  return undefined;
}

/** Returns the locks that the step has stored, other than reservations and the tickets that an undo restores. */
function newLocks({ script, args }: ServerStep, before: View, after: View): readonly StoredLock[] {
  const undone = decodeRequests(script, args).flatMap(({ ttlMs, replaced }) =>
    script === 'adopt' && ttlMs === 0 ? replaced : [],
  );
  const wasStored = ({ key, value }: StoredLock) =>
    before.locks.some((lock) => lock.key === key && lock.value === value && lock.token !== 0);
  return after.locks.filter((lock) => lock.token !== 0 && !wasStored(lock) && !undone.includes(lock.value));
}

/** Returns the end of the grace period that only applies to this client, because it has a new connection. */
function doubtOf({ keys, args, before, nowMs }: ServerStep): number | undefined {
  const endsAtMs = Number(
    fieldOf(
      before.find(({ key }) => key === keys[0]),
      'doubt',
    ),
  );
  return args[2] === 'doubt' && endsAtMs > nowMs ? endsAtMs : undefined;
}

/** Whether the client has `restart: 'nothing'`. */
function ignoresGrace({ args }: ServerStep): boolean {
  return args[3] === '0';
}

function viewOf({ keys, nowMs }: ServerStep, entries: readonly Entry[]): View {
  const entryOf = (key: string | undefined) => entries.find((entry) => entry.key === key);
  const numberIn = (field: string) => {
    const number = Number(fieldOf(entryOf(keys[0]), field));
    return Number.isNaN(number) ? undefined : number;
  };
  const [high, floor = 0, untilMs] = ['high', 'floor', 'until'].map(numberIn);
  const isLock = ({ key }: Entry) => keys.includes(key) && !/(record|token|gone|wait|line|alive)\b/.test(key);
  return {
    high,
    floor,
    untilMs,
    locks: withEvictedLocks(entries, nowMs)
      .filter(isLock)
      .flatMap((entry) => locksIn(entry, nowMs)),
    counterOf: (key) => Math.max(Number(entryOf(key)?.words[0] ?? high ?? 0), floor),
  };
}

function locksIn({ key, type, words, expiresAtMs }: Entry, nowMs: number): readonly StoredLock[] {
  if (type !== 'zset') {
    const [value = '', token] = words[0]?.split('|') ?? [];
    return [{ key, value, token: token === undefined ? undefined : Number(token), untilMs: expiresAtMs }];
  }
  return words.flatMap((value, index) => {
    const untilMs = Math.min(Number(words[index - 1]), expiresAtMs);
    return index % 2 === 1 && value !== '!' && untilMs > nowMs
      ? [{ key, value, token: undefined, untilMs }]
      : [];
  });
}
