import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { mayTurborepoStripVariables } from '../../../src/cli/exec/turborepo.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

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
    const root = createTemporaryDirectory();
    mkdirSync(join(root, 'api'));
    writeFileSync(join(root, 'turbo.json'), config);
    writeFileSync(join(root, 'api/turbo.json'), '{ "extends": ["//"] }');
    for (const directory of [root, join(root, 'api')])
      expect(mayTurborepoStripVariables(['turbo', 'test', ...flags], directory, environment)).toBe(expected);
  },
);
