/** Tests the CommonJS chunks that the build generates from esbuild's ES modules, and the loader that runs them. */
import crypto from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { EOL } from 'node:os';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, vi } from 'vitest';
import { rewriteImportsToLoader, wrapInFunction } from '../../../build/chunk.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const LOADER = fileURLToPath(new URL('../../../src/base/package-loader/loader.cjs', import.meta.url));

/** Loads chunks from separate files, as the built package does. */
function loaderOf(chunks: Readonly<Record<string, string>>) {
  const read: string[] = [];
  const files = Object.entries(chunks).map(([name, text]) => {
    const file = () => {
      read.push(name);
      return new Function('require', `return {${JSON.stringify(name)}:${wrapInFunction(text)}}`)(
        createRequire(import.meta.url),
      );
    };
    return [name, file];
  });
  const module = { exports: (_name: string): Record<string, unknown> => ({}) };
  const require = createRequire(import.meta.url);
  const loader = new Function('module', 'require', 'READ', 'FILE', readFileSync(LOADER, 'utf8'));
  loader(module, require, Object.fromEntries(files), {});
  return { load: module.exports, read };
}

it("a bundle chunk run by the package's loader can import from other chunks and from packages", () => {
  const { load } = loaderOf({
    main: 'import{two as deux,one}from"./shared.js";import{join}from"node:path";var path=join("a",one+deux);export{path as default,one};',
    shared: 'var one="1",zwei="2";export{one,zwei as two};',
  });
  expect(load('main')).toEqual({ default: `a${sep}12`, one: '1' });
});

it("a bundle chunk can define functions named load and later without clashing with the loader's own", () => {
  const { load } = loaderOf({
    main: 'import{load}from"./shared.js";function later(){return load()}export{later};',
    shared: 'function load(){return 42}export{load};',
  });
  expect((load('main') as { later(): number }).later()).toBe(42);
});

it('an import whose path starts with "later:" is loaded lazily, and only once', () => {
  const { load, read } = loaderOf({
    main: 'import{Late}from"later:./late.js";import*as os from"later:node:os";var make=()=>new Late(os.EOL);export{make};',
    late: 'var Late=class _Late{static last;constructor(end){this.end=end;_Late.last=this}};export{Late};',
  });
  const { make } = load('main') as { make: () => object };
  expect(read).toEqual(['main']);
  expect([make(), make()]).toEqual([{ end: EOL }, { end: EOL }]);
  expect(read).toEqual(['main', 'late']);
  expect(make().constructor.name).toBe('Late');
});

it.each([
  'import*as crypto from"later:node:crypto";var id=()=>crypto.randomUUID();',
  'import{randomUUID}from"later:node:crypto";var id=()=>randomUUID();',
])('a stub of a Node module is not kept after the test has restored it: %s', (text) => {
  const { id } = loaderOf({ main: `${text}export{id};` }).load('main') as { id(): string };
  const stub = vi.spyOn(crypto, 'randomUUID').mockReturnValue('0-0-0-0-0');
  const stubbed = id();
  stub.mockRestore();
  stub.mockReturnValue('0-0-0-0-0');
  expect([stubbed, id().length]).toEqual(['0-0-0-0-0', 36]);
});

it('a dynamic import() loads a chunk or a package through require', async () => {
  const { load } = loaderOf({
    main: 'var late=()=>import("./late.js"),path=()=>import("node:path");export{late,path};',
    late: 'var here=1;export{here};',
  });
  const main = load('main') as Record<string, () => Promise<Record<string, unknown>>>;
  expect((await main.late?.())?.here).toBe(1);
  expect((await main.path?.())?.sep).toBe(sep);
});

it("an ES module's chunk imports are rewritten to use the loader, but its package imports are not", () => {
  const text = 'import"./order.js";import{a as b}from"./shared.js";import{it}from"vitest";it(b);';
  expect(rewriteImportsToLoader(text)).toBe('const{a:b}=$load("shared");import{it}from"vitest";it(b);');
});

const versionFile = (version: string) => `exports.main=${wrapInFunction(`var v="${version}";export{v};`)};`;

it.each<[string, (path: string) => void]>([
  ['removed', (path) => rmSync(path)],
  ['truncated', (path) => writeFileSync(path, '')],
  ['replaced', (path) => writeFileSync(path, versionFile('a newer version'))],
])(
  "the loader still runs the original code if the package's file is %s just as it is being loaded",
  (_, change) => {
    const home = createTemporaryDirectory();
    const part = join(home, 'part');
    const main = join(part, 'main.cjs');
    mkdirSync(part);
    writeFileSync(main, versionFile('original'));
    const require = createRequire(main);
    const readChanged = () => {
      change(main);
      return require(main);
    };
    const module = { exports: Object.assign((_name: string): unknown => ({}), { retainFiles() {} }) };
    const parameters = ['module', 'require', 'READ', 'FILE', '__filename', '__dirname', 'process'];
    const loader = new Function(...parameters, readFileSync(LOADER, 'utf8'));
    const withoutCache = { env: { NODE_DISABLE_COMPILE_CACHE: '1' } };
    loader(module, require, { main: readChanged }, {}, join(part, 'loader.cjs'), part, withoutCache);
    module.exports.retainFiles();
    expect(module.exports('main')).toEqual({ v: 'original' });
  },
);
