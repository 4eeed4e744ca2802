// Plays the developer: runs their servers and a test command, and prints the keys that are left. It needs its own network.
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { createServer } = require('node:http');
const { text } = require('node:stream/consumers');
const { Engine } = require('tidelock');

const { keys, ports, socketPath, controlPort } = JSON.parse(readFileSync('setting.json', 'utf8'));
const engines = {};
let own;

async function start(name) {
  const engine = new Engine();
  engines[name] = engine;
  for (const key of keys) engine.call('SET', key, 1);
  if (name === 'socket') return engine.listen({ path: socketPath });
  await engine.listen({ port: ports[name] });
  await engine.listen({ port: ports[name] + 1000, http: { token: 'token' } });
}

const control = createServer(async (request, response) => {
  if (request.url === '/own') own = (await text(request)).split('\n').filter(Boolean);
  else if (engines.late === undefined) await Promise.all(['late', 'lateDefault'].map(start));
  response.setHeader('connection', 'close').end();
}).listen(controlPort, '127.0.0.1');

Promise.all([start('older'), start('socket'), once(control, 'listening')]).then(async () => {
  const [code] = await once(
    spawn(process.argv[2], process.argv.slice(3), { stdio: ['ignore', 2, 2] }),
    'exit',
  );
  const lost = Object.entries(engines).flatMap(([name, engine]) =>
    keys.filter((key) => engine.call('EXISTS', key) === 0).map((key) => `${key} to ${name}`),
  );
  process.stdout.write(`\nRESULT ${JSON.stringify({ code, lost, keptByOwn: own })}\n`, () => process.exit());
});
