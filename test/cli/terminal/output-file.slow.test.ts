/** Checks that each command with an output option writes through the shared function. */
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { ROOT } from '../../support/project-files.ts';
import { enterProject } from '../../support/temporary-project.ts';

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const MINE = 'export function mine() {}\n';
const RACE = `const add = async (redis) => redis.set('n', Number(await redis.get('n')) + 1);
export const client = 'ioredis';
export const clients = [add, add];`;

it.each([
  'lab run --library tidelock --seeds 1 --json OUT',
  'race race.mjs --svg OUT',
  'profile -o OUT a.lua',
  'portable -o OUT node -v',
  'fuzz -o OUT node -v',
])(
  "tidelock %s refuses to replace a module before it starts, and creates a report's directory",
  async (line) => {
    enterProject({ 'mine.ts': MINE, 'a.lua': "return redis.call('PING')", 'race.mjs': RACE });
    mkdirSync('node_modules');
    for (const name of ['ioredis', 'fast-check', 'esbuild'])
      symlinkSync(join(ROOT, 'node_modules', name), join('node_modules', name), 'junction');
    const run = (out: string) => tidelock.run(line.replace('OUT', out).split(' '), '', {}, process.cwd());
    const refused = await run('mine.ts');
    expect([refused.stdout, refused.stderr]).toEqual([
      '',
      expect.stringContaining('refusing to overwrite mine.ts'),
    ]);
    expect(refused.code).toBeGreaterThan(0);
    expect(readFileSync('mine.ts', 'utf8')).toBe(MINE);
    const { stderr } = await run('new/reports/out');
    expect(existsSync('new/reports/out'), stderr).toBe(true);
  },
);
