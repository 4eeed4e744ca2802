/**
 * Translates ES modules and TypeScript to CommonJS with esbuild, an optional peer dependency. Only code within a
 * function can get the globals of a simulated process; Node would run ES modules with its own.
 */
import { createRequire } from 'node:module';
import { extname } from 'node:path';
import { checkPeerVersion } from '../../../base/peer-version.ts';
import { packageAround } from './resolve.ts';

/** The type of a file. CommonJS in TypeScript is also translated, and remains CommonJS. */
export interface FileKind {
  readonly isEsModule: boolean;
  readonly loader: 'js' | 'jsx' | 'ts' | 'tsx' | undefined;
}

/** The variable that contains `import.meta` in a translated module. */
export const IMPORT_META = '__tidelock_import_meta';

const COMMON_JS: FileKind = { isEsModule: false, loader: undefined };
/** By extension, as in Node. TypeScript is treated as ES modules, whatever its package says. */
const KINDS: Readonly<Record<string, FileKind>> = {
  '.mjs': { isEsModule: true, loader: 'js' },
  '.jsx': { isEsModule: true, loader: 'jsx' },
  '.ts': { isEsModule: true, loader: 'ts' },
  '.mts': { isEsModule: true, loader: 'ts' },
  '.tsx': { isEsModule: true, loader: 'tsx' },
  '.cts': { isEsModule: false, loader: 'ts' },
};

export function kindOf(file: string): FileKind {
  const ending = extname(file);
  if (ending === '.js' && packageAround(file)?.type === 'module') return { isEsModule: true, loader: 'js' };
  return KINDS[ending] ?? COMMON_JS;
}

export interface Translation {
  readonly code: string;
  /** The source map as JSON, if one was asked for. */
  readonly map: string;
}

/** The part of esbuild that is used here. */
interface Esbuild {
  transformSync(source: string, options: object): Translation;
}

/**
 * @throws Error that says how to install esbuild, or the error of esbuild, for instance for an `await` at the top
 * level
 */
export function translate(source: string, loader: NonNullable<FileKind['loader']>, file: string): string {
  return transform(source, file, { loader }).code;
}

/** The same with further options for esbuild. */
export function transform(source: string, file: string, options: object): Translation {
  return loadEsbuild(file).transformSync(source, {
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    // With the extension .mjs, esbuild would treat every imported module as CommonJS.
    sourcefile: file.replace(/\.m([jt]s)$/, '.$1'),
    define: { 'import.meta': IMPORT_META },
    // A dynamic import must use the loader of the process, not that of Node.
    supported: { 'dynamic-import': false },
    logLevel: 'silent',
    ...options,
  });
}

function loadEsbuild(file: string): Esbuild {
  let esbuild: Esbuild & { readonly version: string };
  try {
    esbuild = createRequire(import.meta.url)('esbuild');
  } catch (cause) {
    const why = `${file} is no CommonJS, and the lab translates it with esbuild`;
    throw new Error(`${why}: npm install --save-dev esbuild`, { cause });
  }
  checkPeerVersion(esbuild.version, {
    feature: `Loading ${file} in the lab`,
    name: 'esbuild',
    minimum: '0.18',
  });
  return esbuild;
}

/** A CommonJS module as Node presents it to ES modules: the whole as the default export, and its members by name. */
export function namespaceOf(exports: unknown): object {
  const namespace = { __esModule: true, default: exports };
  if ((typeof exports !== 'object' && typeof exports !== 'function') || exports === null) return namespace;
  for (const name of Object.getOwnPropertyNames(exports)) {
    if (Object.hasOwn(namespace, name)) continue;
    const get = () => (exports as Readonly<Record<string, unknown>>)[name];
    Object.defineProperty(namespace, name, { enumerable: true, get });
  }
  return namespace;
}
