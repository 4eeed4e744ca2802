/** Adds the setup files that redirect Redis clients to a Jest project, and the runtime that keeps them there. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { sha1 } from '../../../base/sha1.ts';
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { prependFile, resolveTidelockFile } from '../runner-config.ts';

export interface JestProject {
  readonly setupFiles?: readonly string[];
  readonly runtime?: string;
}

/** Maps each runtime that tidelock has configured to the user's own that it wraps, if any. */
const userRuntimes = oncePerProcess('jest runtimes', () => new Map<string | undefined, string | undefined>());

/** @param shareCode whether the test files of a worker share the engine's code */
export function addRedirect(
  config: JestProject,
  preset: JestProject | undefined,
  shareCode: boolean,
): JestProject {
  const registering = prependFile(resolveTidelockFile('register.cjs'), config.setupFiles);
  return {
    ...config,
    setupFiles: shareCode ? prependFile(resolveTidelockFile('jest-setup.cjs'), registering) : registering,
    runtime: chooseRuntime(config.runtime ?? preset?.runtime),
  };
}

/** Lets a project that spreads a redirected configuration choose its own setup files. */
export function removeRuntime(config: JestProject): JestProject {
  const { runtime, ...others } = config;
  if (!userRuntimes.has(runtime)) return config;
  const original = userRuntimes.get(runtime);
  return original === undefined ? others : { ...others, runtime: original };
}

export function isRedirectedProject({ runtime, setupFiles = [] }: JestProject): boolean {
  return userRuntimes.has(runtime) || setupFiles.includes(resolveTidelockFile('register.cjs'));
}

function chooseRuntime(given: string | undefined): string {
  if (given && userRuntimes.has(given)) return given;
  const own = resolveTidelockFile('jest-runtime.cjs');
  const chosen = given ? writeWrapper(own, given) : own;
  userRuntimes.set(chosen, given);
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
  } catch {
    process.emitWarning(
      `tidelock can't wrap your Jest runtime, because it can't write to ${dirname(path)}. ` +
        "Redis clients reach real servers in a preset's setup files, or if you replace setupFiles.",
    );
    return given;
  }
}
