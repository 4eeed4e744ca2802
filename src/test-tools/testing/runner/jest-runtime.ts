/**
 * The `runtime` that `withTidelock` gives Jest. Jest creates it from the final configuration, just before it runs the
 * setup files. So a preset, `--setupFiles` or a configuration that spreads ours can't remove our files or run before them.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { legacyTimersByGlobal } from '../../intercept/base/test-realm.ts';
import { announceOverride, prependFile, resolveTidelockFile } from '../runner-config.ts';

/** Jest freezes this object, but not its arrays. */
interface ProjectConfig {
  readonly rootDir: string;
  readonly runner: string;
  readonly testRunner: string;
  readonly setupFiles: string[];
}

interface JestEnvironment {
  readonly global: object;
  readonly fakeTimers?: object | null;
}

/**
 * Returns a constructor that repairs the configuration, and then creates the actual runtime.
 * @param userRuntime the value of the user's own `runtime` option
 */
export function wrapRuntime(userRuntime?: string) {
  return function Runtime(config: ProjectConfig, environment: JestEnvironment, ...others: unknown[]): object {
    putSetupFilesFirst(config.setupFiles);
    if (environment.fakeTimers) legacyTimersByGlobal().set(environment.global, environment.fakeTimers);
    const loaded =
      userRuntime === undefined
        ? requireJestRuntime(config)
        : createRequire(join(config.rootDir, 'package.json'))(userRuntime.replace(/^<rootDir>/, './'));
    return new (loaded.default ?? loaded)(config, environment, ...others);
  };
}

function putSetupFilesFirst(setupFiles: string[]): void {
  const [sharing, register] = [resolveTidelockFile('jest-setup.cjs'), resolveTidelockFile('register.cjs')];
  const index = setupFiles.indexOf(register);
  if (index < 0) announceOverride('restored its entry in setupFiles');
  else if (setupFiles.slice(0, index).some((file) => file !== sharing))
    setupFiles[index] = resolveTidelockFile('jest-fetch.cjs');
  const files = prependFile(register, setupFiles);
  setupFiles.splice(0, setupFiles.length, ...(files.includes(sharing) ? prependFile(sharing, files) : files));
}

/** Follows Jest's own dependencies, so that it also works with pnpm and with several copies of Jest. */
function requireJestRuntime({ runner, testRunner }: ProjectConfig) {
  const dependent = tryOrUndefined(() => createRequire(runner).resolve('jest-runner')) ?? testRunner;
  return createRequire(dependent)('jest-runtime');
}

export default wrapRuntime();
