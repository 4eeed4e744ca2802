/** Compares our line hook's events with those of lua5.1's debug.sethook. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LuaError, RunAbort } from '../../../src/vm/index.ts';
import { setHook } from '../../../src/vm/trace/hook.ts';
import { quickOrFull, sampleCases } from '../../support/effort.ts';
import { hasLua51 } from '../../support/installed.ts';
import { SEED } from '../../support/seed.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { luaProgram } from '../fuzz/lua/program.ts';
import { makeVm } from '../library.ts';
import { chunkName, type Program, readPrograms } from '../program.ts';

/** The maximum number of events to compare per program. */
const MAX_EVENTS = 5_000;

/** Side-effect-free stubs of the Redis API for generated programs, and the same random numbers in both VMs. */
const PRELUDE = `
IS_CUT = true -- some never end
local function nothing() return false end
redis = { call = nothing, pcall = nothing, setresp = nothing, sha1hex = tostring }
function redis.status_reply(text) return { ok = text } end
function redis.error_reply(text) return { err = text } end
KEYS, ARGV = { 'str', 'num' }, { 'arg', '12', '' }
math.random = function(a, b) return b or a or 0.5 end
math.randomseed, load = nothing, nothing
local pcall = pcall
function xpcall(body) return pcall(body) end
`;

/** In lua5.1, each coroutine needs a hook of its own. */
const COROUTINES = `
local create, resume, error = coroutine.create, coroutine.resume, error
function coroutine.create(body)
  local thread = create(body)
  watch(thread)
  return thread
end
local function finish(ok, ...)
  if ok then return ... end
  error((...), 0)
end
function coroutine.wrap(body)
  local thread = coroutine.create(body)
  return function(...) return finish(resume(thread, ...)) end
end
`;

/** Prints a program's line events: the function's first line, and the current line. */
const REAL_LUA_TRACER = `
local path, name, most = arg[1], arg[2], tonumber(arg[3])
local file = io.open(path, 'rb')
local source = file:read('*a')
file:close()
local events, getinfo, sethook, concat = {}, debug.getinfo, debug.sethook, table.concat
local pcall, write, exit, isCut = pcall, io.write, os.exit, IS_CUT
local tostring, select = tostring, select
local function hook(_, line)
  local info = getinfo(2, 'S')
  if info.source ~= name or #events == most then return end
  events[#events + 1] = info.linedefined .. ':' .. line
  if isCut and #events == most then
    write(concat(events, ' '))
    exit(0)
  end
end
local function watch(thread) sethook(thread, hook, 'l') end
${COROUTINES}
function print(...) for i = 1, select('#', ...) do tostring((select(i, ...))) end end
local chunk = loadstring(source, name)
sethook(hook, 'l')
pcall(chunk)
sethook()
write(concat(events, ' '))
`;

function linesOfRealLua({ path, ...program }: Program, prelude = ''): string {
  const args = ['-', path, chunkName({ path, ...program }), String(MAX_EVENTS)];
  const ran = spawnSync('lua5.1', args, {
    input: prelude + REAL_LUA_TRACER,
    encoding: 'latin1',
    maxBuffer: 2 ** 26,
  });
  return ran.stdout;
}

function linesOf(
  program: Program,
  form: 'plain' | 'slices',
  prelude = '',
): { events: string; printed: string } {
  const { vm, output } = makeVm();
  const name = chunkName(program);
  const events: string[] = [];
  setHook(vm, {
    watches: (chunk) => chunk.name === name,
    line: ({ proto }, line) => {
      if (events.length < MAX_EVENTS) events.push(`${proto.lineDefined}:${line}`);
      else if (prelude !== '') throw new RunAbort('enough');
    },
  });
  try {
    vm.call(vm.compile(prelude, '=prelude'));
    const body = vm.compile(program.source, name);
    if (form === 'plain') vm.call(body);
    else {
      vm.onFuelExhausted = () => 0;
      const run = vm.beginSlicedRun(body);
      while (run.runSlice() === undefined) vm.fuel = 50;
    }
  } catch (error) {
    if (error instanceof LuaError) output.push(`error: ${error.message}\n`);
    else if (!(error instanceof RunAbort)) throw error;
  }
  return { events: events.join(' '), printed: output.join('') };
}

/** Returns a few events, starting at the first difference. */
function firstDifference(ours: string, theirs: string): object | undefined {
  if (ours === theirs) return undefined;
  const [a, b] = [ours.split(' '), theirs.split(' ')];
  const at = a.findIndex((event, i) => event !== b[i]);
  const from = at < 0 ? a.length : at;
  const part = (events: readonly string[]): string => events.slice(Math.max(0, from - 3), from + 6).join(' ');
  return { from, ours: part(a), theirs: part(b), counts: [a.length, b.length] };
}

/**
 * Excluded because the call depth limit depends on the host's stack, and our `load` calls its reader before compiling.
 */
const EXCLUDED =
  /^limit\/|chains-of-tests|overflow|depth|handler-fails|tail-call-forms|^load\/(loadstring|reader)/;
const programs = readPrograms('lua5.1').filter(({ name }) => !EXCLUDED.test(name));

describe.skipIf(!hasLua51)('a line hook', () => {
  it.each(sampleCases(programs, 60))(
    'reports the same lines as in lua5.1 without changing the output: $name',
    (program) => {
      const plain = linesOf(program, 'plain');
      expect(plain.printed).toBe(program.expected);
      expect(linesOf(program, 'slices')).toEqual(plain);
      expect(firstDifference(plain.events, linesOfRealLua(program))).toBeUndefined();
    },
  );

  it(`reports the same lines as in lua5.1 for generated programs (SEED=${SEED})`, async () => {
    const directory = createTemporaryDirectory();
    const path = join(directory, 'generated.lua');
    const program = { name: 'generated.lua', path, expected: '', worlds: [] };
    // Define the same functions as in lua5.1, because a tail call of a builtin is followed by a different line event.
    const prelude = `${PRELUDE} local function watch() end ${COROUTINES}`;
    await fc.assert(
      fc.property(luaProgram, (generated) => {
        // Stay below the limit of 200 nested C calls, whose exact value depends on the host's stack.
        const source = generated.source.replace('left = {}, 300', 'left = {}, 100');
        writeFileSync(path, source, 'latin1');
        const stock = linesOfRealLua({ ...program, source }, PRELUDE);
        const { events } = linesOf({ ...program, source }, 'plain', prelude);
        expect(firstDifference(events, stock)).toBeUndefined();
        expect(linesOf({ ...program, source }, 'slices', prelude).events).toBe(events);
      }),
      { seed: Number(SEED), numRuns: quickOrFull(8, 30) },
    );
  });
});
