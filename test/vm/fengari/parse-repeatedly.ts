/** Parses Lua programs in a seeded random order, and prints each source whose bytecode changes as V8 optimises the parser. */
import type { Proto } from '../../../src/vm/code/proto.ts';
import { parse } from '../../../src/vm/fengari/parser.ts';
import { LuaError } from '../../../src/vm/index.ts';
import { readPrograms } from '../program.ts';

const VARARGS = 'local function g(a, ...) local x, y = ... local p, q, r = ... return a, x, y, p, q, r end';
const sources = readPrograms('vm').flatMap(({ name, source }) =>
  /^(limit|regression)\//.test(name) ? [] : source,
);

// The seeds in optimised-parser.soak.test.ts only trigger the miscompilation with this generator.
let state = Number(process.argv[2]) * 7919 + 1;
function random(): number {
  state = (state * 48_271) % 2_147_483_647;
  return state / 2_147_483_647;
}

const formatCode = (proto: Proto): string =>
  `${proto.code.join()} (${proto.children.map(formatCode).join()})`;

function compile(source: string): string {
  try {
    return formatCode(parse(source, 'test'));
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    return error.message;
  }
}

const firstResults = new Map<string, string>();
for (let i = 0; i < 3000; i++) {
  const source = random() < 0.1 ? VARARGS : sources[Math.floor(random() * sources.length)]!;
  const result = compile(source);
  if ((firstResults.get(source) ?? result) !== result) console.log(source);
  firstResults.set(source, result);
}
