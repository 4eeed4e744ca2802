/** Adds tidelock's setup files to the configuration of a test runner. */
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Returns the absolute path of a built file, which also works in a project that doesn't depend on tidelock itself. */
export function resolveTidelockFile(name: string): string {
  return join(dirname(createRequire(import.meta.url).resolve('tidelock/register')), name);
}

/** Puts a file at the start of an option that takes one file or several. */
export function prependFile(file: string, others: string | readonly string[] = []): string[] {
  return [file, ...[others].flat().filter((each) => each !== file)];
}

/** Whether a configuration of Vitest 2 or earlier has several projects. */
export function hasVitestWorkspace({
  root = '.',
  workspace,
}: {
  readonly root?: string;
  readonly workspace?: unknown;
} = {}): boolean {
  return (
    workspace !== undefined || readdirSync(root).some((name) => /^vitest\.(workspace|projects)\./.test(name))
  );
}

export interface JestConfig {
  readonly setupFiles?: readonly string[];
  readonly projects?: readonly (string | JestConfig)[];
}

/**
 * @param shareCode whether the test files of a worker share the engine's code
 * @throws TypeError if a project is listed by its path
 */
export function addToJestConfig<Config extends object>(config: Config, shareCode: boolean): Config {
  const { setupFiles, projects } = config as JestConfig;
  const addToProject = (project: string | JestConfig): JestConfig => {
    if (typeof project !== 'string') return addToJestConfig(project, shareCode);
    throw new TypeError(
      `withTidelock() can't change the Jest project '${project}', so its clients would connect to real servers. ` +
        "Call withTidelock() in each project's own configuration instead of in the root configuration.",
    );
  };
  const registering = prependFile(resolveTidelockFile('register.cjs'), setupFiles);
  return {
    ...config,
    setupFiles: shareCode ? prependFile(resolveTidelockFile('jest-setup.cjs'), registering) : registering,
    ...(projects && { projects: projects.map(addToProject) }),
  };
}
