import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import {
  callOnNewConnection,
  startBusyEngineServer,
  startScript,
  waitUntilBusy,
} from '../../../support/core/busy.ts';
import { sampleCases } from '../../../support/effort.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../../support/redis/oracle.ts';
import type { Target } from '../../../support/wire/raw-connection.ts';
import { encodeCall } from '../../../support/wire/resp-frame.ts';
import { INFINITE_LOOPS } from '../../../vm/infinite-loops.ts';

const BUSY = '-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n';

/**
 * Lua code that loops until another client's ECHO has been rejected with BUSY. A loop with a fixed count could finish
 * before the test's requests arrive.
 */
const WAIT_FOR_ECHO = `
  local function echoStats() return redis.call('INFO', 'commandstats'):match('cmdstat_echo:%S+') end
  local before = echoStats()
  repeat for i = 1, 1e5 do end until echoStats() ~= before
`;

describe('SCRIPT KILL from a new connection stops an infinite loop anywhere in a script', () => {
  let target: Target;
  let stop: () => Promise<void>;
  beforeAll(async () => {
    const server = await startBusyEngineServer();
    target = server.target;
    stop = server.stop;
  });
  afterAll(() => stop());

  it.each(sampleCases(INFINITE_LOOPS, 12))('kills the script %s', async (source) => {
    const client = await startScript(target, 'EVAL', source, '0');
    client.send('*1\r\n$4\r\nPING\r\n');
    await waitUntilBusy(target);
    expect(await callOnNewConnection(target, 'GET', 'key')).toBe(BUSY);
    expect(await callOnNewConnection(target, 'SCRIPT', 'KILL')).toBe('+OK\r\n');
    expect(await client.read()).toMatch(
      /^-ERR Script killed by user with SCRIPT KILL\.\.\. script: [0-9a-f]{40}, on @\S.*:1\.\r\n$/,
    );
    expect(await client.read('the pipeline behind it')).toBe('+PONG\r\n');
    expect(await callOnNewConnection(target, 'SCRIPT', 'KILL')).toMatch(/^-NOTBUSY/);
    client.close();
  });
});

const LIBRARY = `#!lua name=mylib
local turns = 0
redis.register_function('counting', function() while true do turns = turns + 1 end end)
redis.register_function('endless', function() while true do end end)
redis.register_function('writing', function()
  redis.call('SET', 'a', 1) ${WAIT_FOR_ECHO} return redis.call('INCR', 'a')
end)`;

/** The requests that new connections send, in order, while a script is running. The last request ends the script. */
interface Conversation {
  readonly title: string;
  readonly script: readonly string[];
  readonly asked: readonly string[];
}

const CONVERSATIONS: readonly Conversation[] = [
  {
    title: 'other clients get BUSY, except for a few allowed commands',
    script: ['EVAL', 'while true do end', '0'],
    asked: [
      ...[
        'PING',
        'GET k',
        'MULTI',
        'DISCARD',
        'WATCH k',
        'UNWATCH',
        'ECHO a',
        'SCRIPT EXISTS a',
        'CLIENT ID',
      ],
      ...['CONFIG GET maxmemory', 'AUTH a', 'RESET', 'FOO', 'GET', 'SUBSCRIBE a', 'EXEC', 'SCRIPT KILL'],
    ],
  },
  {
    title: 'SCRIPT KILL stops a loop that catches errors with pcall',
    script: ['EVAL', "redis.call('GET', 'a') while true do pcall(function() while true do end end) end", '0'],
    asked: ['GET k', 'SCRIPT KILL'],
  },
  {
    title: 'SHUTDOWN is rejected without NOSAVE',
    script: ['EVAL', 'while true do end', '0'],
    asked: ['SHUTDOWN', 'SHUTDOWN SAVE', 'SHUTDOWN FORCE', 'SHUTDOWN ABORT', 'SHUTDOWN x', 'SCRIPT KILL'],
  },
  {
    title: 'the error of a killed script reports the line of its loop',
    script: [
      'EVAL',
      "redis.call('get','a')\nlocal function f()\n for i=1,math.huge do\n  local x = i\n end\nend\nf()",
      '0',
    ],
    asked: ['SCRIPT KILL'],
  },
  {
    title: 'SCRIPT KILL stops an EVAL_RO script',
    script: ['EVAL_RO', 'while true do end', '0'],
    asked: ['GET k', 'SCRIPT KILL'],
  },
  {
    title: 'FUNCTION STATS reports a running function, and FUNCTION KILL stops it',
    script: ['FCALL', 'endless', '0', 'word'],
    asked: ['GET k', 'SCRIPT KILL', 'FUNCTION STATS', 'FUNCTION KILL'],
  },
  {
    title: 'FUNCTION KILL stops a function that keeps state between calls',
    script: ['FCALL', 'counting', '0'],
    asked: ['GET k', 'FUNCTION KILL'],
  },
  {
    title: 'a function that has written cannot be killed',
    script: ['FCALL', 'writing', '0'],
    asked: ['FUNCTION KILL', 'SCRIPT KILL', 'ECHO finish'],
  },
  {
    title: 'FUNCTION KILL and FUNCTION STATS are rejected while an EVAL script runs',
    script: ['EVAL', 'while true do end', '0'],
    asked: ['FUNCTION KILL', 'FUNCTION STATS', 'SCRIPT KILL'],
  },
  {
    title: 'a script that has only read can be killed',
    script: ['EVAL', "redis.call('GET', 'a') while true do redis.call('EXISTS', 'a') end", '0'],
    asked: ['SCRIPT KILL'],
  },
];

describe.skipIf(!oracleAvailable)(
  'requests sent while a script is running, compared with redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    let target: Target;
    let stop: () => Promise<void>;
    beforeAll(async () => {
      oracle = await requireOracle();
      ({ target, stop } = await startBusyEngineServer());
    });
    afterAll(async () => {
      await oracle?.stop();
      await stop();
    });

    async function converse(
      at: Target,
      script: readonly string[],
      asked: readonly string[],
    ): Promise<string[]> {
      await callOnNewConnection(at, 'FUNCTION', 'LOAD', 'REPLACE', LIBRARY);
      const client = await startScript(at, ...script);
      client.send('*1\r\n$4\r\nPING\r\n');
      await waitUntilBusy(at);
      const heard: string[] = [];
      for (const request of asked) {
        const reply = await callOnNewConnection(at, ...request.split(' '));
        heard.push(`${request}: ${reply.replace(/(duration_ms\r\n):\d+/, '$1:…')}`);
      }
      heard.push(await client.read(), await client.read());
      client.close();
      return heard;
    }

    it.each(CONVERSATIONS)('$title', async ({ script, asked }) => {
      expect(await converse(target, script, asked)).toEqual(await converse(oracle.port, script, asked));
    });

    it('SCRIPT KILL replies UNKILLABLE for a script that has written, and the script continues', async () => {
      const script = [
        'EVAL',
        `redis.call('SET', 'a', 1) ${WAIT_FOR_ECHO} return redis.call('INCR', 'a')`,
        '0',
      ];
      const asked = ['GET a', 'SCRIPT KILL', 'ECHO finish'];
      const ours = await converse(target, script, asked);
      expect(ours).toEqual(await converse(oracle.port, script, asked));
      expect(ours[1]).toMatch(/UNKILLABLE/);
    });

    it('a transaction continues after its slow script, and one started meanwhile is rejected', async () => {
      const transact = async (at: Target): Promise<string[]> => {
        const client = await startScript(at, 'MULTI');
        await client.read();
        const queued = [
          ['SET', 'x', '1'],
          ['EVAL', 'while true do end', '0'],
          ['SET', 'y', '1'],
        ];
        const heard = await client.pipeline(queued);
        client.send('*1\r\n$4\r\nEXEC\r\n*2\r\n$3\r\nGET\r\n$1\r\ny\r\n');
        await waitUntilBusy(at);
        const other = await startScript(at, 'MULTI');
        heard.push(await other.read(), ...(await other.pipeline([['GET', 'x'], ['EXEC'], ['PING']])));
        heard.push(await callOnNewConnection(at, 'SCRIPT', 'KILL'), await client.read(), await client.read());
        client.close();
        other.close();
        return heard;
      };
      expect(await transact(target)).toEqual(await transact(oracle.port));
    });
  },
);

describe.each([
  ['a script', 'while true do end'],
  ['a script that has written', "redis.call('SET', 'a', 1) while true do end"],
])('SHUTDOWN NOSAVE while %s runs', (_title, source) => {
  it('stops the script and the server', async () => {
    const { target, stop } = await startBusyEngineServer();
    const client = await startScript(target, 'EVAL', source, '0');
    await waitUntilBusy(target);
    expect(await callOnNewConnection(target, 'GET', 'a')).toBe(BUSY);
    await expect(callOnNewConnection(target, 'SHUTDOWN', 'NOSAVE')).rejects.toThrow(/closed/);
    await expect(client.read()).rejects.toThrow(/closed/);
    await expect(callOnNewConnection(target, 'PING')).rejects.toThrow(/ECONNREFUSED/);
    await stop();
  });
});

describe('before busy-reply-threshold is reached', () => {
  it('other clients wait, and get their replies in order when the script finishes', async () => {
    const { target, stop } = await startBusyEngineServer();
    const client = await startScript(
      target,
      'EVAL',
      "for i = 1, 1e8 do end return redis.call('INCR', 'n')",
      '0',
    );
    await client.read();
    await client.call('CONFIG', 'SET', 'busy-reply-threshold', '0');
    client.send(encodeCall(['EVAL', 'for i = 1, 1e8 do end return "first"', '0']));
    const second = callOnNewConnection(target, 'INCR', 'n');
    expect(await Promise.race([client.read(), second])).toBe('$5\r\nfirst\r\n');
    expect(await second).toBe(':2\r\n');
    client.close();
    await stop();
  });
});

describe('when a client disconnects during its script', () => {
  it('the script runs to completion and its reply is discarded', async () => {
    const { target, stop } = await startBusyEngineServer();
    const source = `${WAIT_FOR_ECHO} redis.call('SET', 'done', 'yes')`;
    const client = await startScript(target, 'EVAL', source, '0');
    await waitUntilBusy(target);
    expect(await callOnNewConnection(target, 'PING')).toBe(BUSY);
    client.close();
    expect(await callOnNewConnection(target, 'ECHO', 'finish')).toBe(BUSY);
    const waiter = await startScript(target, 'PING');
    let done = await waiter.read();
    while (!done.includes('yes')) done = await waiter.call('GET', 'done');
    expect(done).toBe('$3\r\nyes\r\n');
    waiter.close();
    await stop();
  });
});

it('in-process clients get BUSY errors and can send SCRIPT KILL', async () => {
  const engine = new Engine();
  const [one, two] = [new Redis(engine.ioredis()), new Redis(engine.ioredis())];
  await one.config('SET', 'busy-reply-threshold', '20');
  await two.ping();
  const script = one.eval('while true do end', 0);
  await expect(two.get('key')).rejects.toThrow(/^BUSY/);
  expect(() => engine.call('GET', 'key')).toThrow(/^BUSY/);
  expect(await two.script('KILL')).toBe('OK');
  await expect(script).rejects.toThrow(/killed by user/);
  expect(await one.get('key')).toBeNull();
  one.disconnect();
  two.disconnect();
});

describe('with a manual clock', () => {
  it('a script only reaches busy-reply-threshold when the clock is advanced', async () => {
    const world = new ManualWorld();
    const engine = new Engine({ world });
    const [runner, other] = [new EngineConnection(engine), new EngineConnection(engine)];
    expect(runner.call(['EVAL', 'while true do end', '0'])).toBe('');
    expect(other.call(['PING'])).toBe('');
    world.advance(4999);
    await turn();
    expect(other.received).toEqual([]);
    world.advance(1);
    await turn();
    expect(other.received).toEqual([BUSY]);
    expect(other.call(['SCRIPT', 'KILL'])).toBe('+OK\r\n');
    await turn();
    expect(runner.received).toEqual([expect.stringMatching(/^-ERR Script killed/)]);
  });

  it('key expiry and blocking timeouts do not interrupt a running script', async () => {
    const world = new ManualWorld();
    const engine = new Engine({ world });
    const [blocked, runner] = [new EngineConnection(engine), new EngineConnection(engine)];
    runner.call(['SET', 'short', 'x', 'PX', '100']);
    expect(blocked.call(['BLPOP', 'list', '1'])).toBe('');
    const source = "for i = 1, 5e7 do end return redis.call('EXISTS', 'short')";
    expect(runner.call(['EVAL', source, '0'])).toBe('');
    world.advance(2000);
    expect(blocked.received).toEqual([]);
    while (runner.received.length === 0) await turn();
    expect(runner.received).toEqual([':1\r\n']);
    expect(blocked.received).toEqual(['*-1\r\n']);
    expect(runner.call(['EXISTS', 'short'])).toBe(':0\r\n');
  });
});

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}
