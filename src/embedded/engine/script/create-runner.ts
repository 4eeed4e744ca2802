/** Creates an engine's script runner, with the observers of its options and of the process. */
import type { Core } from '../../core/core.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import type { ScriptCounter } from '../../scripting/coverage/script-counter.ts';
import type { EngineOptions } from '../option/engine-option.ts';
import { runnerOptionsForTarget } from './like-option.ts';
import { luaScriptRunner } from './lua-script-runner.ts';
import { combineObservers, type ScriptObserver } from './observer.ts';
import { createProcessObservers } from './process-observers.ts';

/** @param counter records which lines run, for `engine.coverage` */
export function scriptRunner(
  core: Core,
  counter: ScriptCounter | undefined,
  { like }: Pick<EngineOptions, 'like'>,
): ScriptRunner {
  const target = like === undefined ? undefined : runnerOptionsForTarget(like, core);
  const counting: ScriptObserver | undefined = counter && { onVmCreated: (vm) => vm.addProbe(counter) };
  const observers = [target, counting, ...createProcessObservers(core)].filter((each) => each !== undefined);
  return luaScriptRunner(core, { ...target, ...combineObservers(...observers) });
}
