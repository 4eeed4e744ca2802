/**
 * Finds the sockets that a test runner and the processes it has started hold, such as a server from `globalSetup`. A guard
 * that only loads with a test file comes too late to tell them from older ones by any other means. Only Linux lists them.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { tryOrUndefined } from '../../../base/error.ts';

/** Returns the inodes of the sockets that a process and its descendants hold, as far as they can be read. */
export function listSocketInodes(pid: number): readonly string[] {
  const list = (name: string): readonly string[] =>
    (tryOrUndefined(() => readdirSync(`/proc/${pid}/${name}`)) ?? []).map(
      (each) => `/proc/${pid}/${name}/${each}`,
    );
  const own = list('fd').flatMap(
    (path) => /^socket:\[(\d+)\]$/.exec(tryOrUndefined(() => readlinkSync(path)) ?? '')?.[1] ?? [],
  );
  const children = list('task').flatMap(
    (path) => tryOrUndefined(() => readFileSync(`${path}/children`, 'utf8'))?.match(/\d+/g) ?? [],
  );
  return [...own, ...children.map(Number).flatMap(listSocketInodes)];
}
