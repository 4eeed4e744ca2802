import { expect, it } from 'vitest';
import { debug } from '../../../src/cli/debug/debug.ts';

it.each([
  [
    'a call without a script or command',
    [],
    {},
    'pass a script (tidelock debug script.lua key1 , arg1) or a command',
  ],
  ['a script on standard input', ['-'], {}, 'cannot read the script from standard input'],
  ['a command together with --dap', ['npm', 'test'], { dap: true }, '--dap does not take a command'],
] as const)(
  'tidelock debug fails with an explanatory error when given %s',
  async (_, args, options, message) => {
    await expect(debug(args, options)).rejects.toThrow(message);
  },
);
