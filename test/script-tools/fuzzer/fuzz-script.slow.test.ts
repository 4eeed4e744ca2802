import { writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Engine } from '../../../src/index.ts';
import {
  defineLibrary,
  defineScript,
  type FuzzFinding,
  type FuzzScriptOptions,
  fuzzScript,
} from '../../../src/scripts.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { PUBLIC_BUGS } from './public-bugs.ts';

type Options = Partial<FuzzScriptOptions<readonly string[], unknown>>;

/** Fuzzes a script, and returns its errors and warnings. `call` holds the keys, a comma, and the arguments. */
function fuzz(
  source: string,
  setup: readonly string[],
  call: string,
  options: Options = {},
): Promise<readonly FuzzFinding[]> {
  const argv = call.split(' ');
  const script = defineScript<readonly string[]>({ name: 'a.lua', source, keys: argv.indexOf(',') });
  const fill = (redis: Engine) => setup.map((line) => redis.call(...(line.split(' ') as [string])));
  return fuzzScript(script, {
    setup: fill,
    args: argv.filter((arg) => arg !== ','),
    runs: 0,
    ...options,
  }).catch((error: Error & { findings?: readonly FuzzFinding[] }) => error.findings ?? Promise.reject(error));
}

const errorsIn = (findings: readonly FuzzFinding[]) =>
  findings.filter(({ severity }) => severity === 'error');

describe.each(PUBLIC_BUGS)(
  'the publicly reported script bug $report',
  ({ script, fix, setup, call, found }) => {
    it(
      found === undefined ? 'is a logic bug that no fuzzer rule detects' : 'is detected by the fuzzer',
      async () => {
        const findings = await fuzz(script, setup, call);
        if (found === undefined) expect(errorsIn(findings)).toEqual([]);
        else
          expect(findings).toContainEqual(
            expect.objectContaining({ rule: found[0], change: expect.stringMatching(found[1]) }),
          );
      },
    );

    it('reports no error for the fixed script', async () => {
      expect(script).toContain(fix[0]);
      expect(
        errorsIn(
          await fuzz(
            script.replace(fix[0], () => fix[1]),
            setup,
            call,
          ),
        ),
      ).toEqual([]);
    });
  },
);

it('reports the failing line, the change to the data that caused it, and the writes that the script left behind', async () => {
  const source = "redis.call('INCR', KEYS[1])\nreturn redis.call('GET', KEYS[2]) + 1";
  expect(await fuzz(source, ['SET price 5'], 'sold price ,')).toEqual([
    {
      file: 'a.lua',
      line: 2,
      rule: 'runtime-error',
      severity: 'error',
      message: 'attempt to perform arithmetic on a boolean value',
      change: '"price" is missing',
      after: 'GET "price" returned nil',
      leftBehind: ['"sold" is 1, without a TTL'],
    },
  ]);
});

it.each<[rule: string, change: RegExp, source: string, ...setup: string[]]>([
  [
    'runtime-error',
    /last millisecond/,
    "local ms = redis.call('PTTL', 'k') if ms >= 0 then redis.call('SET', 'k', 2, 'PX', ms) end",
    'SET k 1 PX 900',
  ],
  [
    'runtime-error',
    /"b" is missing from "k"/,
    "if redis.call('EXISTS', 'k') == 1 then return redis.call('HGET', 'k', 'b') + 1 end",
    'HSET k a 1 b 2',
  ],
  ['runtime-error', /is repeated$/, "return redis.call('XGROUP', 'CREATE', 'k', 'g', '$', 'MKSTREAM')"],
  [
    'runtime-error',
    /8,000 members/,
    "redis.call('SADD', 'k', 'a') return {unpack(redis.call('SMEMBERS', 'k'))}",
  ],
  ['lost-in-reply', /"k" is missing/, "return {tonumber(redis.call('GET', 'k')), 1}", 'SET k 1'],
  ['bad-number', /"k" is missing/, "return tostring(1 / redis.call('LLEN', 'k'))", 'RPUSH k a'],
  ['bad-number', /"k" is missing/, "return 0 / redis.call('LLEN', 'k')", 'RPUSH k a'],
  [
    'bad-number',
    /unchanged/,
    "redis.call('SET', 'copy', tonumber(redis.call('GET', 'k')) or 0)",
    'SET k 9007199254740993',
  ],
  ['endless-loop', /"k" is missing/, "repeat until redis.call('LPOP', 'k') == 'end'", 'RPUSH k a end'],
])(
  "reports the rule %s when the fuzzer's change to the data matches %s, in the script: %s",
  async (rule, change, source, ...setup) => {
    expect(errorsIn(await fuzz(source, setup, ','))).toMatchObject([
      { rule, change: expect.stringMatching(change) },
    ]);
  },
);

it.each([
  ["redis.call('GET', 'k')", 'HSET "h" "f" false: argument 3 is false'],
  ["tonumber(redis.call('GET', 'k'))", 'HSET "h" "f" nil: argument 3 is nil'],
  ["redis.call('GET', 'k') or {}", 'HSET "h" "f" (a table): argument 3 is (a table)'],
])('names the command and the argument if a script passes %s for a missing key', async (value, message) => {
  expect(await fuzz(`redis.call('HSET', 'h', 'f', ${value})`, ['SET k 1'], ',')).toMatchObject([
    { message: expect.stringContaining(message) },
  ]);
});

it('removes several keys of one kind, and reports the fewest that cause the bug', async () => {
  const source = `local a, b = unpack(redis.call('MGET', KEYS[1], KEYS[2], KEYS[3]))
    return (a or b) + 1`;
  expect(await fuzz(source, ['MSET a 1 b 2 c 3'], 'a b c ,')).toMatchObject([
    { line: 2, severity: 'error', change: 'the keys "a" "b" are all missing' },
  ]);
});

it('moves the clock by a few milliseconds, which refills a fast token bucket with a fraction', async () => {
  const bucket = (stored: string): string => `local now = tonumber(ARGV[1])
    local elapsed = math.max(0, now - (redis.call('GET', 'at') or now))
    local tokens = math.min(10, (redis.call('GET', 'tokens') or 10) + elapsed * 100 / 1000)
    redis.call('MSET', 'tokens', ${stored}, 'at', now)
    return redis.call('DECR', 'tokens')`;
  const nowMs = Date.now();
  const run = (source: string) => fuzz(source, [`MSET tokens 5 at ${nowMs}`], `, ${nowMs}`);
  expect(await run(bucket('tokens'))).toMatchObject([
    { line: 5, change: 'the clock has moved 1 ms forward' },
  ]);
  expect(await run(bucket('math.floor(tokens)'))).toEqual([]);
});

it('when the fuzzer moves the clock forward, it also advances arguments that are timestamps', async () => {
  const source =
    "local left = (redis.call('GET', 'k') or ARGV[1] + 1) - ARGV[1] redis.call('SET', 'lease', 1, 'PX', left)";
  const nowMs = Date.now();
  expect(await fuzz(source, [`SET k ${nowMs + 60_000}`], `, ${nowMs}`)).toMatchObject([
    { change: 'the clock has moved 1 min forward' },
  ]);
});

it.each<[title: string, source: string, ...setup: string[]]>([
  ['a returned error', "return redis.call('GET', 'k') or redis.error_reply('ERR gone')", 'SET k 1'],
  ['a raised error', "if not redis.call('GET', 'k') then error('gone') end", 'SET k 1'],
  ['a failed assertion', "return assert(redis.call('GET', 'k')) + 1", 'SET k 1'],
  ['a caught error', "return pcall(function() return redis.call('GET', 'k') + 1 end)", 'SET k 1'],
  ['an ignored line', "return redis.call('GET', 'k') + 1 -- tidelock: ignore runtime-error", 'SET k 1'],
  ['a score in exponent form', "redis.call('ZADD', 'k', 2 ^ 70, 'a') return redis.call('ZSCORE', 'k', 'a')"],
  [
    'a field that the script always writes with the others',
    `local n, at = unpack(redis.call('HMGET', 'k', 'n', 'at'))
     if not n then n, at = 0, 0 end
     redis.call('HSET', 'k', 'n', n + 1, 'at', at + 1)`,
    'HSET k n 1 at 1',
  ],
  [
    'a field that a script maintains',
    `if redis.call('HGET', 'k', 'state') ~= 'done' then return 0 end
     redis.call('HSET', 'k', 'result', redis.call('HGET', 'k', 'result') .. '!')`,
    'HSET k state done result ok',
  ],
  [
    'failures caused by synthetic members of an enlarged collection',
    "for _, id in ipairs(redis.call('SMEMBERS', 'k')) do local _ = ({a1 = 1})[id] + 1 end",
    'SADD k a1',
  ],
])("the fuzzer doesn't report %s", async (_, source, ...setup) => {
  expect(await fuzz(source, setup, ',')).toEqual([]);
});

it('still finds a missing-key bug in a database with more than 200 keys', async () => {
  const source = "return redis.call('GET', 'k0') or redis.call('INCR', 'k1')";
  const pairs = Array.from({ length: 201 }, (_, i) => `k${i} text`).join(' ');
  expect(await fuzz(source, [`MSET ${pairs}`], ',')).toMatchObject([{ change: '"k0" is missing' }]);
});

it.each([
  [{ rules: { 'runtime-error': 'off' } }, 0],
  [{ folders: { 'a.lua': { rules: { 'runtime-error': 'off' } } } }, 0],
  [{ folders: { other: { rules: { 'runtime-error': 'off' } } } }, 1],
])(
  'the fuzzer turns rules off, globally or for one path, according to this tidelock.lint.json: %j',
  async (settings, count) => {
    const [before, root] = [process.cwd(), createTemporaryDirectory()];
    onTestFinished(() => {
      process.chdir(before);
    });
    process.chdir(root);
    writeFileSync('tidelock.lint.json', JSON.stringify(settings));
    expect(await fuzz("return redis.call('GET', 'k') + 1", ['SET k 1'], ',')).toHaveLength(count);
  },
);

describe('fuzzScript', () => {
  const buy = defineScript<[stock: string, count: number], number>({
    name: 'buy.lua',
    keys: 1,
    source: `local count = tonumber(ARGV[1])
      if count > (tonumber(redis.call('GET', KEYS[1])) or 0) + 3 then return 0 end
      return redis.call('DECRBY', KEYS[1], count)`,
  });
  const call = {
    setup: (redis: Engine) => redis.call('SET', 'stock', 10),
    args: ['stock', 5] as [string, number],
  };

  it('returns warnings by default, and throws them with strict: true', async () => {
    expect(await fuzzScript(buy, call)).toMatchObject([
      { severity: 'warning', change: 'ARGV[1] (count) is 5.5 instead of 5' },
    ]);
    await expect(fuzzScript(buy, { ...call, strict: true })).rejects.toThrow('buy.lua:3  warning');
  });

  it('shrinks a random argument that breaks the invariant', async () => {
    const invariant = ({ reply, argv }: { reply: number; argv: readonly string[] }) =>
      reply < 50 || Number(argv[0]) > 0;
    await expect(fuzzScript(buy, { ...call, invariant })).rejects.toThrow(
      'When ARGV[1] (count) is -40 instead of 5',
    );
  });

  it('fuzzes a function of a library', async () => {
    const library = defineLibrary({
      name: 'shop.lua',
      source:
        "#!lua name=shop\nredis.register_function('next', function(keys)\nreturn redis.call('GET', keys[1]) + 1 end)",
    });
    const next = library.defineFunction<[string]>({ name: 'next', keys: 1 });
    await expect(fuzzScript(next, { ...call, args: ['stock'] })).rejects.toThrow('shop.lua:3  error');
  });

  it('rejects an async invariant, and a sample call that already fails before it is fuzzed', async () => {
    await expect(fuzzScript(buy, { ...call, invariant: async () => true })).rejects.toThrow(
      'must be synchronous',
    );
    await expect(fuzzScript(buy, { ...call, args: ['stock', 0.5] })).rejects.toThrow('not an integer');
  });
});
