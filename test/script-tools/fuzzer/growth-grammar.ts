/**
 * Generates scripts that walk through jobs, with real data for them. A script counts its own work, so this oracle shares
 * nothing with the profiler: neither its cost models nor its way of enlarging data.
 */
import * as fc from 'fast-check';
import { Engine } from '../../../src/embedded/engine/engine.ts';

const NOW_MS = 1_700_000_000_000;

/** Lua that encodes a `job`, and Lua that decodes a `text`. */
const FORMATS = {
  json: ['return cjson.encode(job)', 'return cjson.decode(text)'],
  packed: ['return cmsgpack.pack(job)', 'return cmsgpack.unpack(text)'],
  joined: [
    "return job.id .. ':' .. job.state .. ':' .. job.due",
    "local id, state, due = text:match('^(.-):(.-):(.*)$') return { id = id, state = state, due = due }",
  ],
  ownHash: [
    "redis.call('HSET', 'job:' .. job.id, 'state', job.state, 'due', job.due) return job.id",
    "local f = redis.call('HMGET', 'job:' .. text, 'state', 'due') return { id = text, state = f[1], due = f[2] }",
  ],
} as const;

/** Lua that stores the array `texts`, and Lua that returns the texts at the positions `from` to `to`, starting at 0. */
const CONTAINERS = {
  list: [
    "for _, t in ipairs(texts) do redis.call('RPUSH', 'k', t) end",
    "return redis.call('LRANGE', 'k', from, to)",
  ],
  reversedList: [
    "for _, t in ipairs(texts) do redis.call('LPUSH', 'k', t) end",
    "local r = {} for i = from, to do r[#r + 1] = redis.call('LINDEX', 'k', -1 - i) or nil end return r",
  ],
  sortedSet: [
    "for i, t in ipairs(texts) do redis.call('ZADD', 'k', i, t) end",
    "return redis.call('ZRANGE', 'k', from, to)",
  ],
  reversedSortedSet: [
    "for i, t in ipairs(texts) do redis.call('ZADD', 'k', 1e6 - i, t) end",
    "return redis.call('ZREVRANGE', 'k', from, to)",
  ],
  stream: [
    "for i, t in ipairs(texts) do redis.call('XADD', 'k', 1000 + i, 'job', t) end",
    `local r = {} for i, e in ipairs(redis.call('XRANGE', 'k', cursor or '-', '+', 'COUNT', to - from + 1)) do
      r[i] = e[2][2] cursor = '(' .. e[1] end return r`,
  ],
  set: [
    "for _, t in ipairs(texts) do redis.call('SADD', 'k', t) end",
    "local all = redis.call('SMEMBERS', 'k') work = work + #all return { unpack(all, from + 1, math.min(#all, to + 1)) }",
  ],
  packedString: [
    "redis.call('SET', 'k', cmsgpack.pack(texts))",
    "local all = cmsgpack.unpack(redis.call('GET', 'k')) work = work + #all return { unpack(all, from + 1, math.min(#all, to + 1)) }",
  ],
} as const;

const TESTS = {
  id: 'job.id == ARGV[1]',
  state: "job.state == 'done'",
  due: '(tonumber(job.due) or 0) <= tonumber(ARGV[2])',
} as const;

/** The statement that follows each job. */
const STOPS = {
  atMatch: 'if matches then return work end',
  atMismatch: 'if not matches then return work end',
  afterTwoMatches: 'if matches then found = found + 1 end if found == 2 then return work end',
  never: 'if matches then found = found + 1 end',
} as const;

const LOOPS = {
  firstOnly: 'for _, text in ipairs(page(0, 0)) do\nVISIT\nend',
  onePage: 'for _, text in ipairs(page(0, 19)) do\nVISIT\nend',
  fivePages: 'for from = 0, 40, 10 do\nfor _, text in ipairs(page(from, from + 9)) do\nVISIT\nend\nend',
  allPages:
    'local from = 0\nrepeat\nlocal texts = page(from, from + 9)\nfor _, text in ipairs(texts) do\nVISIT\nend\nfrom = from + 10\nuntil #texts == 0',
  oneByOne:
    'local i = 0\nwhile true do\nlocal text = page(i, i)[1]\nif not text then break end\nVISIT\ni = i + 1\nend',
  recursive:
    'local function step(i)\nlocal text = page(i, i)[1]\nif not text then return work end\nVISIT\nreturn step(i + 1)\nend\nstep(0)',
} as const;

/** Lua that says whether job `i` of `n` is done and due. The call looks for the ID of the first or last job. */
const POPULATIONS = {
  all: 'true',
  none: 'false',
  first: 'i == 1',
  last: 'i == n',
  allButLast: 'i < n',
} as const;

const keyOf = <Table extends object>(table: Table) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]));

export const programs = fc.record({
  format: keyOf(FORMATS),
  container: keyOf(CONTAINERS),
  test: keyOf(TESTS),
  stop: keyOf(STOPS),
  loop: keyOf(LOOPS),
  population: keyOf(POPULATIONS),
  wanted: fc.constantFrom('first', 'last'),
  testSize: fc.integer({ min: 1, max: 4 }),
});

export type Program = typeof programs extends fc.Arbitrary<infer Each> ? Each : never;

export function sourceOf({ format, container, test, stop, loop }: Program): string {
  const visit = `work = work + 1\nlocal job = decode(text)\nlocal matches = ${TESTS[test]}\n${STOPS[stop]}`;
  return `local work, found, cursor = 0, 0
local function decode(text) ${FORMATS[format][1]} end
local function page(from, to) ${CONTAINERS[container][1]} end
${LOOPS[loop].replace('VISIT', visit)}
return work`;
}

export function fill(engine: Engine, { format, container, population }: Program, size: number): void {
  engine.eval(`local function encode(job) ${FORMATS[format][0]} end
    local texts, n = {}, ${size}
    for i = 1, n do
      local is = ${POPULATIONS[population]}
      texts[i] = encode({ id = 'j' .. i, state = is and 'done' or 'new', due = ${NOW_MS} + (is and -5000 or 5000) })
    end
    ${CONTAINERS[container][0]}`);
}

export function call(engine: Engine, program: Program, size: number): number {
  return Number(
    engine.eval(sourceOf(program), [], [`j${program.wanted === 'first' ? 1 : size}`, String(NOW_MS)]),
  );
}

/** Whether the script does more work on 300 jobs than on 100, in any population. */
export function growsOnRealData(program: Program): boolean {
  const countWork = (real: Program, size: number): number => {
    const engine = new Engine();
    fill(engine, real, size);
    const work = call(engine, real, size);
    void engine.close();
    return work;
  };
  return (Object.keys(POPULATIONS) as Program['population'][]).some((population) => {
    const real = { ...program, population, wanted: 'last' } as const;
    return countWork(real, 300) > 2 * countWork(real, 100);
  });
}
