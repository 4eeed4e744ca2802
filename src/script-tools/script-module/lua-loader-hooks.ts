/** The module hook that `tidelock/lua-loader` runs on a separate thread, in Node versions without `registerHooks`. */
import type { MessagePort } from 'node:worker_threads';
import { createCompiler, createLoadHook } from './node-hooks.ts';

function createHooks() {
  let watcher: MessagePort | undefined;
  return {
    initialize(port?: MessagePort): void {
      watcher = port;
    },
    load: createLoadHook(createCompiler((path) => watcher?.postMessage(path))),
  };
}

export const { initialize, load } = createHooks();
