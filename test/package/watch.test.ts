/** With `tidelock/lua-loader`, each watcher restarts the program when a script or one of its includes is saved. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../support/project-files.ts';
import { isInstalled, RUNTIME_PATHS } from '../support/runtimes.ts';
import { writeProject } from './run.ts';

const NODE = [process.execPath, '--watch', '--import', 'tidelock/lua-loader'];
const TSX = [
  process.execPath,
  join(ROOT, 'node_modules/tsx/dist/cli.mjs'),
  'watch',
  '--import',
  'tidelock/lua-loader',
];
const script = (word: string) => `--- @include "lib/part"\nreturn part() .. ' ${word}'`;
const include = (word: string) => `local function part() return '${word}' end`;

async function expectRestarts(title: string, [program = '', ...args]: readonly string[]): Promise<void> {
  const print = 'Promise.resolve(read(new Engine())).then(console.log);';
  const root = writeProject(`watch ${title}`, {
    'app.mjs': `import { Engine } from 'tidelock'; import { read } from './read.lua'; ${print}`,
    'app.cjs': `const { Engine } = require('tidelock'), { read } = require('./read.lua'); ${print}`,
    'read.lua': script('first'),
    'lib/part.lua': include('initial'),
  });
  const child = spawn(program, args, { cwd: root, env: { ...process.env, NODE_OPTIONS: '' } });
  const exited = once(child, 'exit');
  onTestFinished(async () => void (child.kill() && (await exited)));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
  const shows = (text: string, timeout: number) => expect.poll(() => output, { timeout }).toContain(text);
  // No watcher says when it is ready, so save again if nothing happens.
  const save = async (name: string, text: string, expected: string, waitMs = 1000): Promise<void> => {
    writeFileSync(join(root, name), text);
    await shows(expected, waitMs).catch((error) =>
      waitMs > 30_000 ? Promise.reject(error) : save(name, text, expected, 2 * waitMs),
    );
  };
  await shows('initial first', 60_000);
  await save('lib/part.lua', 'local = invalid', 'part.lua:1');
  await save('lib/part.lua', include('fixed'), 'fixed first');
  await save('read.lua', script('second'), 'fixed second');
}

it.each([
  ['node --watch with import', [...NODE, 'app.mjs']],
  ['node --watch with require', [...NODE, 'app.cjs']],
  ['tsx watch with import', [...TSX, 'app.mjs']],
  ['tsx watch with require', [...TSX, 'app.cjs']],
])('%s follows a script and its include, even after a syntax error', expectRestarts);

it.skipIf(!isInstalled('bun'))(
  'bun --watch follows a script and its include, even after a syntax error',
  () => expectRestarts('bun', [RUNTIME_PATHS.bun, '--watch', '--preload', 'tidelock/lua-loader', 'app.mjs']),
);
