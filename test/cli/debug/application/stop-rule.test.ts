/** Which of a program's script calls the debugger stops in. */
import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import type { CallSource } from '../../../../src/cli/debug/application/call-source.ts';
import { StopRule } from '../../../../src/cli/debug/application/stop-rule.ts';
import { type Breakpoint, Breakpoints } from '../../../../src/cli/debug/target/breakpoints.ts';
import type { ForwardedCall } from '../../../../src/script-tools/debugger/forwarded-call.ts';

function sourceIn(file: string | undefined, text = 'return 1'): CallSource {
  return {
    text: bytes(text),
    origins: [{ file: file ?? 'script-1', line: 1 }],
    includedFiles: new Set(file === undefined ? [] : [file]),
    includeErrors: [],
    label: '',
    scriptFilterNames: file === undefined ? [] : ['LIMIT'],
    isOutsideProject: file === undefined,
  };
}

interface Situation {
  readonly wanted?: string;
  readonly breakpoints?: readonly Breakpoint[];
  readonly keys?: readonly string[];
  readonly call?: Partial<ForwardedCall>;
}

const OWN = sourceIn('src/limit.ts');
const PACKAGE = sourceIn(undefined);
const HERE = { file: 'src/limit.ts', line: 1 };
const ELSEWHERE = { file: 'src/other.ts', line: 1 };

it.each<[string, CallSource, Situation, string]>([
  ["stops in a project's script", OWN, {}, 'stop'],
  ["skips a package's script", PACKAGE, {}, 'pass'],
  ["stops in a package's script if --script matches its text", PACKAGE, { wanted: 'return 1' }, 'stop'],
  ["stops if --script is the file's base name", OWN, { wanted: 'limit' }, 'stop'],
  ['stops if --script is the file name with its extension', OWN, { wanted: 'limit.ts' }, 'stop'],
  ["stops if --script is the file's path", OWN, { wanted: 'src/limit.ts' }, 'stop'],
  ["stops if --script is the name of the script's variable", OWN, { wanted: 'LIMIT' }, 'stop'],
  ["skips a script that --script doesn't match", OWN, { wanted: 'other' }, 'pass'],
  ["stops if --script is the function's name", PACKAGE, { wanted: 'f', call: { kind: 'function' } }, 'stop'],
  ['runs a script with a breakpoint up to that breakpoint', OWN, { breakpoints: [HERE] }, 'run'],
  ['skips a script if all breakpoints are elsewhere', OWN, { breakpoints: [ELSEWHERE] }, 'pass'],
  ['runs every script in the debugger while a key is watched', OWN, { keys: ['k'] }, 'run'],
  [
    'runs a script that calls redis.breakpoint() in the debugger',
    sourceIn('a.lua', 'redis.breakpoint()'),
    { breakpoints: [ELSEWHERE] },
    'run',
  ],
])(
  'when an application calls a script, the debugger %s',
  (_title, source, { wanted, breakpoints = [], keys = [], call }, decision) => {
    const all = new Breakpoints();
    all.all = breakpoints;
    const rule = new StopRule(all, wanted);
    rule.watchedKeys = keys.map((key) => bytes(key));
    const handed = { kind: 'script', name: 'f', ...call } as ForwardedCall;
    expect(rule.decide(handed, source)).toBe(decision);
  },
);
