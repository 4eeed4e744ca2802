import { expect, it } from 'vitest';
import { parseSavePoints } from '../../../../src/embedded/core/parameter/save-point.ts';

it.each([
  ['', []],
  ['3600 1', [{ seconds: 3600, changes: 1 }]],
  [
    '3600 1 300 100',
    [
      { seconds: 3600, changes: 1 },
      { seconds: 300, changes: 100 },
    ],
  ],
  ['3600', undefined],
  ['0 1', undefined],
  ['1 -1', undefined],
  ['a 1', undefined],
])(
  'parseSavePoints parses the save setting %j into seconds and changes, or returns undefined if it is invalid',
  (text, points) => {
    expect(parseSavePoints(text)).toEqual(points);
  },
);
