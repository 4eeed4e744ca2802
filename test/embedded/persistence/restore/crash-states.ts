/** Lists the states in which a kill or a power loss can leave a real directory, before each file system call of a step. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { interceptFs } from '../disk/intercept-fs.ts';

/** A file's contents, or a directory's entries by name. */
export type Tree = string | { readonly [name: string]: Tree };

/** A file or directory, by its inode number, which a rename doesn't change. */
type Inode = `${'file' | 'directory'} ${bigint}`;
type Contents = ReadonlyMap<Inode, string | readonly (readonly [name: string, inode: Inode])[]>;

function readInode(path: string): Inode {
  const stats = statSync(path, { bigint: true });
  return `${stats.isFile() ? 'file' : 'directory'} ${stats.ino}`;
}

function readContents(path: string): Contents {
  if (statSync(path).isFile()) return new Map([[readInode(path), readFileSync(path, 'latin1')]]);
  // A copy of a lock file would only make the next start wait.
  const names = readdirSync(path).filter((name) => !name.endsWith('.lock'));
  return new Map([
    [readInode(path), names.map((name) => [name, readInode(join(path, name))] as const)],
    ...names.flatMap((name) => [...readContents(join(path, name))]),
  ]);
}

function buildTree(inode: Inode, files: Contents, directories: Contents): Tree {
  if (inode.startsWith('file')) return (files.get(inode) ?? '') as string;
  const entries = (directories.get(inode) ?? []) as readonly (readonly [string, Inode])[];
  return Object.fromEntries(entries.map(([name, entry]) => [name, buildTree(entry, files, directories)]));
}

export interface CrashStates {
  /** The distinct states during the step, in order. */
  readonly during: readonly Tree[];
  /** The state after a power loss that follows the step. */
  readonly after: Tree;
}

export async function listCrashStates(dir: string, step: () => Promise<unknown>): Promise<CrashStates> {
  const root = readInode(dir);
  const synced = new Map(readContents(dir));
  const states = new Map<string, Tree>();
  {
    using _ = interceptFs(dir, ({ name, path }) => {
      const visible = readContents(dir);
      // A kill keeps everything. A power loss keeps what was synced, and possibly the other directory entries.
      for (const [files, directories] of [
        [visible, visible],
        [synced, synced],
        [synced, visible],
      ] as const) {
        const tree = buildTree(root, files, directories);
        states.set(JSON.stringify(tree), tree);
      }
      if (name === 'fsync') synced.set(readInode(path), visible.get(readInode(path)) ?? '');
    });
    await step();
  }
  return { during: [...states.values()], after: buildTree(root, synced, synced) };
}

export function writeTree(path: string, tree: Tree): void {
  if (typeof tree === 'string') writeFileSync(path, tree, 'latin1');
  else {
    mkdirSync(path, { recursive: true });
    for (const [name, entry] of Object.entries(tree)) writeTree(join(path, name), entry);
  }
}
