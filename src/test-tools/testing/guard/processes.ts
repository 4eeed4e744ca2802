/** Asks the operating system about processes and their sockets: `/proc` on Linux, `ps` and `lsof` on macOS. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { tryOrUndefined } from '../../../base/error.ts';
import { listPortInodes, readProgramOutput } from './listeners.ts';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly hasTerminal: boolean;
}

const MAX_ANCESTORS = 256;

/** Returns the inodes of the sockets that a process and its descendants hold. Only Linux lists them. */
export function listSocketInodes(pid: number): readonly string[] {
  const children = listEntries(`/proc/${pid}/task`).flatMap(
    (task) => tryOrUndefined(() => readFileSync(`${task}/children`, 'utf8'))?.match(/\d+/g) ?? [],
  );
  return [...listOwnInodes(`/proc/${pid}`), ...children.map(Number).flatMap(listSocketInodes)];
}

/** Returns the processes that listen on a TCP port. Those of other users may be missing. */
export function listPortHolders(port: number): readonly number[] {
  const inodes = listPortInodes(port);
  if (inodes === undefined)
    return (
      readProgramOutput('lsof', ['-nPt', `-iTCP:${port}`, '-sTCP:LISTEN'])
        .match(/\d+/g)
        ?.map(Number) ?? []
    );
  if (inodes.length === 0) return [];
  return listEntries('/proc')
    .filter((path) => /\/\d+$/.test(path) && listOwnInodes(path).some((inode) => inodes.includes(inode)))
    .map((path) => Number(path.slice('/proc/'.length)));
}

/** Returns a process, followed by its parent, and so on. */
export function listAncestry(pid: number): readonly ProcessInfo[] {
  const ancestry: ProcessInfo[] = [];
  for (let each = readProcess(pid); each && ancestry.length < MAX_ANCESTORS; each = readProcess(each.parent))
    ancestry.push(each);
  return ancestry;
}

function readProcess(pid: number): ProcessInfo | undefined {
  if (pid === 0) return undefined;
  // The fields follow the program's name, which may contain anything.
  const stat = tryOrUndefined(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  const [, parent, group, terminal = ''] =
    (stat === undefined
      ? /^\s*(\d+) +(\d+) +(\S+)/.exec(
          readProgramOutput('ps', ['-o', 'ppid=', '-o', 'pgid=', '-o', 'tty=', '-p', `${pid}`]),
        )
      : /^.*\) \S (\d+) (\d+) \d+ (\d+)/s.exec(stat)) ?? [];
  if (parent === undefined) return undefined;
  return { pid, parent: Number(parent), group: Number(group), hasTerminal: !/^[0?-]/.test(terminal) };
}

function listOwnInodes(processDirectory: string): readonly string[] {
  return listEntries(`${processDirectory}/fd`).flatMap(
    (path) => /^socket:\[(\d+)\]$/.exec(tryOrUndefined(() => readlinkSync(path)) ?? '')?.[1] ?? [],
  );
}

function listEntries(directory: string): readonly string[] {
  return (tryOrUndefined(() => readdirSync(directory)) ?? []).map((name) => `${directory}/${name}`);
}
