/**
 * Translates ES modules and TypeScript to CommonJS with the user's esbuild. The simulated globals are
 * passed as arguments of a wrapper function, which works only for CommonJS.
 */
import { createRequire } from 'node:module';
import type { TsConfigJson } from 'get-tsconfig';
import { tryOrUndefined } from '../../../base/error.ts';
import { describeMissingTool, findProjectTool } from '../../../base/peer/project-tool.ts';

/** The variable that contains `import.meta` in a translated module. */
export const IMPORT_META_VARIABLE = '__tidelock_import_meta';

/**
 * esbuild rejects top-level await in CommonJS, so `await` is temporarily replaced by these operators, which have the
 * same precedence and length.
 */
const AWAIT_PLACEHOLDER = '~+~+~';
/** A `for await` loop temporarily becomes a plain one with this label and a number. */
const FOR_AWAIT_LABEL = 'tidelockForAwait';
const LABELLED_LOOP_PATTERN = new RegExp(`${FOR_AWAIT_LABEL}\\d+:(\\s*)for\\b`, 'g');
const DECORATOR_PATTERN = /(^|[\s(,])@[A-Za-z_$]/;
/** Matches a `require` call. This finds all imports, because every file is translated to CommonJS first. */
const REQUIRE_CALL_PATTERN = /\brequire\(\s*(['"])([^'"]+)\1\s*\)/g;
/** The start of esbuild's helper that turns CommonJS exports into a namespace object. */
const NAMESPACE_HELPER_PATTERN = /^var __toESM = /m;
/** Wraps that helper, so that the namespace of a function is callable. It adds no line, so the source map still fits. */
const CALLABLE_NAMESPACE_HELPER =
  "var __toESM = (mod, ...rest) => { const ns = __toNamespace(mod, ...rest); return typeof mod === 'function' ? new Proxy(mod, { get: (_, name) => (name === 'default' ? ns : mod)[name] }) : ns; }, __toNamespace = ";

export interface Translation {
  readonly code: string;
  /** The source map as JSON. */
  readonly map: string;
  readonly hasTopLevelAwait: boolean;
  /** The specifiers that the source only imports for their types, but that decorator metadata refers to. */
  readonly metadataImports: readonly string[];
}

export interface TranslateOptions {
  readonly file: string;
  readonly loader: string;
  readonly compilerOptions: TsConfigJson.CompilerOptions;
}

type EsbuildOutput = Pick<Translation, 'code' | 'map'>;

/** The part of esbuild that is used here. */
interface Esbuild {
  transformSync(source: string, options: object): EsbuildOutput;
}

interface EsbuildFailure {
  readonly errors?: readonly {
    readonly text: string;
    readonly location: { line: number; column: number } | null;
  }[];
}

interface TypeScript {
  transpileModule?(source: string, options: object): { readonly outputText: string };
}

/** @throws Error if esbuild isn't installed, or rejects the file */
export function translate(original: string, options: TranslateOptions): Translation {
  const { file, loader, compilerOptions } = options;
  const needsMetadata =
    compilerOptions.emitDecoratorMetadata && loader.startsWith('ts') && DECORATOR_PATTERN.test(original);
  const source = (needsMetadata ? compileDecorators(original, file) : undefined) ?? original;
  const translation = keepNamespacesCallable(toCommonJs(source, options), compilerOptions);
  const plain = source === original ? undefined : tryOrUndefined(() => toCommonJs(original, options));
  if (plain === undefined) return { ...translation, metadataImports: [] };
  const needed = listImports(plain.code);
  return {
    ...translation,
    metadataImports: listImports(translation.code).filter((name) => !needed.includes(name)),
  };
}

/** Without `esModuleInterop`, TypeScript lets you call `import * as dayjs from 'dayjs'`. esbuild has no such setting. */
function keepNamespacesCallable<Output extends EsbuildOutput>(
  output: Output,
  { module, esModuleInterop }: TsConfigJson.CompilerOptions,
): Output {
  if (esModuleInterop || module?.toLowerCase() !== 'commonjs') return output;
  return { ...output, code: output.code.replace(NAMESPACE_HELPER_PATTERN, CALLABLE_NAMESPACE_HELPER) };
}

/** Returns the specifiers that CommonJS code requires. */
export function listImports(code: string): readonly string[] {
  return [...code.matchAll(REQUIRE_CALL_PATTERN)].map(([, , name = '']) => name);
}

function toCommonJs(source: string, options: TranslateOptions): Omit<Translation, 'metadataImports'> {
  try {
    return { ...transform(source, options), hasTopLevelAwait: false };
  } catch (error) {
    const replaced = replaceTopLevelAwaits(source, error as EsbuildFailure);
    if (replaced === source) throw error;
    const { code, map } = transform(replaced, options);
    return {
      code: code.replaceAll(AWAIT_PLACEHOLDER, 'await ').replace(LABELLED_LOOP_PATTERN, '$1for await'),
      map,
      hasTopLevelAwait: true,
    };
  }
}

function transform(source: string, { file, loader, compilerOptions }: TranslateOptions): EsbuildOutput {
  // esbuild only reads this `target` for the default of `useDefineForClassFields`.
  const { experimentalDecorators, useDefineForClassFields, target } = compilerOptions;
  return loadEsbuild(file).transformSync(source, {
    loader,
    tsconfigRaw: { compilerOptions: { experimentalDecorators, useDefineForClassFields, target } },
    sourcemap: true,
    format: 'cjs',
    // For `node`, esbuild appends the names of the exports as variables, and `let` or `static` is then a syntax error.
    platform: 'neutral',
    target: 'node26',
    // Report an .mjs or .mts file as .js or .ts, because esbuild would otherwise treat every module that it imports as
    // CommonJS.
    sourcefile: file.replace(/\.m([jt]s)$/, '.$1'),
    define: { 'import.meta': IMPORT_META_VARIABLE },
    // Translate dynamic imports too, so that they go through the simulated process's loader instead of Node's.
    supported: { 'dynamic-import': false },
    logLevel: 'silent',
    logLimit: 0,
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
 * Compiles decorators with TypeScript, because esbuild doesn't emit the type metadata that dependency injection needs.
 */
function compileDecorators(source: string, file: string): string | undefined {
  let typescript: TypeScript;
  try {
    typescript = createRequire(file)('typescript') as TypeScript;
  } catch {
    return undefined;
  }
  const compilerOptions = {
    target: 'es2022',
    module: 'esnext',
    jsx: 'preserve',
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    useDefineForClassFields: false,
    inlineSourceMap: true,
    inlineSources: true,
  };
  return typescript.transpileModule?.(source, { fileName: file, compilerOptions }).outputText;
}

function replaceTopLevelAwaits(source: string, { errors = [] }: EsbuildFailure): string {
  // esbuild counts columns in bytes.
  const lines = source.split('\n').map((line) => Buffer.from(line));
  for (const { text, location } of errors)
    if (location !== null && text.startsWith('Top-level await'))
      lines[location.line - 1]?.write(AWAIT_PLACEHOLDER, location.column);
  let loops = 0;
  return lines
    .join('\n')
    .replace(/\bfor(\s+)~\+~\+~/g, (_, space) => `${FOR_AWAIT_LABEL}${loops++}:${space}for`);
}
