/** The installed package hides its internals from the type checker, but not from someone who reads a stack trace. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../support/project-files.ts';
import { APP, run, write } from './run.ts';

const DIST = join(APP, 'node_modules/tidelock/dist');

it('the published .d.ts files declare only classes that an entry point exports', () => {
  const read = (name: string): string => readFileSync(join(DIST, name), 'utf8');
  const files = readdirSync(DIST).filter((name) => name.endsWith('.d.ts'));
  const declared = files.flatMap((name) => read(name).match(/(?<=^declare (?:abstract )?class )\w+/gm) ?? []);
  // An entry point has a built file of the same name; the other declarations are shared chunks.
  const exported = files
    .filter((name) => existsSync(join(DIST, name.replace('.d.ts', '.js'))))
    .flatMap((name) => read(name).match(/(?<=^export \{)[^}]*/gm) ?? [])
    .flatMap((list) => list.match(/\w+/g) ?? []);

  expect(declared).toContain('Engine');
  // `Servers` is the type of the exported `servers`. For any other class, mark the member that leaks it with @internal.
  expect(declared.filter((name) => !exported.includes(name) && name !== 'Servers')).toEqual([]);
});

it('has no built file with a hash in its name', () => {
  expect(readdirSync(join(DIST, 'part')).filter((name) => /[A-Z0-9]{8}/.test(name))).toEqual([]);
});

it('maps each frame of a stack trace to its source file', async () => {
  const program = `
    const { Engine } = require('tidelock');
    const { Redlock } = require('tidelock/redlock');
    const mistakes = [() => new Engine().call('NOSUCH'), () => new Redlock([new Engine()], { nosuch: 1 })];
    for (const mistake of mistakes) try { mistake(); } catch (error) { console.log(error.stack); }`;
  const output = await run(APP, process.execPath, write('stack.cjs', program));
  const frames = [...output.matchAll(/at (?:new |\w+\.)?([#\w]+) \((.+part[\\/][\w-]+\.cjs):(\d+):\d+\)/g)];

  const sources = frames.map(([, name = '', file = '', line]) => {
    const above = readFileSync(file, 'utf8').split('\n', Number(line) - 1);
    const [, source = ''] = [...above.join('\n').matchAll(/\/\/! (src\/.+)/g)].at(-1) ?? [];
    expect(readFileSync(join(ROOT, source), 'utf8'), source).toContain(name);
    return source;
  });
  expect(sources).toEqual(
    expect.arrayContaining(['src/embedded/engine/engine.ts', 'src/base/option-name.ts']),
  );
});

it('loads the Lua VM, the storage and the server only when they are needed', async () => {
  const program = `
    const { basename } = require('node:path');
    const engine = new (require('tidelock').Engine)();
    const loaded = () => Object.keys(require.cache).map((file) => basename(file));
    engine.call('SET', 'key', 'value');
    const afterSet = loaded();
    engine.call('EVAL', 'return 1', '0');
    console.log(JSON.stringify({ afterSet, afterEval: loaded() }));`;
  const { afterSet, afterEval } = JSON.parse(await run(APP, process.execPath, write('lazy.cjs', program)));

  expect(afterEval).toContain('lua.cjs');
  for (const part of ['lua.cjs', 'storage.cjs', 'server.cjs']) expect(afterSet).not.toContain(part);
});
