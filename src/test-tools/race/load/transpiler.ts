/** Translates the application's TypeScript and ES modules for `load`, with decorator metadata, top-level await and source maps. */
import { createRequire, SourceMap } from 'node:module';
import { type Translation, transform } from '../../simulation/es-module/translate.ts';
import type { Frame } from '../runtime/call-site.ts';

/**
 * esbuild rejects top-level await in CommonJS, so `await` is temporarily replaced by these operators, which have the
 * same precedence and length.
 */
const AWAIT_PLACEHOLDER = '~+~+~';
/** A `for await` loop temporarily becomes a plain one with this label and a number. */
const FOR_AWAIT_LABEL = 'tidelockForAwait';
const LABELLED_LOOP_PATTERN = new RegExp(`${FOR_AWAIT_LABEL}\\d+:(\\s*)for\\b`, 'g');
const DECORATOR_PATTERN = /(^|[\s(,])@[A-Za-z_$]/;

interface DecoratorOptions {
  readonly experimentalDecorators?: boolean;
  readonly emitDecoratorMetadata?: boolean;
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

export class Transpiler {
  readonly #decoratorOptions: DecoratorOptions;
  readonly #translations = new Map<string, Translation & { readonly isAsync: boolean }>();

  constructor(decoratorOptions: DecoratorOptions) {
    this.#decoratorOptions = decoratorOptions;
  }

  translate(source: string, loader: string, file: string): string {
    const translation = this.#translations.get(file) ?? this.#translate(source, loader, file);
    this.#translations.set(file, translation);
    return translation.code;
  }

  /** Whether a file that has been translated uses top-level await. */
  hasTopLevelAwait(file: string): boolean {
    return this.#translations.get(file)?.isAsync === true;
  }

  mapToSource({ file, line, column }: Frame): Frame | undefined {
    const map = this.#translations.get(file)?.map;
    if (map === undefined) return undefined;
    const entry = new SourceMap(JSON.parse(map)).findEntry(line - 1, column - 1);
    return 'originalLine' in entry
      ? { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 }
      : undefined;
  }

  #translate(original: string, loader: string, file: string): Translation & { readonly isAsync: boolean } {
    const { experimentalDecorators = false, emitDecoratorMetadata } = this.#decoratorOptions;
    const needsMetadata =
      emitDecoratorMetadata && loader.startsWith('ts') && DECORATOR_PATTERN.test(original);
    const source = (needsMetadata ? compileDecorators(original, file) : undefined) ?? original;
    const options = { loader, sourcemap: true, tsconfigRaw: { compilerOptions: { experimentalDecorators } } };
    try {
      return { ...transform(source, file, { ...options, logLimit: 0 }), isAsync: false };
    } catch (error) {
      const replaced = replaceTopLevelAwaits(source, error as EsbuildFailure);
      if (replaced === source) throw error;
      const { code, map } = transform(replaced, file, options);
      return {
        code: code.replaceAll(AWAIT_PLACEHOLDER, 'await ').replace(LABELLED_LOOP_PATTERN, '$1for await'),
        map,
        isAsync: true,
      };
    }
  }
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
