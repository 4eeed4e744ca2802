/**
 * A barrel file can re-export the main entry point together with either kind of locks. Both kinds export a class named
 * `Redlock`, so the main entry point must not: `export *` drops a name that two modules bind differently.
 */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../support/project-files.ts';
import { APP, run, write } from './run.ts';

const TYPESCRIPT_7 = join(ROOT, 'node_modules/typescript7/bin/tsc');
const node = (...args: readonly string[]) => run(APP, process.execPath, ...args);

describe.each(['redlock', 'node-redlock'])('a barrel file of tidelock and tidelock/%s', (entry) => {
  const locks = `tidelock/${entry}`;
  const barrel = `export * from 'tidelock';\nexport * from '${locks}';\n`;
  const writeProgram = () =>
    write(
      `use-barrel-${entry}.mjs`,
      `import { Redlock as Expected } from '${locks}';
      import { Engine, Redlock } from './${write(`barrel-${entry}.mjs`, barrel)}';
      console.log(typeof Engine, Redlock === Expected);`,
    );

  it('exports Redlock as an ES module', async () => {
    expect(await node(writeProgram())).toBe('function true\n');
  });

  it('exports Redlock in a bundle', async () => {
    const outfile = `barrel-${entry}.bundle.cjs`;
    const options = { entryPoints: [writeProgram()], bundle: true, platform: 'node', outfile };
    await node('-e', `require('esbuild').buildSync(${JSON.stringify(options)})`);
    expect(await node(outfile)).toBe('function true\n');
  });

  it('exports Redlock in CommonJS, whichever entry point comes first', async () => {
    const program = `
      const [engine, locks] = [require('tidelock'), require('${locks}')];
      const barrels = [{ ...engine, ...locks }, { ...locks, ...engine }];
      console.log(...barrels.map(({ Redlock }) => Redlock === locks.Redlock));`;
    expect(await node('-e', program)).toBe('true true\n');
  });

  it('compiles', async () => {
    const flags = '--noEmit --strict --skipLibCheck --module node16 --target es2022 --types node'.split(' ');
    expect(await node(TYPESCRIPT_7, ...flags, write(`barrel-${entry}.mts`, barrel))).toBe('');
  });
});
