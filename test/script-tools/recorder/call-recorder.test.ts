import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { CallRecorder, type RecordedCall } from '../../../src/script-tools/recorder/call-recorder.ts';

it.each([
  ['EVAL', 'return (', '0'],
  ['SCRIPT', 'LOAD', 'return ('],
])("records a script that doesn't compile once, if %s sends it twice", (name, ...args) => {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  const calls: RecordedCall[] = [];
  setScriptObserver(engine.core, new CallRecorder((call) => calls.push(call)).observe(engine.core));
  for (let i = 0; i < 2; i++) expect(() => engine.call(name, ...args)).toThrow('Error compiling script');
  expect(calls).toMatchObject([{ source: 'return (', errorLine: 0 }]);
});
