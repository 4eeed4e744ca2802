/**
 * KeyWalk: takes a snapshot without forking. It visits every key of a database once, with the value and expire time
 * that the key had when the walk began, while commands keep running. The database notifies the walk before each change.
 * After SWAPDB or FLUSHALL, the walk follows the original contents.
 */
import type { ByteString } from '../../base/bytes.ts';
import { type IncrementalWalk, SlotWalk } from '../../base/structs/hash-table/walk.ts';
import type { Value } from './value/value.ts';

/** A key visited by a walk. */
export interface WalkedKey {
  readonly key: ByteString;
  /** The key's value. Visitors must read it immediately, because a later command may mutate it. */
  readonly value: Value;
  /** The expire time as Unix time in ms, if the key has a TTL. */
  readonly expiresAtMs: number | undefined;
  /** The key's LRU/LFU mark (see usage/key-access-stamps.ts). */
  readonly accessStamp: number;
}

/** The database whose keys are visited. */
interface WalkedDatabase {
  readonly size: number;
  keyInSlot(slot: number): WalkedKey;
  endWalk(walk: KeyWalk): void;
}

export type KeyVisitor = (found: WalkedKey) => void;

export class KeyWalk implements IncrementalWalk {
  readonly slotWalk: SlotWalk;
  /** The database that currently holds the contents being walked. */
  database: WalkedDatabase;

  constructor(database: WalkedDatabase, visit: KeyVisitor) {
    this.database = database;
    this.slotWalk = new SlotWalk(this, (slot) => visit(this.database.keyInSlot(slot)));
  }

  get size(): number {
    return this.database.size;
  }

  step(isFull: () => boolean): boolean {
    return this.slotWalk.step(isFull);
  }

  /** Ends the walk, so that the database stops notifying it of changes. */
  end(): void {
    this.database.endWalk(this);
  }
}
