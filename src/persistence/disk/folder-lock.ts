/**
 * The lock that gives a data directory a single owner. Node has no `flock`, so it is built from two parts:
 *
 * - A lock file in the directory, whose modification time the owner renews. It is a regular file, because `fs.cp` and
 *   many backup tools refuse sockets.
 * - A socket in the temporary directory, named in the lock file. The kernel closes it when the owner dies, so the next
 *   process can take over immediately. A process that can't reach this socket (from another container) checks the lock
 *   file's modification time instead.
 *
 * Each contender creates its own lock file first and then looks for others, so two can never both succeed.
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  futimesSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RealWorld, type Timer, type World } from '../../base/world.ts';
import { DirectoryInUse } from './directory-in-use.ts';

const LOCK_FILE = /^\.tidelock-([0-9a-f]{16})\.lock$/;
/** The name of the socket that earlier tidelock versions created in the data directory. */
const LEGACY_SOCKET = '.tidelock.sock';
/** The longest socket path that every system accepts. Node 20 and 22 silently truncate a longer one. */
const MAX_SOCKET_PATH_BYTES = 100;
const RENEW_MS = 1_000;
/** An unreachable owner is considered dead when it has not renewed its lock file for this long. */
const STALE_MS = 10_000;
const POLL_MS = 20;
/** How many times a process checks whether its competitors for the lock have backed off, before it gives up. */
const MAX_POLLS = 10;
const IS_WINDOWS = process.platform === 'win32';

export interface FolderLock {
  /** Removes the lock file synchronously, so it can be called while the process exits. */
  release(): Promise<void>;
}

/** Becomes the owner of a directory. @throws DirectoryInUse */
export async function lockFolder(folder: string, world: World = new RealWorld()): Promise<FolderLock> {
  const legacy = join(folder, LEGACY_SOCKET);
  if (fitsSocket(legacy) && (await probe(legacy)) === 'alive') throw new DirectoryInUse(folder);
  await rm(legacy, { force: true });
  const id = randomBytes(8).toString('hex');
  const lock = await createLock(folder, id, world);
  try {
    for (let polls = 0; ; polls++) {
      const rivals = await findRivals(folder, id, world);
      if (rivals.length === 0) return lock;
      // If several processes start at the same time, the one with the smallest ID wins, and the others back off.
      if (polls === MAX_POLLS || rivals.some(({ mayGiveWay }) => !mayGiveWay))
        throw new DirectoryInUse(folder);
      await pause(world);
    }
  } catch (error) {
    await lock.release();
    throw error;
  }
}

async function createLock(folder: string, id: string, world: World): Promise<FolderLock> {
  const path = lockPath(folder, id);
  const fd = openSync(path, 'wx');
  const socketFolder = fitsSocket(`${socketPath(tmpdir(), id)}~`) ? tmpdir() : '/tmp';
  const socket = socketPath(socketFolder, id);
  const server = await listen(socket);
  try {
    writeSync(fd, `${identityOf(folder, fstatSync(fd).ino)}\n${server === undefined ? '' : socketFolder}\n`);
  } catch {
    // The disk is probably full. The lock still works, because other processes fall back on the file's modification
    // time.
  }
  let timer: Timer | undefined;
  const renew = (): void => {
    timer = world.setTimer(renew, RENEW_MS);
    try {
      futimesSync(fd, world.nowMs() / 1000, world.nowMs() / 1000);
    } catch {
      // Ignore the error. If the disk is failing, the next data write will report it.
    }
  };
  renew();
  return {
    async release() {
      if (timer === undefined) return;
      timer.cancel();
      timer = undefined;
      closeSync(fd);
      try {
        rmSync(path, { force: true });
        if (!IS_WINDOWS) rmSync(socket, { force: true });
      } catch {
        // The directory may have become read-only. A leftover lock file is harmless, because the next process finds its
        // socket closed.
      }
      if (server !== undefined) await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Returns the live owners of other lock files, and removes the lock files of dead owners. */
async function findRivals(folder: string, ownId: string, world: World): Promise<{ mayGiveWay: boolean }[]> {
  const rivals = [];
  for (const name of await readdir(folder)) {
    const id = LOCK_FILE.exec(name)?.[1];
    if (id === undefined || id === ownId) continue;
    const owner = await checkOwner(folder, id, world);
    if (owner === 'dead') await rm(join(folder, name), { force: true });
    else rivals.push({ mayGiveWay: owner === 'alive' && id > ownId });
  }
  return rivals;
}

/**
 * Checks whether the owner of a lock file is alive. `renewing` means that its socket is unreachable, but it is still
 * updating the lock file.
 */
async function checkOwner(folder: string, id: string, world: World): Promise<'alive' | 'renewing' | 'dead'> {
  const path = lockPath(folder, id);
  const startMs = world.monotonicMs();
  let firstMtimeMs: number | undefined;
  while (world.monotonicMs() - startMs < STALE_MS) {
    const file = await stat(path).catch(() => undefined);
    if (file === undefined) break;
    const [identity = '', socketFolder = ''] = (await readFile(path, 'utf8').catch(() => '')).split('\n');
    // Treat a copied lock file as stale: a backup of the directory includes the original's lock file.
    if (identity !== '' && identity !== identityOf(folder, file.ino)) break;
    const socket = socketPath(socketFolder, id);
    const state = socketFolder === '' ? 'unreachable' : await probe(socket);
    if (state === 'dead' && !IS_WINDOWS) await rm(socket, { force: true }).catch(() => {});
    if (state !== 'unreachable') return state;
    if (world.nowMs() - file.mtimeMs > STALE_MS) break;
    firstMtimeMs ??= file.mtimeMs;
    if (file.mtimeMs - firstMtimeMs > RENEW_MS / 2) return 'renewing';
    await pause(world);
  }
  return 'dead';
}

/**
 * Identifies a lock file by the inode numbers of the directory and the file. These differ in a copy, but are the same
 * whichever path leads to the directory.
 */
function identityOf(folder: string, fileInode: number): string {
  return `${statSync(folder).ino}:${fileInode}`;
}

function lockPath(folder: string, id: string): string {
  return join(folder, `.tidelock-${id}.lock`);
}

function socketPath(folder: string, id: string): string {
  return IS_WINDOWS ? `\\\\.\\pipe\\tidelock-${id}` : join(folder, `tidelock-${id}.sock`);
}

function fitsSocket(path: string): boolean {
  return Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES;
}

/**
 * Listens on the socket that shows that this process is alive. Resolves to undefined if that fails, for example without
 * a writable temporary directory.
 */
async function listen(path: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  // Bind to a temporary name and then rename the socket, because Node unlinks the bound path when its thread stops. The
  // renamed socket stays behind, and proves to others that its owner is dead.
  const bound = IS_WINDOWS ? path : `${path}~`;
  try {
    await new Promise<void>((resolve, reject) =>
      server.on('error', reject).listen({ path: bound, exclusive: true }, resolve),
    );
    if (bound !== path) renameSync(bound, path);
    return server;
  } catch {
    server.close();
    return undefined;
  }
}

function probe(path: string): Promise<'alive' | 'dead' | 'unreachable'> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve('alive');
    });
    // On Windows, a named pipe disappears when its owner exits, so ENOENT means that the owner is dead.
    const deadCode = IS_WINDOWS ? 'ENOENT' : 'ECONNREFUSED';
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === deadCode ? 'dead' : 'unreachable'),
    );
  });
}

function pause(world: World): Promise<void> {
  return new Promise((resolve) => world.setTimer(resolve, POLL_MS, { keepsAlive: true }));
}
