/** Builds `guard.cjs`. Every Node process of a test run loads it, so it is one small file that doesn't use the loader. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

export async function writeGuard(directory: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('../src/test-tools/testing/guard/preload.ts', import.meta.url))],
    outfile: join(directory, 'guard.cjs'),
    bundle: true,
    platform: 'node',
    // The guard also loads in tools that bring their own, older Node.
    target: 'node20',
    // A restricted process gets the code in `NODE_OPTIONS`, which Windows limits to 32,767 characters.
    minify: true,
  });
}
