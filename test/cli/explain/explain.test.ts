import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import Module from 'node:module';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { bytes, fromText } from '../../../src/base/bytes.ts';
import { VERSION } from '../../../src/base/package-version.ts';
import { describeDebugCommand } from '../../../src/cli/explain/debug-command.ts';
import { explain } from '../../../src/cli/explain/explain.ts';
import { findMeaning, mayRaise } from '../../../src/cli/explain/meaning.ts';
import { saveGrowths } from '../../../src/cli/fuzz/saved-growth.ts';
import { percentDecode, splitKeysAndArguments } from '../../../src/cli/terminal/script-arguments.ts';
import { Engine } from '../../../src/index.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { GrowthMeter } from '../../../src/script-tools/fuzzer/growth.ts';
import { ScratchEngine } from '../../../src/script-tools/fuzzer/replay/scratch-engine.ts';
import { readNamedScript } from '../../../src/script-tools/project/named-script.ts';
import { saveScripts } from '../../../src/script-tools/project/origin/saved-scripts.ts';
import { Random } from '../../../src/vm/stdlib/random.ts';
import { IS_WINDOWS } from '../../support/platform.ts';
import { enterProject, type ProjectFiles } from '../../support/temporary-project.ts';

async function run(...args: readonly string[]) {
  const printed: string[] = [];
  for (const method of ['log', 'error'] as const) {
    const spy = vi.spyOn(console, method).mockImplementation((text) => void printed.push(text));
    onTestFinished(() => spy.mockRestore());
  }
  await explain(args, { root: '.' });
  const code = process.exitCode ?? 0;
  process.exitCode = undefined;
  return { code, text: printed.join('\n') };
}

/** Returns the error with which a server answers a script. */
function errorOf(source: string, compat: 'redis-7.0' | 'valkey-9.1' = 'redis-7.0'): string {
  const engine = new Engine({ compat });
  onTestFinished(() => engine.close());
  try {
    return `no error: ${engine.call('EVAL', source, 1, 'stock', 2)}`;
  } catch (error) {
    return (error as Error).message;
  }
}

const sha1Of = (source: string): string => createHash('sha1').update(source).digest('hex');

const HEAD = 'local key = KEYS[1]\nlocal count = tonumber(ARGV[1])\n';
const BODY = "local stock = redis.call('GET', key)\n\nreturn stock - count\n";
const BUY = HEAD + BODY;
const packageOf = (files: ProjectFiles): ProjectFiles =>
  Object.fromEntries(
    Object.entries({
      'package.json': '{"name":"shop","version":"1.2.3","keywords":["redis"]}',
      ...files,
    }).map(([name, text]) => [`node_modules/shop/${name}`, text]),
  );

it('prints the line with its code, what the error means, and how to debug it', async () => {
  enterProject({ 'lua/buy.lua': BUY });
  expect(await run(errorOf(BUY))).toEqual({
    code: 0,
    text: `lua/buy.lua:5  attempt to perform arithmetic on local 'stock' (a boolean value)
  script ${sha1Of(BUY)}

    2 | local count = tonumber(ARGV[1])
    3 | local stock = redis.call('GET', key)
    4 |
  > 5 | return stock - count

  A value here is missing. redis.call returns false for a missing key or field, tonumber() returns nil
  for that or for an empty string, and an argument that was not passed is nil. Give it a default, as in
  (value or 0).
  To step through it: npx tidelock debug lua/buy.lua KEY , COUNT`,
  });
});

const INCLUDING = { 'head.lua': HEAD, 'buy.lua': `--- @include "head"\n${BODY}` };
const PIECES = { 'lua/head.lua': HEAD, 'lua/check.lua': 'assert(key)\n', 'lua/buy.lua': BODY };
const JOINED = [HEAD, PIECES['lua/check.lua'], '', BODY].join('\n');

it.each<[string, ProjectFiles, sent: string, place: string]>([
  ['a file that is trimmed', { 'a.lua': `\n\n${BUY}` }, BUY.trim(), 'a.lua:7'],
  ['a file with CRLF', { 'a.lua': BUY.replaceAll('\n', '\r\n') }, BUY, 'a.lua:5'],
  ['a file that was deployed with CRLF', { 'a.lua': BUY }, BUY.replaceAll('\n', '\r\n'), 'a.lua:5'],
  ['a UTF-16 file', { 'a.lua': Buffer.from(`\uFEFF-- é\n${BUY}`, 'utf16le') }, `-- é\n${BUY}`, 'a.lua:6'],
  ['a file with a shebang', { 'a.lua': `#!lua\n${BUY}` }, `#!lua\n${BUY}`, 'a.lua:6'],
  ['a file with an include', INCLUDING, `--- @include "head"\n${BUY}`, 'buy.lua:4'],
  ["a file that BullMQ's loader has expanded", INCLUDING, BUY.replace('\n\n', '\n'), 'buy.lua:4'],
  ['a string', { 'a.ts': `\nconst HEAD = \`${HEAD}\`;\nconst BUY = HEAD + \`${BODY}\`;` }, BUY, 'a.ts:7'],
  ['a Python string', { 'a.py': `\nBUY = """${BUY}"""` }, BUY, 'a.py:6'],
  ['files that are joined at run time', PIECES, JOINED, 'lua/buy.lua:3'],
  [
    "a package's string",
    packageOf({ 'dist/a.js': `exports.a = \`${BUY}\`` }),
    BUY,
    'node_modules/shop/dist/a.js:5',
  ],
  [
    'a string whose indentation a package removes',
    packageOf({
      'a.js': `exports.a = \`\n${BUY.replace(/^(?=.)/gm, '    ')}\`.replace(/^\\s+/gm, '').trim()`,
    }),
    BUY.replace('\n\n', '\n').trim(),
    'node_modules/shop/a.js:6',
  ],
  [
    'an older version of a package',
    packageOf({
      'a.lua': HEAD,
      'node_modules/shop/a.lua': BUY,
      'node_modules/shop/package.json': '{"a":"redis"}',
    }),
    BUY,
    'node_modules/shop/node_modules/shop/a.lua:5',
  ],
  ["a package's joined files", packageOf(PIECES), JOINED, 'node_modules/shop/lua/buy.lua:3'],
])(
  'finds the line in %s, and names a script that the debugger can open',
  async (_title, files, sent, place) => {
    enterProject(files);
    const { code, text } = await run(errorOf(sent));
    expect([code, text.split(' ')[0]]).toEqual([0, place]);
    expect(text).toMatch(/> \d+ \| return stock - count/);
    const target = /tidelock debug (\S+)/.exec(text)?.[1] ?? '';
    expect((await readNamedScript(target)).text).toMatch(/ARGV\[1\].*stock - count/s);
  },
);

it('finds a script with an interpolated value once the tests have run it', async () => {
  const sent = BUY.replace('KEYS[1]', "'shop:' .. KEYS[1]");
  enterProject({ 'a.js': `\nredis.eval(\`${sent.replace('shop', () => `$\{prefix}`)}\`)` });
  const before = await run(errorOf(sent));
  expect(before).toEqual({
    code: 1,
    text: expect.stringMatching(/^Could not find.*Looked in:.*run time: 1.*tidelock fuzz/s),
  });
  saveScripts([fromText(sent)], '.', expect.unreachable);
  expect(await run(errorOf(sent))).toEqual({ code: 0, text: expect.stringMatching(/^a\.js:6 /) });
});

it("finds tidelock's lock scripts by the text that the package sends", async () => {
  enterProject({});
  const { name, sha1, source } = loadScripts().release;
  const { code, text } = await run(`ERR oops script: ${sha1}, on @user_script:3.`);
  expect([code, text]).toEqual([0, expect.stringContaining(`tidelock's lock script ${name}`)]);
  expect(readFileSync(text.split(':')[0] ?? '', 'utf8')).toBe(source);
});

it('finds a function of a typed library by its name', async () => {
  enterProject({
    'shop.lua': "#!lua name=shop\nredis.register_function('price', function()\nreturn nil + 1 end)",
  });
  const { text } = await run('ERR oops script: price__0123456789ab, on @user_function:3.');
  expect(text).toMatch(/^shop\.lua:3 .*another version.*debug shop\.lua price KEY/s);
});

it("doesn't take a library that is too short to contain the line", async () => {
  enterProject({ 'shop.lua': "#!lua name=shop\nredis.register_function('price', function() return 1 end)" });
  expect(await run('ERR user_function:40: boom script: price, on @user_function:40.')).toEqual({
    code: 1,
    text: expect.stringMatching(/^Could not find function price.*the commit that is deployed/s),
  });
});

it('states the limits of its search for joined scripts', async () => {
  enterProject(PIECES);
  expect((await run(sha1Of('return 1'))).text).toMatch(/joined from up to 7 .*stops after 400,000/);
});

it('says that it guesses if the error has no SHA1, and lists the scripts if several fit', async () => {
  const error = errorOf(BUY, 'valkey-9.1');
  enterProject({ 'a.lua': BUY, 'b.lua': BUY.replace('stock - count', 'stock') });
  expect(await run(error)).toEqual({ code: 1, text: expect.stringMatching(/^a\.lua:5 .*This is a guess/s) });
  enterProject({ 'a.lua': BUY, 'b.lua': BUY.replace('- count', '+ count') });
  expect(await run(error)).toEqual({
    code: 1,
    text: expect.stringMatching(/2 scripts fit.*a\.lua:5.*b\.lua:5/s),
  });
});

it('takes a bare SHA1, and a log file whose arguments it quotes for the shell', async () => {
  enterProject({ 'a.lua': BUY, 'slow.log': `"evalsha" "${sha1Of(BUY)}" "1" "it's $(a)" "é"\n` });
  expect(await run(sha1Of(BUY).toUpperCase())).toEqual({
    code: 0,
    text: expect.stringMatching(/^a\.lua:1\n/),
  });
  expect((await run('slow.log')).text).toContain(
    IS_WINDOWS
      ? 'debug --percent-encoded a.lua it%27s%20%24%28a%29 , %c3%a9'
      : `debug a.lua 'it'\\''s $(a)' , 'é'`,
  );
});

it.each([
  ['binary data', ['\x91\x00', 'a b'], false, '--percent-encoded a.lua %91%00 , a%20b'],
  ['a comma as a key', [',', ''], false, "--percent-encoded a.lua %2c , ''"],
  ["zsh's expansion of commands", ['=ls', '~'], false, "a.lua '=ls' , '~'"],
  ['special characters on Windows', ['a&b', '"$x"'], true, '--percent-encoded a.lua a%26b , %22%24x%22'],
])('suggests a debug command that keeps %s in one argument', (_title, words, isWindows, expected) => {
  const script = { path: 'a.lua', source: bytes(BUY) };
  const [line = ''] = describeDebugCommand({ operands: ['1', ...words] }, script, isWindows);
  expect(line).toBe(`To step through it: npx tidelock debug ${expected}`);
  const passed = expected.replaceAll("'", '').split(' ').slice(-3);
  expect(splitKeysAndArguments(passed, percentDecode)).toEqual({ keys: [words[0]], args: [words[1]] });
});

it("says so if the log doesn't have all arguments, and reads a log in UTF-16", async () => {
  const log = `\uFEFF{"Command":"EVALSHA ${sha1Of(BUY)} 1 a (2 more arguments)"}\r\n`;
  enterProject({ 'a.lua': BUY, 'slow.log': Buffer.from(log, 'utf16le') });
  expect((await run('slow.log')).text).toMatch(
    /debug a\.lua KEY , COUNT\n.*doesn't have all of the call's arguments/,
  );
});

it('says so if it had to guess where the arguments end', async () => {
  enterProject({ 'a.lua': BUY });
  const warning = "doesn't quote the call's arguments";
  expect((await run(`EVALSHA ${sha1Of(BUY)} 1 a hello world`)).text).toContain(warning);
  expect((await run(`"EVALSHA" "${sha1Of(BUY)}" "1" "a" "hello world"`)).text).not.toContain(warning);
});

it('takes the previous line if Dragonfly names one that cannot have failed', async () => {
  enterProject({ 'a.lua': BUY });
  const error = `ERR Error running script (call to ${sha1Of(BUY)}): @user_script:6: attempt to perform arithmetic`;
  expect((await run(error)).text).toMatch(/^a\.lua:5 .*may be off by one/s);
});

it('shows the duration of a slow log entry, and the lines that grow once they have been measured', async () => {
  const source = "local key = KEYS[1]\nreturn #redis.call('LRANGE', key, 0, -1)";
  enterProject({
    'a.lua': source,
    'slow.log': `17\n1798560612\n1500000\nevalsha\n${sha1Of(source)}\n1\njobs\n`,
  });
  const { text } = await run('slow.log');
  expect(text).toMatch(/took 1,500 ms\n.*npx tidelock profile npm test/s);
  expect(text).not.toContain('> 1 |');
  const scratch = new ScratchEngine(undefined, 1);
  scratch.send('RPUSH', 'jobs', 'a');
  const call = {
    source: bytes(source),
    keys: [bytes('jobs')],
    args: [],
    nowMs: 1,
    random: new Random().state,
  };
  const meter = new GrowthMeter();
  const trials = meter.planTrials([{ ...call, data: scratch.copyAllKeys() }]);
  saveScripts([call.source], '.', expect.unreachable);
  saveGrowths(
    trials.flatMap((trial) => meter.measure(trial) ?? []),
    '.',
  );
  expect((await run('slow.log')).text).toMatch(
    /^a\.lua:2 {2}took 1,500 ms\n.*> 2 \|.*a\.lua:2 {2}linear in "jobs", \d+ ms/s,
  );
});

it("lists a line for each collection, and marks none, if the log can't say which is large", async () => {
  const source = bytes(
    "local a = redis.call('SMEMBERS', 'schemes')\nreturn #a + #redis.call('LRANGE', 'jobs', 0, -1)",
  );
  enterProject({ 'a.lua': source, 'slow.log': `17\n1798560612\n1500000\nevalsha\n${sha1Of(source)}\n0\n` });
  const meter = new GrowthMeter();
  const trials = meter.planTrials([
    { source, keys: [], args: [], data: [], nowMs: 1, random: new Random().state },
  ]);
  saveScripts([source], '.', expect.unreachable);
  saveGrowths(
    trials.flatMap((trial) => meter.measure(trial) ?? []),
    '.',
  );
  const { text } = await run('slow.log');
  expect(text).toContain('a.lua:1  linear in "schemes"');
  expect(text).toContain('a.lua:2  linear in "jobs"');
  expect(text).not.toMatch(/> \d \|/);
});

it('exits with code 2 if the input mentions no script', async () => {
  expect(await run('ERR unknown command')).toEqual({
    code: 2,
    text: expect.stringContaining('mentions no script'),
  });
});

it.each([
  ["redis.call('SET', 'a', nil)", 'nil, false or a table'],
  ["return 'a' + 1", 'not a number'],
  ["return 'a' .. redis.call('GET', 'a')", 'next to ".."'],
  ['return ARGV[1] > 1', 'tonumber()'],
  ['return tonumber(ARGV[2]) > 1', 'comparison is missing'],
  ['return ARGV[2].id', 'not a table'],
  ['return table.unpack({})', 'Lua 5.1'],
  ['return unpack({}, 1, 9000)', 'batches'],
  ["return cjson.decode('')", 'not JSON'],
  ['return missing', 'misspelled'],
  ['count = 1', '"local"'],
  ["redis.call('EXPIRE', 'a', 1.5)", 'needs an integer'],
  ["redis.call('SET', 'a', 1, 'PX', 0)", 'TTL is zero'],
  ["redis.call('DEL', unpack({}))", 'too few'],
  ["redis.call('GETT')", 'too old'],
])('explains the error of %s on Redis and Valkey', (source, meaning) => {
  for (const error of [errorOf(source), errorOf(source, 'valkey-9.1')])
    expect([findMeaning(error), mayRaise(source, error)]).toEqual([expect.stringContaining(meaning), true]);
});

const PNP_PROJECT: ProjectFiles = {
  '.pnp.cjs': '',
  '.yarn/queue/package.json': '{ "name": "queue", "version": "1.0.0", "keywords": ["redis"] }',
  '.yarn/queue/take.lua': HEAD + BODY,
};

it("finds the script of a package under Yarn's Plug'n'Play", async () => {
  enterProject(PNP_PROJECT);
  const findPnpApi = () => ({
    getAllLocators: () => [{ name: 'queue', reference: 'npm:1.0.0' }],
    getPackageInformation: () => ({ packageLocation: `${process.cwd()}/.yarn/queue/`, linkType: 'HARD' }),
  });
  Object.assign(Module, { findPnpApi });
  onTestFinished(() => void Reflect.deleteProperty(Module, 'findPnpApi'));
  const { code, text } = await run(errorOf(HEAD + BODY));
  expect(text).toMatch(/^\.yarn\/queue\/take\.lua:5 .*\n.*queue 1\.0\.0/);
  expect(text).toContain('yarn tidelock debug');
  expect(code).toBe(0);
});

it("says that it can't read Plug'n'Play packages outside Yarn, instead of blaming the commit", async () => {
  enterProject(PNP_PROJECT);
  const { text } = await run(errorOf(HEAD + BODY));
  expect(text).toContain('To search them, run: yarn tidelock explain');
  expect(text).not.toContain('check out the commit');
});

const libraryWith = (body: string): string =>
  `#!lua name=shop\nredis.register_function('buy', function(keys, args)\n${body}\nend)\n`;
const FUNCTION_ERROR =
  "ERR user_function:3: attempt to perform arithmetic on local 'count' (a nil value) script: buy, on @user_function:3.";

it.each([
  ['the library', '§', "'buy'", 'buy'],
  ['part of the library', '§_v2', "'buy'", 'buy'],
  ['the library and its functions', '§', "'§_buy'", 'eu_buy'],
  ['a function, in Lua,', 'shop', "'eu' .. '_buy'", 'eu_buy'],
])('finds a function if the name of %s is chosen at run time', async (_, library, registered, called) => {
  const source = libraryWith('local count return count + 1')
    .replace('shop', library)
    .replace("'buy'", registered);
  enterProject({
    'shop.js': `\nexport const load = (redis, name) => redis.function('LOAD', \`${source.replaceAll('§', `\${name}`)}\`);`,
  });
  expect(await run(FUNCTION_ERROR.replace('buy', called))).toMatchObject({
    code: 0,
    text: expect.stringMatching(/^shop\.js:4 /),
  });
  expect(await run(FUNCTION_ERROR.replace('buy', 'sell'))).toMatchObject({ code: 1 });
});

it("points to a library with unknown code, but doesn't guess the line", async () => {
  enterProject({
    'shop.js': `export const load = (redis, code) => redis.function('LOAD', \`${libraryWith(`\${code}`)}\`);`,
  });
  expect(await run(FUNCTION_ERROR)).toEqual({
    code: 1,
    text: expect.stringContaining('It may be in the library at shop.js:1,'),
  });
});

it('prefers the current source of a library to saved versions that fit equally well', async () => {
  enterProject({ 'shop.lua': libraryWith('local count return count + 1') });
  saveScripts(
    [2, 3].map((n) => fromText(libraryWith(`local count return count + ${n}`))),
    '.',
    expect.unreachable,
  );
  expect(await run(FUNCTION_ERROR)).toMatchObject({ code: 0, text: expect.stringMatching(/^shop\.lua:3 /) });
});

it("shows a saved version of a library if the current line can't raise the error", async () => {
  enterProject({ 'shop.lua': libraryWith('return nil') });
  saveScripts([fromText(libraryWith('local count return count + 2'))], '.', expect.unreachable);
  expect((await run(FUNCTION_ERROR)).text).toMatch(/^node_modules\/\.cache\/tidelock\/scripts\/\w+\.lua:3 /);
});

it('without a SHA1, drops a saved version of a current script, but not another saved script', async () => {
  enterProject({ 'buy.lua': BUY });
  const error = errorOf(BUY, 'valkey-9.1');
  saveScripts([fromText(BUY.replace('GET', 'GETDEL'))], '.', expect.unreachable);
  expect((await run(error)).text).toMatch(/^buy\.lua:5 /);
  saveScripts([fromText('local stock\n\n\n\nreturn stock * 2')], '.', expect.unreachable);
  expect((await run(error)).text).toContain('2 scripts fit');
});

const NAMED_FILES = {
  'lua/buy.lua': BUY,
  'lua/rebuy.lua': BUY,
  'old/lua/buy.lua': BUY,
  'my lua/café.lua': BUY,
  'lua/main.lua': `${HEAD}--- @include "lib/body"\n`,
  'lua/lib/body.lua': BODY,
  'src/shop.ts': `// The shop.\nexport const BUY = \`${BUY}\`;\nredis.eval(BUY, 1, 'a', 2);\n`,
};
const ARITHMETIC = "attempt to perform arithmetic on local 'stock' (a boolean value)";

it.each([
  [`ERR lua/buy.lua:5: ${ARITHMETIC} script: on @lua/buy.lua:5.`, 'lua/buy.lua:5'],
  [`ERR Error running script (call to f_${sha1Of(BUY)}): @lua/buy.lua:5: ${ARITHMETIC}`, 'lua/buy.lua:5'],
  [`12:00:01 cache.internal:6379 checkout failed: lua/rebuy.lua:5: ${ARITHMETIC}`, 'lua/rebuy.lua:5'],
  [JSON.stringify({ level: 50, msg: `/app/lua/buy.lua:5: ${ARITHMETIC}` }), 'lua/buy.lua:5'],
  [`ERR my lua/café.lua:5: ${ARITHMETIC}`, 'my lua/café.lua:5'],
  [`ERR lua\\lib\\body.lua:3: ${ARITHMETIC}`, 'lua/lib/body.lua:3'],
  [`ERR src/shop.ts:6: ${ARITHMETIC}`, 'src/shop.ts:6'],
  ['lua/buy.lua:5', 'lua/buy.lua:5'],
])('finds the file and line that %j names', async (message, place) => {
  enterProject(NAMED_FILES);
  const { code, text } = await run(message);
  expect([code, text.slice(0, place.length)]).toEqual([0, place]);
  expect(text).toMatch(/> \d \| return stock - count/);
});

it.each([
  '    at buy (src/shop.ts:6:12)',
  'src/shop.ts:1 failed',
  'other/sell.lua:5: failed',
  'lua/buy.lua:50: failed',
])("doesn't take %j for a line of a script", async (message) => {
  enterProject(NAMED_FILES);
  expect((await run(message)).code).toBe(2);
});

const COMMENTED = `-- Sells items.\n${BUY}`;
const errorIn = (path: string, compat?: 'valkey-9.1'): string =>
  errorOf(COMMENTED, compat).replaceAll('user_script', path);

it.each<[deployed: string, others: ProjectFiles]>([
  ['dist/lua/buy.lua', {}],
  ['dist/lua/buy.lua', { 'dist/lua/buy.lua': COMMENTED }],
  ['dist/lua/buy.lua', { 'src/admin/buy.lua': COMMENTED, 'a.lua': COMMENTED }],
  ['/var/task/buy.lua', { 'src/admin/buy.lua': '\n\n\n\n\nreturn KEYS[1]' }],
  ['..\\build\\scripts\\buy.lua', {}],
])('finds the source of %s, with and without a SHA1 (%#)', async (deployed, others) => {
  enterProject({ 'src/lua/buy.lua': COMMENTED, ...others });
  for (const message of [errorIn(deployed), errorIn(deployed, 'valkey-9.1'), `${deployed}:6: ${ARITHMETIC}`])
    expect(await run(message)).toEqual({
      code: 0,
      text: expect.stringMatching(/^src\/lua\/buy\.lua:6 .*> 6 \| return stock - count/s),
    });
});

it('says if the marked line is only right for a copy of the source', async () => {
  const include = '--- @include "head"\n';
  const body = 'stock = stock + 1\n'.repeat(5);
  enterProject({ 'src/buy.lua': include + body, 'src/head.lua': HEAD });
  const error = `ERR ${ARITHMETIC} script: ${sha1Of(include + HEAD + body)}, on @dist/buy.lua:5.`;
  for (const message of [error, `dist/buy.lua:5: ${ARITHMETIC}`]) {
    expect((await run(message)).text).toContain(
      'assumes that dist/buy.lua is an unchanged copy of src/buy.lua',
    );
    expect((await run(message.replace('dist/', 'src/'))).text).not.toMatch(/assumes|SHA1 differs/);
  }
});

it('trusts the line of a deployed file if the SHA1 matches, however it calls Redis', async () => {
  const source = "local send = redis.call\nreturn send('EXPIRE', 'a', 1.5)";
  enterProject({ 'src/buy.lua': source });
  const { text } = await run(errorOf(source).replaceAll('user_script', 'dist/buy.lua'));
  expect(text).toContain('> 2 | return send');
  expect(text).not.toContain('assumes');
});

it('lists no line of files that only share the logged name', async () => {
  enterProject({ 'a/buy.lua': COMMENTED, 'b/buy.lua': `${COMMENTED}\n` });
  const { text } = await run(`ERR ${ARITHMETIC} script: ${sha1Of('gone')}, on @dist/buy.lua:2.`);
  expect(text).toMatch(/No script has the logged SHA1.*\n +a\/buy\.lua {2}\(no line matches/);
});

it('lists the files that a deployed path fits equally well', async () => {
  enterProject({ 'a/buy.lua': COMMENTED, 'b/buy.lua': `${COMMENTED}\n` });
  expect(await run(errorIn('dist/buy.lua', 'valkey-9.1'))).toEqual({
    code: 1,
    text: expect.stringMatching(/2 scripts fit.*a\/buy\.lua:6.*b\/buy\.lua:6/s),
  });
});

it.each([
  [`ERR ${ARITHMETIC} script: ${sha1Of(COMMENTED)}, on @dist/renamed.lua:2.`, 0],
  [`ERR ${ARITHMETIC} script: ${sha1Of(COMMENTED)}, on @user_script:60.`, 0],
  [`dist/buy.lua:2: ${ARITHMETIC}`, 1],
])('marks no line for %j, and exits with %i', async (message, exitCode) => {
  enterProject({ 'src/buy.lua': COMMENTED });
  const { code, text } = await run(message);
  expect([code, text]).toEqual([
    exitCode,
    expect.stringMatching(/^src\/buy\.lua {2}.*No line of this script matches/s),
  ]);
  expect(text).not.toMatch(/> \d/);
});

it('shows the named line of a file that has changed since, and says that it may have moved', async () => {
  enterProject({ 'lua/buy.lua': `${BUY}-- edited` });
  const { code, text } = await run(errorOf(BUY).replaceAll('user_script', 'lua/buy.lua'));
  expect(code).toBe(1);
  expect(text).toMatch(/^lua\/buy.lua:5 .*its SHA1 differs/s);
});

it('reads several logs at once, whether they are gzipped, UTF-16, empty or without a final newline', async () => {
  const line = errorOf(BUY);
  const logs = {
    'app.log': line,
    'app.log.1': Buffer.from(`\ufeff${line}\r\n`, 'utf16le'),
    'app.log.2': '',
    'app.log.3.gz': Buffer.concat([gzipSync(`${line}\n`), gzipSync(`${line}\n`)]),
    'no extension': gzipSync(line),
  };
  enterProject({ 'lua/buy.lua': BUY, ...logs });
  expect(await run(...Object.keys(logs))).toEqual({
    code: 0,
    text: expect.stringMatching(/^lua\/buy\.lua:5 .*\n.*5 times/),
  });
});

it('takes a lone carriage return, as progress bars print it, for the end of a line', async () => {
  enterProject({ 'lua/buy.lua': BUY, 'app.log': `50%\r${errorOf(BUY)}\r${errorOf(BUY)}\r` });
  expect((await run('app.log')).text).toMatch(/^lua\/buy\.lua:5 {2}attempt.*\n.*2 times/);
});

it.each([
  [['gone.log'], 'cannot read the log gone.log: no such file or directory'],
  [['app.log', 'gone'], 'cannot read the log gone: no such file or directory'],
  [['lua'], 'cannot read the log lua: it is a directory'],
  [['app.log', 'cut.gz'], 'cannot read the log cut.gz: unexpected end of file'],
  [['app.log.xz'], 'cannot read the log app.log.xz: only gzip is supported, so pipe it through xzcat'],
])('names the log that it cannot read among %j', async (args, message) => {
  enterProject({
    'lua/buy.lua': BUY,
    'app.log': errorOf(BUY),
    'cut.gz': gzipSync(errorOf(BUY)).subarray(0, 40),
    'app.log.xz': Buffer.from('\xfd7zXZ\0\0\x04', 'latin1'),
  });
  expect(await run(...args)).toEqual({ code: 2, text: expect.stringContaining(message) });
});

it.each([
  [VERSION, 1],
  ['0.0.1', 0],
])("only searches tidelock's own code if its version differs: %s", async (version, code) => {
  enterProject({
    'node_modules/tidelock/package.json': JSON.stringify({ name: 'tidelock', version, keywords: ['redis'] }),
    'node_modules/tidelock/dist/index.js': `export const BUY = \`${BUY}\`;`,
    'node_modules/tidelock/lua/head.lua': `${HEAD}return key`,
  });
  expect((await run(sha1Of(BUY))).code).toBe(code);
  expect((await run(sha1Of(`${HEAD}return key`))).text).toContain('node_modules/tidelock/lua/head.lua');
});
