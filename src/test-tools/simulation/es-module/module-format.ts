/** Tells ES modules from CommonJS, and presents CommonJS to an `import`. */
import { extname } from 'node:path';
import { findNearestPackageJson } from './resolve.ts';

/** A file's module format, and the esbuild loader for it if it needs translating. */
export interface FileKind {
  readonly isEsModule: boolean;
  readonly loader: 'js' | 'jsx' | 'ts' | 'tsx' | undefined;
}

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

/** Whether a file is TypeScript in a package without `"type": "module"`, and so may use `__dirname` and `require`. */
export function isCommonJsProjectFile(file: string): boolean {
  return ['.ts', '.tsx'].includes(extname(file)) && findNearestPackageJson(file)?.type !== 'module';
}

/** Whether TypeScript compiles the imports of such a file to `require` calls, given the `module` of its tsconfig.json. */
export function compilesToRequire(moduleOption: string | undefined): boolean {
  return /^(commonjs|node)/i.test(moduleOption ?? '');
}

/**
 * Whether a CommonJS project file gets CommonJS exports as they are, rather than as Node's `import` presents them. The two
 * disagree on the default export of a module that was compiled from an ES module, so its tsconfig.json decides that.
 */
export function getsPlainExports(exports: unknown, isCompiledToRequire: boolean): boolean {
  return Object(exports).__esModule !== true || (isCompiledToRequire && 'default' in Object(exports));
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
