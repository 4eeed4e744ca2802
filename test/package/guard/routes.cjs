// The ways in which a test can reach a server. Each route tries to delete the key with its own name on every target.
const { execFile, exec, fork } = require('node:child_process');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { request } = require('node:http');
const { promisify } = require('node:util');
const { Worker } = require('node:worker_threads');
const { sendToAll } = require('./send.cjs');

const { paths, ports, socketPath, controlPort } = JSON.parse(readFileSync('setting.json', 'utf8'));
const SEND = require.resolve('./send.cjs');
const shell = (script, options) => promisify(exec)(script, options);
const toFlags = ({ host, port, path }) => (path ? ['-s', path] : ['-h', host, '-p', `${port}`]);
const withTcp = (targets) => targets.filter(({ port }) => port);
/** Runs a function for every target, whether or not it fails. */
const forAll = (targets, run) => Promise.allSettled(targets.map(run));

const ROUTES = {
  socket: sendToAll,
  child: (...args) => once(fork(SEND, [JSON.stringify(args)], { env: {}, execArgv: [] }), 'exit'),
  thread: (...args) => once(new Worker(SEND, { argv: [JSON.stringify(args)], execArgv: [] }), 'exit'),
  'script-with-NODE_OPTIONS': (...args) =>
    shell(`NODE_OPTIONS=--no-warnings node ${SEND} '${JSON.stringify(args)}'`),
  'redis-cli': (targets, key) =>
    forAll(targets, (each) => shell(`redis-cli ${toFlags(each).join(' ')} del ${key}`, { env: {} })),
  'redis-cli-by-path': (targets, key) =>
    forAll(withTcp(targets), ({ host, port }) =>
      promisify(execFile)(paths.redisCli, ['-u', `redis://${host}:${port}`, 'del', key]),
    ),
  glide: (targets, key) =>
    forAll(withTcp(targets), async (address) => {
      const { GlideClient, Logger } = require(paths.glide);
      Logger.setLoggerConfig('off');
      const advancedConfiguration = { connectionTimeout: 60_000 };
      const client = await GlideClient.createClient({
        addresses: [address],
        requestTimeout: 60_000,
        advancedConfiguration,
      });
      await client.del([key]).finally(() => client.close());
    }),
  upstash: (targets, key) =>
    forAll(withTcp(targets), ({ host, port }) => {
      const { Redis } = require(paths.upstash);
      return new Redis({ url: `http://${host}:${port + 1000}`, token: 'token', retry: false }).del(key);
    }),
  // This is how a polyfill of `fetch` sends the SDK's requests.
  'upstash-over-http': (targets, key) =>
    forAll(withTcp(targets), ({ host, port }) => {
      const headers = { Authorization: 'Bearer token', 'Upstash-Telemetry-Sdk': '@upstash/redis@1' };
      const sent = request({ host, port: port + 1000, method: 'POST', headers, agent: false });
      return once(sent.end(JSON.stringify(['del', key])), 'response').then(([reply]) => reply.toArray());
    }),
};

async function tryRoutes() {
  const names = Object.keys(ROUTES);
  // The user starts more servers, now that the run has begun.
  await fetch(`http://127.0.0.1:${controlPort}/start`);
  const own = exec(`exec redis-server --port ${ports.own} --bind 127.0.0.1 --save ''`);
  await new Promise((ready) => own.stdout.on('data', (text) => /Ready/.test(text) && ready()));
  const cli = (command) => shell(`redis-cli -p ${ports.own} ${command}`);
  await cli(`mset ${names.map((name) => `${name} 1`).join(' ')}`);
  const targets = [
    ...Object.values(ports).map((port) => ({ host: '127.0.0.1', port })),
    { path: socketPath },
  ];
  for (const name of names) await ROUTES[name](targets, name);
  await fetch(`http://127.0.0.1:${controlPort}/own`, {
    method: 'POST',
    body: (await cli('keys "*"')).stdout,
  });
  own.kill();
  await once(own, 'close');
}

module.exports = { tryRoutes };
