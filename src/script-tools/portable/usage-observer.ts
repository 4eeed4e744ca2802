/** Connects a UsageRecorder to an engine. */
import type { Core } from '../../embedded/core/core.ts';
import { createCallResolver } from '../../embedded/engine/script/called-script.ts';
import type { ScriptObserver } from '../../embedded/engine/script/observer.ts';
import type { UsageRecorder } from './usage-recorder.ts';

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
