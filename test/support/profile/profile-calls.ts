/** Profiles calls in this process, as `tidelock profile` does. */
import { formatProfile } from '../../../src/cli/profile/report.ts';
import { measureScripts } from '../../../src/cli/profile/script-cost.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { ScriptProfiler } from '../../../src/script-tools/profiler/script-profiler.ts';
import { CallRecorder, type RecordedCall } from '../../../src/script-tools/recorder/call-recorder.ts';

export interface ProfileRows {
  /** The `growth` column, such as `flat` or `linear in "k"`. */
  readonly verdicts: readonly string[];
  readonly text: string;
}

/** @param setup runs unrecorded, before `test` */
export function profileCalls(
  setup: (engine: Engine) => unknown,
  test: (engine: Engine) => unknown,
): ProfileRows {
  const engine = new Engine();
  setup(engine);
  const calls: RecordedCall[] = [];
  const profiler = new ScriptProfiler(new CallRecorder((call) => calls.push(call)));
  setScriptObserver(engine.core, profiler.observe(engine.core));
  test(engine);
  void engine.close();
  const costs = measureScripts(profiler.profiles, calls, Infinity).map((cost) => ({
    ...cost,
    name: 'a.lua',
    originOf: (line: number) => ({ file: 'a.lua', line }),
  }));
  const text = formatProfile(costs, 0);
  const [head = '', ...rows] = text.split('\n\n')[1]?.split('\n') ?? [];
  return { verdicts: rows.map((row) => row.slice(head.indexOf('growth')).split('  ')[0] ?? ''), text };
}
