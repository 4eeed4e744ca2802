/**
 * `tidelock/lua-loader`: import or require `.lua` files as typed functions in Node or Bun, without a bundler.
 *
 * @example
 * ```sh
 * node --import tidelock/lua-loader dist/app.js
 * bun --preload tidelock/lua-loader src/app.ts
 * ```
 */
import { createBunPlugin } from './script-tools/script-module/bun-plugin.ts';
import type { EsbuildPlugin } from './script-tools/script-module/bundler-plugin.ts';
import { registerLuaHooks } from './script-tools/script-module/node-hooks.ts';

// Bun accepts Node's module hooks, but never calls them.
const { Bun } = globalThis as { Bun?: { plugin(plugin: EsbuildPlugin): void } };
if (Bun === undefined) registerLuaHooks();
else Bun.plugin(createBunPlugin());
