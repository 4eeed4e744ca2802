/** Freezes a release's lock client as one file, which the tests in test/locks run beside the current one. */
import { build } from 'esbuild';
import { luaAsText } from '../../../build/lua-text.ts';

const ENTRY_POINT = `export * from './src/redlock.ts';
export { Redlock as DropIn, Lock as DropInLock } from './src/node-redlock.ts';
export { OverlapCheck } from './src/locks/redlock/voting/overlap-check.ts';`;

/** @param checkout the directory with the release's sources */
export async function bundleLockClient(checkout: string, version: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: ENTRY_POINT, resolveDir: checkout },
    banner: {
      js: `/** The lock client of tidelock ${version}, as frozen by \`npm run record\`. Don't edit it. */`,
    },
    plugins: [luaAsText],
    bundle: true,
    minify: true,
    format: 'esm',
    platform: 'node',
    write: false,
  });
  return outputFiles[0]!.text;
}
