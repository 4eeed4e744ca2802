/**
 * The `runtime` that `withTidelock` gives Jest, so that a preset, `--setupFiles` or a configuration that spreads ours can't
 * remove our setup files or run before them.
 */
import { prepareToLendPassthrough } from '../../test-tools/intercept/base/registration.ts';
import { jestLoadersByExports, legacyTimersByGlobal } from '../../test-tools/intercept/base/test-realm.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';
import { announceOverride, prependFile } from '../runner-config.ts';
import { createRuntimeWrapper } from './runtime-wrapper.ts';

interface JestRuntime {
  requireModuleOrMock(from: string, name: string): object;
}

export function wrapRuntime(userRuntime?: string) {
  const Runtime = createRuntimeWrapper(({ setupFiles }, environment) => {
    const { global, fakeTimers } = environment;
    putSetupFilesFirst(setupFiles);
    if (fakeTimers) legacyTimersByGlobal().set(global, fakeTimers);
    const lendPassthrough = prepareToLendPassthrough();
    for (const name of ['setup', 'teardown'] as const) {
      const hook = environment[name];
      environment[name] = () => lendPassthrough(() => hook.call(environment));
    }
  }, userRuntime);
  return new Proxy(Runtime, {
    construct: (target, args) => isolatePatchedFiles(Reflect.construct(target, args)),
  });
}

/**
 * Inside `jest.isolateModules`, Jest 30 reuses the mocks from outside. Ours are files of a client library, which must be
 * loaded again along with the rest of it.
 */
function isolatePatchedFiles(runtime: JestRuntime): JestRuntime {
  const { requireModuleOrMock } = runtime;
  const loaders = jestLoadersByExports();
  runtime.requireModuleOrMock = (...args) => {
    const exported = requireModuleOrMock.apply(runtime, args);
    return loaders.get(exported)?.() ?? exported;
  };
  return runtime;
}

function putSetupFilesFirst(setupFiles: string[]): void {
  const sharing = resolveTidelockFile('jest-setup.cjs');
  const register = resolveTidelockFile('jest-register.cjs');
  const listedByUser = resolveTidelockFile('register.cjs');
  const index = setupFiles.findIndex((file) => file === register || file === listedByUser);
  if (index < 0) announceOverride('restored its entry in setupFiles');
  else if (setupFiles.slice(0, index).some((file) => file !== sharing))
    setupFiles[index] = resolveTidelockFile('jest-fetch.cjs');
  const files = prependFile(register, setupFiles);
  setupFiles.splice(0, setupFiles.length, ...(files.includes(sharing) ? prependFile(sharing, files) : files));
}

export default wrapRuntime();
