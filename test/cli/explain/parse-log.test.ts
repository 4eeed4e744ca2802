/** The messages are those of redis-server 6.2.6, 7.0.15 and 8.8.0, and of valkey-server 8.1.1 and 9.1.0. */
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { fromText } from '../../../src/base/bytes.ts';
import { LogParser } from '../../../src/cli/explain/parse-log.ts';

const sha1 = '2b96b6685213929b7aa9fb12e366041714eb4f07';
const message = 'attempt to perform arithmetic on a boolean value';
const ERROR = `ERR user_script:2: ${message} script: ${sha1}, on @user_script:2.`;
const VALKEY_9_ERROR = `ERR user_script:2: ${message} script: on @user_script:2.`;
const REDIS_6 = `ERR Error running script (call to f_${sha1}): `;
const FAILURE = { sha1, line: 2, message };
const CALL = { sha1, operands: ['1', 'a', 'b c'] };
const START = "local a = redis.call('GET', KEYS[1])\n".repeat(4).slice(0, 128);

function parseLog(log: string, chunkLength = log.length) {
  const parser = new LogParser((word) => word === sha1);
  for (let at = 0; at < log.length; at += chunkLength) parser.write(log.slice(at, at + chunkLength));
  return parser.end().mentions;
}

const COMMIT = 'f'.repeat(40);
const withArgs = (...args: readonly unknown[]) =>
  Object.assign(new Error(ERROR), { command: { args: [sha1, '1', 'a', ...args], name: 'evalsha' } });
const asJson = (error: Error) => JSON.stringify({ err: { ...error, message: error.message } });
const inspectCall = (...args: readonly unknown[]) =>
  inspect(Object.assign(new Error(ERROR), { command: { name: 'evalsha', args: [sha1, '1', 'a', ...args] } }));
const BINARY = { ...FAILURE, operands: ['1', 'a', '\x91\x00', 'x'] };
const TRUNCATED = { ...FAILURE, operands: undefined, isTruncated: true };

it.each<[string, string, object]>([
  [
    'Dragonfly',
    `${REDIS_6.replace('f_', '')}@user_script:2: ${message}`,
    { ...FAILURE, mayBeOneLineLate: true },
  ],
  [
    'an unknown server',
    `${COMMIT} ERR Lua failed in <${sha1}>`,
    { sha1, message: `Lua failed in <${sha1}>` },
  ],
  [
    'a record with its own SHA1 field',
    JSON.stringify({ commit: COMMIT, sha1, error: VALKEY_9_ERROR }),
    FAILURE,
  ],
  ['a record whose command comes first, with a Buffer', asJson(withArgs(Buffer.from([145, 0]), 'x')), BINARY],
  ["Docker's record", JSON.stringify({ log: `${asJson(withArgs(Buffer.from([145, 0]), 'x'))}\n` }), BINARY],
  ['a record with an argument that was left out', asJson(withArgs({ redacted: true }, 'x')), TRUNCATED],
  ['an inspected Buffer', inspectCall(Buffer.from([145, 0]), 'x'), BINARY],
  ['an inspected Buffer that was shortened', inspectCall(Buffer.alloc(60), 'x'), TRUNCATED],
  ['an inspected array that was shortened', inspectCall(...Array(200).fill('x')), TRUNCATED],
  [
    'an inspected argument that looks like an address',
    inspectCall('10.0.0.1:80'),
    { operands: ['1', 'a', '10.0.0.1:80'] },
  ],
  ['Redis 7 and 8, and Valkey 8', ERROR, FAILURE],
  ['Redis 6', `${REDIS_6}@user_script:2: user_script:2: ${message}`, FAILURE],
  [
    'Redis 6 for a bad argument',
    `${REDIS_6}@user_script:1: @user_script: 1: Lua redis() command arguments must be strings or integers`,
    { sha1, line: 1, message: 'Lua redis() command arguments must be strings or integers' },
  ],
  [
    'Redis 6 for a global',
    `${REDIS_6}@enable_strict_lua:8: user_script:1: Script attempted to create global variable 'x'`,
    { sha1, line: 1, message: "Script attempted to create global variable 'x'" },
  ],
  ['Valkey 9', VALKEY_9_ERROR, { line: 2, message }],
  [
    'a function',
    `ERR user_function:2: ${message} script: buy, on @user_function:2.`,
    { functionName: 'buy', line: 2, message },
  ],
  [
    'a typed function',
    ERROR.replaceAll('user_script', 'lua/buy.lua'),
    { sha1, file: 'lua/buy.lua', line: 2 },
  ],
  ['a coloured log', `\x1b[31m12:00:01 ERROR\x1b[0m ReplyError: ${ERROR}\r\n    at parseError`, FAILURE],
  [
    'a JSON log',
    JSON.stringify({ level: 50, err: { message: ERROR, stack: `ReplyError: ${ERROR}\n at` } }),
    FAILURE,
  ],
  [
    'a JSON log of Redis 6',
    JSON.stringify({ error: `${REDIS_6}@user_script:2: ${message}`, pid: 1 }),
    FAILURE,
  ],
  [
    'an error of ioredis, which has the SHA1 that Valkey 9 leaves out',
    inspect(
      Object.assign(new Error(VALKEY_9_ERROR), {
        command: { name: 'evalsha', args: [sha1, '1', 'a', 'b c'] },
      }),
    ),
    { ...FAILURE, ...CALL },
  ],
  [
    "the server's log",
    `1:M 29 Dec # Slow script detected: still in execution. Script name is: ${sha1}.`,
    { sha1 },
  ],
  [
    'the slow log in a terminal',
    `1) 1) (integer) 17\n   4) 1) "evalsha"\n      2) "${sha1}"\n      3) "1"\n      4) "a"\n      5) "b c"\n   5) "127.0.0.1:5000"\n   6) ""`,
    CALL,
  ],
  ['the slow log in a pipe', `17\n1798560612\n23\nevalsha\n${sha1}\n1\na\nb c\n127.0.0.1:5000\n\n16\n`, CALL],
  [
    'the slow log of a cloud service',
    `{"Command":"EVALSHA ${sha1} 1 a (2 more arguments)","Id":1}`,
    { sha1, operands: undefined },
  ],
  [
    'the slow log for a long EVAL',
    `23\neval\n${START}... (20 more bytes)\n1\na\n127.0.0.1:5000\n`,
    { prefix: START },
  ],
  [
    'MONITOR',
    `1798560612.1 [0 127.0.0.1:5000] "EVAL" "return 1" "1" "a"\n1798560612.2 [0 lua] "GET" "a"`,
    { sha1: 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db', operands: ['1', 'a'] },
  ],
])('reads the format of %s', (_title, log, expected) => {
  expect(parseLog(fromText(log))).toMatchObject([{ ...expected, count: 1 }]);
});

it.each([
  [
    `1) 1) (integer) 17\n   2) (integer) 1798560612\n   3) (integer) 1500300\n   4) 1) "evalsha"\n      2) "${sha1}"\n`,
    1500.3,
  ],
  [`17\n1798560612\n23\nevalsha\n${sha1}\n0\n\n16\n1798560611\n9000\nevalsha\n${sha1}\n0\n`, 9],
  [`[[17,1798560612,12000,["evalsha","${sha1}","0"]]]`, 12],
  [`{"Id":1,"Duration (us)":12000,"Command":"EVALSHA ${sha1} 0"}`, 12],
  [`Slow script detected: still in execution after 5001 milliseconds. Script name is: ${sha1}.`, 5001],
  [`1798560612.100 [0 127.0.0.1:5000] "EVALSHA" "${sha1}" "0"`, undefined],
  [`{"time":1798560612,"pid":33,"command":"evalsha ${sha1} 0"}`, undefined],
])('reads the longest duration in %j', (log, durationMs) => {
  expect(parseLog(fromText(log))).toMatchObject([{ sha1, durationMs }]);
});

const ENTRY = `17\n1798560612\n23\nevalsha\n${sha1}\n1\na\n10.0.0.1:80\nz\n127.0.0.1:5000\n\n`;

it.each<[string, string, readonly string[] | undefined]>([
  ["Redis's escapes", String.raw`"evalsha" "${sha1}" "1" "a" "\a\b\xff\\a"`, ['\x07\b\xff\\a']],
  ["JSON's escapes", String.raw`["evalsha","${sha1}","1","a","\u00e9\ud83d\ude00"]`, [fromText('é😀')]],
  ["inspect's escapes", inspectCall('é\u0085'), [fromText('é\u0085')]],
  ['Cyrillic in a coloured log', `\x1b[32mINFO\x1b[0m "evalsha" "${sha1}" "1" "a" "Л1"`, [fromText('Л1')]],
  ['stray spaces', `"evalsha" "${sha1}" "1" "a" "b" \n  \n`, ['b']],
  ['an address in the slow log', ENTRY, ['10.0.0.1:80', 'z']],
  ['an address in the first of two entries', ENTRY + ENTRY.replace('z', 'y'), ['10.0.0.1:80', 'z']],
  ["redis-py's slow log", `{'command': b'EVALSHA ${sha1} 1 a b', 'client_name': b''}`, ['b']],
  ['bytes that a logger has replaced', asJson(withArgs(Buffer.from([255]).toString())), undefined],
])('gives the exact arguments or none for %s', (_title, log, args) => {
  expect(parseLog(fromText(log))).toMatchObject([{ operands: args && ['1', 'a', ...args] }]);
});

it("doesn't take the start of a very long call for all of it", () => {
  const quoted = ['a', 'aa', 'aaa', 'aaaa'].map(
    (key) => `"evalsha" "${sha1}" "1" "${key}"${' "x"'.repeat(6_000)}`,
  );
  for (const log of [...quoted, `evalsha ${sha1} 0${' x'.repeat(12_000)}`])
    expect(parseLog(log)).toMatchObject([{ operands: undefined, isTruncated: true }]);
});

it('counts repeated errors, and keeps different lines apart', () => {
  const log = [ERROR, ERROR.replaceAll(':2', ':3'), ERROR].join('\n');
  expect(parseLog(fromText(log))).toMatchObject([
    { line: 2, count: 2 },
    { line: 3, count: 1 },
  ]);
});

it('keeps different errors on the same line apart', () => {
  const messages = ['WRONGTYPE Operation against a key', 'OOM command not allowed'];
  const log = messages.map((message) => `${message} script: ${sha1}, on @user_script:2.`).join('\n');
  expect(parseLog(fromText(log))).toMatchObject(messages.map((message) => ({ message, count: 1 })));
});

it("doesn't give an error the script of a command that merely follows it", () => {
  const mentions = parseLog(fromText(`${VALKEY_9_ERROR}\n"evalsha" "${sha1}" "0"`));
  expect(mentions.map((each) => each.sha1)).toEqual([undefined, sha1]);
});

it('ignores prose, stack traces and Git commits', () => {
  const log = `deployed ${sha1}\n    at eval (eval at run)\neval failed 3 times\nevalsha is slow\nunsafe-eval' 'self'`;
  expect(parseLog(fromText(log))).toEqual([]);
});

it.each([1_000, 4_099, 65_536])('finds the same in chunks of %i bytes', (chunkLength) => {
  const entry = `17\r\n1798560612\r\n23\r\nevalsha\r\n${sha1}\r\n0\r\n127.0.0.1:5000\r\n${inspectCall('b')}\r\n`;
  expect(parseLog(entry.repeat(150), chunkLength)).toMatchObject([
    { durationMs: 0.023, operands: ['0'], count: 150 },
    { ...FAILURE, operands: ['1', 'a', 'b'], count: 150 },
  ]);
});
