/** The Vite plugin and the global setup that add `tidelock/register` to every Vitest project. */
import { redirectRunner } from '../redirect.ts';
import { hasVitestWorkspace, prependFile, resolveTidelockFile } from '../runner-config.ts';

interface TestConfig {
  setupFiles?: string | string[];
  globalSetup?: string | string[];
  readonly browser?: { readonly enabled?: boolean };
}

export function redirectPlugin(): { readonly name: string } & Record<string, unknown> {
  return {
    name: 'tidelock:redirect',
    enforce: 'pre',
    config(config: { test?: TestConfig }): void {
      if (process.env.VITEST === undefined) return;
      const test = (config.test ??= {});
      addSetupFile(test);
      test.globalSetup = prependFile(resolveTidelockFile('vitest-plugin.js'), test.globalSetup);
      // Global setup files run in this process.
      redirectRunner(process.env);
    },
  };
}

function addSetupFile(config: TestConfig): void {
  if (!config.browser?.enabled)
    config.setupFiles = prependFile(resolveTidelockFile('register.js'), config.setupFiles);
}

/**
 * The global setup that the plugin adds. Projects inherit neither plugins nor setup files from the root configuration,
 * but its global setup always runs, and can reach them all. @internal
 */
export function setup({ vitest, config: root }: SetupContext = {}): void {
  for (const { config } of vitest?.projects ?? []) addSetupFile(config);
  if (vitest === undefined && hasVitestWorkspace(root))
    process.emitWarning(
      'tidelock needs Vitest 3 or later to redirect the projects of a workspace. ' +
        "Add the plugin to each project's own configuration, or its clients connect to real servers.",
    );
}

/** The argument of a global setup. Vitest 1 and 2 only pass `config`, and earlier versions nothing. */
interface SetupContext {
  readonly vitest?: { readonly projects: readonly { config: TestConfig }[] };
  readonly config?: { readonly root?: string; readonly workspace?: unknown };
}
