/** Implements `tidelock/jest`, which combines the test servers with the script tools. */
import { warnOfNonBooleans } from '../../base/input/option-value.ts';
import { addLuaCoverage } from '../../script-tools/coverage/jest-coverage.ts';
import { addLuaImports } from '../../script-tools/script-module/jest-config.ts';
import { checkImportOptions, type LuaTestOptions } from '../../script-tools/script-module/lua-options.ts';
import { servers } from '../../test-tools/testing/global-servers.ts';
import { redirectRunner } from '../../test-tools/testing/redirect.ts';
import { setUp, setUpBeforeJest30 } from '../../test-tools/testing/runner/jest-hooks.ts';
import { addRedirect, removeRuntime } from '../../test-tools/testing/runner/jest-redirect.ts';
import { warnIfUnused } from '../../test-tools/testing/runner/jest-unused.ts';
import { resolveTidelockFile } from '../../test-tools/testing/runner-config.ts';
import { getTestEngine } from '../../test-tools/testing/setup.ts';
import {
  checkInlineProject,
  type JestConfig,
  listConfigDirectories,
  locateProject,
  mapConfig,
} from './jest-config.ts';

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
 * @param config an object, a promise, or a function such as the one from `next/jest`. The result has the same form.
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
  const directories = listConfigDirectories(withTidelock);
  const transformer = resolveTidelockFile('jest-transformer.cjs');
  const extend = (given: JestConfig): JestConfig => {
    const location = locateProject(given, directories);
    const own: JestConfig = redirect ? addRedirect(given, location.preset, shareCode) : removeRuntime(given);
    return given.projects?.length
      ? { ...own, projects: given.projects.map(extendProject) }
      : addLuaImports(own, { ...location, transformer }, importOptions);
  };
  const extendProject = (project: string | JestConfig): string | JestConfig => {
    if (typeof project !== 'string') return extend(checkInlineProject(project));
    if (!redirect) return project;
    throw new TypeError(
      `withTidelock() can't change the Jest project '${project}', so its clients would connect to real servers. ` +
        "Call withTidelock() in each project's own configuration instead of in the root configuration.",
    );
  };
  const extended = mapConfig(config, (root) => {
    if (luaCoverage) addLuaCoverage(process.env, root);
    warnIfUnused(redirect, Boolean(root.projects?.length));
    return extend(root);
  });
  // A function that is spread into another configuration is never called.
  warnIfUnused(redirect, false);
  // Jest runs `globalSetup` and `globalTeardown` in the process that loads its configuration.
  if (redirect) redirectRunner(process.env);
  return extended as Config;
}

setUpBeforeJest30();

export default Object.assign(setUp, { engine, servers, withTidelock });
