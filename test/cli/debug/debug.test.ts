import { expect, it } from 'vitest';
import { debug } from '../../../src/cli/debug/debug.ts';

it.each([
  ['nothing to debug', [], {}, 'pass a script (tidelock debug script.lua key1 , arg1) or a command'],
  ['a script on standard input', ['-'], {}, 'cannot read the script from standard input'],
  ['a program in an editor', ['npm', 'test'], { dap: true }, '--dap does not take a command'],
] as const)('refuses %s', async (_, words, options, message) => {
  await expect(debug(words, options)).rejects.toThrow(message);
});
