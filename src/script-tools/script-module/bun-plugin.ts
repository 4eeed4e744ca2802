/** Teaches Bun's runtime to load `.lua` files. */
import { createRequire } from 'node:module';
import { tryOrUndefined } from '../../base/error.ts';
import type { EsbuildBuild, EsbuildPlugin } from './bundler-plugin.ts';
import { createCompiler } from './node-hooks.ts';

export function createBunPlugin(): EsbuildPlugin {
  // Bun doesn't watch the files that a plugin loads, so have Bun itself load each one as text.
  const require = createRequire(import.meta.url);
  const compile = createCompiler((path) => tryOrUndefined(() => require(`${path}?raw`)));
  const setup = (build: EsbuildBuild): void =>
    build.onLoad({ filter: /\.lua$/, namespace: 'file' }, ({ path }) => ({
      contents: compile(path, 'module'),
      loader: 'js',
    }));
  return { name: 'tidelock:lua', setup };
}
