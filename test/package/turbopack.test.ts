/** Next.js builds with Turbopack, which runs the webpack loader through the rule that the manual gives. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, inject, it, vi } from 'vitest';
import { readProjectFile } from '../support/project-files.ts';
import { writeLuaProject } from './lua-project.ts';
import { run } from './run.ts';

it('a route of Next.js, built with Turbopack, runs imported Lua scripts', async () => {
  const directory = join(inject('directory'), 'next');
  const manual = readProjectFile('docs/script-tools/bundling.md');
  const [config = ''] = /(?<=```js\n)\/\/ next\.config\.mjs.*?(?=```)/s.exec(manual) ?? [];
  writeLuaProject(directory, {
    'package.json': '{ "private": true, "type": "module" }',
    'next.config.mjs': config,
    // A static route runs during the build, which saves starting a server.
    'app/sell/route.js': `import { Engine } from 'tidelock'; import { sell } from '../../src/store.js';
      export const dynamic = 'force-static';
      export const GET = async () => Response.json(await sell(new Engine()));`,
  });
  const packages = [inject('tarball'), 'next@16', 'react@19', 'react-dom@19'];
  await run(directory, 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...packages);
  vi.stubEnv('NEXT_TELEMETRY_DISABLED', '1');
  expect(await run(directory, process.execPath, 'node_modules/next/dist/bin/next', 'build')).toContain(
    'Turbopack',
  );
  expect(readFileSync(join(directory, '.next/server/app/sell.body'), 'utf8')).toBe('[5,["ok",3]]');
});
