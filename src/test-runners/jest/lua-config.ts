/** Adds `.lua` imports to a Jest configuration. */
import { isAbsolute, resolve } from 'node:path';
import { findFiles, JAVASCRIPT_FILES } from '../../script-tools/project/file/find-files.ts';
import { findReferencedLuaFiles } from '../../script-tools/project/file/lua-imports.ts';
import { LuaImporter, readImportedScript } from '../../script-tools/script-module/lua-import.ts';
import type { LuaImportOptions } from '../../script-tools/script-module/lua-options.ts';

interface JestConfig {
  readonly rootDir?: string;
  readonly preset?: string;
  readonly transform?: Readonly<Record<string, unknown>>;
  readonly moduleFileExtensions?: readonly string[];
  readonly coveragePathIgnorePatterns?: readonly string[];
  readonly dependencyExtractor?: string;
}

/** Jest's defaults, which setting an option replaces. */
const JEST_DEFAULTS = {
  transform: { '\\.[jt]sx?$': 'babel-jest' },
  moduleFileExtensions: ['js', 'mjs', 'cjs', 'jsx', 'ts', 'mts', 'cts', 'tsx', 'json', 'node'],
  coveragePathIgnorePatterns: ['/node_modules/'],
};

interface JestProject {
  /** The likeliest root directory. */
  readonly root: string;
  /** The settings of the preset, or `undefined` if it can't be loaded. */
  readonly preset: JestConfig | undefined;
  /** The path of the built transformer.ts. */
  readonly transformer: string;
}

/** Returns the configuration unchanged if the project has no Lua files, or already transforms them. */
export function addLuaImports(
  config: JestConfig,
  project: JestProject,
  options: LuaImportOptions,
): JestConfig {
  const { preset, transformer } = project;
  const { root, luaFiles } = findLuaFiles(config, project.root);
  if (luaFiles.length === 0) return config;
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

/** Searches the working directory first, because tests often import scripts from outside a relative `rootDir`. */
function findLuaFiles({ rootDir = '' }: JestConfig, projectRoot: string) {
  for (const root of new Set([isAbsolute(rootDir) ? rootDir : process.cwd(), projectRoot])) {
    const luaFiles = findFiles(['**/*.lua'], { root }).map((name) => resolve(root, name));
    if (luaFiles.length > 0) return { root, luaFiles };
  }
  return { root: projectRoot, luaFiles: [] };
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
