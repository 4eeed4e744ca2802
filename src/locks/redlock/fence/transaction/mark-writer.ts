/** Writes a holder's marks, and replaces those from another token counter. */

import { AsyncResource } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { warnOnce } from '../../../../base/input/warning.ts';
import type { LockHandle } from '../../hold/lock-view.ts';
import type { StoredMark } from './dialect.ts';
import { createStaleToken, type Holder } from './fenced-holder.ts';
import type { MarkTable } from './mark-table.ts';
import type { PendingStatements } from './pending-statements.ts';

const HOLDER_ID_LENGTH = 32;
/**
 * A statement that waits for one row keeps its earlier rows locked, and so blocks unrelated callers. A lock with up to this many
 * names, such as a transfer between two accounts, avoids that with one statement for each.
 */
const MAX_UNBATCHED_NAMES = 4;

/** A row that a holder has written. */
export interface Mark extends StoredMark {
  readonly resource: string;
}

/** Marks that share their statements, in the order of their resources. */
export type MarkBatch = readonly Mark[];

/** The marks of one `enter` with a reentrant lock. */
interface CallEntry {
  readonly marks: readonly Mark[];
  /** The user's `query` function may choose a tenant's database by this. */
  readonly context: AsyncResource;
}

/** The entries of one call, from the oldest to the newest. The key lists the marks' own entries. */
type CallEntries = Map<string, CallEntry>;

export class MarkWriter<Tx> {
  readonly #table: MarkTable<Tx>;
  readonly #pending: PendingStatements;
  /** For each lock, the entries of the calls that share it. */
  readonly #callEntries = new WeakMap<object, Map<LockHandle, CallEntries>>();

  constructor(table: MarkTable<Tx>, pending: PendingStatements) {
    this.#table = table;
    this.#pending = pending;
  }

  /** @throws StaleToken if the holder has lost its lock, or is a nested call whose caller has lost its entry */
  async write(holder: Holder): Promise<readonly MarkBatch[]> {
    const { resources, handle } = holder;
    const callers = handle?.isNested === true ? this.#listCallers(handle) : [];
    const isBatched = resources.length > MAX_UNBATCHED_NAMES;
    const batches: MarkBatch[] = [];
    for (const batch of isBatched ? [resources] : resources.map((resource) => [resource]))
      batches.push(await this.#writeBatch(holder, batch));
    // A later holder's mark may have been pruned.
    if (!holder.isHeld()) throw createStaleToken(holder, resources.join(', '), 'you no longer hold the lock');
    const marks = batches.flat();
    for (const entries of callers) await this.#assertEntriesIntact(holder, entries, marks);
    if (handle !== undefined) this.#remember(handle, marks);
    return batches;
  }

  /** Returns the entries of each other call that shares the lock, and forgets the calls that have ended. */
  #listCallers(own: LockHandle): readonly (readonly CallEntry[])[] {
    const calls = this.#callEntries.get(own.held) ?? new Map<LockHandle, CallEntries>();
    for (const handle of calls.keys()) if (!handle.isHeld) calls.delete(handle);
    return [...calls].filter(([handle]) => handle !== own).map(([, entries]) => [...entries.values()]);
  }

  #remember(handle: LockHandle, marks: readonly Mark[]): void {
    const calls = this.#callEntries.get(handle.held) ?? new Map<LockHandle, CallEntries>();
    const entries: CallEntries = calls.get(handle) ?? new Map();
    const key = marks.map(({ entry }) => entry).join(' ');
    entries.delete(key);
    entries.set(key, { marks, context: new AsyncResource('tidelock') });
    this.#callEntries.set(handle.held, calls.set(handle, entries));
  }

  /**
   * A nested reentrant call may write what its caller has read, so its caller's entry must still be there. A new entry would let
   * it overwrite the work of a holder on another master, which Redis doesn't know about.
   *
   * A replaced entry never returns. So if the caller still sees its own, the nested call's marks are in another database.
   *
   * @param entries those of one call. Each may have been replaced by a later one, because the call may have started over
   */
  async #assertEntriesIntact(
    holder: Holder,
    entries: readonly CallEntry[],
    marks: readonly Mark[],
  ): Promise<void> {
    const lastPositions = new Map<string | undefined, number>();
    for (const [at, each] of entries.entries())
      for (const { entry } of each.marks) lastPositions.set(entry, at);
    for (const [at, { context, marks: callerMarks }] of entries.entries()) {
      const changed = callerMarks.filter(({ name, entry }) =>
        marks.some((mark) => mark.name === name && mark.entry !== entry),
      );
      if (changed.length === 0) continue;
      const read = () => this.#table.read(changed.map(({ name }) => name));
      const stored = await this.#pending.run({ holder, resources: [] }, () => context.runInAsyncScope(read));
      const lost = changed.find(({ name }) => (lastPositions.get(stored.get(name)) ?? -1) < at);
      if (lost !== undefined) throw createStaleToken(holder, lost.resource);
    }
  }

  /** A holder that enters again finds its own entry and keeps it, so that a reentrant call doesn't shut out its caller. */
  async #writeBatch(holder: Holder, resources: readonly string[]): Promise<MarkBatch> {
    const { token, value } = holder;
    const names = resources.map(sha256);
    const holderId = sha256(`${token} ${value}`).slice(0, HOLDER_ID_LENGTH);
    const isForeign = ({ entry }: Mark) => !entry.startsWith(holderId);
    const upsert = async (replaces: readonly string[]): Promise<MarkBatch> => {
      const send = () => this.#table.write({ names, token, holderId, replaces });
      const entries = await this.#pending.run({ holder, resources }, send);
      return names.map((name, at) => ({ resource: resources[at]!, name, entry: entries.get(name) ?? '' }));
    };
    const found = await upsert([]);
    const foreign = found.filter(isForeign);
    if (foreign.length === 0) return found;

    // If the lock is still held now, the marks that were there before can't be a later holder's.
    if (!(await holder.confirm())) throw createStaleToken(holder, foreign[0]!.resource);
    const marks = await upsert(foreign.map(({ entry }) => entry));
    const refused = marks.find(isForeign);
    if (refused !== undefined) throw createStaleToken(holder, refused.resource);
    const replaced = foreign.find(({ entry }) => entry !== '');
    if (replaced !== undefined) warnOfForeignToken(this.#table.name, replaced.resource);
    return marks;
  }
}

function warnOfForeignToken(table: string, resource: string): void {
  warnOnce(
    'TIDELOCK_FENCE',
    `The fence has replaced a token in ${table} that came from another Redis or lock prefix. That is expected in a failover, and after you copy ` +
      "a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often " +
      'fail with StaleToken: give all processes the same Redis and prefix.',
    `The first such lock was ${resource}.`,
  );
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
