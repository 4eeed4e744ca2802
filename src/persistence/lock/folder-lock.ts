/**
 * The lock that gives a data directory a single owner. Node has no `flock`, so it is a lease with fencing. Each process
 * that wants the directory creates a claim, which consists of:
 *
 * - a lock file, whose modification time it changes every second;
 * - a socket, named in the lock file, which tells processes on the same machine at once whether it is alive;
 * - an empty directory, its fence. It reaches every file as `directory/fence/../file`.
 *
 * It then looks for other claims, and evicts those that are dead or silent. Because the claim comes first, two processes
 * can't miss each other. A silent owner may only be paused, so safety never depends on time:
 *
 * 1. Eviction removes the fence, after which the kernel fails every open, rename or delete of the old owner.
 * 2. The old owner may still have files open, so the new one replaces them with copies. The lock file is renamed to
 *    `.evicted` until that is done, in case the new owner crashes too.
 * 3. An owner checks its claim after each write to the AOF, and before it replies.
 *
 * Windows resolves `..` without looking at the fence, so there the first step relies on a check before each operation.
 */
import { rename, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { RealWorld, type World } from '../../base/world.ts';
import { DirectoryInUse } from '../disk/directory-in-use.ts';
import { type Disk, realDisk } from '../disk/disk.ts';
import { Claim } from './claim.ts';
import { fencedDisk } from './fenced-disk.ts';
import { hasLegacyOwner } from './liveness-socket.ts';
import { entryPath, listIds, RENEW_MS } from './lock-files.ts';
import { Rival, type RivalState } from './rival.ts';

const POLL_MS = 20;
/** How many polls a live rival gets to back off. One in another container first has to see our lock file change. */
const MAX_POLLS: Partial<Record<RivalState, number>> = {
  listening: 10,
  renewing: (1.5 * RENEW_MS) / POLL_MS,
};

export interface FolderLock {
  /** The disk through which the owner must make every change to the directory. */
  readonly disk: Disk;
  /** Whether another process has evicted this one. Cheap enough to call for every command. */
  isLost(): boolean;
  /** Sets the function to call when this process notices that it has been evicted. */
  whenLost(listener: () => void): void;
  /**
   * Completes the takeover. Call it before you read the data. It calls `replaceOpenFiles` if an evicted owner may still
   * be running.
   */
  finishTakeover(replaceOpenFiles: () => Promise<void>): Promise<void>;
  /** Removes the lock file synchronously, so it can be called while the process exits. */
  release(): Promise<void>;
}

/** Becomes the owner of a directory. @throws DirectoryInUse */
export async function lockFolder(path: string, world: World = new RealWorld()): Promise<FolderLock> {
  const folder = resolve(path);
  if (await hasLegacyOwner(folder)) throw new DirectoryInUse(folder);
  const claim = await Claim.create(folder, world);
  try {
    for (const [id, state] of await outlastRivals(claim, world)) await evict(id, state, claim);
    await removeOtherFences(claim);
    if (!claim.isHeld()) throw new DirectoryInUse(folder);
  } catch (error) {
    await claim.release();
    throw error;
  }
  const disk = fencedDisk(realDisk, claim);
  return {
    disk,
    isLost: () => claim.isLost(),
    whenLost: (listener) => void (claim.onLost = listener),
    async finishTakeover(replaceOpenFiles) {
      const evicted = await listIds(folder, 'evicted');
      if (evicted.length > 0) await replaceOpenFiles();
      for (const id of evicted) await disk.remove(entryPath(folder, id, 'evicted')).later();
    },
    release: () => claim.release(),
  };
}

/** Waits until all other claims are dead or silent, and returns their states by ID. @throws DirectoryInUse */
async function outlastRivals(claim: Claim, world: World): Promise<ReadonlyMap<string, RivalState>> {
  const rivals = new Map<string, { readonly rival: Rival; livePolls: number }>();
  for (;;) {
    const states = new Map<string, RivalState>();
    for (const id of await listIds(claim.folder, 'lock')) {
      if (id === claim.id) continue;
      const known = rivals.get(id) ?? { rival: new Rival(claim.folder, id, world), livePolls: 0 };
      rivals.set(id, known);
      const state = await known.rival.check();
      states.set(id, state);
      const maxPolls = MAX_POLLS[state];
      // If several processes start at the same time, the one with the smallest ID wins, and the others back off.
      if (maxPolls !== undefined && (id < claim.id || ++known.livePolls > maxPolls))
        throw new DirectoryInUse(claim.folder);
    }
    if ([...states.values()].every((state) => state === 'dead' || state === 'silent')) return states;
    await new Promise<void>((resolve) => world.setTimer(resolve, POLL_MS, { keepsAlive: true }));
  }
}

/** Goes through our own fence, so it does nothing if this process has been evicted meanwhile. */
async function evict(id: string, state: RivalState, { fencedFolder }: Claim): Promise<void> {
  const lock = entryPath(fencedFolder, id, 'lock');
  await rm(entryPath(fencedFolder, id, 'fence'), { recursive: true, force: true });
  if (state === 'dead') return rm(lock, { force: true });
  await rename(lock, entryPath(fencedFolder, id, 'evicted')).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
  });
}

/** Removes the fences of processes that crashed before they had a lock file, or that 0.2 evicted. */
async function removeOtherFences({ id: ownId, folder, fencedFolder }: Claim): Promise<void> {
  for (const id of await listIds(folder, 'fence'))
    if (id !== ownId) await rm(entryPath(fencedFolder, id, 'fence'), { recursive: true, force: true });
}
