/**
 * Decides who has started a server that appeared after the run began: the tests, or the user during a watch run.
 *
 * The process tree tells, except for a daemon or a container, whose parent is the system. On Redis's default port, such a
 * server counts as the user's. On other ports it counts as the tests', because that is how they start containers.
 */
import { DEFAULT_PORT } from '../../intercept/base/address.ts';
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { FIRST_EPHEMERAL_PORT, listPortInodes } from './listeners.ts';
import { listAncestry, listPortHolders, type ProcessInfo } from './processes.ts';

type Starter = 'run' | 'user' | 'unknown';

const INIT_PID = 1;
/** Searching all processes takes milliseconds, so each server is only looked up once. */
const startersByServer = oncePerProcess('late servers', () => new Map<string, Starter>());

/** @param rootPid the first process of the run */
export function isStartedOutside(rootPid: number, port: number): boolean {
  // Windows keeps no process tree. Ephemeral ports are those that tests get when they ask for a free one.
  if (process.platform === 'win32' || port >= FIRST_EPHEMERAL_PORT) return false;
  const inodes = listPortInodes(port);
  const server = `${rootPid} ${port} ${inodes}`;
  const starter = startersByServer.get(server) ?? findPortStarter(rootPid, port);
  // Without an inode, the next server on the port would look the same.
  if (inodes !== undefined || (starter === 'run' && port !== DEFAULT_PORT))
    startersByServer.set(server, starter);
  return starter === 'user' || (starter === 'unknown' && port === DEFAULT_PORT);
}

function findPortStarter(rootPid: number, port: number): Starter {
  const root = listAncestry(rootPid);
  const starters = listPortHolders(port).map((pid) => findStarter(listAncestry(pid), root));
  return (['user', 'run'] as const).find((each) => starters.includes(each)) ?? 'unknown';
}

/** Each argument is a process, followed by its ancestors. */
export function findStarter(server: readonly ProcessInfo[], root: readonly ProcessInfo[]): Starter {
  const [[holder], [first]] = [server, root];
  if (holder === undefined || first === undefined) return 'unknown';
  const common = server.find(({ pid }) => root.some((each) => each.pid === pid));
  if (common?.pid === first.pid) return 'run';
  // A shell gives each command that the user types its own process group. A daemon has no terminal.
  if (holder.group !== first.group) return holder.hasTerminal ? 'user' : 'unknown';
  // After `sh -c 'redis-server &'`, the system has adopted the server, but it is still in the run's group.
  return common?.group === first.group && common.pid !== INIT_PID ? 'user' : 'run';
}
