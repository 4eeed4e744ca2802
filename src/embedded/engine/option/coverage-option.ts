/**
 * Decides whether an engine records script coverage: for its own `coverage` option, or for a parent `tidelock coverage`
 * process.
 */
import { getSharedCounter } from '../../scripting/coverage/coverage-directory.ts';
import type { ScriptCounter } from '../../scripting/coverage/script-counter.ts';
import type { VmOptions } from '../../scripting/sandbox.ts';

/** The environment variable that names the directory for coverage data. */
export const COVERAGE_DIRECTORY_ENV = 'TIDELOCK_COVERAGE';

/** Returns the VM options that record coverage. `own` is the engine's own counter, if it has one. */
export function createCoverageVmOptions(own: ScriptCounter | undefined): VmOptions | undefined {
  const directory = process.env[COVERAGE_DIRECTORY_ENV] ?? '';
  const shared = directory === '' ? undefined : getSharedCounter(directory);
  if (own === undefined && shared === undefined) return undefined;
  return {
    onVmCreated: (vm) => {
      if (own !== undefined) vm.addProbe(own);
      if (shared !== undefined) vm.addProbe(shared);
    },
  };
}
