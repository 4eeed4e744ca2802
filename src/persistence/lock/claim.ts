/** One process's claim to a data directory: its fence, its lock file and its socket. See folder-lock.ts. */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fstatSync,
  futimesSync,
  mkdirSync,
  openSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { sep } from 'node:path';
import type { Timer, World } from '../../base/world.ts';
import { type LivenessSocket, listenAs } from './liveness-socket.ts';
import { entryPath, identityOf, RENEW_MS } from './lock-files.ts';

export class Claim {
  readonly id: string;
  readonly folder: string;
  /** A path to the directory that leads through the fence, so that it stops working when the fence is removed. */
  readonly fencedFolder: string;
  /** Called once, when this process notices that it has been evicted. */
  onLost = (): void => {};
  readonly #world: World;
  readonly #socket: LivenessSocket | undefined;
  readonly #fd: number;
  /** The lock file's path through the fence. It exists only while both do. */
  readonly #proof: string;
  #timer: Timer | undefined;
  #state: 'held' | 'lost' | 'released' = 'held';
  #checkedAtMs = 0;

  /** @throws Error if the directory can't be written */
  static async create(folder: string, world: World): Promise<Claim> {
    const id = randomBytes(8).toString('hex');
    const socket = await listenAs(id);
    try {
      return new Claim(folder, { id, socket, world });
    } catch (error) {
      await socket?.close();
      throw error;
    }
  }

  private constructor(
    folder: string,
    {
      id,
      socket,
      world,
    }: { readonly id: string; readonly socket: LivenessSocket | undefined; readonly world: World },
  ) {
    this.id = id;
    this.folder = folder;
    this.#world = world;
    this.#socket = socket;
    // Create the fence first: whoever sees the lock file must be able to remove the fence for good.
    this.fencedFolder = createFence(folder, id);
    this.#proof = entryPath(this.fencedFolder, id, 'lock');
    this.#fd = openSync(entryPath(folder, id, 'lock'), 'wx');
    try {
      writeSync(this.#fd, `${identityOf(folder, fstatSync(this.#fd).ino)}\n${socket?.folder ?? ''}\n`);
    } catch {
      // The disk is probably full. The lock still works, because other processes fall back on watching the file.
    }
    this.#timer = world.setTimer(() => this.#renew(), RENEW_MS);
  }

  /** Asks the file system whether the claim still stands. Returns false if it can't tell. */
  isHeld(): boolean {
    if (this.#state !== 'held') return false;
    if (existsSync(this.#proof)) return true;
    if (!isMissing(this.#proof)) return false;
    this.#state = 'lost';
    this.#timer?.cancel();
    this.onLost();
    return false;
  }

  /**
   * Whether this process has been evicted, which is final. It asks the file system at most once per millisecond, so it
   * is cheap enough for every command.
   */
  isLost(): boolean {
    const nowMs = this.#world.nowMs();
    if (nowMs !== this.#checkedAtMs) this.isHeld();
    this.#checkedAtMs = nowMs;
    return this.#state === 'lost';
  }

  /** Removes the files synchronously, so it can be called while the process exits. */
  async release(): Promise<void> {
    if (this.#state === 'released') return;
    this.#state = 'released';
    this.#timer?.cancel();
    closeSync(this.#fd);
    try {
      for (const entry of ['fence', 'lock'] as const)
        rmSync(entryPath(this.folder, this.id, entry), { recursive: true, force: true });
    } catch {
      // The directory may have become read-only. The next owner removes what is left.
    }
    await this.#socket?.close();
  }

  #renew(): void {
    if (this.isLost()) return;
    this.#timer = this.#world.setTimer(() => this.#renew(), RENEW_MS);
    try {
      // Only the change matters to this version, but 0.2 compares the value with its clock.
      futimesSync(this.#fd, this.#world.nowMs() / 1000, this.#world.nowMs() / 1000);
    } catch {
      // If the disk is failing, the next data write will report it.
    }
  }
}

/** Returns the path that leads through the new fence and back to the directory. */
function createFence(folder: string, id: string): string {
  const fence = entryPath(folder, id, 'fence');
  try {
    mkdirSync(fence);
    return `${fence}${sep}..`;
  } catch (error) {
    // A full disk must not keep the data from being read. Operations are then only checked before they start.
    if (['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) return folder;
    throw error;
  }
}

/** Whether a path certainly doesn't exist. Other errors, such as a failing disk, may pass. */
function isMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}
