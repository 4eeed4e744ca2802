/** Builds the page of `tidelock play` into a directory, as static files that need no special server. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin, transform } from 'esbuild';
import { minifySync } from 'rolldown/utils';
import { THEME_CSS } from '../src/base/markup/theme.ts';
import { COMPAT_SERVERS } from '../src/embedded/compat/compat.ts';
import { browserBuildOptions } from './browser.ts';
import { readLicences } from './licence.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SOURCE_DIRECTORY = join(ROOT, 'src/script-tools/playground');

/** The page only offers versions of Redis and Valkey, so its linter needs no facts or rules about managed services. */
const withoutServices: Plugin = {
  name: 'without-services',
  setup({ onLoad }) {
    onLoad({ filter: /portable[\\/]target[\\/]targets\.ts$/ }, () => ({
      contents: 'export const TARGETS = [];',
    }));
    onLoad({ filter: /analysis[\\/]portability-check\.ts$/ }, () => ({
      contents: 'export let PortabilityCheck;',
    }));
  },
};

/** The modules behind methods and options of `Engine` that the page never uses, with their exports. */
const UNUSED_ENGINE_MODULES: Readonly<Record<string, readonly string[]>> = {
  'engine/direct-connection': ['DirectConnection', 'killedError'],
  'engine/eval-arguments': ['buildEvalArgv', 'optionsOf'],
  'engine/faults': ['Faults'],
  'engine/option/config-option': ['applyConfig', 'buildSettingHints', 'setParameters'],
  'engine/option/listen-option': ['readListenOptions'],
  'engine/option/open-option': ['readOpenOptions', 'withoutLoadOptions'],
  'engine/script-options': ['parseScriptLimits', 'readScriptOptions'],
  'scripting/coverage/script-counter': ['ScriptCounter'],
  // Only snapshots and AOF rewrites walk the data while it changes.
  'keyspace/key-walk': ['KeyWalk'],
  'keyspace/value/zset-walk': ['ZSetWalk'],
  'structs/hash-table/walk': ['SlotWalk'],
  'structs/ring/walk': ['RingWalk'],
};

/** A bundler keeps every method of a class, so it can't drop those modules by itself. */
const withoutUnusedEngineModules: Plugin = {
  name: 'without-unused-engine-modules',
  setup({ onLoad }) {
    for (const [file, names] of Object.entries(UNUSED_ENGINE_MODULES))
      onLoad({ filter: new RegExp(`${file.replaceAll('/', '[\\\\/]')}\\.ts$`) }, () => ({
        contents: names.map((name) => `export let ${name};`).join(''),
      }));
  },
};

/** The page has a debugger of its own, so it leaves out the one that `redis-cli --ldb` talks to. */
const withoutLdb: Plugin = {
  name: 'without-ldb',
  setup({ onLoad }) {
    onLoad({ filter: /script[\\/](?:ldb|copy)-debug-session\.ts$/ }, () => ({
      contents: `import { ErrorReply } from '../../../base/reply.ts';
        export const debugInPlace = () => {
          throw new ErrorReply('ERR SCRIPT DEBUG is not available in the playground: step through the script with the slider');
        };
        export const debugOnCopy = debugInPlace;`,
    }));
  },
};

/** Vector sets fall back to JavaScript, which gives the same results and is fast enough for the page's data. */
const withoutWebAssembly: Plugin = {
  name: 'without-webassembly',
  setup({ onLoad }) {
    onLoad({ filter: /search[\\/]kernel\.ts$/ }, () => ({
      contents: 'export const MAX_PAGES = 2 ** 16, PAGE_BYTES = 2 ** 16, makeKernel = () => undefined;',
    }));
  },
};

/** The page shows a rule's messages, but never its summary. */
const withoutRuleSummaries: Plugin = {
  name: 'without-rule-summaries',
  setup({ onLoad }) {
    onLoad({ filter: /lint[\\/]rule[\\/][\w-]+\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        /(= \w+Rule\()\s*(?:'[^'\n]*'|"[^"\n]*"),?\s*\)/g,
        "$1'')",
      ),
      loader: 'ts',
    }));
  },
};

/** The page imports the code for a project's files only when it needs it, from a bundle of its own. */
const withoutProjectFiles: Plugin = {
  name: 'without-project-files',
  setup({ onResolve }) {
    onResolve({ filter: /file\/files\.ts$/ }, () => ({ path: './files.js', external: true }));
  },
};

/** @param home the manual's address, if the page is published next to it */
export async function buildPlayground(directory: string, home?: string): Promise<void> {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
  const common = {
    minify: true,
    legalComments: 'none',
    target: 'es2022',
    write: true,
    metafile: true,
  } as const;
  const browser = browserBuildOptions(version);
  mkdirSync(directory, { recursive: true });
  const built = await Promise.all([
    build({
      ...browser,
      ...common,
      plugins: [
        withoutServices,
        withoutLdb,
        withoutRuleSummaries,
        withoutWebAssembly,
        withoutUnusedEngineModules,
        ...(browser.plugins ?? []),
      ],
      entryPoints: [join(SOURCE_DIRECTORY, 'worker/main.ts')],
      outfile: join(directory, 'worker.js'),
    }),
    build({
      ...common,
      bundle: true,
      format: 'iife',
      entryPoints: {
        start: join(SOURCE_DIRECTORY, 'page/start.ts'),
        page: join(SOURCE_DIRECTORY, 'page/main.ts'),
      },
      plugins: [withoutProjectFiles],
      outdir: directory,
    }),
    build({
      ...common,
      bundle: true,
      format: 'esm',
      entryPoints: [join(SOURCE_DIRECTORY, 'page/file/files.ts')],
      outdir: directory,
    }),
  ]);
  for (const name of ['worker.js', 'page.js']) minifyAgain(join(directory, name));
  writeFileSync(
    join(directory, 'licences.txt'),
    readLicences(built.flatMap(({ metafile }) => Object.keys(metafile?.inputs ?? {}))),
  );
  const style = THEME_CSS + readFileSync(join(SOURCE_DIRECTORY, 'page/page.css'), 'utf8');
  writeFileSync(join(directory, 'page.css'), (await transform(style, { loader: 'css', minify: true })).code);
  copyFileSync(join(SOURCE_DIRECTORY, 'page/icon.svg'), join(directory, 'icon.svg'));
  const page = readFileSync(join(SOURCE_DIRECTORY, 'page/index.html'), 'utf8');
  const title = home === undefined ? 'tidelock' : `<a href="${home}">tidelock</a>`;
  writeFileSync(
    join(directory, 'index.html'),
    page
      .replace('<h1>tidelock', `<h1>${title}`)
      .replace('<!-- servers -->', COMPAT_SERVERS.map(formatServerOption).join('')),
  );
}

/** Oxc's minifier, which Vite uses, makes esbuild's output another 2.5% smaller after compression. */
function minifyAgain(path: string): void {
  const { code, errors } = minifySync(path, readFileSync(path, 'utf8'), { compress: { target: 'es2022' } });
  if (errors.length > 0) throw new Error(`cannot minify ${path}: ${errors[0]?.message}`);
  writeFileSync(path, code);
}

/** Formats a server's name for the menu, such as `Valkey 8.1`. */
function formatServerOption(name: string): string {
  return `<option value="${name}">${name.charAt(0).toUpperCase()}${name.slice(1).replace('-', ' ')}</option>`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildPlayground(join(ROOT, 'dist/playground'));
