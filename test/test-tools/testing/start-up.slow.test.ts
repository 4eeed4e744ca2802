/** Most test files never use Redis, so `tidelock/register` loads the engine on first use. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildCommandLine } from '../../support/cli/command-line.ts';

const MAX_IDLE_BYTES = 230_000;

it('tidelock/register loads little code until a test uses a server', async () => {
  const register = join((await buildCommandLine()).path, '../register.cjs');
  const source = `const sum = () => Object.keys(require.cache).reduce((bytes, file) => bytes + require('fs').statSync(file).size, 0);
    const { servers } = require(${JSON.stringify(register)});
    const idle = sum();
    servers.at().call('PING');
    console.log(JSON.stringify([idle, sum()]));`;
  // The code cache reads the files itself.
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' };
  const [idle, used] = JSON.parse(execFileSync(process.execPath, ['-e', source], { env, encoding: 'utf8' }));
  expect(idle).toBeLessThan(MAX_IDLE_BYTES);
  expect(used).toBeGreaterThan(2 * MAX_IDLE_BYTES);
});
