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
] as const)(
  'tidelock debug fails with an explanatory error when given %s',
  async (_, args, options, message) => {
    await expect(debug(args, options)).rejects.toThrow(message);
  },
);
