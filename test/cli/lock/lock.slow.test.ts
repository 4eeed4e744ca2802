/** `tidelock lock` and `tidelock locks` as users run them. */
import { afterAll, beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../src/engine/engine.ts';
import { Cluster } from '../../../src/group/cluster.ts';
import { Redlock } from '../../../src/redlock.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { until } from '../../support/until.ts';

const cli = await buildCommandLine();
const engine = new Engine();
const { url } = await engine.listen();
let locks: Redlock;

beforeEach(() => {
  engine.call('FLUSHALL');
  locks = new Redlock([engine]);
});
afterAll(() => engine.close());

const node = (code: string) => ['--', process.execPath, '-e', code];
const lock = (...words: string[]) => ['lock', 'job', '--url', url, ...words];
const FOREVER = 'console.log("started"); setInterval(() => {}, 1000)';

it('waits for the lock, passes on the token and the exit code, and releases', async () => {
  const held = await locks.acquire('job', 60_000);
  expect(await cli.run(lock('--no-wait', ...node('console.log(1)')))).toMatchObject({ code: 75, stdout: '' });
  const running = cli.start(lock(...node('console.log(process.env.TIDELOCK_TOKEN); process.exit(7)')));
  await held.release();
  const { code, stdout } = await running.ended();
  expect([code, Number(stdout) > held.token, await locks.inspect('job')]).toEqual([7, true, undefined]);
});

it('passes SIGTERM on, and keeps the lock until the command has exited', async () => {
  const code = `process.on('SIGTERM', () => { console.log('stopping'); setTimeout(() => process.exit(3), 1500) }); ${FOREVER}`;
  const running = cli.start(lock('--label', 'deploy', ...node(code)));
  await running.printed(/started/);
  running.process.kill('SIGTERM');
  await running.printed(/stopping/);
  expect((await locks.inspect('job'))?.label).toBe('deploy');
  expect([(await running.ended()).code, await locks.inspect('job')]).toEqual([3, undefined]);
});

it('survives a lost connection, and stops the command and its children when the lock is lost', async () => {
  const child = `require('child_process').spawn(process.execPath, ['-e', 'process.on("SIGTERM", () => {}); ${FOREVER}'], { stdio: 'inherit' })`;
  const running = cli.start(lock(...node(child)));
  await running.printed(/started/);
  engine.call('CONFIG', 'RESETSTAT');
  engine.call('CLIENT', 'KILL', 'TYPE', 'normal');
  await until('it to reconnect by itself', () =>
    String(engine.call('INFO', 'commandstats')).includes('cmdstat_ping'),
  );
  expect(await locks.forceRelease('job', { token: (await locks.inspect('job'))?.token ?? 0 })).toBe(true);
  // The output only ends when the child has exited, too.
  expect(await running.ended()).toMatchObject({
    code: 70,
    stderr: expect.stringContaining('the command was stopped'),
  });
});

it('explains bad input and an outage, and leaves no lock', async () => {
  const dead = `redis://127.0.0.1:${await freePort()}`;
  for (const [words, code, message] of [
    [lock('--', 'no-such-command'), 127, 'cannot run no-such-command'],
    [lock('--ttl', 'soon', '--', 'true'), 1, 'Expected a duration'],
    [lock('--ttl', '0', '--', 'true'), 1, 'ttlMs must be from 5'],
    [['lock', 'job', '--url', dead, '-n', '--', 'true'], 69, 'cannot connect to 127.0.0.1'],
    [['locks', '--url', dead], 1, 'cannot connect to 127.0.0.1'],
  ] as const)
    expect(await cli.run(words)).toMatchObject({ code, stderr: expect.stringContaining(message) });
  expect(await locks.inspect('job')).toBeUndefined();
});

it('lists locks of every kind, prints labels as text, and writes nothing', async () => {
  expect((await cli.run(['locks'], '', { REDIS_URL: url })).stdout).toBe('No locks are held.\n');
  const label = '\u001b[2Jpod\n1';
  const { token } = await locks.acquire('{user:1}:orders', { label, ttlMs: 600_000 });
  await locks.acquire('book', { shared: true, label: 'reader', ttlMs: 600_000 });
  await locks.acquire('api', { permits: 1, label: 'caller', ttlMs: 600_000 });
  await locks.using('released', () => {});
  let writes = 0;
  const stop = engine.on('effect', () => writes++);
  const table = (await cli.run(['locks', '--url', url])).stdout.trimEnd().split('\n');
  expect(table.map((line) => line.split(/ {2,}/).slice(0, 2))).toEqual([
    ['NAME', 'HOLDER'],
    ['{user:1}:orders', '\\u001b[2Jpod\\u000a1'],
    ['api (permit 0)', 'caller'],
    ['book', 'reader (1 reader)'],
  ]);
  const [first] = JSON.parse((await cli.run(['locks', '--url', url, '--json'])).stdout);
  expect([first, writes]).toEqual([
    { name: '{user:1}:orders', label, token, remainingMs: expect.any(Number), readers: 0 },
    0,
  ]);
  stop();
});

it('works on a cluster, and on a quorum', async () => {
  const cluster = await Cluster.start();
  const others = [new Engine(), new Engine(), new Engine()];
  const quorum = (await Promise.all(others.map((each) => each.listen()))).flatMap((server) => [
    '--url',
    server.url,
  ]);
  try {
    for (const urls of [['--url', `redis://127.0.0.1:${cluster.masterOf(0).port}`], quorum]) {
      const list = ['--', process.execPath, cli.path, 'locks', ...urls];
      expect(await cli.run(['lock', 'a', ...urls, '--label', 'me', ...list])).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/^a +me +\d+/m),
      });
    }
  } finally {
    await Promise.all([cluster, ...others].map((each) => each.close()));
  }
});
