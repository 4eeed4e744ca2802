import { expect, it } from 'vitest';
import { parseScriptSelector } from '../../../../../src/script-tools/project/embedded/source/script-selector.ts';

it.each([
  ['src/limit.ts:TAKE', { file: 'src/limit.ts', name: 'TAKE' }],
  ['C:\\src\\limit.cjs:take-one', { file: 'C:\\src\\limit.cjs', name: 'take-one' }],
  ['limit.tsx', { file: 'limit.tsx', name: undefined }],
  ['limit.lua', undefined],
  ['limit.ts:', undefined],
])(
  "parseScriptSelector splits %s into a source file and a script name, or returns undefined if it isn't FILE[:NAME]",
  (word, parts) => {
    expect(parseScriptSelector(word)).toEqual(parts);
  },
);
