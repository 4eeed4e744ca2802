/** The Jest transformer and dependency extractor for `.lua` files. `withTidelock` configures both. */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { listIncludedFiles } from '../../embedded/scripting/include/expand.ts';
import { LuaImporter, readImportedScript } from '../../script-tools/script-module/lua-import.ts';
import type { LuaImportOptions } from '../../script-tools/script-module/lua-options.ts';

interface TransformOptions {
  readonly config: { readonly rootDir: string };
  readonly instrument: boolean;
}

/** What `withTidelock` passes: the user's options, and the path of this file. */
interface TransformerConfig {
  readonly options: LuaImportOptions;
  readonly transformerPath: string;
}

function createTransformer({ options, transformerPath }: TransformerConfig) {
  let importer: LuaImporter | undefined;
  const modules = new Map<string, string>();
  return {
    // The key is the output, so that it covers included files, and the declaration file is also updated on a cache hit.
    getCacheKey(_: string, path: string, { config: { rootDir }, instrument }: TransformOptions): string {
      const times: (readonly [string, number | undefined])[] = [];
      const script = readImportedScript(path, (file) =>
        times.push([file, statSync(file, { throwIfNoEntry: false })?.mtimeMs]),
      );
      let code = (importer ??= new LuaImporter(rootDir, options)).load(path, script, 'commonjs');
      if (times.length > 0)
        code = wrapWithStalenessCheck(
          code,
          times,
          `jest.requireActual(${JSON.stringify(transformerPath)}).compile(${JSON.stringify([path, rootDir, options]).slice(1, -1)})`,
        );
      modules.set(path, code);
      return createHash('sha1').update(`${instrument} ${path} ${code}`).digest('hex');
    },
    /** Jest always asks for a file's cache key first. */
    process: (_: string, path: string) => ({ code: modules.get(path) }),
  };
}

/**
 * In watch mode, Jest may keep a transformed file in memory until that file itself changes. So a module with includes
 * checks them when it runs, and is compiled again if one has changed.
 */
function wrapWithStalenessCheck(code: string, times: readonly unknown[], compileAgain: string): string {
  const isChanged = `${JSON.stringify(times)}.some(([path, ms]) => jest.requireActual('node:fs').statSync(path).mtimeMs !== ms)`;
  return `if (${isChanged}) new Function('exports', 'require', ${compileAgain})(exports, require);\nelse {\n${code}}\n`;
}

function compile(path: string, root: string, options: LuaImportOptions): string {
  return new LuaImporter(root, options).load(path, readImportedScript(path), 'commonjs');
}

/** Tells `jest --watch` and `--findRelatedTests` that a script depends on the files that it includes. */
function extract(
  code: string,
  path: string,
  extractDefault: (code: string) => Iterable<string>,
): Set<string> {
  if (!path.endsWith('.lua')) return new Set(extractDefault(code));
  return new Set(
    listIncludedFiles(path, code).map((file) => `./${relative(dirname(path), file).replaceAll('\\', '/')}`),
  );
}

export default { createTransformer, compile, extract, getCacheKey: () => 'tidelock-1' };
