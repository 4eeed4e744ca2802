/** The built package under Node's permission model. */
import { expect, it } from 'vitest';
import { APP, run, write } from './run.ts';

it('tidelock/register redirects a process that may only read its own project', async () => {
  const file = write(
    'permission.mjs',
    `import Redis from 'ioredis';
    const redis = new Redis('redis://permission.invalid');
    console.log(await redis.incr('n'));
    redis.disconnect();`,
  );
  const flags = ['--permission', `--allow-fs-read=${APP}`, '--import', 'tidelock/register'];
  expect(await run(APP, process.execPath, ...flags, file)).toMatch(/^1$/m);
});
