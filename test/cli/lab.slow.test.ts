/** The `lab` subcommands as users run them. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const file = (name: string) => join(directory, name);
const BROKEN = ['--library', 'redlock@5', '--seed', '46', '--seeds', '4', '--shrink', '20'];

describe.each([
  ['run', '--library'],
  ['compare', '--libraries'],
])("tidelock lab %s, for a library that wasn't really tested", (command, flag) => {
  it.each([
    ['crashes', 'typo', /crashed with seed 1.*\nReferenceError: typo is not defined\n +at .*index\.js:1/],
    ['never acquires a lock', "throw new Error('no quorum')", /never acquired a lock .* no quorum/],
  ])('exits with code 1 if it %s', async (_, body, reason) => {
    const project = createTemporaryDirectory();
    const library = join(project, 'node_modules/redlock4');
    mkdirSync(library, { recursive: true });
    writeFileSync(join(library, 'package.json'), '{ "version": "4.0.0" }');
    writeFileSync(join(library, 'index.js'), `module.exports = class { on() {} lock() { ${body}; } };`);
    const args = ['lab', command, flag, 'redlock@4', '--seeds', '1', '--rounds', '1', '--shrink', '0'];
    const { code, stdout, stderr } = await tidelock.run(args, '', {}, project);
    expect([code, stderr]).toEqual([1, expect.stringMatching(reason)]);
    expect(stdout).not.toContain('BROKEN');
  });
});

describe('tidelock lab run', () => {
  it('starts tidelock with the shortest TTL that --ttl accepts', async () => {
    const { stdout } = await tidelock.run(['lab', 'run', '-l', 'tidelock', '-n', '1', '--ttl', '5']);
    expect(stdout).toMatch(/exclusion +kept\n/);
  });

  it("doesn't report `exclusion` as kept if the library's keys are in a hash", async () => {
    const project = createTemporaryDirectory();
    const library = join(project, 'node_modules/redlock4');
    mkdirSync(library, { recursive: true });
    writeFileSync(join(library, 'package.json'), '{ "version": "4.0.0" }');
    writeFileSync(
      join(library, 'index.js'),
      `module.exports = class {
        constructor([redis]) { this.redis = redis; }
        on() {}
        async lock(key, ttl) {
          await this.redis.eval("redis.call('HSET', KEYS[1], ARGV[1], 1)", 1, key, Math.random());
          return { expiration: Date.now() + ttl, unlock: () => this.redis.del(key), async extend() { return this; } };
        }
      };`,
    );
    const args = ['lab', 'run', '-l', 'redlock@4', '-n', '1', '--clients', '1', '--faults', 'drift'];
    const { stdout, stderr } = await tidelock.run([...args, '--junit', file('hash.xml')], '', {}, project);
    expect(stdout).toMatch(/exclusion +not checked: the adapter didn't recognise the lock's keys\n/);
    expect(stderr).toContain('it wrote r1 (hash)');
    expect(readFileSync(file('hash.xml'), 'utf8')).toMatch(/name="exclusion[^>]*>\s*<skipped/);
  });

  it('still writes its reports when standard output is closed early, as in `| head`', async () => {
    const run = tidelock.start(['lab', 'run', ...BROKEN, '--html', file('unread.html')]);
    run.process.stdout?.once('data', () => run.process.stdout?.destroy());
    expect((await run.waitForExit()).code).toBe(1);
    expect(readFileSync(file('unread.html'), 'utf8')).toMatch(/<\/html>\s*$/);
  });

  it('prints a violated guarantee, exits with code 1, and gives a replay token that reproduces it', async () => {
    const { code, stdout, stderr } = await tidelock.run([
      'lab',
      'run',
      ...BROKEN,
      ...['--html', file('run.html'), '--json', file('run.json'), '--junit', file('run.xml')],
    ]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^redlock@5 at the port level: seeds 46 to 49, \d+ acquisitions/);
    expect(stdout).toMatch(/deadline +BROKEN in \d+ of 4 runs/);
    expect(stderr).toContain(`Wrote ${file('run.html')}`);
    expect(readFileSync(file('run.html'), 'utf8')).toContain('although all assumptions held');
    const report = JSON.parse(readFileSync(file('run.json'), 'utf8')) as {
      libraries: readonly { promises: readonly { promise: string; outcome: string }[] }[];
    };
    expect(report.libraries[0]?.promises).toContainEqual(
      expect.objectContaining({ promise: 'deadline', outcome: 'inside' }),
    );
    expect(readFileSync(file('run.xml'), 'utf8')).toContain('<failure type="deadline"');
    const [, token = ''] = /To reproduce: tidelock lab replay (\S+)/.exec(stdout) ?? [];
    const replayed = await tidelock.run([
      'lab',
      'replay',
      token,
      ...['--html', file('replay.html'), '--svg', file('replay.svg'), '--history', file('replay.jsonl')],
    ]);
    expect(replayed.code).toBe(1);
    expect(replayed.stdout).toContain(token);
    expect(replayed.stdout).toMatch(/^ +\d+\.\d+ s ! .*This is a bug: all assumptions held\.$/m);
    expect(readFileSync(file('replay.svg'), 'utf8')).toMatch(/^<svg .*<\/svg>\n$/s);
    expect(readFileSync(file('replay.jsonl'), 'utf8').split('\n')[0]).toContain('"kind":"run"');
  });

  it('exits with code 0 when every guarantee holds', async () => {
    const { code, stdout } = await tidelock.run([
      'lab',
      'run',
      '-l',
      'tidelock',
      '-n',
      '3',
      '--faults',
      'drift,pause',
    ]);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/exclusion +kept\n/)]);
  });

  it.concurrent.each([
    [
      'an unknown library',
      ['-l', 'zookeeper'],
      /Unknown library zookeeper: expected one of tidelock, redlock@4/,
    ],
    [
      'an unknown fault',
      ['-l', 'tidelock', '--faults', 'rain'],
      /Unknown fault rain: expected one of pause,/,
    ],
    ['an unknown assumption', ['-l', 'tidelock', '--beyond', 'luck'], /Unknown assumption luck/],
    [
      'an unknown level',
      ['-l', 'tidelock', '--level', 'tcp'],
      /Unknown level tcp: expected one of port, socket/,
    ],
    [
      'an unknown topology',
      ['-l', 'tidelock', '--topology', 'ring'],
      /Unknown topology ring: expected one of single, sentinel, cluster/,
    ],
    [
      'the cluster topology without the socket level',
      ['-l', 'tidelock', '--topology', 'cluster'],
      /The cluster topology requires the socket level/,
    ],
    ['too many instances', ['-l', 'tidelock', '-i', '10'], /Expected an integer from 1 to 9/],
    ['a missing --library', [], /required option '-l, --library <name>' not specified/],
  ])('exits with code 1 and an error for %s', async (_title, args, text) => {
    const { code, stderr } = await tidelock.run(['lab', 'run', ...args]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(text)]);
  });

  it("doesn't report the timers of tidelock's own compile cache as leaked by the library", async () => {
    const cache = file('compiled');
    const args = ['lab', 'run', '-l', 'redlock@4', '-n', '1', '--rounds', '1', '--faults', 'drift'];
    await tidelock.run(args, '', { NODE_COMPILE_CACHE: cache });
    const paths = readdirSync(cache, { recursive: true, encoding: 'utf8' });
    const kept = paths.filter((path) => /tidelock-.+[/\\]/.test(path)).map((path) => join(cache, path));
    // Simulates many earlier processes that never needed Lua. Only the Lua cache file is then written, while the
    // library's code is running.
    for (const path of kept) {
      const stored = readFileSync(path);
      writeFileSync(path, stored.fill(4, stored.length - 1));
    }
    rmSync(kept.find((path) => /[/\\]lua-\w+$/.test(path)) as string);
    const { code, stdout } = await tidelock.run(args, '', { NODE_COMPILE_CACHE: cache });
    expect([code, stdout]).toEqual([0, expect.stringMatching(/clean +kept\n/)]);
  });

  it("names a report file that it can't write", async () => {
    const { code, stderr } = await tidelock.run([
      'lab',
      'run',
      '-l',
      'tidelock',
      '-n',
      '1',
      '--json',
      `${process.execPath}/x`,
    ]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(`cannot write ${process.execPath}/x`)]);
  });
});

describe('tidelock lab explore', () => {
  it('tries every schedule, and prints the smallest one that violates a guarantee', async () => {
    const page = file('explore.html');
    const { code, stdout } = await tidelock.run([
      ...['lab', 'explore', '--library', 'redlock@5', '--late', '1', '--html', page],
    ]);
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /^redlock@5, 2 clients on 3 instances: all \d+ runs with at most 1 late message out of about \d+, delayed by 2, 60, 120 ms;/,
    );
    expect(stdout).toMatch(/deadline +broken inside the assumptions with 1 late message, in run \d+/);
    expect(stdout).toContain('To reproduce: tidelock lab replay tl1-');
    expect(readFileSync(page, 'utf8')).toContain('although all assumptions held');
  });

  it('reports when every guarantee holds', async () => {
    const { code, stdout } = await tidelock.run(['lab', 'explore', '-l', 'redlock@4', '--late', '1']);
    expect([code, stdout.split('\n')[1]]).toEqual([0, '  all guarantees were kept']);
  });
});

describe('tidelock lab replay', () => {
  it.concurrent.each([
    ["a string that isn't a replay token", 'nonsense', 'A replay token must start with tl1-'],
    ['a truncated replay token', 'tl1-abcdefghijkl', 'The replay token has a wrong checksum'],
  ])('exits with code 1 and an error for %s', async (_title, token, text) => {
    const { code, stderr } = await tidelock.run(['lab', 'replay', token]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(text)]);
  });
});

describe('tidelock lab list', () => {
  it('lists the libraries with their versions, and the faults, assumptions and guarantees', async () => {
    const { code, stdout } = await tidelock.run(['lab', 'list']);
    expect(code).toBe(0);
    expect(stdout).toMatch(/tidelock +built in\n +redlock@4 +4\.2\.0\n/);
    expect(stdout).toMatch(
      /pause, suspend, kill.*clock-rate, clock-step, data-loss.*exclusion +Two clients never/s,
    );
  });
});

describe('tidelock lab compare', () => {
  it('shows that a master with a replica loses a lock when it fails over', async () => {
    const args = [
      '--libraries',
      'redlock@4',
      '--topology',
      'sentinel',
      '-i',
      '1',
      '-n',
      '30',
      '--shrink',
      '20',
    ];
    const { code, stdout } = await tidelock.run(['lab', 'compare', ...args, '--faults', 'failover']);
    expect([code, stdout]).toEqual([
      0,
      expect.stringMatching(/^\| failover \| \*\*violated in \d+ of 30 runs\*\* \[\d+\] \|$/m),
    ]);
  });

  it('prints a comparison table, and exits with code 0 even if a library violates a guarantee', async () => {
    const { code, stdout } = await tidelock.run([
      'lab',
      'compare',
      ...[
        '--libraries',
        'tidelock,redlock@5',
        '--seed',
        '46',
        '--seeds',
        '4',
        '--shrink',
        '10',
        '--html',
        file('matrix.html'),
      ],
    ]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^\| guarantee \| tidelock \| redlock@5 \|\n/);
    expect(stdout).toMatch(/\| deadline \| kept \| \*\*violated in \d of 4 runs\*\* \[1\] \|/);
    expect(stdout).toMatch(/`tidelock lab replay tl1-/);
    expect(readFileSync(file('matrix.html'), 'utf8')).toContain('<td class="inside"><details>');
  });
});
