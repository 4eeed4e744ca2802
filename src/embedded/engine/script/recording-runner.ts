/** A ScriptRunner that reports every script call and its commands to a UsageRecorder. */
import type { Core } from '../../core/core.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import type { UsageRecorder } from '../../portable/record/usage-recorder.ts';
import { withCallOverride } from '../../scripting/host.ts';
import { createCallResolver } from './called-script.ts';
import { luaScriptRunner, type RunnerOptions } from './lua-script-runner.ts';

/**
 * Creates a script runner with the recorder attached.
 * @param options the runner's other options
 */
export function createRecordingRunner(
  core: Core,
  recorder: UsageRecorder,
  options?: RunnerOptions,
): ScriptRunner {
  const read = createCallResolver(core, (source, flags) => recorder.getScriptState(source, flags));
  let called: ReturnType<typeof read>;
  return luaScriptRunner(core, {
    ...options,
    onVmCreated: (vm) => {
      options?.onVmCreated?.(vm);
      vm.addProbe(recorder);
    },
    interceptCall: (script) => {
      called = read(script);
      if (called !== undefined) recorder.addCall(called.script, called.call);
      if (called?.call.isFunction) recorder.addFunction(called.script, script.name);
      return options?.interceptCall?.(script);
    },
    wrapHost: (inner) => {
      const host = options?.wrapHost?.(inner) ?? inner;
      return withCallOverride(host, (argv, resp, known) => {
        if (called !== undefined) recorder.addCommand(called, argv, core.commands.find(argv[0]!));
        return host.call(argv, resp, known);
      });
    },
  });
}
