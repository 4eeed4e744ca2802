/**
 * Builds the published types. tsc writes a declaration file for each source, without `@internal` members, and tsup joins
 * them. Given the sources instead, tsup would compile everything again for each entry point.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Format, Options } from 'tsup';

/** Users may not have these packages, so their imports get a `@ts-ignore`, which `skipLibCheck: false` needs. */
const OPTIONAL_PACKAGES = ['fast-check', 'ioredis', 'redis'];
const OPTIONAL_IMPORT = new RegExp(`^import .* from '(${OPTIONAL_PACKAGES.join('|')})';$`, 'gm');

/** @param entries the names of files in src/, without their extension */
export function buildDeclarations(entries: readonly string[], outDir: string, format: Format[]): void {
  const stage = mkdtempSync(join(tmpdir(), 'tidelock-declarations-'));
  try {
    emitDeclarations(entries, stage);
    const entry = Object.fromEntries(entries.map((name) => [name, join(stage, `${name}.d.ts`)]));
    joinDeclarations({
      config: false,
      silent: true,
      entry,
      outDir,
      format,
      dts: { only: true },
      external: OPTIONAL_PACKAGES,
    });
  } finally {
    rmSync(stage, { recursive: true });
  }
  for (const name of readdirSync(outDir).filter((file) => /\.d\.c?ts$/.test(file))) {
    const text = readFileSync(join(outDir, name), 'utf8');
    writeFileSync(
      join(outDir, name),
      text.replace(OPTIONAL_IMPORT, '// @ts-ignore: $1 may not be installed\n$&'),
    );
  }
}

/**
 * Runs tsup in a child process, because it only prints its warnings. They mean that users who compile with `declaration` can't
 * name one of our types.
 */
function joinDeclarations(options: Options): void {
  const program = `require('tsup').build(${JSON.stringify(options)})`;
  const { status, stderr } = spawnSync(process.execPath, { input: program, encoding: 'utf8' });
  if (status !== 0 || stderr.includes('[plugin dts]'))
    throw new Error(`The published types are faulty:\n${stderr}`);
}

function emitDeclarations(entries: readonly string[], outDir: string): void {
  const project = {
    extends: resolve('build/declaration.tsconfig.json'),
    compilerOptions: { outDir, typeRoots: [resolve('node_modules/@types')] },
    include: entries.map((name) => resolve(`src/${name}.ts`)),
  };
  writeFileSync(join(outDir, 'tsconfig.json'), JSON.stringify(project));
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-p', outDir], { stdio: 'inherit' });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { CALLED, ENTRIES } = await import('../tsup.config.ts');
  buildDeclarations([...Object.keys({ ...ENTRIES, ...CALLED }), 'vitest'], 'dist', ['esm', 'cjs']);
}
