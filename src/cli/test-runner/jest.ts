/** Implements `tidelock/jest`, which combines the test servers with the script tools. */
import { warnOfNonBooleans } from '../../base/input/option-value.ts';
import { addLuaCoverage } from '../../script-tools/coverage/jest-coverage.ts';
import { addLuaImports } from '../../script-tools/script-module/jest-config.ts';
import { checkImportOptions, type LuaTestOptions } from '../../script-tools/script-module/lua-options.ts';
import { servers } from '../../test-tools/testing/global-servers.ts';
import { redirectRunner } from '../../test-tools/testing/redirect.ts';
import { setUp, setUpBeforeJest30 } from '../../test-tools/testing/runner/jest-hooks.ts';
import { addToJestConfig, resolveTidelockFile } from '../../test-tools/testing/runner-config.ts';
import { getTestEngine } from '../../test-tools/testing/setup.ts';

/**
 * The engine that serves `REDIS_URL`. Use it to seed or inspect data without a client.
 *
 * @example
 * ```ts
 * import { engine } from 'tidelock/jest';
 *
 * beforeAll(() => {
 *   engine.call('SET', 'stock', 5);
 * });
 * ```
 */
export const engine = getTestEngine(servers);
export { servers };

/** Options of {@link withTidelock}. */
export interface JestOptions extends LuaTestOptions {
  /**
   * Whether Redis clients connect to embedded servers instead of real ones.
   *
   * @defaultValue `true`
   */
  readonly redirect?: boolean;
  /**
   * Whether each Jest worker loads the servers' code once, instead of once per test file. This is faster, and each file
   * still has its own data and clock. Turn it off to pass snapshots between your own `Engine` and those of `servers`.
   *
   * @defaultValue `true`
   */
  readonly shareCode?: boolean;
}

/**
 * Returns a Jest configuration in which every Redis client connects to embedded servers, as with `tidelock/register`.
 * Unlike a setup file, this also covers `projects` and `globalSetup`. It also lets you import `.lua` files as typed
 * functions, and adds your scripts to `--coverage`.
 *
 * @throws TypeError if `projects` lists a path. Call this function in that project's own configuration instead.
 * @example
 * ```ts
 * // jest.config.js
 * const { withTidelock } = require('tidelock/jest');
 *
 * module.exports = withTidelock({ testEnvironment: 'node' });
 * ```
 */
export function withTidelock<Config extends object>(
  config: Config = {} as Config,
  { redirect = true, shareCode = true, luaCoverage = true, ...importOptions }: JestOptions = {},
): Config {
  checkImportOptions(importOptions);
  warnOfNonBooleans({ redirect, shareCode, luaCoverage });
  const extended = addLuaImports(
    redirect ? addToJestConfig(config, shareCode) : config,
    resolveTidelockFile('jest-transformer.cjs'),
    importOptions,
  );
  if (luaCoverage) addLuaCoverage(process.env, config);
  // Jest runs `globalSetup` and `globalTeardown` in the process that loads its configuration.
  if (redirect) redirectRunner(process.env);
  return extended as Config;
}

setUpBeforeJest30();

export default Object.assign(setUp, { engine, servers, withTidelock });
