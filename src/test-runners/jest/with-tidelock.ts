/** Implements `tidelock/jest`, which combines the test servers with the script tools. */

import { checkImportOptions, type LuaTestOptions } from '../../script-tools/script-module/lua-options.ts';
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import { servers } from '../../test-tools/testing/global-servers.ts';
import { redirectRunner } from '../../test-tools/testing/redirect.ts';
import { getTestEngine } from '../../test-tools/testing/setup.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';
import {
  checkInlineProject,
  type JestConfig,
  listConfigDirectories,
  locateProject,
  mapConfig,
} from './config.ts';
import { addLuaCoverage } from './coverage.ts';
import { setUp, setUpBeforeJest30 } from './hooks.ts';
import { addLuaImports } from './lua-config.ts';
import { addRedirect, findChoice, removeRedirect } from './redirect.ts';
import { coverJestRun, rootChoices } from './run.ts';
import { failIfUnused } from './unused.ts';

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

/** The projects that only have their root's `redirect` option, which changes if that root is wrapped again. */
const inheritingProjects = oncePerProcess('inheriting Jest projects', () => new WeakSet<JestConfig>());

/** Options of {@link withTidelock}. */
export interface JestOptions extends LuaTestOptions {
  /**
   * Whether Redis clients connect to embedded servers instead of real ones. A project's own call to `withTidelock` overrides
   * that of its root configuration, its preset, or a configuration that it spreads.
   *
   * @defaultValue `true`
   */
  readonly redirect?: boolean | undefined;
  /**
   * Whether each Jest worker loads the servers' code once, instead of once per test file. This is faster, and each file
   * still has its own data and clock. Turn it off to pass snapshots between your own `Engine` and those of `servers`.
   *
   * @defaultValue `true`
   */
  readonly shareCode?: boolean | undefined;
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
  options: JestOptions = {},
): Config {
  checkImportOptions(options, ['redirect', 'shareCode', 'luaCoverage']);
  const { redirect = true, shareCode = true, luaCoverage = true, ...importOptions } = options;
  const directories = listConfigDirectories(withTidelock);
  const transformer = resolveTidelockFile('jest-transformer.cjs');
  const extend = (given: JestConfig, isProject = false): JestConfig => {
    const location = locateProject(given, directories);
    const { preset } = location;
    const choice =
      isProject && !inheritingProjects.has(given) ? (findChoice(given) ?? findChoice(preset)) : undefined;
    const own: JestConfig =
      (choice ?? redirect) ? addRedirect(given, preset, shareCode) : removeRedirect(given, preset);
    if (given.projects?.length) {
      const projects = given.projects.map(extendProject);
      rootChoices.add(redirect);
      return { ...own, projects };
    }
    const result = addLuaImports(own, { ...location, transformer }, importOptions);
    if (isProject && choice === undefined) inheritingProjects.add(result);
    return result;
  };
  const extendProject = (project: string | JestConfig): string | JestConfig => {
    if (typeof project !== 'string') return extend(checkInlineProject(project), true);
    if (!redirect) return project;
    throw new TypeError(
      `withTidelock() can't change the Jest project '${project}', so its clients would connect to real servers. ` +
        "Call withTidelock() in each project's own configuration instead of in the root configuration.",
    );
  };
  const extended = mapConfig(config, (root) => {
    if (luaCoverage) addLuaCoverage(process.env, root);
    failIfUnused(redirect, Boolean(root.projects?.length));
    return extend(root);
  });
  // A function that is spread into another configuration is never called.
  failIfUnused(redirect, false);
  // Jest runs `globalSetup` and `globalTeardown` in the process that loads its configuration.
  if (redirect) {
    redirectRunner(process.env);
    coverJestRun();
  }
  return extended as Config;
}

setUpBeforeJest30();

export default Object.assign(setUp, { engine, servers, withTidelock });
