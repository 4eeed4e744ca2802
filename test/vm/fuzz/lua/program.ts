/**
 * Generates Lua programs from the grammar's templates. fast-check supplies the choices, so it shrinks the choices
 * rather than the source. Every program terminates, because loops and functions call `tick`, and strings and tables
 * stay small.
 */
import * as fc from 'fast-check';
import { Choices } from './choices.ts';
import { COMMANDS } from './grammar/command.ts';
import { LIBRARIES } from './grammar/library.ts';
import { STATEMENTS } from './grammar/statement.ts';
import { VALUES } from './grammar/value.ts';
import { type Grammar, Writer } from './template.ts';

/** A program to run, or a corrupted one that is only compiled. */
export interface LuaProgram {
  readonly source: string;
  readonly isCorrupted: boolean;
  readonly resp: 2 | 3;
}

const GRAMMAR: Grammar = { ...VALUES, ...LIBRARIES, ...COMMANDS, ...STATEMENTS };

const MAX_STATEMENTS = 12;
const MAX_CHOICES = 160;
/** The largest number for a choice. It exceeds the length of every list of templates. */
const MAX_NUMBER = 999;

/**
 * One line that precedes every program. It seeds the random numbers. `cut` keeps stored values small, `tick` aborts
 * long runs, and `emit` prints values with their types and tables in `pairs` order, but never an address.
 */
const PREAMBLE = [
  'math.randomseed(7)',
  'local out, left = {}, 300',
  'local function tick() left = left - 1 if left < 0 then error("no ticks left") end end',
  'local function cut(v) local k = type(v) if k == "table" then return #v elseif k == "string" and #v > 48 then return v:sub(1, 48) end return v end',
  'local function show(v, depth) local k = type(v) if k == "table" then if depth == 0 then return "{...}" end local parts = {} for key, value in next, v do parts[#parts + 1] = show(key, depth - 1) .. "=" .. show(value, depth - 1) end return "{" .. table.concat(parts, ",") .. "}" elseif k == "number" then return string.format("%.17g", v) elseif k == "string" then return "s:" .. v elseif k == "boolean" or k == "nil" then return tostring(v) end return k end',
  'local function emit(...) if #out > 60 then return end for i = 1, select("#", ...) do out[#out + 1] = show((select(i, ...)), 3) end end',
  'local function try(default, body, ...) local ok, v = pcall(body, ...) if ok and v ~= nil then return v end emit(v) return default end',
].join(' ');

/** The percentage of expressions that have the wrong type. Each program picks one of these. */
const WRONG_TYPE_PERCENTS = [0, 0, 1, 3, 8];

const choices = fc.array(fc.noBias(fc.nat(MAX_NUMBER)), { maxLength: MAX_CHOICES, size: 'max' });

interface Plan {
  readonly wrongTypePercent: number;
  readonly statements: readonly (readonly number[])[];
  readonly reply: readonly number[];
  readonly corruption: readonly [at: number, kind: number] | undefined;
  readonly resp: 2 | 3;
}

const plan: fc.Arbitrary<Plan> = fc.record({
  wrongTypePercent: fc.constantFrom(...WRONG_TYPE_PERCENTS),
  statements: fc.array(choices, { minLength: 1, maxLength: MAX_STATEMENTS, size: 'max' }),
  reply: choices,
  corruption: fc.oneof(
    { weight: 24, arbitrary: fc.constant(undefined) },
    { weight: 1, arbitrary: fc.tuple(fc.nat(), fc.nat(MAX_NUMBER)) },
  ),
  resp: fc.constantFrom(2 as const, 3 as const),
});

export const luaProgram: fc.Arbitrary<LuaProgram> = plan.map(generateProgram);

function generateProgram({ wrongTypePercent, statements, reply, corruption, resp }: Plan): LuaProgram {
  const draw = new Choices();
  const writer = new Writer(GRAMMAR, draw, wrongTypePercent);
  const lines = [PREAMBLE];
  for (const numbers of statements) {
    draw.refill(numbers);
    lines.push(writer.write('outermost'));
  }
  draw.refill(reply);
  lines.push(writer.write('reply'));
  const source = lines.join('\n');
  if (corruption === undefined) return { source, isCorrupted: false, resp };
  return { source: corrupt(source, corruption), isCorrupted: true, resp };
}

const TOKEN = /[A-Za-z_]\w*|\d[\w.]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\.{1,3}|[=~<>]=|\s+|[^\s\w]/g;

/** Removes, doubles or replaces one token, or inserts a byte. */
function corrupt(source: string, [at, kind]: readonly [number, number]): string {
  const body = source.slice(PREAMBLE.length);
  const tokens = body.match(TOKEN) ?? [];
  const index = at % Math.max(1, tokens.length);
  const token = tokens[index] ?? '';
  const wounds = ['', token + token, STRAY[kind % STRAY.length] ?? '', token.slice(1), token.slice(0, -1)];
  tokens[index] = wounds[kind % wounds.length] ?? '';
  return PREAMBLE + tokens.join('');
}

const STRAY = [
  'end',
  'then',
  ')',
  '(',
  '=',
  '..',
  '...',
  'local',
  '}',
  ',',
  ';',
  '"',
  '[[',
  '\\',
  '\0',
  '\xff',
  '@',
  '3x',
  '~',
  'nil',
  'function',
  '--[[',
];
