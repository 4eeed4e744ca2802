/**
 * Makes stack traces from the installed package traceable without source maps, which Node ignores by default. Built files
 * are named after the source directory that they mostly contain, and a comment marks where each source file begins.
 */
import { readFile } from 'node:fs/promises';
import { dirname, relative } from 'node:path';
import type { Metafile, Plugin } from 'esbuild';

/** Matches the comments of `markSources`. */
export const SOURCE_MARKER = /\/\/! src\/.*\n/g;

/** Starts each source file with its path. `//!` makes it a legal comment, which esbuild keeps when it minifies. */
export function markSources(root: string): Plugin {
  return {
    name: 'mark-sources',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/, namespace: 'file' }, async ({ path }) => {
        const name = relative(root, path).replaceAll('\\', '/');
        const text = (await readFile(path, 'utf8')).replace(/^#!.*/, '');
        return { contents: `//! ${name}\n${text}`, loader: 'ts' };
      }),
  };
}

/** Returns a function that replaces esbuild's `shared-HASH` in a text by a name such as `shared-redlock-quorum`. */
export function createChunkRenamer({ outputs }: Metafile): (text: string) => string {
  const names = new Map<string, string>();
  const uses = new Map<string, number>();
  for (const [path, { inputs }] of Object.entries(outputs).sort(([, a], [, b]) => b.bytes - a.bytes)) {
    const [hashed] = path.match(HASHED_NAME) ?? [];
    if (hashed === undefined) continue;
    const name = `shared-${mainDirectory(inputs)}`;
    const count = (uses.get(name) ?? 0) + 1;
    uses.set(name, count);
    names.set(hashed, count === 1 ? name : `${name}-${count}`);
  }
  return (text) => text.replace(HASHED_NAME, (hashed) => names.get(hashed) ?? hashed);
}

/** The parts that only group directories. They are left out of names, which occur in every `$load` call. */
const GROUP_DIRECTORY_PATTERN = /^src\/(?:embedded|locks|script-tools|test-tools|test-runners)(?=\/)/;

const HASHED_NAME = /\bshared-[A-Z0-9]{8}\b/g;

/** The deepest directory, or the package, that contributes more than half of the bytes; failing that, the largest. */
function mainDirectory(inputs: Metafile['outputs'][string]['inputs']): string {
  const bytes = new Map<string, number>();
  let total = 0;
  for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
    const [, dependency] = /.*node_modules\/@?([^/]+)/.exec(path) ?? [];
    const parts =
      dependency === undefined
        ? dirname(path).replace(GROUP_DIRECTORY_PATTERN, 'src').split('/').slice(1)
        : [dependency];
    total += bytesInOutput;
    for (let depth = 1; depth <= parts.length; depth++) {
      const directory = parts.slice(0, depth).join('-');
      bytes.set(directory, (bytes.get(directory) ?? 0) + bytesInOutput);
    }
  }
  // Sorting is stable, so a directory comes before a subdirectory of the same size.
  const largestFirst = [...bytes].sort(([, a], [, b]) => b - a);
  return (largestFirst.findLast(([, size]) => size > total / 2) ?? largestFirst[0])?.[0] ?? 'runtime';
}
