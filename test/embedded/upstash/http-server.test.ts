/** Upstash's REST protocol on the wire: forms of requests, encodings, streams, and bad input. */

import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { withoutDelay } from '../../support/client/reply.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

const TOKEN = 'a-secret-token';
let engine: Engine;
let url: string;
beforeEach(async () => {
  engine = new Engine();
  ({ url } = await engine.listen({ http: { token: TOKEN } }));
});
afterEach(() => engine.close());

type Headers = Readonly<Record<string, string>>;

/** Returns `status body`. It uses node:http, because `fetch` refuses to send some of these headers. */
function send(
  path: string,
  body: string | Buffer = '',
  { method = 'POST', ...headers }: Headers = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { method, path, headers: { authorization: `Bearer ${TOKEN}`, ...headers } };
    const sent = request(url, options, async (response) => {
      resolve(`${response.statusCode} ${Buffer.concat(await response.toArray())}`);
    });
    // A test may end while a refused body is still being sent, and Node no longer listens for errors by then.
    if (body.length > 2 ** 20) sent.on('socket', (socket) => socket.on('error', () => {}));
    sent.on('error', reject).end(body);
  });
}

describe('commands over the REST API', () => {
  it.each([
    ['/', '["ECHO", 1.5]', '200 {"result":"1.5"}'],
    ['/', '["echo", true]', '200 {"result":"true"}'],
    ['/', '\uFEFF["ECHO", "é"]', '200 {"result":"é"}'],
    ['/', '["INCRBY", "n\\"1", 9007199254740993]', '200 {"result":9007199254740993}'],
    ['/', '["GET", "missing"]', '200 {"result":null}'],
    ['/', '["ZINCRBY", "z", 1.1, "a"]', '200 {"result":"1.1"}'],
    ['/', '["GET"]', `400 {"error":"ERR wrong number of arguments for 'get' command"}`],
    ['/', '["SET", "a", null]', '400 {"error":"ERR unsupported arg type: null"}'],
    ['/echo/a%2Fb%20%C3%A9%', '', '200 {"result":"a/b é%"}'],
    ['/echo/%FF/', '', '200 {"result":"\uFFFD"}'],
    [
      '/pipeline',
      '[["SET","a","x"],["INCR","a"],["BLPOP","l",0],["GET","a"]]',
      '200 [{"result":"OK"},{"error":"ERR value is not an integer or out of range"},{"error":"ERR Command \\"BLPOP\\" is not allowed in REST"},{"result":"x"}]',
    ],
    [
      '/multi-exec',
      '[["HSET","h","f","v"],["GET","h"],["HGETALL","h"]]',
      '200 [{"result":1},{"error":"WRONGTYPE Operation against a key holding the wrong kind of value"},{"result":["f","v"]}]',
    ],
  ])('a request to %s with the body %s gets the expected response', async (path, body, expected) => {
    expect(await send(path, body)).toBe(expected);
  });

  it('reads a binary value from the body, and options and the token from the query string', async () => {
    const value = Buffer.from([0, 255]);
    const ttlAsSet = withoutDelay(100);
    expect(await send(`/set/k?EX=100&NX&_token=${TOKEN}`, value, { authorization: '' })).toBe(
      '200 {"result":"OK"}',
    );
    expect([engine.callBuffer('GET', 'k'), ttlAsSet(Number(engine.call('TTL', 'k')))]).toEqual([value, 100]);
    expect(await send('/strlen/k', '', { method: 'GET' })).toBe('200 {"result":2}');
  });

  it.each(['["NOPE"]', '["GET"]', '["WATCH","a"]'])(
    'responds with status 400 and runs nothing if a transaction contains the command %s',
    async (bad) => {
      expect(await send('/multi-exec', `[["SET","a","1"],${bad}]`)).toMatch(/^400 \{"error":"ERR /);
      expect(engine.call('EXISTS', 'a')).toBe(0);
    },
  );

  it.each([
    'xread/block/0/streams/s/$',
    'select/1',
    'multi',
    'client/list',
    'script/debug/yes',
    'shutdown',
    'psync/a/0',
  ])("responds with status 400 to the command %s, which isn't allowed over REST", async (path) =>
    expect(await send(`/${path}`)).toMatch(/^400 .* is not allowed in REST/),
  );

  it.each(['SEARCH.QUERY', 'VECTOR.ADD', 'ARGET'])('reports that %s is not supported', async (name) => {
    expect(await send(`/${name}/k`)).toMatch(/^400 .*tidelock does not support Upstash's \w+ commands/);
  });

  it('base64 encoding applies to all strings except a top-level OK and errors', async () => {
    const body = '[["SET","a","OK"],["MGET","a","b"],["TYPE","a"],["STRLEN","a"],["NOPE"]]';
    expect(await send('/pipeline', body, { 'upstash-encoding': 'base64' })).toMatch(
      '200 [{"result":"OK"},{"result":["T0s=",null]},{"result":"c3RyaW5n"},{"result":2},{"error":"ERR unknown',
    );
  });

  it('replies in RESP2 on request, except to a transaction', async () => {
    const resp2 = { 'upstash-response-format': 'resp2' };
    expect(await send('/pipeline', '[["SET","a","1"],["GET","a"]]', resp2)).toBe('200 +OK\r\n$1\r\n1\r\n');
    expect(await send('/multi-exec', '[["GET","a"]]', resp2)).toBe('200 [{"result":"1"}]');
    expect(await send('/ping', '', { ...resp2, 'upstash-encoding': 'base64' })).toMatch(/^400 /);
    expect(await send('/ping', '', { 'upstash-response-format': 'xml' })).toMatch(/^400 /);
  });

  it('waits while clients are paused, and then continues the pipeline', async () => {
    engine.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
    const reply = send('/pipeline', '[["GET","n"],["INCR","n"],["GET","n"]]');
    await until('the first command', () => engine.core.stats.hits.missed > 0);
    engine.call('CLIENT', 'UNPAUSE');
    expect(await reply).toBe('200 [{"result":null},{"result":1},{"result":"1"}]');
  });

  it('writes to the AOF before it replies', async () => {
    const dir = createTemporaryDirectory();
    await using durable = await Engine.open({ dir, appendonly: true });
    ({ url } = await durable.listen({ http: true }));
    await send('/set/saved/1');
    expect(readFileSync(join(dir, 'appendonlydir/appendonly.aof.1.incr.aof'), 'latin1')).toContain('saved');
  });
});

describe('event streams', () => {
  it.each([
    ['subscribe/chat', /^data: subscribe,chat,1\n\ndata: message,chat,one\ndata: two\n\n$/],
    ['psubscribe/ch*', /^data: psubscribe,ch\*,1\n\ndata: pmessage,ch\*,chat,one\ndata: two\n\n$/],
    ['monitor', /^data: "OK"\n\ndata: [\d.]+ \[0 .*\] "PUBLISH" "chat" "one\\ntwo"\n\n$/],
  ])('the /%s endpoint streams server-sent events until the client aborts', async (path, expected) => {
    const response = await fetch(`${url}/${path}?_token=${TOKEN}`, { method: 'POST', body: '[]' });
    expect(response.headers.get('content-type')).toBe('text/event-stream');
    engine.call('PUBLISH', 'chat', 'one\ntwo');
    let text = '';
    for await (const chunk of response.body ?? []) {
      text += Buffer.from(chunk);
      if (text.includes('two')) break;
    }
    expect(text).toMatch(expected);
    await until('the session to close', () => engine.core.clients.sessions.size === 0);
  });
});

describe('bad input', () => {
  const HUGE = `["SET","a","${'x'.repeat(10 * 2 ** 20)}"]`;
  it.each<[string, number, string, Headers]>([
    ['no token', 401, '["SET","a","1"]', { authorization: '' }],
    ['a wrong token', 401, '["SET","a","1"]', { authorization: `Bearer ${TOKEN.slice(0, -1)}x` }],
    ['invalid JSON', 400, `["SET", ${TOKEN}`, {}],
    ['an object', 400, '{}', {}],
    ['an empty command', 400, '[]', {}],
    ['an unknown method', 405, '', { method: 'DELETE' }],
    ['a preflight', 405, '', { method: 'OPTIONS' }],
    ['a cross-origin browser request', 403, '["SET","a","1"]', { origin: 'https://example.com' }],
    ['a cross-site image request', 403, '', { 'sec-fetch-site': 'cross-site', method: 'GET' }],
    ['a body over 10 MB', 413, HUGE, {}],
    ['a chunked body over 10 MB', 413, HUGE, { 'transfer-encoding': 'chunked' }],
  ])('%s gets status %d, and the server keeps running', async (_, status, body, headers) => {
    const answer = await send('/', body, headers);
    expect(answer).toMatch(new RegExp(`^${status} \\{"error":"[A-Z]+ .*"\\}$`));
    expect(answer).not.toContain(TOKEN.slice(0, 8));
    expect(await send('/exists/a')).toBe('200 {"result":0}');
  });

  it.each(['[]', '["GET","a"]', '[["PING"],[]]'])('rejects the pipeline %s', async (body) => {
    expect(await send('/pipeline', body)).toMatch(/^400 .*array of commands/);
  });

  it('requires a token on non-loopback addresses, and for an engine with a password', async () => {
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    await expect(engine.listen({ http: true, host: '0.0.0.0' })).rejects.toThrow(/needs a token/);
    await expect(engine.listen({ http: { token: '' } })).rejects.toThrow(/non-empty/);
    ({ url } = await engine.listen({ http: true }));
    expect(await send('/ping')).toBe('200 {"result":"PONG"}');
    expect(await send('/ping', '', { host: 'rebound.example.com' })).toMatch(/^403 /);
    engine.call('CONFIG', 'SET', 'requirepass', 'password');
    expect(await send('/ping')).toMatch(/^401 /);
    await expect(engine.listen({ http: true })).rejects.toThrow(/has a password/);
  });
});
