/**
 * Builds and packs tidelock-redlock, which contains only the locks: `npm run pack:locks -- [DESTINATION]`. Everything in
 * it comes from tidelock's own sources and package.json.
 */
import { execSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build, type Options } from 'tsup';
import { restoreClassNames } from '../chunk.ts';
import { buildDeclarations } from '../declarations.ts';
import { indentWithTabs } from './indent.ts';
import { detachMemberComments, dropComments, markComments, unmarkComments } from './keep-comments.ts';
import { createManifest } from './manifest.ts';
import { createScriptsModule, readableLua } from './readable-lua.ts';

const ENTRIES = ['redlock', 'node-redlock'];
const [, , DESTINATION = '.'] = process.argv;

const tidelock = JSON.parse(readFileSync('package.json', 'utf8'));
const stage = mkdtempSync(join(tmpdir(), 'tidelock-redlock-'));
const dist = join(stage, 'dist');

/** Builds readable code. It doesn't repeat the doc comments of the declarations, so those must be built first. */
function buildReadable(options: Options): Promise<void> {
  const declarations = globSync('*.d.cts', { cwd: dist }).map((name) =>
    readFileSync(join(dist, name), 'utf8'),
  );
  return build({
    config: false,
    silent: true,
    outDir: dist,
    target: 'node26',
    // Deno and Cloudflare Workers only know Node's modules by their `node:` names.
    removeNodeProtocol: false,
    define: { __TIDELOCK_VERSION__: JSON.stringify(tidelock.version) },
    esbuildPlugins: [readableLua, markComments(declarations.join('\n'))],
    // esbuild would remove an unused function but keep its comment. Rollup, which `treeshake` runs, removes both.
    treeshake: { moduleSideEffects: false },
    esbuildOptions: (esbuild) =>
      Object.assign(esbuild, {
        treeShaking: false,
        legalComments: 'inline',
        charset: 'utf8',
        chunkNames: 'shared',
      }),
    plugins: [
      {
        name: 'readable',
        renderChunk: (code) => ({
          code: indentWithTabs(detachMemberComments(restoreClassNames(unmarkComments(code)))),
        }),
      },
    ],
    ...options,
  });
}

async function buildCode(): Promise<void> {
  await buildReadable({
    entry: ENTRIES.map((name) => `src/${name}.ts`),
    format: ['esm', 'cjs'],
    splitting: true,
  });
  for (const name of [...ENTRIES, 'shared']) {
    const path = join(dist, `${name}.cjs`);
    writeFileSync(path, indentWithTabs(dropComments(readFileSync(path, 'utf8'), `${name}.js`)));
  }
  const scripts = join(stage, 'lock-scripts.js');
  writeFileSync(scripts, createScriptsModule());
  await buildReadable({ entry: { 'lock-scripts': scripts }, format: ['cjs'], splitting: true });
  // `require` returns the class, as with redlock 4. See `writeEntry` in ../node.ts for the form of the assignment.
  writeFileSync(
    join(dist, 'node-redlock-class.cjs'),
    "Object.assign(module, { exports: require('./node-redlock.cjs').default });\n",
  );
}

/** The types of the ES modules re-export those of CommonJS, which halves their size. */
async function buildTypes(): Promise<void> {
  buildDeclarations(ENTRIES, dist, ['cjs']);
  for (const path of globSync('*.d.cts', { cwd: dist }).map((name) => join(dist, name)))
    writeFileSync(path, indentWithTabs(readFileSync(path, 'utf8'), 4));
  writeFileSync(join(dist, 'redlock.d.ts'), "export * from './redlock.cjs';\n");
  writeFileSync(
    join(dist, 'node-redlock.d.ts'),
    "export * from './node-redlock.cjs';\nexport { Redlock as default } from './node-redlock.cjs';\n",
  );
}

try {
  await buildTypes();
  await buildCode();
  writeFileSync(join(stage, 'package.json'), `${JSON.stringify(createManifest(tidelock), null, 2)}\n`);
  copyFileSync('build/locks-package/README.md', join(stage, 'README.md'));
  copyFileSync('LICENSE', join(stage, 'LICENSE'));
  const env = { ...process.env, npm_config_pack_destination: resolve(DESTINATION) };
  execSync('npm pack --loglevel=error', { cwd: stage, env, stdio: 'inherit' });
} finally {
  rmSync(stage, { recursive: true, force: true });
}
