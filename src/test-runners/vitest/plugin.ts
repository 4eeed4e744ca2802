/** The Vitest plugin, which combines the test servers with the script tools. */

import { createIncludeTrackingPlugin, lua } from '../../script-tools/script-module/bundler-plugin.ts';
import { checkImportOptions, type LuaTestOptions } from '../../script-tools/script-module/lua-options.ts';
import { coveragePlugin } from './coverage.ts';
import { optOutPlugin, redirectPlugin } from './redirect.ts';

/** @internal */
export { setup } from './redirect.ts';

/** Options of the {@link tidelock} plugin. */
export interface PluginOptions extends LuaTestOptions {
  /**
   * Whether Redis clients connect to embedded servers instead of real ones. Set it to `false` in a project that needs a
   * real server, although the root configuration has the plugin.
   *
   * @defaultValue `true`
   */
  readonly redirect?: boolean | undefined;
}

/** A Vite plugin. Its hooks are left out of the type, so that it fits every version of Vite. */
export interface VitePlugin {
  readonly name: string;
}

/**
 * Returns the Vitest plugin that connects every Redis client to embedded servers, as `tidelock/register` does. Unlike
 * a setup file, it also covers `globalSetup`, and in the root configuration all `projects`. It also lets you import `.lua` files as typed functions,
 * and adds your scripts to `--coverage`. In `vite dev` and `vite build`, it only handles those imports.
 *
 * @example
 * ```ts
 * // vitest.config.ts
 * import { tidelock } from 'tidelock/vitest';
 * import { defineConfig } from 'vitest/config';
 *
 * export default defineConfig({ plugins: [tidelock()] });
 * ```
 */
export function tidelock(options: PluginOptions = {}): VitePlugin[] {
  checkImportOptions(options, ['redirect', 'luaCoverage']);
  const { redirect = true, luaCoverage = true, ...importOptions } = options;
  return [
    redirect ? redirectPlugin() : optOutPlugin(),
    lua(importOptions),
    createIncludeTrackingPlugin(),
    ...(luaCoverage ? [coveragePlugin(process.env)] : []),
  ];
}
