/** Adds `.lua` imports to a Jest configuration. */
import { createRequire } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { findFiles, JAVASCRIPT_FILES } from '../project/file/find-files.ts';
import { findReferencedLuaFiles } from '../project/file/lua-imports.ts';
import { LuaImporter, readImportedScript } from './lua-import.ts';
import type { LuaImportOptions } from './lua-options.ts';

interface JestConfig {
  readonly rootDir?: string;
  readonly preset?: string;
  readonly transform?: Readonly<Record<string, unknown>>;
  readonly moduleFileExtensions?: readonly string[];
  readonly coveragePathIgnorePatterns?: readonly string[];
  readonly dependencyExtractor?: string;
  readonly projects?: readonly (string | JestConfig)[];
}

/** Jest's defaults, which setting an option replaces. */
const JEST_DEFAULTS = {
  transform: { '\\.[jt]sx?$': 'babel-jest' },
  moduleFileExtensions: ['js', 'mjs', 'cjs', 'jsx', 'ts', 'mts', 'cts', 'tsx', 'json', 'node'],
  coveragePathIgnorePatterns: ['/node_modules/'],
};

/**
 * Returns the configuration unchanged if the project has no Lua files, or already transforms them.
 * @param transformer the path of the built jest-transformer.ts
 */
export function addLuaImports(
  config: JestConfig,
  transformer: string,
  options: LuaImportOptions,
): JestConfig {
  if (config.projects !== undefined)
    return {
      ...config,
      projects: config.projects.map((each) =>
        typeof each === 'string' ? each : addLuaImports(each, transformer, options),
      ),
    };
  // A relative rootDir starts at the configuration file, whose path Jest doesn't tell us.
  const root = config.rootDir !== undefined && isAbsolute(config.rootDir) ? config.rootDir : process.cwd();
  const luaFiles = findFiles(['**/*.lua'], { root }).map((name) => resolve(root, name));
  if (luaFiles.length === 0) return config;
  const preset = readPreset(config.preset, root);
  const inherited = { ...JEST_DEFAULTS, ...preset, ...config };
  const transforms = { ...preset?.transform, ...config.transform };
  if (Object.keys(transforms).some((pattern) => new RegExp(pattern).test('/script.lua'))) return config;
  if (JSON.stringify([config.preset, transforms]).includes('ts-jest'))
    writeImportDeclarations(root, luaFiles, options);
  const usesBabel = preset !== undefined && preset.transform === undefined && config.transform === undefined;
  return {
    ...config,
    transform: {
      ...(usesBabel ? JEST_DEFAULTS.transform : config.transform),
      '\\.lua$': [transformer, { options, transformerPath: transformer }],
    },
    // Jest only watches files with these extensions.
    moduleFileExtensions: [...inherited.moduleFileExtensions, 'lua'],
    coveragePathIgnorePatterns: [...inherited.coveragePathIgnorePatterns, '\\.d\\.lua\\.ts$'],
    dependencyExtractor: inherited.dependencyExtractor ?? transformer,
  };
}

/** Returns the settings of a preset, or undefined if it can't be loaded synchronously. Jest reports a missing one. */
function readPreset(name: string | undefined, root: string): JestConfig | undefined {
  if (name === undefined) return {};
  const base = name.replace('<rootDir>', root);
  for (const specifier of [`${base}/jest-preset`, `${base}/jest-preset.cjs`, base]) {
    try {
      return createRequire(join(root, 'package.json'))(specifier);
    } catch {
      // Try the next form of a preset's name.
    }
  }
  return undefined;
}

/** ts-jest type-checks a file before Jest transforms its imports, so their declaration files must already exist. */
function writeImportDeclarations(root: string, luaFiles: readonly string[], options: LuaImportOptions): void {
  const importer = new LuaImporter(root, options);
  const sources = findFiles([JAVASCRIPT_FILES], { root, exclude: ['**/{coverage,dist,build,out}/**'] });
  for (const path of new Set(
    sources.flatMap((name) => findReferencedLuaFiles(resolve(root, name), 'imports', luaFiles)),
  )) {
    try {
      importer.load(path, readImportedScript(path), 'commonjs');
    } catch (error) {
      // Only the tests that import this script should fail, but ts-jest may just say that its types are missing.
      process.emitWarning((error as Error).message);
    }
  }
}
