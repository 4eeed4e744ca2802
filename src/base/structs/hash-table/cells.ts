/**
 * The cells of an open-addressing hash table with linear probing: an Int32Array of 2^n cells, where 0 means free. A
 * used cell stores slot + 1 in its low n bits, and the upper bits of the key's hash above them. The low n bits of the
 * hash select an entry's home cell. If that is taken, the entry goes in the next free cell, so there is never a gap
 * between an entry and its home. The load factor is at most 5/8. The `as number` casts are safe, because the mask keeps
 * every index in bounds.
 */

/**
 * Returns the number of entries that this many cells can hold. The load factor is 5/8, beyond which probing gets slow.
 */
export function slotCapacityOf(cellCount: number): number {
  return (cellCount >>> 1) + (cellCount >>> 3);
}

/**
 * Returns a key's slot, or -1 if the key isn't in this table. During an incremental rehash, the old table may contain
 * stale entries whose slot now holds another key, and these are skipped.
 */
export function probe<K>(cells: Int32Array, keys: readonly K[], key: K, hash: number): number {
  const mask = cells.length - 1;
  for (let at = hash & mask; ; at = (at + 1) & mask) {
    const cell = cells[at]!;
    if (cell === 0) return -1;
    if (((cell ^ hash) & ~mask) !== 0) continue;
    const slot = (cell & mask) - 1;
    if (keys[slot] === key) return slot;
  }
}

/** Returns the first slot whose stored hash bits match, without comparing keys, or -1 if there is none. */
export function firstSlotWithHash(cells: Int32Array, hash: number): number {
  const mask = cells.length - 1;
  for (let at = hash & mask; ; at = (at + 1) & mask) {
    const cell = cells[at]!;
    if (cell === 0) return -1;
    if (((cell ^ hash) & ~mask) === 0) return (cell & mask) - 1;
  }
}

/** Inserts an entry for a slot, which must not already be in the cells. */
export function insertEntry(cells: Int32Array, slot: number, hash: number): void {
  const mask = cells.length - 1;
  let at = hash & mask;
  while (cells[at] !== 0) at = (at + 1) & mask;
  cells[at] = (hash & ~mask) | (slot + 1);
}

/** Changes the slot number of an existing entry that has this hash. */
export function renumberEntry(cells: Int32Array, slot: number, hash: number, newSlot: number): void {
  cells[cellPositionOf(cells, slot, hash)] = (hash & ~(cells.length - 1)) | (newSlot + 1);
}

/**
 * Removes an existing entry by backward-shift deletion: later entries move back toward the cells that they hash to, so
 * no tombstone is needed. `hashes` contains the hash of each slot.
 */
export function removeEntry(cells: Int32Array, slot: number, hashes: Int32Array): void {
  const mask = cells.length - 1;
  let gap = cellPositionOf(cells, slot, hashes[slot]!);
  for (let at = (gap + 1) & mask; ; at = (at + 1) & mask) {
    const cell = cells[at]!;
    if (cell === 0) break;
    const home = hashes[(cell & mask) - 1]! & mask;
    if (((at - home) & mask) < ((at - gap) & mask)) continue;
    cells[gap] = cell;
    gap = at;
  }
  cells[gap] = 0;
}

function cellPositionOf(cells: Int32Array, slot: number, hash: number): number {
  const mask = cells.length - 1;
  let at = hash & mask;
  while ((cells[at]! & mask) !== slot + 1) at = (at + 1) & mask;
  return at;
}
