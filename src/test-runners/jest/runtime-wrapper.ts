/** Wraps Jest's `runtime`, which Jest creates from the final configuration, just before it runs the setup files. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';

/** Jest freezes this object, but not its arrays. */
interface ProjectConfig {
  readonly rootDir: string;
  readonly runner: string;
  readonly testRunner: string;
  readonly setupFiles: string[];
}

interface JestEnvironment {
  readonly global: typeof globalThis;
  readonly fakeTimers?: object | null;
  setup(): unknown;
  teardown(): unknown;
}

/**
 * Returns a constructor that calls `prepare`, and then creates the actual runtime.
 * @param userRuntime the value of the user's own `runtime` option
 */
export function createRuntimeWrapper(
  prepare: (config: ProjectConfig, environment: JestEnvironment) => void,
  userRuntime?: string,
) {
  return function Runtime(config: ProjectConfig, environment: JestEnvironment, ...others: unknown[]): object {
    prepare(config, environment);
    const loaded =
      userRuntime === undefined
        ? requireJestRuntime(config)
        : createRequire(join(config.rootDir, 'package.json'))(userRuntime.replace(/^<rootDir>/, './'));
    return new (loaded.default ?? loaded)(config, environment, ...others);
  };
}

/** Follows Jest's own dependencies, so that it also works with pnpm and with several copies of Jest. */
function requireJestRuntime({ runner, testRunner }: ProjectConfig) {
  const dependent = tryOrUndefined(() => createRequire(runner).resolve('jest-runner')) ?? testRunner;
  return createRequire(dependent)('jest-runtime');
}
