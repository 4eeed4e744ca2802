/** `tidelock lock` with a command that is too short for the lock to be confirmed. */
import { afterAll, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';

const cli = await buildCommandLine();
const engine = new Engine();
const { url, port } = await engine.listen();
afterAll(() => engine.close());

/** Sends an inline command, in which TOKEN stands for a later token, and exits once Redis has answered. */
const sendAndExit = (command: string, code: number) =>
  `const text = ${JSON.stringify(command)}.replace('TOKEN', Number(process.env.TIDELOCK_TOKEN) + 1);` +
  `net.connect(${port}, '127.0.0.1').on('data', () => process.exit(${code})).write(text + '\\r\\n')`;

it.each([
  ['SET lock:{job} rival@|TOKEN', 0, 70, /another client acquired it|no longer held/],
  ['SET lock:{job} rival@|TOKEN', 3, 3, /another client acquired it/],
  ['PING', 0, 0, /^$/],
])('after %s and the exit code %i, it exits with %i', async (command, own, code, stderr) => {
  engine.call('FLUSHALL');
  const result = await cli.run([
    'lock',
    'job',
    '--url',
    url,
    '--',
    process.execPath,
    '-e',
    sendAndExit(command, own),
  ]);
  expect(result).toMatchObject({ code, stderr: expect.stringMatching(stderr) });
});
