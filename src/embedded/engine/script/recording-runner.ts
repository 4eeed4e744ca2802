/** Connects a UsageRecorder to an engine. */
import type { Core } from '../../core/core.ts';
import type { UsageRecorder } from '../../portable/record/usage-recorder.ts';
import { createCallResolver } from './called-script.ts';
import type { ScriptObserver } from './observer.ts';

/** Returns an observer that reports every script call and its commands to `recorder`. */
export function observeUsage(core: Core, recorder: UsageRecorder): ScriptObserver {
  const read = createCallResolver(core, (source, flags) => recorder.getScriptState(source, flags));
  let called: ReturnType<typeof read>;
  return {
    onVmCreated: (vm) => vm.addProbe(recorder),
    onCall: (script) => {
      called = read(script);
      if (called !== undefined) recorder.addCall(called.script, called.call);
      if (called?.call.isFunction) recorder.addFunction(called.script, script.name);
      return undefined;
    },
    wrapCommand: (argv, run) => {
      if (called !== undefined) recorder.addCommand(called, argv, core.commands.find(argv[0]!));
      return run();
    },
  };
}
