/**
 * Builds what Node runs: CommonJS files, each of which is loaded when it is first needed (first-use.ts), and for each
 * entry of the package a small file for `import` and one for `require`. esbuild splits the sources into chunks as ES
 * modules, and makes CommonJS of each.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin, transformSync } from 'esbuild';
import { CALLED, code, ENTRIES, PROGRAMS } from '../tsup.config.ts';
import { asFunction, LATER, withLoader } from './chunk.ts';
import { patchedFengari } from './fengari.ts';
import { type Chunk, Files } from './files.ts';
import { PACKAGES, PARTS } from './first-use.ts';
import { luaAsText, wholeLua } from './lua-text.ts';
import { chunkRenamer, markSources, SOURCE_MARKER } from './source-names.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SRC = join(ROOT, 'src');
/** Tests of the command line have a folder of their own. */
const [, , ELSEWHERE] = process.argv;
const OUT = ELSEWHERE ?? join(ROOT, 'dist');
/** Every process reads the engine, whatever it needs of it. */
const ENGINE_BYTES = 186_000;

/** Marks the imports that first-use.ts lists, and makes an entry of what they import. */
const firstUse: Plugin = {
  name: 'first-use',
  setup({ onResolve, onLoad, onEnd }) {
    const parts = Object.entries(PARTS).flatMap(([part, modules]) =>
      Object.entries(modules).flatMap(([path, importers]) =>
        importers.map((importer) => ({ part, path: join(SRC, path), importer })),
      ),
    );
    const missed = new Set(parts);
    onEnd(() => {
      for (const { path, importer } of missed)
        throw new Error(`first-use.ts: ${importer} does not import ${relative(SRC, path)}`);
    });
    onResolve({ filter: /^\.{1,2}\// }, ({ path, resolveDir, importer, kind }) => {
      const target = join(resolveDir, path);
      const from = relative(SRC, importer).replaceAll('\\', '/');
      const late = parts.find((each) => each.path === target && each.importer === from);
      if (late === undefined || kind !== 'import-statement') return undefined;
      missed.delete(late);
      return { path: `${LATER}./${late.part}.js`, external: true };
    });
    onResolve({ filter: new RegExp(`^(${PACKAGES.join('|')})$`) }, ({ path, importer, kind }) =>
      // The lab enumerates what a module exports, and is loaded late itself.
      kind === 'import-statement' && !importer.startsWith(join(SRC, 'lab/'))
        ? { path: LATER + path, external: true }
        : undefined,
    );
    onResolve({ filter: /^part:/ }, ({ path }) => ({ path: path.slice('part:'.length), namespace: 'part' }));
    onLoad({ filter: /./, namespace: 'part' }, ({ path }) => ({
      contents: Object.keys(PARTS[path] ?? {})
        .map((file) => `export * from './${file}';`)
        .join('\n'),
      resolveDir: SRC,
    }));
  },
};

const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const settings = {};
code.esbuildOptions?.call({}, settings, { format: 'esm' });
const { outputFiles, metafile } = await build({
  ...settings,
  minifySyntax: false,
  entryPoints: {
    ...ENTRIES,
    ...CALLED,
    ...PROGRAMS,
    ...Object.fromEntries(Object.keys(PARTS).map((part) => [part, `part:${part}`])),
  },
  absWorkingDir: ROOT,
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  define: { ...code.define, 'import.meta.url': '__filename' },
  plugins: [firstUse, luaAsText, patchedFengari, markSources(ROOT)],
  legalComments: 'inline',
  external: ['vitest', ...Object.keys({ ...dependencies, ...peerDependencies })],
  chunkNames: 'shared-[hash]',
  outdir: 'out',
  write: false,
  metafile: true,
});

const rename = chunkRenamer(metafile);
const chunks = new Map<string, Chunk>(
  outputFiles.map(({ path, text }) => {
    const name = basename(path, '.js');
    const { imports = [], exports = [] } = metafile.outputs[`out/${name}.js`] ?? {};
    const needs = imports.filter(({ kind, external }) => kind === 'import-statement' && !external);
    return [
      rename(name),
      { text: rename(text), exports, needs: needs.map((each) => rename(basename(each.path, '.js'))) },
    ];
  }),
);
// vitest has no CommonJS: this part only has what its ES module needs.
const setUp = chunks.get('vitest') as Chunk;
chunks.set('vitest', { ...setUp, text: '' });

function writeChunks(): void {
  const files = new Files(chunks);
  const codes = new Map([...chunks].map(([name, { text }]) => [name, asFunction(text)]));
  const digests: Record<string, string> = {};
  for (const [file, names] of files.chunksOf) {
    const text = [...names].map((name) => `exports["${name}"]=${codes.get(name)};\n`).join('');
    const codeBytes = text.replace(SOURCE_MARKER, '').length;
    if (file === 'engine' && codeBytes > ENGINE_BYTES)
      throw new Error(
        `engine.cjs has ${codeBytes} bytes: list in first-use.ts what a first SET does not need`,
      );
    writeFileSync(join(OUT, `part/${file}.cjs`), `"use strict";${text}`);
    digests[file] = createHash('sha1').update(text).digest('hex').slice(0, 12);
  }
  const elsewhere = [...chunks.keys()].filter((name) => files.fileOf(name) !== name);
  const fileNames = Object.fromEntries(elsewhere.map((name) => [name, files.fileOf(name)]));
  // Each `require` is written out, so that tools which look for them find the files.
  const readers = [...files.chunksOf.keys()].map((file) => `"${file}":()=>require("./${file}.cjs")`);
  writeScript('loader', `const FILE=${JSON.stringify(fileNames)},READ={${readers}};`);
  writeScript('code-cache', `const DIGEST=${JSON.stringify(digests)};`);
}

/** A file of src/package-loader, which the package has as it stands, after the tables that it needs. */
function writeScript(name: string, tables: string): void {
  const text = readFileSync(join(ROOT, `src/package-loader/${name}.cjs`), 'utf8');
  const { code } = transformSync(text, { minifyWhitespace: true });
  writeFileSync(join(OUT, `part/${name}.cjs`), tables + code);
}

const LOADER =
  'import{createRequire}from"node:module";const require=createRequire(import.meta.url),load=require("./part/loader.cjs");';

/**
 * The same for an entry. A bundler that was given this file, and not the one that package.json has for bundlers, makes
 * CommonJS of it, which has no `import.meta.url`: then `require` is the bundler's, and finds what is in the bundle.
 */
const ENTRY_LOADER =
  'import{createRequire}from"node:module";const load=import.meta.url===undefined?require("./part/loader.cjs"):createRequire(import.meta.url)("./part/loader.cjs");';

/** Where an entry has a default export besides others, this shows it to tools that only read the file. */
function defaultOf(name: string): string {
  return chunks.get(name)?.exports.includes('default')
    ? 'module.exports.default=module.exports.default;'
    : '';
}

/** Entries that each test file of a user loads, in a new process. */
const OF_TESTS = new Set(['register']);

/** An entry that can be imported and required; what `require` returns of CALLED is the default export itself. */
function writeEntry(name: string): void {
  const isCalled = name in CALLED;
  const exported = chunks.get(name)?.exports ?? [];
  const names = exported.filter((each) => each !== 'default');
  const loaded = `require("./part/loader.cjs")("${name}")`;
  // Tools that compare `module.exports =` with the types would not see that the class has itself as its `default`.
  const required = isCalled
    ? `Object.assign(module,{exports:${loaded}.default});`
    : `module.exports=Object.defineProperty(${loaded},"__esModule",{value:true});${defaultOf(name)}`;
  const isOfTests = OF_TESTS.has(name);
  const requiredKeep = isOfTests ? 'require("./part/loader.cjs").keepCode();' : '';
  writeFileSync(join(OUT, `${name}.cjs`), `${requiredKeep}${required}\n`);
  const whole = exported.includes('default') ? 'export default all.default;' : '';
  writeFileSync(
    join(OUT, `${name}.js`),
    `${ENTRY_LOADER}${isOfTests ? 'load.keepCode();' : ''}const all=load("${name}");export const{${names}}=all;${whole}\n`,
  );
}

/** Writes the scripts of the locks with their parts included, beside the frozen ones of version 0.1. */
async function writeScripts(): Promise<void> {
  const [from, to] = [join(SRC, 'redlock/lua'), join(ROOT, 'lua/redlock')];
  for (const name of readdirSync(from).filter((each) => each.endsWith('.lua')))
    writeFileSync(join(to, name), await wholeLua(join(from, name)));
}

rmSync(OUT, { recursive: true, force: true });
mkdirSync(join(OUT, 'part'), { recursive: true });
writeChunks();
if (ELSEWHERE === undefined) await writeScripts();
for (const name of Object.keys({ ...ENTRIES, ...CALLED })) writeEntry(name);
/**
 * `lint` is over before V8 has optimised much, and on two cores V8's threads take its time: without inlining, a sixth less.
 * The flag comes first, since compiled code is kept for the flags that hold when its folder is chosen.
 */
const FOR_LINT = 'if(process.argv[2]==="lint")require("node:v8").setFlagsFromString("--no-turbo-inlining");';
// From Node 22 on, Node has a folder for what V8 has compiled.
writeFileSync(
  join(OUT, 'cli.js'),
  `#!/usr/bin/env node\n${LOADER}${FOR_LINT}require("node:module").enableCompileCache?.();load.keepCode();load("cli");\n`,
  { mode: 0o755 },
);
writeFileSync(
  join(OUT, 'vitest.js'),
  `${LOADER}load.keepCode();const $load=load;$load("vitest");${withLoader(setUp.text)}`,
);
