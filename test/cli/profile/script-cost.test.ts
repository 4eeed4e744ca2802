import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { measureScripts } from '../../../src/cli/profile/script-cost.ts';
import type { ScriptProfile } from '../../../src/script-tools/profiler/script-profiler.ts';

const profileOfLine = (line: number, ms: number): ScriptProfile => ({
  source: bytes('if ARGV[1] then\n  return 1\nend\nreturn 2'),
  functionName: undefined,
  callCount: 1,
  maxMs: ms,
  lines: { [line]: { line, functionLine: 0, command: '', ms } },
});

it('adds up the profiles of several processes, and has one gap for each line that no replay reached', () => {
  const profiles = [profileOfLine(2, 1), profileOfLine(4, 3), profileOfLine(4, 2)];
  expect(measureScripts(profiles, [], 1)).toMatchObject([
    {
      callCount: 3,
      maxMs: 3,
      lines: [{ ms: 1 }, { ms: 3 }, { ms: 2 }],
      gaps: [2, 4].map((line) => ({ kind: 'not-replayed', line })),
    },
  ]);
});
