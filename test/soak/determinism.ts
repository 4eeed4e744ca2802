/** Computes the hashes of many seeds' histories, in a separate process for each set of conditions. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { RUN_FROM_SOURCE_FLAGS } from '../support/source/option.ts';

/** Process settings that must not affect a history. */
export interface Conditions {
  readonly name: string;
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly backwards: boolean;
}

export const CONDITIONS: readonly Conditions[] = [
  { name: 'as it is', flags: [], env: { TZ: 'UTC' }, backwards: false },
  {
    name: 'backwards, in Kathmandu, without the optimising compiler',
    flags: ['--no-opt', '--random-seed=7', '--hash-seed=7'],
    env: { TZ: 'Asia/Kathmandu', LANG: 'tr_TR.UTF-8' },
    backwards: true,
  },
];

export interface Seeds {
  readonly levels: readonly string[];
  readonly first: number;
  readonly count: number;
}

const CHILD_SCRIPT_PATH = fileURLToPath(new URL('./determinism-child.ts', import.meta.url));

/** Returns the hash of each history, keyed by `level seed`. */
export async function computeRunHashes(
  { flags, env, backwards }: Conditions,
  { levels, first, count }: Seeds,
): Promise<ReadonlyMap<string, string>> {
  const args = [levels.join(), String(first), String(count), backwards ? 'backwards' : 'forwards'];
  const child = spawn(process.execPath, [...flags, ...RUN_FROM_SOURCE_FLAGS, CHILD_SCRIPT_PATH, ...args], {
    env: { ...process.env, NODE_OPTIONS: '', ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => {
    text += part;
  });
  const code = await new Promise((resolve) => child.on('close', resolve));
  if (code !== 0) throw new Error(`the child process exited with code ${code}`);
  const lines = text.trim().split('\n');
  return new Map(
    lines.map((line) => [line.slice(0, line.lastIndexOf(' ')), line.slice(line.lastIndexOf(' ') + 1)]),
  );
}

/** Returns the `level seed` of each run whose history differs between conditions. */
export function findHashDifferences(all: readonly ReadonlyMap<string, string>[]): readonly string[] {
  const [first = new Map<string, string>(), ...others] = all;
  return [...first.keys()].filter((run) => others.some((hashes) => hashes.get(run) !== first.get(run)));
}
