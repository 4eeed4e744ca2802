/**
 * Records in a Jest project whether its Redis clients are redirected. The choice is its `runtime`, which survives spreading
 * and presets, and which adds or removes our setup files in the final configuration.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { sha1 } from '../../base/sha1.ts';
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';
import { prependFile } from '../runner-config.ts';

export interface JestProject {
  readonly setupFiles?: readonly string[];
  readonly runtime?: string;
}

export interface RuntimeChoice {
  readonly redirect: boolean;
  /** The user's own runtime, which ours wraps. */
  readonly userRuntime: string | undefined;
}

/** The runtimes that tidelock has configured, by path. */
export const runtimeChoices = oncePerProcess(
  'jest runtime choices',
  () => new Map<string | undefined, RuntimeChoice>(),
);

/** @param shareCode whether the test files of a worker share the engine's code */
export function addRedirect(
  config: JestProject,
  preset: JestProject | undefined,
  shareCode: boolean,
): JestProject {
  const registering = prependFile(resolveTidelockFile('jest-register.cjs'), config.setupFiles);
  return {
    ...config,
    setupFiles: shareCode ? prependFile(resolveTidelockFile('jest-setup.cjs'), registering) : registering,
    runtime: chooseRuntime(config.runtime ?? preset?.runtime, true),
  };
}

export function removeRedirect(config: JestProject, preset: JestProject | undefined): JestProject {
  return {
    ...config,
    ...(config.setupFiles && { setupFiles: withoutOwnSetupFiles(config.setupFiles) }),
    runtime: chooseRuntime(config.runtime ?? preset?.runtime, false),
  };
}

/** Keeps a `tidelock/register` that the user has listed. */
export function withoutOwnSetupFiles(files: readonly string[]): string[] {
  const own = ['jest-setup.cjs', 'jest-register.cjs'].map(resolveTidelockFile);
  return files.filter((file) => !own.includes(file));
}

/** Returns the `redirect` option of the call to `withTidelock` that a project or preset comes from, if any. */
export function findChoice(project: JestProject = {}): boolean | undefined {
  if (hasOptedOut(project)) return false;
  return project.setupFiles?.includes(resolveTidelockFile('jest-register.cjs')) || undefined;
}

export function hasOptedOut({ runtime }: JestProject): boolean {
  return runtimeChoices.get(runtime)?.redirect === false;
}

export function isRedirectedProject(project: JestProject): boolean {
  if (project.setupFiles?.includes(resolveTidelockFile('register.cjs'))) return true;
  return findChoice(project) ?? runtimeChoices.has(project.runtime);
}

function chooseRuntime(given: string | undefined, redirect: boolean): string {
  const { userRuntime } = runtimeChoices.get(given) ?? { userRuntime: given };
  const own = resolveTidelockFile(redirect ? 'jest-runtime.cjs' : 'jest-opt-out.cjs');
  const chosen = userRuntime ? writeWrapper(own, userRuntime) : own;
  runtimeChoices.set(chosen, { redirect, userRuntime });
  return chosen;
}

/** A runtime takes no options, so a generated file connects ours to the user's. Its stable path keeps Jest's cache valid. */
function writeWrapper(own: string, given: string): string {
  const source = `module.exports = require(${JSON.stringify(own)}).wrapRuntime(${JSON.stringify(given)});\n`;
  const path = resolve('node_modules/.cache/tidelock-jest', `${sha1(Buffer.from(source), 'hex')}.cjs`);
  try {
    mkdirSync(dirname(path), { recursive: true });
    if (tryOrUndefined(() => readFileSync(path, 'utf8')) !== source) writeFileSync(path, source);
    return path;
  } catch (cause) {
    throw new Error(
      `tidelock can't wrap your Jest runtime, because it can't write to ${dirname(path)}. ` +
        'Make that directory writable, or remove the runtime option.',
      { cause },
    );
  }
}
