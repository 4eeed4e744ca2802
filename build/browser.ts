/** Bundles the engine for browsers, replacing the modules that depend on Node with their browser equivalents. */
import { fileURLToPath } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import { patchedFengari } from './fengari.ts';
import { luaAsText } from './lua-text.ts';

const sourcePath = (path: string): string => fileURLToPath(new URL(`../src/${path}`, import.meta.url));

/** The modules to replace. Importing any other Node module fails the build. */
const BROWSER_REPLACEMENTS = new Map([
  [sourcePath('base/platform/node.ts'), sourcePath('base/platform/browser.ts')],
  [sourcePath('embedded/engine/node-environment.ts'), sourcePath('embedded/engine/browser-environment.ts')],
]);

const withoutNodePlugin: Plugin = {
  name: 'without-node',
  setup({ onResolve }) {
    onResolve({ filter: /\/(node|node-environment)\.ts$/ }, ({ path, resolveDir }) => {
      const instead = BROWSER_REPLACEMENTS.get(fileURLToPath(new URL(path, `file://${resolveDir}/`)));
      return instead === undefined ? undefined : { path: instead };
    });
  },
};

/**
 * Returns esbuild's options for a browser bundle.
 * @param version the tidelock version that the engine reports
 */
export function browserBuildOptions(version: string): BuildOptions {
  return {
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    define: { __TIDELOCK_VERSION__: JSON.stringify(version) },
    inject: [sourcePath('base/platform/browser.ts')],
    plugins: [withoutNodePlugin, luaAsText, patchedFengari],
    logLevel: 'silent',
  };
}
