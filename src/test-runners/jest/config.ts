/** Reads a Jest configuration in each form that Jest accepts, with its projects and presets. */
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { tryOrUndefined } from '../../base/error.ts';
import { describeValue } from '../../base/input/option-value.ts';
import { isThenable } from '../../base/input/value-kind.ts';
import { captureFrames } from '../../test-tools/intercept/connect-caller.ts';

export interface JestConfig {
  readonly rootDir?: string;
  readonly preset?: string;
  readonly runtime?: string;
  readonly collectCoverage?: boolean;
  readonly projects?: readonly (string | JestConfig)[];
}

const MAX_CALLER_FRAMES = 100;
const PRESET_SUFFIXES = ['', '.cjs', '.mjs'];

/** Changes a configuration, and keeps its form: an object, a promise or a function. @throws TypeError for anything else */
export function mapConfig(config: unknown, change: (config: JestConfig) => JestConfig): unknown {
  if (typeof config === 'function') return (...args: unknown[]) => mapConfig(config(...args), change);
  if (isThenable(config)) return config.then((resolved) => mapConfig(resolved, change));
  if (typeof config === 'object' && config !== null && !Array.isArray(config)) return change(config);
  throw new TypeError(
    `withTidelock() needs a Jest configuration: an object, a promise or a function that returns one. It got ${describeValue(config)}.`,
  );
}

/** @throws TypeError for a function or a promise, which Jest doesn't resolve in `projects` */
export function checkInlineProject(project: JestConfig): JestConfig {
  if (typeof project !== 'function' && !isThenable(project)) return project;
  throw new TypeError(
    "Jest doesn't accept a function or a promise in `projects`. Await it first: withTidelock(async () => ({ projects: [await project()] })).",
  );
}

/**
 * Lists the directories that may contain the configuration file, the likeliest first. Relative paths start there, but
 * Jest doesn't tell a configuration where it is.
 *
 * @param callee the function that the configuration is calling, perhaps through a shared file
 */
export function listConfigDirectories(callee: CallableFunction): readonly string[] {
  const callers = captureFrames(callee, MAX_CALLER_FRAMES)
    .map((frame) => (frame.isAsync() ? '' : (frame.getFileName() ?? '')))
    .map((file) => (file.startsWith('file:') ? fileURLToPath(file) : file))
    .filter((file) => isAbsolute(file) && !/[\\/]node_modules[\\/]/.test(file) && file !== process.argv[1]);
  const named = readFlag('config');
  return [...callers.reverse(), ...(named ? [resolve(named)] : [])].map(dirname).concat(process.cwd());
}

function readFlag(name: 'config' | 'rootDir' | 'preset'): string | undefined {
  const options = {
    config: { type: 'string', short: 'c' },
    rootDir: { type: 'string' },
    preset: { type: 'string' },
  } as const;
  const value = parseArgs({ options, strict: false }).values[name];
  return typeof value === 'string' ? value : undefined;
}

/** Returns a project's root directory, and the settings of its preset. They are `undefined` if it can't be loaded. */
export function locateProject(
  config: JestConfig,
  directories: readonly string[],
): { readonly root: string; readonly preset: JestConfig | undefined } {
  const flag = readFlag('rootDir');
  const rootDir = flag ? resolve(flag) : (config.rootDir ?? '.').replace(/^<rootDir>/, './');
  const roots = directories.map((directory) => resolve(directory, rootDir));
  const name = readFlag('preset') ?? config.preset;
  for (const root of roots) {
    const preset = name ? readPreset(name.replace(/^<rootDir>/, './'), root) : {};
    if (preset !== undefined) return { root, preset };
  }
  process.emitWarning(
    `withTidelock() can't read the Jest preset '${name}'. If it sets runtime, repeat that in your own configuration. ` +
      'In a project with Lua files, also repeat transform, moduleFileExtensions, coveragePathIgnorePatterns and dependencyExtractor.',
  );
  return { root: roots[0]!, preset: undefined };
}

function readPreset(name: string, root: string): JestConfig | undefined {
  const require = createRequire(join(root, 'package.json'));
  const isPath = name.startsWith('.') || isAbsolute(name);
  for (const base of [...(isPath ? [name] : []), `${name}/jest-preset`])
    for (const suffix of PRESET_SUFFIXES) {
      const loaded = tryOrUndefined(() => require(base + suffix));
      if (loaded !== undefined) return loaded.default ?? loaded;
    }
  return undefined;
}
