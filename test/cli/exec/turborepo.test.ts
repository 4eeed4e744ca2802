import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mayTurborepoStripVariables } from '../../../src/cli/exec/turborepo.ts';

it.each([
  ['{}', [], {}, true],
  ['not JSON', [], {}, true],
  ['{ "$schema": "https://x", /* tests */ "globalPassThroughEnv": ["REDIS_*",] }', [], {}, false],
  ['{ "globalEnv": ["REDIS_URL"] }', [], {}, false],
  ['{ "globalEnv": ["*", "!REDIS_URL"] }', [], {}, true],
  ['{ "envMode": "loose" }', [], {}, false],
  ['{ "envMode": "loose" }', ['--env-mode', 'strict'], {}, true],
  ['{}', ['--env-mode=loose'], {}, false],
  ['{}', [], { TURBO_HASH: 'a1' }, false],
])(
  'with the turbo.json %s, flags %j and variables %j, REDIS_URL may be lost: %s',
  (config, flags, environment, expected) => {
    const root = mkdtempSync(join(tmpdir(), 'tidelock-turbo-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'api'));
    writeFileSync(join(root, 'turbo.json'), config);
    writeFileSync(join(root, 'api/turbo.json'), '{ "extends": ["//"] }');
    for (const directory of [root, join(root, 'api')])
      expect(mayTurborepoStripVariables(['turbo', 'test', ...flags], directory, environment)).toBe(expected);
  },
);
