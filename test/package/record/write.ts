/**
 * Records what a release offers, for released.test.ts to check later versions against:
 *
 *   npm run build && npm run record -- 0.3.0 [directory of the built package]
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Tidelock from '../../../src/index.ts';
import { listCommands } from './command-line.ts';
import { PublicTypes } from './public-types.ts';
import { SCRIPTS, WRITES } from './sample.ts';

const [release, built = '.'] = process.argv.slice(2);
if (release === undefined) throw new Error('pass the version: npm run record -- 0.3.0');
const root = resolve(built);
const cli = join(root, 'dist/cli.js');
const out = fileURLToPath(new URL(`../released/${release}`, import.meta.url));
mkdirSync(out);
writeFileSync(join(out, 'types.txt'), new PublicTypes(root).record());
const commands = await listCommands(cli);
writeFileSync(join(out, 'commands.txt'), `${commands.join('\n')}\n`);

const { Engine } = (await import(pathToFileURL(join(root, 'dist/index.js')).href)) as typeof Tidelock;
// The first release had no persistence.
for (const name of 'open' in Engine ? ['snapshot', 'aof'] : []) {
  const engine = await Engine.open({
    dir: join(out, name),
    ...(name === 'aof' && { appendonly: true, save: '' }),
  });
  for (const [command, ...args] of WRITES) engine.call(command, ...args);
  await engine.close();
}

if (commands.some((line) => line.startsWith('tidelock bundle:'))) {
  const project = mkdtempSync(join(tmpdir(), 'tidelock-record-'));
  for (const [name, text] of Object.entries(SCRIPTS)) writeFileSync(join(project, name), text);
  const bundle = (files: readonly string[]) =>
    spawnSync(process.execPath, [cli, 'bundle', ...files, '--out', 'scripts.mjs'], { cwd: project });
  // The second release only took Lua files.
  if (bundle(Object.keys(SCRIPTS)).status !== 0) bundle(['take-token.lua']);
  copyFileSync(join(project, 'scripts.mjs'), join(out, 'bundle.txt'));
  rmSync(project, { recursive: true });
}
