/** Tests that no request within the body limit crashes a server with a small heap. */
import { request } from 'node:http';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { until } from '../../support/until.ts';

const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=128' };
const MB = 2 ** 20;

let tidelock: CommandLine;
let port = 0;
beforeAll(async () => {
  tidelock = await buildCommandLine();
  port = await freePort();
  const server = tidelock.start(['serve', '--port', '0', '--http-port', String(port)], '', SMALL_HEAP);
  await until('the server to listen', () =>
    post('/', ['PING']).then(
      () => true,
      () => false,
    ),
  );
  await post('/pipeline', [
    ['SETBIT', 'bits', 30 * MB * 8 - 1, 1],
    // A value that was modified in place is copied to the heap for each reply.
    ['SETRANGE', 'text', 0, 'x'.repeat(900_000)],
  ]);
  return () => void server.process.kill('SIGKILL');
});

/** Returns the status, the size and the end of the response. */
function post(
  path: string,
  body: unknown,
): Promise<{ status: number | undefined; size: number; end: string }> {
  return new Promise((resolve, reject) => {
    const sent = request({ host: '127.0.0.1', port, path, method: 'POST' }, async (response) => {
      let [size, end] = [0, ''];
      for await (const chunk of response as AsyncIterable<Buffer>) {
        size += chunk.length;
        end = (end + chunk.subarray(-200)).slice(-200);
      }
      resolve({ status: response.statusCode, size, end });
    });
    sent.on('error', reject).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
}

const times = (count: number, json: string): string => `[${`${json},`.repeat(count - 1)}${json}]`;

it.each([
  ['a large reply', '/', () => '["GET","bits"]', 200, 180 * MB],
  ['many large replies', '/pipeline', () => times(200, '["GET","text"]'), 200, 150 * MB],
  ['many large replies in a transaction', '/multi-exec', () => times(200, '["GET","text"]'), 200, 20 * MB],
  ['many large values in one reply', '/', () => `["MGET"${',"text"'.repeat(200)}]`, 400, 0],
  ['a million commands', '/pipeline', () => times(1_100_000, '["PING"]'), 200, 18 * MB],
  ['a million commands in a transaction', '/multi-exec', () => times(1_100_000, '["PING"]'), 413, 0],
  ['millions of arguments', '/', () => times(3_000_000, '12'), 413, 0],
  ['millions of empty arrays', '/pipeline', () => `[${times(3_000_000, '[]')}]`, 413, 0],
  ['deeply nested JSON', '/', () => '['.repeat(5e6) + ']'.repeat(5e6), 400, 0],
  [
    'a string of escapes beside a 64-bit number',
    '/',
    () => `["MSET","a","${'\\n'.repeat(5e6)}","b",9007199254740993]`,
    200,
    0,
  ],
])('a REST server with a small heap survives %s', async (_title, path, body, status, minSize) => {
  const response = await post(path, body());
  expect(response.status, response.end).toBe(status);
  expect(response.size).toBeGreaterThan(minSize);
  expect((await post('/', ['PING'])).end).toBe('{"result":"PONG"}');
});

it('tidelock exec rejects a cluster size that would fill the heap', async () => {
  const args = ['exec', '--masters', '1000', '--replicas', '1000', '--', process.execPath, '-v'];
  expect(await tidelock.run(args, '', SMALL_HEAP)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('a cluster of 1001000 nodes'),
  });
});
