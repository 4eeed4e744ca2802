/**
 * The ledger of the chaos test, and its checker, which uses no other information. A claim means "I held this lock at
 * this moment". The time is read before checking that the lock is held, so a process that is paused in between never
 * makes a false claim. Writes are those that the guarded data accepted, in order.
 */
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';

export interface Claim {
  readonly kind: 'claim';
  /** The locked resource, or one of its permits. */
  readonly resource: string;
  /** Readers share a resource. */
  readonly isShared: boolean;
  /** Identifies one hold, from its grant to its end. */
  readonly hold: string;
  /** The fencing token; 0 where there is none. */
  readonly token: number;
  /** Read from the clock that all processes on a machine share. */
  readonly atMs: number;
}

export interface Write {
  readonly kind: 'write';
  readonly resource: string;
  readonly hold: string;
  readonly token: number;
  /** The value that the holder read, plus one. */
  readonly value: number;
}

export type Entry = Claim | Write;

/** Appends entries. Each line is a single write, so lines from different processes never mix. */
export class Ledger {
  readonly #file: number;

  constructor(path: string) {
    this.#file = openSync(path, 'a');
  }

  append(entry: Entry): void {
    writeSync(this.#file, `${JSON.stringify(entry)}\n`);
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The clock that all processes of a machine share. */
export function nowMs(): number {
  return Number(process.hrtime.bigint() / 1_000n) / 1_000;
}

export function readLedger(path: string): readonly Entry[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Entry);
}

/** Returns a message for each safety violation. */
export function checkLedger(entries: readonly Entry[]): readonly string[] {
  const claims = entries.filter((entry) => entry.kind === 'claim');
  const writes = entries.filter((entry) => entry.kind === 'write');
  return [...groupBy(claims).flatMap(checkClaims), ...groupBy(writes).flatMap(checkWrites)];
}

interface Span {
  readonly first: Claim;
  last: Claim;
}

/** A hold lasts from its first claim to its last. Only readers may hold a resource at the same time. */
function checkClaims(claims: readonly Claim[]): readonly string[] {
  const spans = new Map<string, Span>();
  for (const claim of [...claims].sort((a, b) => a.atMs - b.atMs)) {
    const span = spans.get(claim.hold);
    if (span === undefined) spans.set(claim.hold, { first: claim, last: claim });
    else span.last = claim;
  }
  const found: string[] = [];
  const open: Span[] = [];
  for (const span of spans.values()) {
    const { first } = span;
    for (const before of open) {
      const { resource, hold, token, isShared } = before.first;
      const isOver = before.last.atMs < first.atMs;
      if (!isOver && !(isShared && first.isShared))
        found.push(
          `${resource} was held by ${hold} and ${first.hold} for ${before.last.atMs - first.atMs} ms`,
        );
      else if (isOver && !(isShared && first.isShared) && token > 0 && first.token <= token)
        found.push(`${resource}: token ${first.token} of ${first.hold} came after ${token} of ${hold}`);
    }
    open.push(span);
    if (open.length > MAX_CONCURRENT_HOLDS) open.shift();
  }
  return found;
}

/** The number of earlier holds that each hold is compared with. */
const MAX_CONCURRENT_HOLDS = 64;

/** Fencing tokens never decrease, each token belongs to one hold, and each write builds on the previous one. */
function checkWrites(writes: readonly Write[]): readonly string[] {
  return writes.flatMap((write, index) => {
    const before = writes[index - 1];
    if (before === undefined) return [];
    const { resource, hold, token, value } = write;
    const isLate = token < before.token || (token > 0 && token === before.token && hold !== before.hold);
    if (isLate)
      return [
        `${resource}: a write of ${hold} with token ${token} after ${before.hold} with ${before.token}`,
      ];
    return value === before.value + 1 ? [] : [`${resource}: ${hold} wrote over an update of ${before.hold}`];
  });
}

function groupBy<T extends Entry>(entries: readonly T[]): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>();
  for (const entry of entries) {
    const group = groups.get(entry.resource);
    if (group === undefined) groups.set(entry.resource, [entry]);
    else group.push(entry);
  }
  return [...groups.values()];
}
