/** The module hook that `tidelock/lua-loader` runs on a separate thread, in Node versions without `registerHooks`. */
import { createLoadHook } from './node-hooks.ts';

export const load = createLoadHook();
