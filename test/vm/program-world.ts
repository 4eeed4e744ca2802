/**
 * The runtimes in which Lua programs run. Each returns a program's output, followed by any uncaught error. All programs
 * share one lua5.1 and one redis-server, so global state is restored between programs.
 */
import { spawnSync } from 'node:child_process';
import { Engine } from '../../src/index.ts';
import { LuaError } from '../../src/vm/index.ts';
import { type Oracle, RawConnection } from '../support/redis/oracle.ts';
import { makeVm } from './library.ts';
import { chunkName, type Program } from './program.ts';

/** Returns a program's output on a fresh bare VM. */
export function printedByVm(program: Program): string {
  const { vm, output } = makeVm();
  try {
    vm.call(vm.compile(program.source, chunkName(program)));
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    output.push(`error: ${error.message}\n`);
  }
  return output.join('');
}

/** Defines a `print` that collects its output, and runs a chunk with it. */
const RUN = `
local out = {}
local function print(...)
  local texts = {}
  for i = 1, select('#', ...) do texts[i] = tostring((select(i, ...))) end
  out[#out + 1] = table.concat(texts, '\\t') .. '\\n'
end
local function run(source, name)
  local ok = false
  local chunk, message = loadstring(source, name)
  if chunk then ok, message = pcall(chunk, print) end
  if not ok then out[#out + 1] = 'error: ' .. tostring(message) .. '\\n' end
  return table.concat(out)
end
`;

/** Runs each file named in the arguments, and prints each output with a length prefix. */
const REAL_LUA_RUNNER = `${RUN}
local saved = {}
for _, library in ipairs{_G, string, table, math, coroutine} do
  saved[library] = {}
  for name, member in pairs(library) do saved[library][name] = member end
end
local function restore()
  for library, members in pairs(saved) do
    for name in pairs(library) do library[name] = members[name] end
    for name, member in pairs(members) do library[name] = member end
  end
  setmetatable(_G, nil)
  out = {}
end
for i = 1, #arg, 2 do
  restore()
  local file = io.open(arg[i], 'rb')
  local source = file:read('*a')
  file:close()
  _G.print = print
  local text = run(source, arg[i + 1])
  io.write(#text, '\\n', text)
end
`;

/** Returns each program's output on one lua5.1 process, or undefined if lua5.1 isn't installed. */
export function printedByRealLua(programs: readonly Program[]): readonly string[] | undefined {
  const args = programs.flatMap((program) => [program.path, chunkName(program)]);
  const ran = spawnSync('lua5.1', ['-', ...args], {
    input: REAL_LUA_RUNNER,
    encoding: 'latin1',
    maxBuffer: 2 ** 26,
  });
  if (ran.error !== undefined) return undefined;
  const texts: string[] = [];
  for (let at = 0; at < ran.stdout.length;) {
    const line = ran.stdout.indexOf('\n', at);
    const end = line + 1 + Number(ran.stdout.slice(at, line));
    texts.push(ran.stdout.slice(line + 1, end));
    at = end;
  }
  if (texts.length < programs.length)
    throw new Error(`${programs[texts.length]?.name} made lua5.1 exit: ${ran.stderr}`);
  return texts;
}

/** Scripts can't write globals, so `print` is a local that is declared on the program's first line. */
const SCRIPT = `${RUN}
return run('local print = ... ' .. ARGV[1], ARGV[2])
`;

/** Returns a function that runs a program as a script on our engine and returns its output. */
export function scriptPrinter(): (program: Program) => string {
  // By default, cjson also includes a function from Redis 8.4.
  const engine = new Engine({ clock: 'manual', compat: 'redis-7.0' });
  return (program) => {
    engine.call('FLUSHALL');
    engine.call('SCRIPT', 'FLUSH');
    const source = Buffer.from(program.source, 'latin1');
    const reply = engine.callBuffer('EVAL', SCRIPT, 0, source, chunkName(program));
    if (!Buffer.isBuffer(reply)) throw new Error(`${program.name} returned no string`);
    return reply.toString('latin1');
  };
}

/** Returns each program's output as a script on redis-server. */
export async function printedByServer(
  oracle: Oracle,
  programs: readonly Program[],
): Promise<readonly string[]> {
  const connection = await RawConnection.connect(oracle.port, 30_000);
  const texts: string[] = [];
  for (const program of programs) {
    await connection.call('FLUSHALL');
    await connection.call('SCRIPT', 'FLUSH', 'SYNC');
    const reply = await connection.call('EVAL', SCRIPT, '0', program.source, chunkName(program));
    if (reply[0] !== '$') throw new Error(`${program.name}: ${reply}`);
    texts.push(reply.slice(reply.indexOf('\r\n') + 2, -2));
  }
  connection.close();
  return texts;
}
