/**
 * Builds the VS Code extension: `npm run extension` writes tidelock-VERSION.vsix, which `@vscode/vsce` validates and
 * packs. vsce is fetched on demand, because as a dependency it would add 140 MB to every `npm ci`.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { readLicences } from './licence.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SOURCE_DIRECTORY = join(ROOT, 'src/script-tools/editor/vscode');
const VSCE = '@vscode/vsce@3';

/** Writes the extension's files to a directory. */
export async function buildExtension(directory: string): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const { metafile } = await build({
    entryPoints: [join(SOURCE_DIRECTORY, 'extension.ts')],
    outfile: join(directory, 'extension.cjs'),
    absWorkingDir: ROOT,
    bundle: true,
    minify: true,
    platform: 'node',
    // VS Code runs extensions on its own Node.
    target: 'node20',
    external: ['vscode'],
    // The language client only needs minimatch for features that our server doesn't use.
    alias: { minimatch: join(SOURCE_DIRECTORY, 'no-minimatch.cjs') },
    metafile: true,
  });
  for (const name of ['package.json', 'README.md'])
    cpSync(join(SOURCE_DIRECTORY, name), join(directory, name));
  cpSync(join(ROOT, 'LICENSE'), join(directory, 'LICENSE'));
  writeFileSync(join(directory, 'NOTICE.txt'), readLicences(Object.keys(metafile.inputs)));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const directory = join(ROOT, 'node_modules/.cache/extension');
  await buildExtension(directory);
  const words = ['--yes', VSCE, 'package', '--no-dependencies', '--allow-missing-repository', '--out', ROOT];
  execFileSync('npx', words, { cwd: directory, stdio: 'inherit', shell: process.platform === 'win32' });
}
