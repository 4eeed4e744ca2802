/** Stops a Jest run with projects that `withTidelock` was meant to redirect but doesn't, as in `{ ...withTidelock(config), projects }`. */
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import { observeProjects } from './projects.ts';
import { isRedirectedProject, type JestProject } from './redirect.ts';

const PROJECT_FILTER_PATTERN = /^--(select|ignore)-?projects/i;

/**
 * @param redirect the option of this call. After an explicit `false`, real servers are no surprise.
 * @param hasProjects whether the configuration lists projects, and so is meant to cover the whole run. Otherwise, it may
 *   be one project among others that use real servers on purpose.
 */
export function failIfUnused(redirect: boolean, hasProjects: boolean): void {
  const state = oncePerProcess('unused Jest configuration', () => {
    const state = { shouldCheck: true, coversRun: false };
    observeProjects((projects) => {
      if (state.shouldCheck) checkProjects(projects, state.coversRun);
      state.shouldCheck = false;
    });
    return state;
  });
  state.shouldCheck &&= redirect;
  state.coversRun ||= hasProjects;
}

function checkProjects(projects: readonly JestProject[], coversRun: boolean): void {
  const missed = projects.filter((project) => !isRedirectedProject(project)).length;
  const isFiltered = process.argv.some((arg) => PROJECT_FILTER_PATTERN.test(arg));
  if (coversRun ? missed > 0 : missed === projects.length && !isFiltered)
    throw new Error(
      `withTidelock() doesn't apply to ${missed} of Jest's projects, whose clients would connect to real servers. ` +
        'Wrap the final configuration, with its projects. To keep the real servers, wrap those projects with { redirect: false }.',
    );
}
