import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { formatRerunCommand, type RunningProcess } from '../../../src/test-tools/simulation/rerun-command.ts';

const FILE = resolve('a.test.ts');
const PRELOAD = `--require ${JSON.stringify(join(tmpdir(), 'tidelock-x', 'preload.cjs'))}`;

it.each<[string, Partial<RunningProcess>, string]>([
  [
    'a TypeScript program on plain Node',
    { argv: ['node', FILE, 'two words'] },
    "A=ab node a.test.ts 'two words'",
  ],
  [
    'flags in any spelling',
    { execArgv: ['-r', 'my hook.cjs', '--env-file', '.env', '--env-file=.env', '-C', 'dev', '--expose-gc'] },
    "A=ab node --require='my hook.cjs' --env-file=.env --conditions=dev --expose-gc a.test.ts",
  ],
  [
    'the test runner, without watching or measuring',
    {
      execArgv: [
        '--test',
        '--watch',
        '--inspect-brk',
        '--experimental-test-coverage',
        '--test-reporter',
        'dot',
        '--test-only',
      ],
    },
    'A=ab node --test-only --test a.test.ts',
  ],
  [
    "NODE_OPTIONS, without what tidelock's commands have added",
    {
      env: {
        NODE_OPTIONS: `--import "./my env.js" ${PRELOAD} --require "/app/dist/guard.cjs" --conditions=tidelock-older.1`,
      },
    },
    "A=ab node --import='./my env.js' a.test.ts",
  ],
  [
    'Jest',
    { env: { JEST_WORKER_ID: '1' }, execArgv: ['--experimental-vm-modules'] },
    'A=ab NODE_OPTIONS=--experimental-vm-modules npx jest a.test.ts',
  ],
  [
    'Vitest',
    { env: { VITEST: 'true' }, execArgv: ['--conditions', 'node'] },
    'A=ab npx vitest run a.test.ts',
  ],
  [
    'PowerShell',
    { platform: 'win32', execArgv: ['-r', 'my hook.cjs'] },
    `$env:A='ab'; node --require="my hook.cjs" a.test.ts`,
  ],
])('repeats %s', (_, running, command) => {
  const plain: RunningProcess = { argv: [], env: {}, execArgv: [], platform: 'linux' };
  expect(formatRerunCommand({ A: 'ab' }, FILE, { ...plain, ...running })).toBe(command);
});
