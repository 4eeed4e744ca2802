import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { hasLua51 } from '../../support/installed.ts';
import { sampleOf } from '../../support/property.ts';
import { readThirdPartyPackages } from '../../support/script/third-party/package-scripts.ts';
import { luaProgram } from '../fuzz/lua/program.ts';
import { makeVm } from '../library.ts';
import { readPrograms } from '../program.ts';

/** Reads length-prefixed chunks and writes their bytecode, or nothing for a chunk that doesn't compile. */
const DUMP = `
while true do
  local size = io.read('*n')
  if not size then break end
  io.read(1)
  local chunk = loadstring(size > 0 and io.read(size) or '', '@chunk')
  local bytes = chunk and string.dump(chunk) or ''
  io.write(#bytes, '\\n', bytes)
end
`;

/** Returns lua5.1's bytecode for each source, or undefined if lua5.1 isn't installed. */
function dumpWithRealLua(sources: readonly string[]): readonly string[] | undefined {
  const input = sources.map((source) => `${source.length}\n${source}`).join('');
  const { error, stdout } = spawnSync('lua5.1', ['-e', DUMP], {
    input: Buffer.from(input, 'latin1'),
    encoding: 'latin1',
    maxBuffer: 2 ** 28,
  });
  if (error !== undefined) return undefined;
  const dumps: string[] = [];
  for (let at = 0; at < stdout.length;) {
    const start = stdout.indexOf('\n', at) + 1;
    const end = start + Number(stdout.slice(at, start));
    dumps.push(stdout.slice(start, end));
    at = end;
  }
  return dumps;
}

function expectSameBytes(sources: readonly string[]): void {
  const expected = dumpWithRealLua(sources) ?? [];
  expect(expected).toHaveLength(sources.length);
  const { vm } = makeVm();
  const dump = vm.compile('return string.dump(loadstring((...), "@chunk"))', '=dump');
  const wrong = sources.filter((source, i) => expected[i] !== '' && vm.call(dump, source) !== expected[i]);
  expect(wrong).toEqual([]);
}

it.skipIf(!hasLua51)(
  'string.dump matches lua5.1 for every test program and third-party library script',
  () => {
    expectSameBytes([
      ...readPrograms().map(({ source }) => source),
      ...readThirdPartyPackages().flatMap(({ scripts }) => scripts.map(({ source }) => source)),
    ]);
  },
);

it.skipIf(!hasLua51)('string.dump matches lua5.1 for randomly generated programs', () => {
  expectSameBytes(sampleOf(luaProgram, { numRuns: 100 }).map(({ source }) => source));
});
