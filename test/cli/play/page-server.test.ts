import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type PageServer, servePage } from '../../../src/cli/play/page-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let directory: string;
let server: PageServer;
beforeAll(async () => {
  directory = createTemporaryDirectory();
  for (const name of ['index.html', 'page.css', 'page.js', 'worker.js'])
    writeFileSync(join(directory, name), name);
  server = await servePage(directory, { port: 0 });
});
afterAll(async () => {
  await server.close();
});

interface RequestOptions {
  readonly path: string;
  readonly host?: string;
  readonly method?: string;
}

/** Sends a request, and returns the response's status, body and Content-Security-Policy. */
async function ask({
  path,
  host,
  method = 'GET',
}: RequestOptions): Promise<readonly [number, string, string]> {
  const { hostname, port } = new URL(server.url);
  return new Promise((resolve, reject) => {
    const headers = host === undefined ? {} : { host: host.replace('PORT', port) };
    request({ hostname, port, path, method, headers }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk));
      response.on('end', () =>
        resolve([response.statusCode ?? 0, text, `${response.headers['content-security-policy']}`]),
      );
    })
      .on('error', reject)
      .end();
  });
}

describe("the playground's HTTP server", () => {
  it("listens only on 127.0.0.1, and serves the page's files to requests with the token", async () => {
    const { pathname, hostname } = new URL(server.url);
    expect(hostname).toBe('127.0.0.1');
    expect(await ask({ path: pathname })).toMatchObject([
      200,
      'index.html',
      expect.stringMatching(/script-src 'self';/),
    ]);
    expect(await ask({ path: `${pathname}worker.js`, host: 'localhost:PORT' })).toMatchObject([
      200,
      'worker.js',
      expect.stringMatching(/^default-src 'none'; script-src 'unsafe-eval'$/),
    ]);
  });

  it.each(['//', '//[', 'http://:0/'])('rejects the invalid URL %s and keeps serving', async (path) => {
    expect((await ask({ path }))[0]).toBe(400);
    expect((await ask({ path: new URL(server.url).pathname }))[0]).toBe(200);
  });

  it.each([
    ['another host name', { host: 'example.com:PORT' }, 403, /only available at 127\.0\.0\.1 or localhost/],
    ['a wrong token', { path: '/0123/' }, 403, /full URL/],
    ['no token', { path: '/' }, 403, /full URL/],
    ['a path outside the directory', { path: '../../package.json' }, 403, /full URL/],
    ['a percent-encoded path traversal', { path: '..%2f..%2fpackage.json' }, 404, /File not found/],
    ['the name of an Object.prototype property', { path: 'constructor' }, 404, /File not found/],
    ['a POST request', { method: 'POST' }, 405, /Only GET and HEAD are allowed/],
  ] as const)('responds with an HTTP 4xx error to %s', async (_title, given, status, text) => {
    const { path = '', ...others } = given as Partial<RequestOptions>;
    const { pathname } = new URL(server.url);
    const answer = await ask({ ...others, path: path.startsWith('/') ? path : pathname + path });
    expect(answer).toMatchObject([status, expect.stringMatching(text), 'undefined']);
  });
});

it('serves a target on the same port after a restart, unless that port is in use', async () => {
  const options = { port: 0, target: '/project/lua' };
  const [first, second] = [await servePage('.', options), await servePage('.', options)];
  await first.close();
  const restarted = await servePage('.', options);
  await Promise.all([second.close(), restarted.close()]);
  const [firstPort, ...others] = [first, second, restarted].map(({ url }) => new URL(url).port);
  expect(others.map((port) => port === firstPort)).toEqual([false, true]);
});
