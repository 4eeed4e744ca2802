/** Runs a setup in the runtime that its API names. For Bun and Deno, run.ts is bundled and runs in a process of its own. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { luaAsText } from '../../../../build/lua-text.ts';
import { ROOT } from '../../../support/project-files.ts';
import { RUNTIME_PATHS, runOffline } from '../../../support/runtimes.ts';
import { runSetup } from './run.ts';
import type { Setup } from './table.ts';

const COMMANDS: Partial<Record<Setup['api'], readonly string[]>> = {
  Bun: [RUNTIME_PATHS.bun],
  Deno: [RUNTIME_PATHS.deno, 'run', '--allow-all'],
};

/** Resolves to a description of what was seen. @throws if a guarantee is violated */
export async function runSetupInItsRuntime(setup: Setup): Promise<string> {
  const command = COMMANDS[setup.api];
  if (command === undefined) return runSetup(setup);
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-setup-'));
  const contents = `import { runSetup } from './test/locks/redlock/setups/run.ts';
    await runSetup(${JSON.stringify(setup)}).then(console.log, ({ message }) => {
      console.log(message);
      process.exitCode = 1;
    });
    process.exit();`;
  try {
    await build({
      stdin: { contents, resolveDir: ROOT },
      outfile: join(directory, 'run.mjs'),
      bundle: true,
      format: 'esm',
      platform: 'node',
      plugins: [luaAsText],
      banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
      logLevel: 'silent',
    });
    return (await runOffline(directory, [...command, 'run.mjs'])).stdout.trim();
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
