/** Imports `.lua` files in the real Bun. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { isInstalled, RUNTIME_PATHS, runOffline } from '../../support/runtimes.ts';
import { enterProject } from '../../support/temporary-project.ts';

const cli = await buildCommandLine();
const bun = (...args: readonly string[]) =>
  runOffline(process.cwd(), [RUNTIME_PATHS.bun, '--no-install', ...args]);
const IMPORTS = "import { Engine } from 'tidelock'; import { add } from './add.lua';";
const PRINT = "add(new Engine(), 'n', 7).then(console.log)";

describe.skipIf(!isInstalled('bun'))("Bun, with the manual's bunfig.toml", () => {
  beforeEach(() => {
    enterProject({
      'bunfig.toml': /```toml\n(.*?)```/s.exec(readProjectFile('docs/runtimes.md'))?.[1] ?? '',
      'twice.lua': 'local function twice(n) return 2 * n end',
      'add.lua': `--- @include "twice"\nreturn redis.call('INCRBY', KEYS[1], twice(ARGV[1]))`,
      'broken.lua': '\nreturn (',
      'broken.ts': "import './broken.lua';",
      'app.ts': `${IMPORTS} ${PRINT}`,
      'app.cjs': `const { Engine } = require('tidelock'), { add } = require('./add.lua'); ${PRINT}`,
      'app.test.ts': `${IMPORTS} test('adds', () => ${PRINT});`,
      'build.ts': `import { luaForEsbuild } from 'tidelock/bundler';
        await Bun.build({ entrypoints: [process.argv[2]], outdir: 'out', target: 'bun', packages: 'external', plugins: [luaForEsbuild()] });
        await import('./out/app.js');`,
    });
    mkdirSync('node_modules');
    symlinkSync(join(cli.path, '../..'), 'node_modules/tidelock');
  });

  it.each(['run app.ts', 'run app.cjs', 'test', 'run build.ts app.ts'])(
    'imports a script in bun %s',
    async (command) => {
      expect((await bun(...command.split(' '))).stdout).toMatch(/^14$/m);
    },
  );

  it.each(['run broken.ts', 'run build.ts broken.ts'])(
    'names the line of a syntax error in bun %s',
    async (command) => {
      await expect(bun(...command.split(' '))).rejects.toThrow('broken.lua:2');
    },
  );
});
