/**
 * Applies each project's `redirect` option to the code that Jest runs outside its sandboxes. Workers start without any
 * hook, so they are given one. The main process is redirected as a whole, so projects that opt out are exempted there.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import {
  leaveRunnerRedirect,
  restoreRunnerVariables,
  runnerVariables,
  unsetRunnerVariables,
  withoutRunnerRedirect,
} from '../../test-tools/testing/redirect.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';
import type { WorkerSetup } from './process.ts';
import { type FinalProject, observeProjects } from './projects.ts';
import { hasOptedOut, runtimeChoices } from './redirect.ts';

/** Jest's script transformer, which loads a project's environment, and runs its global hooks in `callback`. */
interface Transformer {
  readonly _config: FinalProject;
  requireAndTranspileModule(path: string, callback?: unknown, options?: unknown): Promise<unknown>;
}

/**
 * The `redirect` options of the wrapped configurations that list projects. Jest doesn't reveal which of them it uses, so
 * this decides for the root's global hooks only if they all agree.
 */
export const rootChoices = oncePerProcess('Jest root choices', () => new Set<boolean>());

export function coverJestRun(): void {
  oncePerProcess('Jest run', () => {
    let current: readonly FinalProject[] = [];
    observeProjects((projects, require) => {
      current = projects;
      oncePerProcess('Jest workers', () => wrapWorkers(require.resolve('jest-runner')));
      if (rootChoices.has(false) || projects.some(hasOptedOut))
        oncePerProcess('Jest exemptions', async () => {
          // The class isn't exported.
          const instance = await require('@jest/transform').createScriptTransformer({
            ...projects[0],
            transform: [],
          });
          exemptProjects(Object.getPrototypeOf(instance), () => current);
        });
    });
  });
}

function wrapWorkers(runner: string): void {
  const jestWorker = createRequire(runner)('jest-worker');
  jestWorker.Worker = new Proxy(jestWorker.Worker, {
    construct(target, [path, options], newTarget) {
      if (dirname(String(path)) !== dirname(runner))
        return Reflect.construct(target, [path, options], newTarget);
      const setup: WorkerSetup = { path, choices: [...runtimeChoices], variables: [...runnerVariables] };
      const setupArgs = [setup, ...options.setupArgs];
      return Reflect.construct(
        target,
        [resolveTidelockFile('jest-process.cjs'), { ...options, setupArgs }],
        newTarget,
      );
    },
  });
}

function exemptProjects(prototype: Transformer, listProjects: () => readonly FinalProject[]): void {
  const load = prototype.requireAndTranspileModule;
  prototype.requireAndTranspileModule = function (path, callback, options) {
    const run = () => load.call(this, path, callback, options);
    const project = this._config;
    // The function that runs a test file loads these first.
    if (hasOptedOut(project) && [project.testEnvironment, project.testRunner].includes(path))
      leaveRunnerRedirect();
    if (callback === undefined || !isExemptGlobalHook(path, listProjects())) return run();
    unsetRunnerVariables(process.env);
    return withoutRunnerRedirect(run).finally(() => restoreRunnerVariables(process.env));
  };
}

/** Jest runs a file only once, however many projects list it. So all of them must have opted out. */
function isExemptGlobalHook(path: string, projects: readonly FinalProject[]): boolean {
  const owners = projects.filter(
    ({ globalSetup, globalTeardown }) => path === globalSetup || path === globalTeardown,
  );
  const choices = owners.length === 0 ? rootChoices : new Set(owners.map((owner) => !hasOptedOut(owner)));
  if (choices.size === 1) return choices.has(false);
  // A root that was wrapped twice has both options, so its projects decide.
  if (owners.length === 0 && choices.has(false) && projects.every(hasOptedOut)) return true;
  if (choices.has(false))
    process.emitWarning(
      `${path} uses embedded servers, because only some of the configurations that list it have { redirect: false }. ` +
        'To use the real Redis, list a file of its own in a project with that option.',
    );
  return false;
}
