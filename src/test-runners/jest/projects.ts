/** Observes the final projects of a Jest run. A configuration has no hook for that, so this wraps a method that Jest calls for each. */
import { createRequire } from 'node:module';
import { tryOrUndefined } from '../../base/error.ts';
import { realQueueMicrotask } from '../../base/event-loop.ts';
import type { JestProject } from './redirect.ts';

const JEST_CORE_PATTERN = /[\\/]@jest[\\/]core[\\/]build[\\/]index\.js$/;

export interface FinalProject extends JestProject {
  readonly globalSetup?: string;
  readonly globalTeardown?: string;
  readonly testEnvironment: string;
  readonly testRunner: string;
}

/** Calls `listener` before any test runs. Its `require` loads the packages of the Jest that is running. */
export function observeProjects(
  listener: (projects: readonly FinalProject[], require: NodeJS.Require) => unknown,
): void {
  const core = Object.keys(createRequire(import.meta.url).cache).find((file) => JEST_CORE_PATTERN.test(file));
  if (core === undefined) return;
  const require = createRequire(core);
  const Runtime = tryOrUndefined(() => require('jest-runtime').default);
  const createHasteMap = Runtime?.createHasteMap;
  if (typeof createHasteMap !== 'function') return;
  const projects: FinalProject[] = [];
  Runtime.createHasteMap = (project: FinalProject, ...others: unknown[]) => {
    // Jest passes all projects synchronously.
    if (projects.push(project) === 1) realQueueMicrotask(() => listener(projects.splice(0), require));
    return createHasteMap.call(Runtime, project, ...others);
  };
}
