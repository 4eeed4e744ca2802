/** Compares complete SCRIPT DEBUG sessions (the debugger behind redis-cli --ldb) with redis-server. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { captureOutput } from '../../../support/cli/command-line.ts';
import { findOnPath } from '../../../support/installed.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { type LdbSession, transcribe } from '../../../support/script/ldb-session.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { CALLS, CLOSURES, LINES, PROGRAM, STOCK, VALUES } from './ldb-scripts.ts';

const steps = (count: number): readonly string[] => Array.from({ length: count }, () => 's');

const SESSIONS: Readonly<Record<string, LdbSession>> = {
  'stepping, breakpoints, source listing and variables': {
    script: PROGRAM,
    commands: [
      ...['help', 'h', 's', 'p', 'n', 'print', 's', 's', 'print a', 'p t', 's', 'p', 's', 'trace', 't'],
      ...['p x', 'p zz', 'l', 'list 2', 'l 2 1', 'l 0', 'l x', 'l 1 -1', 'l -3', 'w', 'whole x'],
      ...['b', 'b 12', 'b 3 4', 'b 4 4', 'b 99', 'b -3', 'b -55', 'b zz', 'b 0x1', 'b', 'c'],
      ...['redis get k', 'r set k 5', 'r get k', 'redis', 'e return 1', 'e 1+1', 'e a', 'e {1,2,{a=1}}', 'e'],
      ...['e error("x")', 'e x x x', 'e local x = 5', 'e x = 5', 'e return 1,2', 'e redis.debug(1)'],
      ...['e {1,2', 'r multi', 'r nope', 'zzz', 'P', 'HELP', 'c'],
    ],
  },
  'stepping through a script that has no return statement': {
    script: 'local a = 1\na = 2\n',
    commands: steps(5),
  },
  'an empty script': { script: '', commands: steps(2) },
  'a script that contains only a comment': { script: '-- nothing\n', commands: steps(2) },
  abort: { script: 'return 1', commands: ['abort'] },
  'an abort that the script catches with pcall': {
    script: 'local f = function()\n return 1 end\nlocal ok, e = pcall(f)\nlocal g = 1\nreturn e',
    commands: ['s', 's', 's', 'b 4', 'a', 'p', 'c'],
  },
  'abort in a function': {
    script: 'local function f()\n return 1\nend\nlocal x = f()\nreturn x',
    commands: ['s', 's', 'a'],
  },
  'a script that raises an error': { script: "local a = 1\nerror('bad')\nreturn 2", commands: steps(3) },
  'an error object with a metatable': {
    script: "local a = 1\nerror(setmetatable({err='X y'}, {__index={}}))",
    commands: steps(4),
  },
  'a script that calls an unknown command': { script: "redis.call('nope')\nreturn 2", commands: steps(3) },
  'a script whose command fails': {
    script: "redis.call('set','l','1')\nredis.call('lpush','l','1')\nreturn 2",
    commands: steps(3),
  },
  'errors caught with pcall and redis.pcall': {
    script: `local ok=pcall(redis.call,'nope')
local x=redis.pcall('lpush','x1','a')
redis.pcall('get','x1')
redis.pcall()
redis.pcall({})
redis.pcall('set','x',{})
redis.pcall('lpush','x1')
local e = redis.error_reply('X Y')
e = redis.error_reply('-X Y')
e = redis.error_reply()
e = redis.status_reply('fine')
e = redis.status_reply()
return cjson.encode({1,{a=2}})`,
    commands: steps(14),
  },
  ...Object.fromEntries(
    [
      'redis.log()',
      'redis.setresp()',
      'redis.set_repl(9)',
      'redis.sha1hex()',
      "redis.acl_check_cmd('nope')",
    ].map((call) => [`the error of ${call}`, { script: `${call}\nreturn 3`, commands: steps(2) }]),
  ),
  'a script that does not compile': { script: 'x x x', commands: [] },
  'numkeys larger than the number of arguments': {
    script: 'return 1',
    evalArguments: ['2', 'a'],
    commands: [],
  },
  'a non-numeric numkeys': { script: 'return 1', evalArguments: ['x'], commands: [] },
  'redis.breakpoint and redis.debug': {
    script: `local a = 1
redis.breakpoint()
local b = redis.breakpoint()
redis.debug('hi', a, {1,2}, {a=1}, nil, true)
redis.debug()
return b`,
    commands: ['c', 'c', 'p', 'c'],
  },
  'redis.breakpoint at the end': { script: 'local a = 1 redis.breakpoint()', commands: steps(2) },
  'printing and changing KEYS and ARGV': {
    script: 'local a = KEYS[1]\nreturn a',
    evalArguments: ['2', 'k1', 'k 2', 'a1', '', '\xe9'],
    commands: ['p KEYS', 'p ARGV', 'p redis', 'e KEYS[1]="zz"', 'p KEYS', 's', 'p a', 's'],
  },
  'debugger arguments that contain spaces': {
    script: 'return 1',
    commands: [['e', '"a b"', '..', '"c"'], ['p', 'a b'], 'c'],
  },
  'an empty debugger argument': { script: 'return 1', commands: [['p', '']] },
  'a debugger argument longer than 1,024 bytes': { script: 'return 1', commands: [['e', 'x'.repeat(1025)]] },
  'a debugger protocol error that the script catches': {
    script: 'local ok, e = pcall(function()\n return 1 end)\nreturn e',
    commands: ['s', 's', ['p', ''], 'c'],
  },
  'printing values, truncated by maxlen': {
    script: VALUES,
    commands: [
      ...['s', 'p a', 'p', 'p a', 'maxlen', 'maxlen 0', 'p a', 'maxlen 60', 'p a', 'maxlen 61', 'p a'],
      ...[
        'maxlen x',
        'maxlen -5',
        'p a',
        'm 1 2',
        'm 0',
        ...steps(5),
        'p',
        's',
        'p w',
        's',
        'p x',
        's',
        'p co',
        's',
      ],
    ],
  },
  'a long reply': {
    script: "redis.call('set','x',string.rep('y',300))\nredis.call('get','x')\nreturn 1",
    commands: steps(3),
  },
  'logging a command with many arguments': {
    script: `redis.call('rpush','l9',1,2,3,4,5,6,7,8,9,10,11,12)
redis.call('rpush','l9',1,2,3,4,5,6,7,8,9)
redis.call('rpush','l9',1,2,3,4,5,6,7,8)
return 1`,
    commands: steps(4),
  },
  'replies of commands': {
    script: `redis.call('hset','h','a','1','b','2')
local h = redis.call('hgetall','h')
local n = redis.call('get','nope')
redis.call('zadd','z','1.5','m')
local p = redis.call('zrange','z',0,-1,'withscores')
local u = redis.call('lpop','q',2)
local e = redis.call('lrange','q',0,-1)
local l = redis.call('set','x','a\\nb"c\\\\d\\0\\200') l = redis.call('get','x')
l = redis.call('zscore','z','m')
l = redis.call('blpop','q','0')`,
    commands: steps(11),
  },
  'logging command replies in RESP3': {
    setupRequests: [['CLIENT', 'SETNAME', 'x']],
    script: `redis.setresp(3)
redis.call('hset','h','a','1','b','2')
local h = redis.call('hgetall','h')
local s = redis.call('sadd','s','x') s = redis.call('smembers','s')
local n = redis.call('get','nope')
local z = redis.call('zadd','z','1.5','m') z = redis.call('zscore','z','m')
local m = redis.call('zrange','z',0,-1,'withscores')
return {double=3.5}`,
    commands: [...steps(7), 'p', 's'],
  },
  'function names in stack traces': {
    script: CALLS,
    commands: ['b 2 9 12 14', ...['c', 't', 'p', 'c', 't', 'p', 'c', 't', 'p', 'c', 't', 'p'], 'b 0', 'c'],
  },
  'closures and varargs': {
    script: CLOSURES,
    commands: [
      ...[
        'b 3 4 8 9 13 16',
        'c',
        'p',
        'p n',
        'c',
        'c',
        'p',
        'c',
        'p',
        'c',
        'p',
        'c',
        'p',
        'p n',
        'c',
        'p',
        'p n',
      ],
      'c',
    ],
  },
  coroutines: {
    script: `local co = coroutine.wrap(function(a)
  local b = coroutine.yield(a)
  return b
end)
local x = co(1)
local y = co(2)
return x + y`,
    commands: ['s', 's', 't', 'p', 's', 't', 's', 'p', 's', 's', 's', 's', 's'],
  },
  'stepping through loops, conditions and multi-line statements': { script: LINES, commands: steps(30) },
  'code from loadstring': {
    script:
      "local f = loadstring('local a = 1\\nlocal b = 2\\nreturn b')\nlocal x = f() redis.debug('d')\nreturn x",
    commands: steps(5),
  },
  "a loadstring chunk whose name resembles the script's": {
    script: `local f = loadstring('local a = 1\\nlocal b = 2\\nreturn b','@user_script_x')
local x = f()
return x`,
    commands: ['s', 's', 't', 's', 's', 's', 's'],
  },
  'a script with CRLF line endings': {
    script: 'local a = 1\r\nlocal b = 2\r\nreturn 3\r\n',
    commands: ['w', 's', 's', 's'],
  },
  'a script with flags in its shebang line': {
    script: "#!lua flags=no-writes\nlocal a = 1\nredis.call('set','a','b')",
    commands: ['w', 's', 's', 's'],
  },
  'an infinite loop': {
    setupRequests: [['CONFIG', 'SET', 'busy-reply-threshold', '100']],
    script: 'local n = 0\nwhile true do n = n + 1 end',
    commands: ['c', 'b 2', 'a'],
  },
  'SCRIPT DEBUG NO runs the script normally': { mode: 'NO', script: 'return 5', commands: [] },
  'an invalid SCRIPT DEBUG mode': { mode: 'MAYBE', script: 'return 5', commands: [] },
};

/** Valkey 8.1 escapes neither quotes nor backslashes. */
function comparable(heard: readonly string[]): readonly string[] {
  return REFERENCE_COMPAT === 'valkey-8.1' ? heard.map((each) => each.replace(/\\(["\\])/g, '$1')) : heard;
}

// Valkey 9.1 has a different debugger, which does not even stop infinite loops. tidelock emulates the one of 8.1.
describe.skipIf(!oracleAvailable || REFERENCE_COMPAT === 'valkey-9.1')(
  'SCRIPT DEBUG sessions match redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    const engine = new Engine({ compat: REFERENCE_COMPAT });
    let port = 0;

    beforeAll(async () => {
      oracle = await requireOracle();
      port = (await engine.listen({ port: 0 })).port;
    });
    afterAll(async () => {
      await engine.close();
      await oracle.stop();
    });

    async function ask(target: number, ...argv: string[]): Promise<string> {
      const connection = await RawConnection.connect(target);
      const reply = await connection.call(...argv);
      connection.close();
      return reply;
    }

    it.each(Object.entries(SESSIONS))(
      "the debugger's output is the same for: %s",
      async (_title, session) => {
        for (const each of [port, oracle.port]) {
          await ask(each, 'FLUSHALL');
          await ask(each, 'CONFIG', 'SET', 'busy-reply-threshold', '5000');
        }
        expect(comparable(await transcribe(port, session))).toEqual(
          comparable(await transcribe(oracle.port, session)),
        );
        expect(await ask(port, 'DBSIZE')).toBe(await ask(oracle.port, 'DBSIZE'));
      },
    );

    it("SYNC mode persists the script's writes", async () => {
      const session: LdbSession = {
        mode: 'SYNC',
        script: "redis.call('set','k2','v')\nreturn redis.call('get','k2')",
        commands: ['s', 'r get k2', 'r set k3 w', 's'],
      };
      expect(await transcribe(port, session)).toEqual(await transcribe(oracle.port, session));
      for (const each of [port, oracle.port]) {
        expect(await ask(each, 'GET', 'k2')).toBe('$1\r\nv\r\n');
        expect(await ask(each, 'GET', 'k3')).toBe('$1\r\nw\r\n');
      }
    });

    it.each(['YES', 'SYNC'])(
      'truncates the EXEC reply after the debugged script in mode %s',
      async (mode) => {
        const debug = async (target: number): Promise<readonly string[]> => {
          const connection = await RawConnection.connect(target);
          const script = "redis.call('SET','b','1')\nreturn {1,2}";
          const queue = [['SET', 'a', '1'], ['EVAL', script, '0'], ['SET', 'c', '1'], ['PING']];
          const requests = [
            ['DEL', 'a', 'b', 'c'],
            ['SCRIPT', 'DEBUG', mode],
            ['MULTI'],
            ...queue,
            ['EXEC'],
            ['c'],
          ];
          const heard: string[] = [];
          for (const argv of requests) heard.push(await connection.call(...argv));
          heard.push(await connection.readUntilClosed(), await ask(target, 'MGET', 'a', 'b', 'c'));
          return heard.slice(1);
        };
        const beginning = '*4\r\n+OK\r\n';
        // redis-server may send this prefix from freed memory, so its bytes can differ.
        const comparable = (heard: readonly string[]) =>
          heard.with(-2, heard.at(-2)?.slice(beginning.length) ?? '');
        const ours = await debug(port);
        expect(ours.at(-2)).toBe(`${beginning}*2\r\n:1\r\n:2\r\n`);
        expect(comparable(ours)).toEqual(comparable(await debug(oracle.port)));
      },
    );

    it('a debugged script cannot write on a replica', async () => {
      const master = new Engine({ compat: REFERENCE_COMPAT });
      const { port: masterPort } = await master.listen({ port: 0 });
      const writing = "local x = redis.pcall('SET','b','2')\nredis.call('SET','b','1')\nreturn 1";
      const sessions: readonly LdbSession[] = [
        { script: writing, commands: ['s', 'r set b 3', 's'] },
        { script: '#!lua flags=no-writes\nreturn 1', commands: ['s'] },
        { script: '#!lua\nreturn 1', commands: [] },
      ];
      const isUp = async (target: number): Promise<boolean> =>
        (await ask(target, 'INFO', 'replication')).includes('master_link_status:up');
      for (const each of [port, oracle.port]) {
        await ask(each, 'REPLICAOF', '127.0.0.1', `${masterPort}`);
        await until('a replica', () => isUp(each));
      }
      for (const session of sessions)
        for (const mode of ['YES', 'SYNC'])
          expect(await transcribe(port, { ...session, mode })).toEqual(
            await transcribe(oracle.port, { ...session, mode }),
          );
      for (const each of [port, oracle.port]) await ask(each, 'REPLICAOF', 'NO', 'ONE');
      await master.close();
    });

    it.skipIf(findOnPath('redis-cli') === undefined)('works with redis-cli --ldb', async () => {
      const directory = createTemporaryDirectory();
      const script = join(directory, 'buy.lua');
      writeFileSync(script, STOCK);
      const debug = async (target: number, option: string, lines: readonly string[]): Promise<string> => {
        await ask(target, 'SET', 'stock', '5');
        const args = ['-p', `${target}`, option, '--eval', script, 'stock', ',', '2'];
        const { stdout, stderr } = await captureOutput(
          spawn('redis-cli', args),
          `${lines.join('\n')}\n`,
        ).waitForExit();
        return `${stdout}${stderr}${await ask(target, 'GET', 'stock')}`;
      };
      const lines = ['p', 's', 's', 'b 5', 'redis get stock', 'restart', 'c', 'help', 'quit'];
      for (const option of ['--ldb', '--ldb-sync-mode']) {
        const ours = await debug(port, option, lines);
        expect(ours).toContain('Stopped at 2, stop reason = step over');
        expect(ours).toBe(await debug(oracle.port, option, lines));
      }
    });
  },
);
