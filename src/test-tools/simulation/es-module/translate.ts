/**
 * Translates ES modules and TypeScript to CommonJS with the user's esbuild. The simulated globals are
 * passed as arguments of a wrapper function, which works only for CommonJS.
 */
import { extname } from 'node:path';
import { describeMissingTool, findProjectTool } from '../../../base/peer/project-tool.ts';
import { findNearestPackageJson } from './resolve.ts';

/** A file's module format, and the esbuild loader for it if it needs translating. */
export interface FileKind {
  readonly isEsModule: boolean;
  readonly loader: 'js' | 'jsx' | 'ts' | 'tsx' | undefined;
}

/** The variable that contains `import.meta` in a translated module. */
export const IMPORT_META_VARIABLE = '__tidelock_import_meta';

const COMMON_JS_KIND: FileKind = { isEsModule: false, loader: undefined };
/** File kinds by extension. Unlike Node, this treats `.ts` as an ES module whatever its package.json says. */
const FILE_KIND_BY_EXTENSION: Readonly<Record<string, FileKind>> = {
  '.mjs': { isEsModule: true, loader: 'js' },
  '.jsx': { isEsModule: true, loader: 'jsx' },
  '.ts': { isEsModule: true, loader: 'ts' },
  '.mts': { isEsModule: true, loader: 'ts' },
  '.tsx': { isEsModule: true, loader: 'tsx' },
  '.cts': { isEsModule: false, loader: 'ts' },
};

export function detectFileKind(file: string): FileKind {
  const extension = extname(file);
  if (extension === '.js' && findNearestPackageJson(file)?.type === 'module')
    return { isEsModule: true, loader: 'js' };
  return FILE_KIND_BY_EXTENSION[extension] ?? COMMON_JS_KIND;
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
 * Translates a file to CommonJS.
 * @throws Error if esbuild isn't installed or rejects the file, for example because of top-level `await`
 */
export function translate(source: string, loader: NonNullable<FileKind['loader']>, file: string): string {
  return transform(source, file, { loader }).code;
}

/** Like `translate`, but takes extra esbuild options and also returns the source map. */
export function transform(source: string, file: string, options: object): Translation {
  return loadEsbuild(file).transformSync(source, {
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    // Report an .mjs or .mts file as .js or .ts, because esbuild would otherwise treat every module that it imports as
    // CommonJS.
    sourcefile: file.replace(/\.m([jt]s)$/, '.$1'),
    define: { 'import.meta': IMPORT_META_VARIABLE },
    // Translate dynamic imports too, so that they go through the simulated process's loader instead of Node's.
    supported: { 'dynamic-import': false },
    logLevel: 'silent',
    ...options,
  });
}

function loadEsbuild(file: string): Esbuild {
  const feature = `Loading ${file}`;
  const esbuild = findProjectTool({ feature, name: 'esbuild', minimum: '0.18' }, file);
  if (esbuild !== undefined) return esbuild.load() as Esbuild;
  const why = `${feature} requires esbuild, because it is TypeScript or an ES module`;
  throw new Error(`${why}. ${describeMissingTool('esbuild')}`);
}

/**
 * Wraps a CommonJS module for an ES import, as Node does: `module.exports` is the default export, and its properties
 * are named exports.
 */
export function toModuleNamespace(exports: unknown): object {
  const namespace = { __esModule: true, default: exports };
  if ((typeof exports !== 'object' && typeof exports !== 'function') || exports === null) return namespace;
  for (const name of Object.getOwnPropertyNames(exports)) {
    if (Object.hasOwn(namespace, name)) continue;
    const get = () => (exports as Readonly<Record<string, unknown>>)[name];
    Object.defineProperty(namespace, name, { enumerable: true, get });
  }
  return namespace;
}
