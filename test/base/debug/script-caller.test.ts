import { afterEach, expect, it, vi } from 'vitest';
import { recordScriptCalls, takeRecordedCaller } from '../../../src/base/debug/script-caller.ts';

afterEach(() => void vi.unstubAllEnvs());

it('the debugger finds the application line that called a script, unless two lines made the same call', () => {
  vi.stubEnv('TIDELOCK_DEBUG', 'yes');
  const client = { send: (_: readonly unknown[]) => {} };
  recordScriptCalls(client, 'send', (args: readonly unknown[]) => args);
  client.send(['evalsha', 'sha', 1, Buffer.from('a'), 5]);
  client.send(['FCALL', 'f', 1, 'b']);
  client.send(['FCALL', 'f', 1, 'b']);
  const test =
    'the debugger finds the application line that called a script, unless two lines made the same call';
  expect(takeRecordedCaller(['b'])).toEqual({ place: undefined, test });
  expect(takeRecordedCaller(['a', '5'])).toEqual({
    place: expect.stringMatching(/script-caller\.test\.ts:\d+$/),
    test,
  });
});
