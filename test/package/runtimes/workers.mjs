/**
 * Runs worker.mjs in `wrangler dev`, against tidelock's own Upstash server: `node workers.mjs WRANGLER`. It uses fixed
 * ports, because it runs in a network namespace of its own.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { Engine } from 'tidelock';

async function startEngine() {
  const engine = new Engine();
  const { url } = await engine.listen({ port: 8079, http: { token: 'secret' } });
  return { engine, url };
}

async function request(path) {
  const response = await fetch(`http://127.0.0.1:8787/${path}`, { signal: AbortSignal.timeout(90_000) });
  assert.ok(response.ok, `${path}: ${output}`);
  return response.json();
}

let { engine, url } = await startEngine();
const config = {
  name: 'locks',
  main: 'worker.mjs',
  compatibility_date: '2025-09-15',
  compatibility_flags: ['nodejs_compat'],
  send_metrics: false,
  vars: { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: 'secret' },
};
writeFileSync('wrangler.json', JSON.stringify(config));
const wrangler = spawn(process.execPath, [
  process.argv[2],
  'dev',
  '--local',
  '--ip',
  '127.0.0.1',
  '--port',
  '8787',
]);
const exited = once(wrangler, 'exit');
let output = '';
try {
  await new Promise((resolve, reject) => {
    exited.then(() => reject(new Error(output)));
    for (const stream of [wrangler.stdout, wrangler.stderr])
      stream.on('data', (data) => {
        output += data;
        if (output.includes('Ready on')) resolve();
        if (output.includes('ERROR')) reject(new Error(output));
      });
  });
  const counts = Array.from({ length: 10 }, (_, index) => index + 1);
  for (const path of ['increment', 'drop-in'])
    assert.deepEqual(new Set(await Promise.all(counts.map(() => request(path)))), new Set(counts));
  const { grants, releases, held } = await request('counters');
  assert.deepEqual([grants, releases, held], [10, 10, 0]);
  assert.deepEqual(await request('drop-in-extend'), [true, 0]);
  assert.equal(await request('reenter'), true);
  assert.deepEqual(await request('fence'), [7, '101']);
  assert.equal(await request('renew'), true);
  assert.deepEqual(await request('close'), [0, 'the locks are closed']);

  // A lock outlives its request, and is still protected when the server has lost it.
  await request('abandon');
  assert.equal(await request('try'), 'held');
  await engine.close();
  ({ engine } = await startEngine());
  assert.equal(await request('try'), 'quarantined');

  assert.doesNotMatch(output, /warn|error/i);
  const bundle = readdirSync('.wrangler/tmp', { recursive: true }).find((path) => path.endsWith('worker.js'));
  console.log(statSync(`.wrangler/tmp/${bundle}`).size);
} finally {
  wrangler.kill();
  await Promise.all([exited, engine.close()]);
}
