import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listJsonValues, replaceJsonValue } from '../../../../src/script-tools/fuzzer/replay/json-value.ts';

it('lists each value with its path', () => {
  const json = String.raw`{"a" : [1, {"b":"}\""}, 3], "c": null}`;
  expect(listJsonValues(json).map(({ path, text }) => `${path} ${text}`)).toEqual([
    'a[0] 1',
    String.raw`a[1].b "}\""`,
    String.raw`a[1] {"b":"}\""}`,
    String.raw`a [1, {"b":"}\""}, 3]`,
    'c null',
    ` ${json}`,
  ]);
});

it.each(['', '5', 'plain', '{tag}:1', '[1,', '"a" "b"'])('finds no values in %j', (text) => {
  expect(listJsonValues(text)).toEqual([]);
});

it('replaces a value without making the JSON invalid', async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue({ maxDepth: 3 })), fc.constantFrom(0, 2), (data, indent) => {
      const json = JSON.stringify(data, null, indent);
      return listJsonValues(json).every((value) => {
        JSON.parse(value.text);
        return JSON.stringify(JSON.parse(replaceJsonValue(json, value, '"changed"'))).includes('"changed"');
      });
    }),
    { seed: 1 },
  );
});
