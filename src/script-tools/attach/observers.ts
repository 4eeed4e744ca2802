/**
 * Attaches the tools that this process runs under to each of its engines. The build links this module in place of
 * embedded/engine/script/process-observers.ts. A tool's code is only loaded if its variable is set.
 */
import { listRunningTools, type ScriptTool } from '../../base/debug/script-tool.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { ScriptObserver } from '../../embedded/engine/script/observer.ts';
import type * as Replaced from '../../embedded/engine/script/process-observers.ts';
import { forwardCallsTo } from '../debugger/forwarded-call.ts';
import { observeUsage } from '../portable/usage-observer.ts';
import { callRecorderFor, profilerFor } from './call-directory.ts';
import { getSharedCounter } from './coverage-directory.ts';
import { getSharedRecorder } from './usage-directory.ts';

const OBSERVERS: Readonly<Record<ScriptTool, (directory: string, core: Core) => ScriptObserver>> = {
  coverage: (directory) => {
    const counter = getSharedCounter(directory);
    return { onVmCreated: (vm) => vm.addProbe(counter) };
  },
  debug: (directory, core) => forwardCallsTo(directory, core),
  fuzz: (directory, core) => callRecorderFor(directory).observe(core),
  portable: (directory, core) => observeUsage(core, getSharedRecorder(directory)),
  profile: (directory, core) => profilerFor(directory).observe(core),
};

export const createProcessObservers: typeof Replaced.createProcessObservers = (core) =>
  listRunningTools().map(({ tool, directory }) => OBSERVERS[tool](directory, core));
