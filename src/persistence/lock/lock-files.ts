/** The names of the entries that make up a claim to a data directory. The header of folder-lock.ts explains them. */
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { sep } from 'node:path';

export type Entry = 'lock' | 'fence' | 'evicted';

const NAME = /^\.tidelock-([0-9a-f]{16})\.(lock|fence|evicted)$/;

/** How often an owner changes the modification time of its lock file. */
export const RENEW_MS = 1_000;

/** Appends the name without normalising `folder`, which may lead through a fence. */
export function entryPath(folder: string, id: string, entry: Entry): string {
  return `${folder}${sep}.tidelock-${id}.${entry}`;
}

/** Returns the IDs of the claims that have this entry in the directory. */
export async function listIds(folder: string, entry: Entry): Promise<readonly string[]> {
  return (await readdir(folder)).flatMap((name) => {
    const [, id, kind] = NAME.exec(name) ?? [];
    return id !== undefined && kind === entry ? [id] : [];
  });
}

/**
 * Identifies a lock file by the inode numbers of the directory and the file. These differ in a copy, but are the same
 * whichever path leads to the directory.
 */
export function identityOf(folder: string, fileInode: number): string {
  return `${statSync(folder).ino}:${fileInode}`;
}
