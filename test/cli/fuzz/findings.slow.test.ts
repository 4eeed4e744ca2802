/** Tests what `tidelock fuzz` reports for the commands that a test suite sends. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { fuzz } from '../../../src/cli/fuzz/fuzz.ts';
import type { Report } from '../../../src/cli/fuzz/report.ts';
import { useBuiltGuard } from '../../support/cli/built-guard.ts';
import { enterProject, type ProjectFiles } from '../../support/temporary-project.ts';

useBuiltGuard();

/** Sends each argument as a command. In `a.lua+b.lua 1 k`, the files are joined and run with EVAL. */
const CLIENT = `const { port, hostname } = new URL(process.env.REDIS_URL);
  const read = (file) => require('node:fs').readFileSync(file, 'latin1');
  const encode = (line) => {
    const [first, ...rest] = line.split(' ');
    const words = first.includes('.') ? ['EVAL', first.split('+').map(read).join('\\n'), ...rest] : [first, ...rest];
    return '*' + words.length + '\\r\\n' + words.map((word) => '$' + word.length + '\\r\\n' + word + '\\r\\n').join('');
  };
  require('node:net').connect(port, hostname).resume().write([...process.argv.slice(1), 'QUIT'].map(encode).join(''));`;

async function run(commands: readonly string[], flags: object = {}) {
  const options = { root: '.', output: 'report.txt', seconds: 1000, seed: 1, format: 'text', ...flags };
  await fuzz([process.execPath, '-e', CLIENT, ...commands], options as Parameters<typeof fuzz>[1]);
  const code = process.exitCode ?? 0;
  process.exitCode = undefined;
  return { code, text: readFileSync('report.txt', 'utf8') };
}

async function report(files: ProjectFiles, commands: readonly string[], flags: object = {}) {
  enterProject(files);
  const { code, text } = await run(commands, { ...flags, format: 'json' });
  const json: Report = JSON.parse(text);
  return { code, ...json, likely: json.findings.filter(({ isUnlikely }) => !isUnlikely) };
}

describe('a script that fails in a passing test', () => {
  it('is an error, even if a successful call took the same path', async () => {
    const files = { 'add.lua': 'return ARGV[1] + 1' };
    expect(await report(files, ['add.lua 0 1', 'add.lua 0 one'])).toMatchObject({
      code: 1,
      skipped: [],
      likely: [{ file: 'add.lua', line: 1, change: 'your tests call it with KEYS [] and ARGV ["one"]' }],
    });
  });

  it('is an error even if it writes to a collection that is too large to record', async () => {
    const files = { 'push.lua': "redis.call('RPUSH', KEYS[1], 1)\nreturn ARGV[1] + 1" };
    const calls = [`RPUSH q ${'x '.repeat(600)}x`, ...Array(4).fill('push.lua 1 q 1'), 'push.lua 1 q one'];
    expect((await report(files, calls)).likely).toMatchObject([
      { line: 2, change: expect.stringContaining('"one"') },
    ]);
  });

  const DRAIN =
    "local n = redis.call('LLEN', KEYS[1])\nredis.call('DEL', KEYS[1])\nif n > 600 then return n + nil end";
  const fill = (count: number): string => `RPUSH q${' x'.repeat(count)}`;

  it('is an error if it deletes a large collection after several calls on small ones', async () => {
    const calls = [...Array(4).fill('drain.lua 1 q'), fill(601), 'drain.lua 1 q'];
    expect((await report({ 'drain.lua': DRAIN }, calls)).likely).toMatchObject([
      { line: 3, change: expect.stringContaining('your tests call it') },
    ]);
  });

  it("is named with its line if it can't be replayed", async () => {
    const calls = [600, 600, 600, 601].flatMap((count) => [fill(count), 'drain.lua 1 q']);
    expect((await report({ 'drain.lua': DRAIN }, calls)).skipped).toContainEqual(
      expect.stringContaining('an error from your tests at drain.lua:3'),
    );
  });

  it("is an error if it doesn't compile", async () => {
    const files = {
      'head.lua': 'local key = KEYS[1]\nif key then',
      'get.lua': "return redis.call('GET', key)",
    };
    expect(await report(files, ['head.lua+get.lua 1 k'])).toMatchObject({
      code: 1,
      diagnostics: [{ file: 'get.lua', rule: 'syntax', message: expect.stringContaining('head.lua:2') }],
    });
  });

  it('is not reported if it raises or returns the error on purpose', async () => {
    const source = "if ARGV[1] == 'a' then error('no') end\nreturn redis.error_reply('ERR no')";
    expect(await report({ 'a.lua': source }, ['a.lua 0 a', 'a.lua 0 b'])).toMatchObject({
      code: 0,
      findings: [],
      skipped: [],
    });
  });
});

describe('a change in an earlier call', () => {
  const FILES = {
    'configure.lua': "return redis.call('HSET', KEYS[1], 'gap', ARGV[1])",
    'copy.lua': "redis.call('SET', KEYS[2], redis.call('HGET', KEYS[1], 'gap') or 100)",
    'take.lua':
      "local gap = math.max(tonumber(redis.call('GET', KEYS[1])) or 1, 1)\nreturn redis.call('SET', KEYS[2], 1, 'PX', gap)",
  };
  const [CONFIGURE, COPY, TAKE] = [
    'configure.lua 1 settings 5000',
    'copy.lua 2 settings gap',
    'take.lua 2 gap slot',
  ];

  it('is followed through other scripts, even if each has taken the same path in another test', async () => {
    const otherTests = ['SET gap 5', TAKE, 'FLUSHALL', CONFIGURE, 'FLUSHALL'];
    expect((await report(FILES, [...otherTests, CONFIGURE, COPY, TAKE])).likely).toMatchObject([
      {
        file: 'take.lua',
        line: 2,
        change: 'ARGV[1] is 5000.5 instead of 5000 in an earlier call of configure.lua',
      },
    ]);
  });

  it('is not followed past a value that the test has replaced', async () => {
    expect((await report(FILES, [CONFIGURE, 'HSET settings gap 7', COPY, TAKE])).likely).toEqual([]);
  });

  it('is an error if a script recreates part of a missing key', async () => {
    const files = {
      'touch.lua': "redis.call('HSET', KEYS[1], 'seen', 1)",
      'retry.lua': `if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end
        redis.call('HSET', KEYS[1], 'tries', redis.call('HGET', KEYS[1], 'tries') + 1)`,
    };
    expect(
      (await report(files, ['HSET job tries 0', 'touch.lua 1 job', 'retry.lua 1 job'])).likely,
    ).toMatchObject([
      { file: 'retry.lua', severity: 'error', change: '"job" is missing in an earlier call of touch.lua' },
    ]);
  });
});

describe('an unusual value', () => {
  it('is one summary line by default, and one finding for all its lines with --all or --strict', async () => {
    enterProject({
      'due.lua':
        "local due = 1 + (tonumber(ARGV[1]) or 0)\nredis.call('SET', KEYS[1], tostring(due))\nreturn 'at ' .. due",
    });
    const call = ['due.lua 1 job 30000'];
    const brief = await run(call);
    expect(brief).toEqual({
      code: 0,
      text: expect.stringMatching(/^\nNot listed: 1 failure .* --all .*\n0 errors and 0 warnings/),
    });
    const all = await run(call, { all: true });
    expect(all).toEqual({
      code: 0,
      text: expect.stringMatching(/due\.lua:2 {2}warning.*Same cause: due\.lua:3,.*and 1 warning/s),
    });
    expect(await run(call, { strict: true })).toEqual({ ...all, code: 1 });
  });

  it("doesn't hide the linter's warning about an array that it empties", async () => {
    enterProject({
      'a.lua':
        "local ids = {}\nfor i = 1, math.min(tonumber(ARGV[1]), 5) do ids[#ids + 1] = i end\nreturn redis.call('SADD', KEYS[1], unpack(ids))",
    });
    expect((await run(['a.lua 1 k 2'], { all: true })).text).toContain('(empty-list)');
    expect((await run(['a.lua 1 k 2'])).text).toContain('(empty-list)');
  });

  it('is tried for null, and is likely if the tests pass it in another call', async () => {
    const files = {
      'a.lua': "local n = tonumber(ARGV[2])\nif ARGV[1] == 'add' then return math.min(n, 1) end",
    };
    const change = 'ARGV[2] (n) is "" (null or undefined) instead of 5';
    expect(await report(files, ['a.lua 0 add 5'])).toMatchObject({ findings: [{ change }], likely: [] });
    expect(await report(files, ['a.lua 0 add 5', 'a.lua 0 skip '])).toMatchObject({ likely: [{ change }] });
  });

  it('is likely in stored JSON that the script only carries along', async () => {
    const source = `local job = cjson.decode(redis.call('LPOP', KEYS[1]) or '{"tries":0}')
      job.tries = job.tries + 1
      redis.call('RPUSH', KEYS[2], cjson.encode(job))`;
    expect(
      (await report({ 'a.lua': source }, ['RPUSH q {"tries":1,"userId":7}', 'a.lua 2 q done'])).likely,
    ).toMatchObject([
      { line: 2, severity: 'warning', change: 'the JSON field "tries" of "q" is null instead of 1' },
      {
        line: 3,
        rule: 'bad-number',
        severity: 'warning',
        change: 'the JSON field "userId" of "q" is 1000000000000001 instead of 7',
      },
    ]);
  });

  it("doesn't hide that stored JSON loses its empty arrays", async () => {
    enterProject({
      'a.lua': `local job = cjson.decode(redis.call('GET', KEYS[1]) or '{}')
      job.state = 'done'
      redis.call('SET', KEYS[1], cjson.encode(job))`,
    });
    const { text } = await run(['SET job {"count":7}', 'a.lua 1 job']);
    expect(text).toContain('(bad-number)');
    expect(text).toContain('turns [] into {}');
  });

  it('is unlikely in a stored counter', async () => {
    const files = { 'a.lua': "return 'job:' .. redis.call('INCR', KEYS[1])" };
    expect(await report(files, ['SET id 7', 'a.lua 1 id'])).toMatchObject({
      findings: [{ change: '"id" contains 1000000000000001 instead of 7', isUnlikely: true }],
    });
  });
});

describe('one cause in several scripts', () => {
  const causesIn = ({ likely }: Awaited<ReturnType<typeof report>>) =>
    likely.map(({ file, sameCauseAs }) => [file, sameCauseAs]);

  it('is one finding if it is the same JSON field', async () => {
    const rewrite = (state: string): string =>
      `local job = cjson.decode(redis.call('GET', KEYS[1]) or '{}')\njob.state = '${state}'\nredis.call('SET', KEYS[1], cjson.encode(job))`;
    const calls = ['SET new {"userId":7}', 'SET old {"userId":8}', 'a.lua 1 new', 'b.lua 1 old'];
    expect(causesIn(await report({ 'a.lua': rewrite('a'), 'b.lua': rewrite('b') }, calls))).toEqual([
      ['a.lua', undefined],
      ['b.lua', 1],
    ]);
  });

  it('is one finding if it is the same kind of missing key', async () => {
    const files = Object.fromEntries(
      ['a', 'b', 'c'].map((name, i) => [`${name}.lua`, `return redis.call('GET', KEYS[1]) + ${i}`]),
    );
    const calls = ['MSET stock:1 5 stock:2 5 price 5', 'a.lua 1 stock:1', 'b.lua 1 stock:2', 'c.lua 1 price'];
    expect(causesIn(await report(files, calls))).toEqual([
      ['a.lua', undefined],
      ['b.lua', 1],
      ['c.lua', undefined],
    ]);
  });
});

describe('a script that is slow at scale', () => {
  const COUNT = "local count = #redis.call('LRANGE', KEYS[1], 0, -1)";

  it("is a warning with an estimate and a fix, which doesn't fail a strict run", async () => {
    enterProject({ 'a.lua': `${COUNT}\nreturn count` });
    expect(await run(['RPUSH q x y', 'a.lua 1 q'], { strict: true })).toEqual({
      code: 0,
      text: expect.stringMatching(
        /a\.lua:1 {2}warning .* "q".* \(slow-at-scale\)\n {2}When "q" has 100,000 members\.\n {2}Estimate: .* ms\. It passes the 5 s limit at about [\d,]+\.\n {2}Fix: /,
      ),
    });
  });

  it('is named in one line if it handles all members without a batch limit', async () => {
    const read = "redis.call('LRANGE', KEYS[1], 0, -1)";
    enterProject({
      'a.lua': `return ${read}`,
      'b.lua': `for _, id in ipairs(${read}) do redis.call('SET', id, 1) end`,
    });
    const { code, text } = await run(['RPUSH q x y', 'a.lua 1 q', 'b.lua 1 q']);
    expect(code).toBe(0);
    expect(text).toMatch(
      /^2 scripts have no batch limit\. The slowest, b\.lua, takes \d+ ms with 100,000 members in "q"/m,
    );
    expect(text).toContain('0 errors and 0 warnings');
  });

  it('has both its line and its name in the JSON list of scripts without a batch limit', async () => {
    const read = "redis.call('LRANGE', KEYS[1], 0, -1)";
    const files = { 'a.js': `const READ = "return " + "${read}";`, 'sent.txt': `return ${read}` };
    const { unbatched } = await report(files, ['RPUSH q x y', 'sent.txt 1 q']);
    expect(unbatched).toMatchObject([{ script: 'a.js:1', name: 'a.js:READ' }]);
  });

  it.each([
    "if count < 5 then redis.call('RPUSH', KEYS[1], 'z') end",
    "redis.call('LPUSH', KEYS[1], 'z') redis.call('LTRIM', KEYS[1], 0, 4) for i = 1, count * count do end",
  ])('is unlikely if the script keeps the collection small itself: %s', async (code) => {
    enterProject({ 'a.lua': `${COUNT}\n${code}` });
    const calls = ['RPUSH q x y', 'a.lua 1 q'];
    expect((await run(calls)).text).toContain(
      'Not listed: 1 warning about a collection that its script keeps small.',
    );
    expect((await report({ 'a.lua': `${COUNT}\n${code}` }, calls)).findings).toMatchObject([
      { rule: 'slow-at-scale', isUnlikely: true },
    ]);
  });
});

describe('the linter', () => {
  it("has its warnings listed by --strict, but they don't fail the run", async () => {
    enterProject({ 'a.lua': "return redis.call('SET', KEYS[1], KEYS[2])" });
    expect(await run(['a.lua 2 k v'], { strict: true })).toEqual({
      code: 0,
      text: expect.stringContaining('(value-in-keys)'),
    });
  });

  it('accepts what the imitated server provides, unless the project targets an older one', async () => {
    const files = { 'a.lua': "return redis.call('SET', KEYS[1], os.clock())" };
    const flags = { compat: 'redis-8.0' };
    expect(await report(files, ['a.lua 1 k'], flags)).toMatchObject({ code: 0, diagnostics: [] });
    expect(
      await report({ ...files, 'tidelock.lint.json': '{"target":"redis7.2"}' }, ['a.lua 1 k'], flags),
    ).toMatchObject({ code: 1, diagnostics: [{ rule: 'unknown-global' }] });
  });
});

describe('a script that is joined at run time', () => {
  const FILES = {
    'head.lua': 'local key = KEYS[1]\nlocal other = KEYS[2]',
    'get.lua': "if not key then return kye end\nreturn redis.call('EXISTS', key)",
    'exists.lua': "return redis.call('EXISTS', key)",
  };

  it('is linted as it was sent, and only the pieces that it lacks count as not run', async () => {
    expect(await report(FILES, ['head.lua+get.lua 1 k'])).toMatchObject({
      code: 1,
      diagnostics: [{ file: 'get.lua', line: 1, rule: 'unknown-global' }],
      skipped: ['No test ran exists.lua.'],
    });
  });

  it.each<[string, ProjectFiles, object]>([
    ['--ignore', {}, { ignore: ['unknown-global'] }],
    [
      'the settings of its file',
      { 'tidelock.lint.json': '{"folders":{"get.lua":{"rules":{"unknown-global":"off"}}}}' },
      {},
    ],
    ['a comment', { 'get.lua': `-- tidelock: ignore\n${FILES['get.lua']}` }, {}],
  ])('has a diagnostic silenced by %s', async (_title, files, flags) => {
    expect(await report({ ...FILES, ...files }, ['head.lua+get.lua 1 k 5'], flags)).toMatchObject({
      code: 0,
      diagnostics: [],
    });
  });
});

describe('the file of a finding', () => {
  const CRASH = "local count = redis.call('GET', KEYS[1])\nreturn count + 1";
  const PACKAGE = {
    'node_modules/counter/package.json': '{"name":"counter","version":"1.0.0","keywords":["redis"]}',
    'node_modules/counter/index.js': `\nmodule.exports = \`${CRASH}\`;`,
  };

  it.each<[string, ProjectFiles, RegExp, number]>([
    ['a test', { 'test/a.js': `\n\nredis.eval(\`${CRASH}\`)` }, /^test\/a\.js$/, 4],
    ['a Python program', { 'a.py': `\nCOUNT = """${CRASH}"""` }, /^a\.py$/, 3],
    ['a package', PACKAGE, /^node_modules\/counter\/index\.js$/, 3],
    ['a saved copy if no file contains the script', {}, /^node_modules\/\.cache\/.*\.lua$/, 2],
  ])('may be %s', async (_title, files, file, line) => {
    const { likely } = await report({ ...files, 'sent.txt': CRASH }, ['sent.txt 1 k'], { packages: true });
    expect(likely).toMatchObject([{ file: expect.stringMatching(file), line }]);
    expect(readFileSync(likely[0]?.file ?? '', 'utf8').split('\n')[line - 1]).toContain('count + 1');
  });

  it('can silence it with a comment above the string', async () => {
    const files = { 'a.js': `// tidelock: ignore\nconst COUNT = \`${CRASH}\`;`, 'sent.txt': CRASH };
    expect(await report(files, ['SET k 1', 'sent.txt 1 k'])).toMatchObject({
      code: 0,
      findings: [],
      diagnostics: [],
    });
  });
});

describe('a line that fails in several ways', () => {
  const trim = (limit: number) => `if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end
local old = redis.call('ZREVRANGE', KEYS[1], 2, ${limit})
return redis.call('ZREM', KEYS[1], unpack(old))`;
  const calls = ['ZADD k 1 a 2 b 3 c 4 d', 'trim.lua 1 k'];
  const flags = { ignore: ['slow-at-scale'] };

  it('has a finding for each, the likelier one first', async () => {
    expect((await report({ 'trim.lua': trim(-1) }, calls, flags)).likely).toMatchObject([
      { line: 3, cause: 'argument-count' },
      { line: 3, cause: 'unpack-limit' },
    ]);
  });

  it('has a finding for each crash in the tests', async () => {
    const { likely } = await report({ 'add.lua': 'return ARGV[1] + 1' }, ['add.lua 0 one', 'add.lua 0']);
    expect(likely.map(({ message }) => /a \w+ value/.exec(message)?.[0]).sort()).toEqual([
      'a nil value',
      'a string value',
    ]);
  });

  it("keeps the linter's warning about a failure that the fuzzer didn't reach", async () => {
    enterProject({
      'a.lua': "return redis.call('DEL', unpack(redis.call('LRANGE', KEYS[1], 0, ARGV[1] + 0)))",
    });
    // Only a crash is recorded, so nothing is replayed on an empty list.
    const { text } = await run(['a.lua 1 k x'], flags);
    expect(text).toContain('(runtime-error)');
    expect(text).toContain('(empty-list)');
  });

  it("doesn't repeat a warning that a finding demonstrates", async () => {
    enterProject({ 'trim.lua': trim(500).replace(/.*\n/, '') });
    expect((await run(calls, { ...flags, all: true })).text).toContain('(empty-list)');
    expect((await run(calls, flags)).text).not.toContain('(empty-list)');
  });
});

describe('a value inside JSON', () => {
  const flags = { ignore: ['slow-at-scale'] };
  const WRITE = "redis.call('INCR', KEYS[1])\n";
  const JOB = '{"id":"a","tags":["x"],"n":1,"text":"hi"}';
  const SURROGATE = 'ends in half an emoji (a lone surrogate), as slice() can leave it';

  it.each([
    ['return 1', `the JSON field "text" of ARGV[1] ${SURROGATE}`],
    ["return 'job:' .. job.id", 'the JSON field "id" of ARGV[1] is null instead of "a"'],
    [
      "return redis.call('SADD', 's', unpack(job.tags))",
      'the JSON field "tags" of ARGV[1] is [] instead of ["x"]',
    ],
    [
      "return redis.call('INCRBY', 'c', '' .. job.n)",
      'the JSON field "n" of ARGV[1] is 1000000000000001 instead of 1',
    ],
  ])('is listed only if the script has written when %s fails', async (last, change) => {
    const decode = 'local job = cjson.decode(ARGV[1])\n';
    const late = await report({ 'a.lua': WRITE + decode + last }, [`a.lua 1 k ${JOB}`], flags);
    expect(late.code).toBe(0);
    expect(late.likely).toContainEqual(expect.objectContaining({ change, severity: 'warning' }));
    const early = await report({ 'a.lua': decode + last }, [`a.lua 1 k ${JOB}`], flags);
    expect(early.likely).toEqual([]);
  });

  const DECODE = "\nredis.call('HSET', KEYS[2], cjson.decode(job).id, job)";

  it.each([
    [`RPUSH q ${JOB}`, "local job = redis.call('LPOP', KEYS[1])"],
    [`SADD q ${JOB}`, "local job = redis.call('SPOP', KEYS[1])"],
    [`ZADD q 1 ${JOB}`, "local job = redis.call('ZPOPMIN', KEYS[1])[1]"],
    [`SET q ${JOB}`, "local job = redis.call('GETDEL', KEYS[1])"],
    [`HSET q a ${JOB}`, "local job = redis.call('HGET', KEYS[1], 'a') redis.call('HDEL', KEYS[1], 'a')"],
  ])('is changed in the data of %s, which shows that the job is lost', async (setup, take) => {
    const files = { 'a.lua': `${take} if not job then return end${DECODE}` };
    expect((await report(files, [setup, 'a.lua 2 q active'], flags)).likely).toContainEqual(
      expect.objectContaining({
        line: 2,
        change: expect.stringContaining(SURROGATE),
        leftBehind: ['"q" is deleted'],
      }),
    );
  });

  it('is not listed if the script checks it', async () => {
    const source = `local text = redis.call('LPOP', KEYS[1]) if not text then return end
      local ok, job = pcall(cjson.decode, text)
      if ok and type(job.id) == 'string' then redis.call('HSET', KEYS[2], job.id, text)
      else redis.call('RPUSH', 'dead', text) end`;
    expect((await report({ 'a.lua': source }, [`RPUSH q ${JOB}`, 'a.lua 2 q active'], flags)).likely).toEqual(
      [],
    );
  });

  it('is left alone if a script has encoded it', async () => {
    const source = `${WRITE}local state = cjson.decode(redis.call('GET', KEYS[2]) or '{"left":5,"plan":"free"}')
      redis.call('SET', KEYS[2], cjson.encode({ left = state.left - 1, plan = state.plan }))`;
    expect((await report({ 'a.lua': source }, ['a.lua 2 k s', 'a.lua 2 k s'], flags)).likely).toEqual([]);
  });
});
