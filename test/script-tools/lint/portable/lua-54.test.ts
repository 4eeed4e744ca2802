/** Checks the linter's claims about Lua 5.4 against the real lua5.1 and lua5.4. */
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { fromText } from '../../../../src/base/bytes.ts';
import { createScriptLinter } from '../../../../src/script-tools/lint/lint.ts';
import { quickSample } from '../../../support/quick-sample.ts';

const lint = createScriptLinter({ target: 'dragonfly' });

/** Returns the script's result as a string, or undefined if it fails. */
function runOn(interpreter: string, script: string): string | undefined {
  const input = `ARGV = { '10', '9' } unpack = unpack or table.unpack io.write(tostring((function() ${script} end)()))`;
  const { status, stdout } = spawnSync(interpreter, ['-'], { input, encoding: 'utf8' });
  return status === 0 ? stdout : undefined;
}

const CASES: readonly (readonly [verdict: 'ok' | 'fails' | 'differs', script: string])[] = [
  ['fails', 'return math.max(1, ARGV[1])'],
  ['fails', 'return math.min(tonumber(ARGV[1]), ARGV[2])'],
  ['differs', 'return math.max(ARGV[1], ARGV[2])'],
  ['ok', 'return math.max(1, tonumber(ARGV[1]), ARGV[2] + 0)'],
  ['ok', 'return math.floor(ARGV[1])'],
  ...[
    'math.mod(5, 3)',
    "string.gfind('a', 'a')()",
    'table.maxn({})',
    "loadstring('return 1')()",
    'type(gcinfo())',
  ].map((call) => ['fails', `return ${call}`] as const),
  ['differs', "return string.format('%s %d', 'a', ARGV[2] / 2)"],
  ['ok', "return string.format('%d%% %.1f', math.floor(ARGV[2] / 2), ARGV[2] / 2)"],
  ['differs', "local half = ARGV[1] / 2 return 'bucket:' .. (half + 1)"],
  ['differs', 'return tostring(2 ^ ARGV[2])'],
  ['ok', "return 'bucket:' .. math.floor(ARGV[1] / 2) .. ARGV[1] * 2"],
  ['fails', String.raw`return 'a\.b'`],
  ['differs', String.raw`return '\x41'`],
  ['ok', String.raw`return 'a\\.b\65\n' .. [[\.]]`],
  ['fails', 'local goto = 1 return goto'],
];

it.each(CASES)(
  "the linter's verdict on compatibility with Lua 5.4 is '%s' for the script %s",
  (verdict, script) => {
    expect(lint(fromText(script)).flatMap(({ lua54Behaviour }) => lua54Behaviour?.verdict ?? [])).toEqual(
      verdict === 'ok' ? [] : [verdict],
    );
  },
);

it('reports nothing for a target that runs Lua 5.1', () => {
  expect(createScriptLinter({ target: 'cluster' })(fromText('return math.max(1, ARGV[1])'))).toEqual([]);
});

const isInstalled = ['lua5.1', 'lua5.4'].every((name) => runOn(name, 'return 1') === '1');

describe.skipIf(!isInstalled)('the real interpreters (needs lua5.1 and lua5.4)', () => {
  it.each(quickSample(CASES, 4))(
    "give the same result only if the linter's verdict is 'ok': it is '%s' for %s",
    (verdict, script) => {
      const [old, current] = [runOn('lua5.1', script), runOn('lua5.4', script)];
      expect(old).toBeDefined();
      expect(current === old).toBe(verdict === 'ok');
      if (verdict === 'fails') expect(current).toBeUndefined();
    },
  );
});
