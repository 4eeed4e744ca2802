/** `tidelock/bundler`: import `.lua` files as typed functions in Vite, Rollup, Rolldown and esbuild. */

export {
  type EsbuildPlugin,
  lua,
  luaForEsbuild,
  type RollupPlugin,
} from './script-tools/script-module/bundler-plugin.ts';
export type { LuaImportOptions, LuaTestOptions } from './script-tools/script-module/lua-options.ts';
