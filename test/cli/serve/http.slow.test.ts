/** `tidelock serve --http-port`. */
import { Redis } from '@upstash/redis';
import { expect, it } from 'vitest';
import { buildCommandLine } from '../../support/cli/command-line.ts';

const TOKEN = 'a-secret-token';

it('serves the Upstash SDK, stops on SIGTERM, and never prints the token', async () => {
  const tidelock = await buildCommandLine();
  const server = tidelock.start([
    'serve',
    '-p',
    '0',
    '--http-port',
    '0',
    '--http-token',
    TOKEN,
    '--loglevel',
    'debug',
  ]);
  const [, url = ''] = await server.waitForOutput(/REST protocol at (http:\/\/127\.0\.0\.1:\d+)\n/);
  expect(await new Redis({ url, token: TOKEN }).incr('n')).toBe(1);
  await expect(new Redis({ url, token: `${TOKEN}!` }).incr('n')).rejects.toThrow('WRONGPASS');
  server.process.kill('SIGTERM');
  const { code, stdout, stderr } = await server.waitForExit();
  expect([code, stdout + stderr]).toEqual([0, expect.not.stringContaining(TOKEN)]);
});

it.each([
  [['--http-token', TOKEN], '--http-token requires --http-port'],
  [['--http-port', '0', `--http-tokens=${TOKEN}`], 'http-tokens'],
  [['--http-port', '0', '--requirepass', 'password'], 'needs a token'],
])(
  'tidelock serve exits with code 1 for the HTTP options %j, without printing the token',
  async (args, message) => {
    const { code, stderr } = await (await buildCommandLine()).run(['serve', '-p', '0', ...args]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(message)]);
    expect(stderr).not.toContain(TOKEN);
  },
);
