/**
 * Warns if the result of `withTidelock` applies to none of Jest's projects, as in `{ ...withTidelock(config), projects }`.
 * No hook of that configuration runs then, so this observes a method that Jest calls for each project.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tryOrUndefined } from '../../../base/error.ts';
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { isRedirectedProject, type JestProject } from './jest-redirect.ts';

const PROJECT_FILTER_PATTERN = /^--(select|ignore)-?projects/i;
const WARNING =
  "withTidelock() applies to none of Jest's projects, so their clients connect to real servers. " +
  'Wrap the final configuration, with its projects. To keep the real servers, also pass { redirect: false }.';

/** @param redirect the option of this call. After an explicit `false`, real servers are no surprise. */
export function warnIfUnused(redirect: boolean): void {
  const state = oncePerProcess('unused Jest configuration', () => {
    const state = { shouldWarn: !process.argv.some((arg) => PROJECT_FILTER_PATTERN.test(arg)) };
    observeProjects(async (project) => {
      if (isRedirectedProject(project)) state.shouldWarn = false;
      // Jest passes all projects synchronously.
      await undefined;
      if (state.shouldWarn) process.emitWarning(WARNING);
      state.shouldWarn = false;
    });
    return state;
  });
  state.shouldWarn &&= redirect;
}

function observeProjects(listener: (project: JestProject) => Promise<void>): void {
  const Runtime = tryOrUndefined(() => {
    const core = createRequire(realpathSync(process.argv[1] ?? '')).resolve('@jest/core');
    return createRequire(core)('jest-runtime').default;
  });
  const createHasteMap = Runtime?.createHasteMap;
  if (typeof createHasteMap !== 'function') return;
  Runtime.createHasteMap = (project: JestProject, ...others: unknown[]) => {
    void listener(project);
    return createHasteMap.call(Runtime, project, ...others);
  };
}
