/**
 * Unmodified code runs in its own simulated process, where every source of time and randomness is private to that
 * process.
 */
import { createHash, createHmac } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { ModuleGraph } from '../../../src/test-tools/simulation/module-graph.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { allowWarning } from '../../support/warnings.ts';

const here = fileURLToPath(import.meta.url);
const directory = createTemporaryDirectory();

let files = 0;
/** Runs a module's source in a simulated process and returns its exports. */
function run<Exports = unknown>(body: string, world = new ManualWorld({ startMs: 5_000 })): Exports {
  const file = join(directory, `${++files}.cjs`);
  writeFileSync(file, body);
  return new ModuleGraph(world).require(file, here) as Exports;
}

describe('a simulated process', () => {
  it.each(['crypto', 'dns', 'fs', 'fs/promises', 'http', 'net', 'os', 'tls'])(
    'keeps its own changes to node:%s, and shares them with no other process',
    (name) => {
      const count = `const imported = () => require('${name}');
        imported().count = (imported().count ?? 0) + 1;
        module.exports = process.getBuiltinModule('${name}').count;`;
      expect([run(count), run(count)]).toEqual([1, 1]);
    },
  );

  it.each(['setTimeout', 'setInterval', 'setImmediate'])(
    'cancels a %s that is declared with `using`',
    async (start) => {
      const world = new ManualWorld({ startMs: 5_000 });
      const fired = run<string[]>(
        `const fired = (module.exports = []);
      { using timer = ${start}(() => fired.push('disposed'), 1); }
      const kept = ${start}(() => { fired.push('kept'); kept.close?.(); }, 1);`,
        world,
      );
      await world.advance(10);
      await expect.poll(() => fired).toEqual(['kept']);
    },
  );

  it.skipIf(typeof Temporal === 'undefined').each([
    ['instant()', '1970-01-01T00:00:05Z'],
    ["zonedDateTimeISO('+02:00')", '1970-01-01T02:00:05+02:00[+02:00]'],
    ["plainDateTimeISO('UTC')", '1970-01-01T00:00:05'],
    ["plainDateISO('-02:00')", '1969-12-31'],
    ["plainTimeISO('UTC')", '00:00:05'],
  ])('reads its own clock in Temporal.Now.%s', (call, expected) => {
    expect(run(`module.exports = String(Temporal.Now.${call});`)).toBe(expected);
  });

  it.each([
    ['Date.now()', 5_000],
    ['new Date().getTime()', 5_000],
    ['new Date(7).getTime()', 7],
    ['new Date() instanceof Date', true],
    ['typeof Date()', 'string'],
    ["new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' }).format()", '1970'],
    ["Intl.DateTimeFormat('en', { second: 'numeric' }).formatToParts()[0].value", '5'],
    ["new Intl.DateTimeFormat('en', { second: 'numeric' }).format(7_000)", '7'],
    ['new Intl.DateTimeFormat() instanceof Intl.DateTimeFormat', true],
    ["new Intl.NumberFormat('en').format(1_000)", '1,000'],
    ['globalThis.Date.now()', 5_000],
    ['global.Date === Date', true],
    ['performance.now()', 0],
    ["require('perf_hooks').performance.now()", 0],
    ["require('node:process').hrtime.bigint() === 0n", true],
    ['process.hrtime()[1]', 0],
    ['process.uptime()', 0],
    ['process.pid', 1],
    ['Object.keys(process.env).length', 0],
    ['Object.prototype.toString.call(process)', '[object process]'],
    ["require('tty').isatty(1)", false],
  ])('evaluates %s to a simulated value, not that of the real process', (expression, value) =>
    expect(run(`module.exports = ${expression}`)).toBe(value),
  );

  it.each([
    'Math.random()',
    "require('crypto').randomBytes(8).toString('hex')",
    "require('node:crypto').randomUUID()",
    "require('crypto').randomInt(1000000)",
    'crypto.randomUUID()',
    'crypto.getRandomValues(new Uint8Array(6)).join()',
    "require('crypto').webcrypto.getRandomValues(new Uint8Array(6)).join()",
    "require('crypto').randomFillSync(Buffer.alloc(6)).toString('hex')",
  ])('derives %s from its own seed', (expression) => {
    const draw = (seed: number) => run(`module.exports = ${expression}`, new ManualWorld({ seed }));
    expect(draw(1)).toBe(draw(1));
    expect(draw(1)).not.toBe(draw(2));
  });

  it('computes real hashes with crypto.createHash', () =>
    expect(run("module.exports = require('crypto').createHash('sha1').update('x').digest('hex')")).toBe(
      '11f6ad8ec52a2984abaafd7c3b516503785c2072',
    ));

  it.each([
    'setTimeout(() => said.push(1), 10)',
    "require('timers').setTimeout(() => said.push(1), 10)",
    "require('timers/promises').setTimeout(10).then(() => said.push(1))",
    "require('util').promisify(setTimeout)(10).then(() => said.push(1))",
    "AbortSignal.timeout(10).addEventListener('abort', () => said.push(1))",
    'const t = setInterval(() => { said.push(1); clearInterval(t); }, 10)',
    'setTimeout(() => said.push(2), 5).refresh(); setTimeout(() => said.pop(), 6); setTimeout(() => said.push(1), 10)',
    'const t = setTimeout(() => said.push(2), 5); clearTimeout(t); t.refresh(); setTimeout(() => said.push(1), 10)',
    'let n = 0; const t = setTimeout(() => (n++ ? said.push(1) : t.refresh()), 5)',
  ])('fires timers by its simulated clock: %s', async (statement) => {
    const world = new ManualWorld();
    const said = run<number[]>(`const said = module.exports = []; ${statement}`, world);
    for (const step of [4, 5, 2]) {
      expect(said.includes(1)).toBe(false);
      world.advance(step);
      await Promise.resolve();
      await Promise.resolve();
    }
    expect(said).toEqual([1]);
  });

  it('does not fire a cleared timer', () => {
    const world = new ManualWorld();
    const said = run<number[]>(
      'const said = module.exports = []; clearTimeout(setTimeout(() => said.push(1), 5)); setTimeout(() => said.push(2), 5)',
      world,
    );
    world.advance(9);
    expect(said).toEqual([2]);
  });

  it('has its own module cache', () => {
    writeFileSync(join(directory, 'counter.cjs'), 'let count = 0; exports.next = () => ++count;');
    const body =
      "const a = require('./counter.cjs'); const b = require('./counter.cjs'); a.next(); module.exports = b.next()";
    expect([run(body), run(body)]).toEqual([2, 2]);
  });

  it('can declare variables that shadow globals', () =>
    expect(run("const crypto = require('crypto'); const performance = 5; module.exports = performance")).toBe(
      5,
    ));

  it.each([
    ["require('http').get('x')", 'http.get'],
    ["require('node:child_process').spawn('x')", 'child_process.spawn'],
    ["new (require('worker_threads').Worker)('x')", 'worker_threads.Worker'],
    ["new (class Mine extends require('https').Agent {})().createConnection()", 'https.Agent'],
    ["new (require('http').Agent)().createConnection()", 'http.Agent'],
    ["require('fs').writeFileSync('x', '')", 'fs.writeFileSync'],
    ['crypto.subtle.encrypt()', 'crypto.subtle.encrypt'],
  ])('can load a module that does real I/O, but throws when it is used: %s', (statement, name) =>
    expect(() => run(statement)).toThrow(`the lab does not simulate ${name}`),
  );

  it.each([
    ["const list = new net.BlockList(); list.addSubnet('10.0.0.0', 8); return list.check('10.1.2.3')", true],
    ['return new net.SocketAddress({ port: 7 }).port', 7],
    ["return require('dns').NOTFOUND + require('dns/promises').NODATA", 'ENOTFOUNDENODATA'],
    ["return require('tls').checkServerIdentity('a.test', { subjectaltname: 'DNS:a.test' })", undefined],
    ["return require('tls').rootCertificates.length > 0", true],
    ["return require('http').validateHeaderName('accept')", undefined],
    ["return new (require('https').Agent)({ maxSockets: 3 }).maxSockets", 3],
    ["return require('https').Agent({ keepAlive: true }).protocol", 'https:'],
    ["return require('http2').getDefaultSettings().headerTableSize", 4096],
    ["return require('fs').statSync(__filename) instanceof require('fs').Stats", true],
    ["return require('perf_hooks').createHistogram().count", 0],
    ["return require('punycode').toASCII('ü')", 'xn--tda'],
  ])('gets the parts of Node that do no I/O: %s', (body, value) => {
    // Node has deprecated punycode.
    allowWarning('DEP0040');
    expect(run(`const net = require('net'); module.exports = (() => { ${body} })()`)).toBe(value);
  });

  it.each(['domain', 'node:repl'])('throws when requiring %s, which would affect the real process', (name) =>
    expect(() => run(`require('${name}')`)).toThrow(`requires ${name}, which the lab does not simulate`),
  );

  it('can require all supported built-in modules', () => {
    // The list includes the modules that require the prefix `node:`, such as node:sqlite.
    const unsupported = /^(_|node:|domain|inspector|repl|trace_events|wasi)/;
    const names = builtinModules.filter((name) => !unsupported.test(name));
    expect(run(`module.exports = ${JSON.stringify(names)}.filter((name) => !require(name))`)).toEqual([]);
  });

  it.each([
    ["require('util/types').isDate(new Date())", true],
    ["typeof require('stream/promises').pipeline", 'function'],
    ["require('assert/strict').equal === require('assert').strictEqual", true],
    ["require('path/posix').join('a', 'b')", 'a/b'],
    ["require('worker_threads').isMainThread", true],
    ["require('os').cpus().length", 1],
    ["require('fs').existsSync('/etc/passwd')", false],
  ])('evaluates the use of a built-in module in %s to the expected value', (expression, value) =>
    expect(run(`module.exports = ${expression}`)).toBe(value),
  );

  it('can read the files of its own package, but no others', async () => {
    const home = join(directory, 'node_modules/scripts');
    mkdirSync(join(home, 'lua'), { recursive: true });
    writeFileSync(join(home, 'package.json'), '{"name":"scripts"}');
    writeFileSync(join(home, 'lua/take.lua'), 'return 1');
    writeFileSync(
      join(home, 'index.js'),
      `const fs = require('fs'); const directory = __dirname + '/lua';
exports.all = fs.readdirSync(directory).map((name) => fs.readFileSync(directory + '/' + name, 'utf8'));
exports.later = fs.promises.readFile(directory + '/take.lua', 'utf8');
exports.other = () => fs.readFileSync('/etc/hostname');`,
    );
    const world = new ManualWorld();
    const scripts = run<{ all: string[]; later: Promise<string>; other: () => void }>(
      "module.exports = require('scripts')",
      world,
    );
    world.advance(1);
    expect(scripts.all).toEqual(['return 1']);
    expect(await scripts.later).toBe('return 1');
    expect(scripts.other).toThrow('ENOENT');
  });

  it.each([Number.POSITIVE_INFINITY, 2 ** 31])(
    'treats a timer delay of %s as the minimum delay and emits a warning',
    async (delayMs) => {
      const world = new ManualWorld();
      const said = run<string[]>(
        `const said = module.exports = []; process.on('warning', ({ name }) => said.push(name)); setTimeout(() => said.push('fires'), ${delayMs})`,
        world,
      );
      world.advance(2);
      await new Promise(setImmediate);
      expect([...said].sort()).toEqual(['TimeoutOverflowWarning', 'fires']);
    },
  );

  it('clears a timer by its numeric id', () => {
    const world = new ManualWorld();
    const said = run<number[]>(
      'const said = module.exports = []; clearTimeout(+setTimeout(() => said.push(1), 5)); clearTimeout(String(+setTimeout(() => said.push(2), 5)))',
      world,
    );
    world.advance(9);
    expect(said).toEqual([]);
  });

  it('computes crypto.subtle digests and signatures as Node does', async () => {
    const body = `const bytes = new TextEncoder().encode('x'); const { subtle } = crypto;
module.exports = Promise.all([
  subtle.digest('SHA-1', bytes),
  subtle.importKey('raw', bytes, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']).then((key) => subtle.sign('HMAC', key, bytes)),
]).then((all) => all.map((one) => Buffer.from(one).toString('hex')))`;
    const world = new ManualWorld();
    const hashes = run<Promise<string[]>>(body, world);
    for (let turn = 0; turn < 3; turn++) {
      world.advance(1);
      await Promise.resolve().then(() => {});
    }
    expect(await hashes).toEqual([
      createHash('sha1').update('x').digest('hex'),
      createHmac('sha256', 'x').update('x').digest('hex'),
    ]);
  });

  it.each(['redlock', 'redlock4', '@sesamecare-oss/redlock', 'redis-semaphore', 'redlock-universal'])(
    'can require the unmodified npm package %s',
    (name) => expect(new ModuleGraph(new ManualWorld()).require(name, here)).toBeTruthy(),
  );
});

describe('a mocked module', () => {
  const from = join(directory, 'test.js');
  writeFileSync(join(directory, 'client.ts'), "throw new Error('the real module ran');");

  it.each([
    ['./client.ts', { redis: 1 }, "import { redis } from './client.js'; export default redis;"],
    ['./client', { default: 1 }, "import redis from './client.ts'; export default redis;"],
    ['./client.ts', { get: 1 }, "import redis from './client.ts'; export default redis.get;"],
    ['./missing.ts', { redis: 1 }, "import { redis } from './missing.js'; export default redis;"],
    ['@/lib/redis', { redis: 1 }, "import { redis } from '@/lib/redis'; export default redis;"],
    ['os', { cores: 1 }, "import { cores } from 'node:os'; export default cores;"],
  ])('replaces %s with %j', (name, exports, source) => {
    const file = join(directory, `${++files}.ts`);
    writeFileSync(file, source);
    const graph = new ModuleGraph(new ManualWorld());
    graph.mock(name, from, exports);
    expect(graph.require(file, from)).toMatchObject({ default: 1 });
  });

  it('is returned by require as it was given, and only in its own process', () => {
    const exports = { default: 1 };
    const graph = new ModuleGraph(new ManualWorld());
    graph.mock('./client.ts', from, exports);
    expect(graph.require('./client.ts', from)).toBe(exports);
    expect(() => new ModuleGraph(new ManualWorld()).require('./client.ts', from)).toThrow(
      'the real module ran',
    );
  });
});
