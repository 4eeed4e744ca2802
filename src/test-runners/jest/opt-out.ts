/** The `runtime` of a Jest project with `redirect: false`. It removes what a wrapped preset or another project has added. */
import { unsetRunnerVariables } from '../../test-tools/testing/redirect.ts';
import { withoutOwnSetupFiles } from './redirect.ts';
import { createRuntimeWrapper } from './runtime-wrapper.ts';

export function wrapRuntime(userRuntime?: string) {
  return createRuntimeWrapper(({ setupFiles }, { global }) => {
    setupFiles.splice(0, setupFiles.length, ...withoutOwnSetupFiles(setupFiles));
    unsetRunnerVariables(global.process.env);
  }, userRuntime);
}

export default wrapRuntime();
