/** How sources that need an engine are bundled for browsers: what stands for Node there replaces what takes it from Node. */
import { fileURLToPath } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import { patchedFengari } from './fengari.ts';
import { luaAsText } from './lua-text.ts';

const source = (path: string): string => fileURLToPath(new URL(`../src/${path}`, import.meta.url));

/** Any other module of Node ends the build. */
const INSTEAD = new Map([
  [source('platform/node.ts'), source('platform/browser.ts')],
  [source('engine/node-environment.ts'), source('engine/browser-environment.ts')],
]);

const withoutNode: Plugin = {
  name: 'without-node',
  setup({ onResolve }) {
    onResolve({ filter: /\/(node|node-environment)\.ts$/ }, ({ path, resolveDir }) => {
      const instead = INSTEAD.get(fileURLToPath(new URL(path, `file://${resolveDir}/`)));
      return instead === undefined ? undefined : { path: instead };
    });
  },
};

/** Options of esbuild. @param version what the engine says of itself */
export function forBrowsers(version: string): BuildOptions {
  return {
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    define: { __TIDELOCK_VERSION__: JSON.stringify(version) },
    inject: [source('platform/browser.ts')],
    plugins: [withoutNode, luaAsText, patchedFengari],
    logLevel: 'silent',
  };
}
