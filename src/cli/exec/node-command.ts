/** Tells whether a command runs on Node, and so loads what `NODE_OPTIONS` names. */
import { closeSync, openSync, readSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { findCommand } from '../terminal/find-command.ts';

/** Programs that are Node or start it, although they may be native executables or a version manager's shims. */
const LAUNCHER_PATTERN = /^(node|nodejs|npm|npx|pnpm|pnpx|yarn|corepack|turbo|nx)(\.exe|\.cmd)?$/i;
const HEAD_BYTES = 4_096;

/** A command that doesn't exist counts as Node, because it runs nothing and has its own error. */
export function runsOnNode(args: readonly string[], cwd = '.'): boolean {
  const program = args.find((word) => word !== 'env' && !/^\w+=/.test(word)) ?? '';
  if (program === process.execPath || LAUNCHER_PATTERN.test(basename(program))) return true;
  const file = findCommand(program, cwd);
  if (file === undefined) return true;
  const head = tryOrUndefined(() => readHead(file)) ?? '';
  // pnpm, and npm on Windows, install a package's commands as scripts that call Node.
  const isShim = /\.cmd$/i.test(file) || (basename(dirname(file)) === '.bin' && head.startsWith('#!'));
  return (isShim ? /\bnode\b/ : /^#!.*\bnode\b/).test(head);
}

function readHead(file: string): string {
  const descriptor = openSync(file, 'r');
  try {
    const buffer = Buffer.alloc(HEAD_BYTES);
    return buffer.toString('latin1', 0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}
