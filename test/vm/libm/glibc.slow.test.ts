/** Compares our libm functions with the real ones, called through lua5.1. */
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { mathLibrary } from '../../../src/vm/stdlib/math.ts';
import { Random } from '../../../src/vm/stdlib/random.ts';
import { SEED } from '../../support/seed.ts';

const library = mathLibrary(new Random());

function ours(name: string, args: readonly number[]): number {
  return (library[name] as (...args: readonly number[]) => number)(...args);
}

/** Whether lua5.1 uses the libm that redis-server usually has, with which the bounds below were measured. */
function hasOracle(): boolean {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const isMeasured = header.glibcVersionRuntime !== undefined && process.arch === 'x64';
  return isMeasured && spawnSync('lua5.1', ['-v']).status === 0;
}

/** Reads `name x y` from each line. NaN is printed without a sign, because that depends on the processor. */
const ANSWER = `
local minusZero = -1 / (1 / 0)
local function read(text)
  if text == '-0' then return minusZero end
  return tonumber(text)
end
for line in io.lines() do
  local name, x, y = line:match('(%S+) (%S+) ?(%S*)')
  local answer = math[name](read(x), read(y))
  print(answer ~= answer and 'NaN' or string.format('%.17g', answer))
end`;

function range(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

const UNARY = ['exp', 'log', 'log10', 'sin', 'cos', 'tan', 'asin', 'acos', 'atan', 'sinh', 'cosh', 'tanh'];
const BINARY = ['pow', 'atan2', 'fmod'];
/** Each value is tested with both signs. */
const SPECIAL = [
  ...[0, Infinity, Number.NaN, 1, 0.5, 2, 3, 1 / 3, 8, 1e300, 1e-300, 2 ** 53, 2 ** 53 + 2],
  ...[Number.MIN_VALUE, 2 ** -1022, 1e-310, Number.MAX_VALUE, 1 + 2 ** -52],
].flatMap((x) => [x, -x]);
/** The arguments at which results overflow, become subnormal, and underflow to zero. */
const EXP_LIMITS = [
  ...[709.782712893384, 709.7827128933841, 710.475860073943, 710.4758600739439, 710.475860073944],
  ...[-708.3964185322641, -709.5, -740.2, -745.1332191019411, -745.1332191019412],
];

type Call = readonly [name: string, ...args: readonly number[]];

function textOf(value: number): string {
  return Object.is(value, -0) ? '-0' : `${value}`.replace('Infinity', 'inf');
}

/** Returns lua5.1's result for each call. */
function theirs(calls: readonly Call[]): readonly number[] {
  const input = calls.map(([name, ...args]) => `${[name, ...args.map(textOf)].join(' ')}\n`).join('');
  const { stdout } = spawnSync('lua5.1', ['-e', ANSWER], { input, encoding: 'latin1', maxBuffer: 2 ** 28 });
  const lines = stdout.trimEnd().split('\n');
  expect(lines.length).toBe(calls.length);
  return lines.map((line) => Number(line.replace('inf', 'Infinity')));
}

/** Lists each call whose result differs, without duplicates. */
function differences(calls: readonly Call[]): readonly string[] {
  const answers = theirs(calls);
  const found = calls.flatMap(([name, ...args], i) => {
    const mine = ours(name, args);
    return Object.is(mine, answers[i]) ? [] : [`${name}(${args.join(', ')}) is ${answers[i]}, ours ${mine}`];
  });
  return [...new Set(found)];
}

const CALLS = 20_000;

/** Returns a generator of realistic numbers within ±size: full precision, thousandths, halves and integers. */
function numberGenerator(world: ManualWorld): (size: number) => number {
  const units = [2 ** -40, 0.001, 0.5];
  return (size) => {
    const unit = units[Math.floor(world.random() * units.length)]!;
    const value = (2 * world.random() - 1) * size + world.random() * 2 ** -33;
    return unit < 0.001 ? value : Math.round(value / unit) * unit;
  };
}

type Draw = (within: (size: number) => number) => readonly number[];
const decay: Draw = (within) => [within(20)];
const amount: Draw = (within) => [Math.abs(within(100))];
const angle: Draw = (within) => [within(1000)];
const share: Draw = (within) => [within(1)];

describe.skipIf(!hasOracle())(
  `math functions match glibc (needs lua5.1 with glibc on x64), seed ${SEED}`,
  () => {
    // Each bound is the mean of twelve runs plus six standard deviations, on x86-64 with fused multiply-add.
    it.each<[name: string, most: number, draw: Draw]>([
      ['exp', 20, decay],
      ['pow', 28, (within) => [Math.abs(within(100)), within(10)]],
      ['log', 15, amount],
      ['log10', 230, amount],
      ['sin', 65, angle],
      ['cos', 65, angle],
      ['tan', 80, angle],
      ['asin', 40, share],
      ['acos', 25, share],
      ['atan', 25, decay],
      ['atan2', 45, (within) => [within(100), within(100)]],
      ['sinh', 40, decay],
      ['cosh', 20, decay],
      ['tanh', 9, decay],
      ['sqrt', 0, amount],
      ['fmod', 0, (within) => [within(1000), within(10)]],
    ])(`%s differs in at most %i of ${CALLS} random calls`, (name, max, draw) => {
      const within = numberGenerator(new ManualWorld({ seed: Number(SEED) }));
      const found = differences(Array.from({ length: CALLS }, (): Call => [name, ...draw(within)]));
      expect(found.length, found.slice(0, 5).join('\n')).toBeLessThanOrEqual(max);
    });

    it.each<[title: string, calls: readonly Call[]]>([
      ['special values', UNARY.flatMap((name) => SPECIAL.map((x): Call => [name, x]))],
      [
        'pairs of special values',
        BINARY.flatMap((name) => SPECIAL.flatMap((x) => SPECIAL.map((y): Call => [name, x, y]))),
      ],
      ['every power of ten', range(-330, 310).map((n) => ['pow', 10, n])],
      ['every power of two', range(-1080, 1030).map((n) => ['pow', 2, n])],
      ['integer powers', range(3, 60).flatMap((x) => range(-20, 30).map((y): Call => ['pow', x, y]))],
      [
        'the overflow and underflow limits of exp',
        EXP_LIMITS.flatMap((x) => ['exp', 'sinh', 'cosh'].map((name): Call => [name, x])),
      ],
      ['logarithms of powers of ten', range(-323, 308).map((n) => ['log10', Number(`1e${n}`)])],
      [
        'multiples of π/2',
        range(-40, 40).flatMap((n) => ['sin', 'cos'].map((name): Call => [name, (n * Math.PI) / 2])),
      ],
    ])('with identical results for %s', (_title, calls) => {
      expect(differences(calls)).toEqual([]);
    });
  },
);

describe('math functions return known results', () => {
  it.each<[name: string, args: readonly number[], answer: number]>([
    ['exp', [-0.3], 0.7408182206817179],
    ['exp', [709.782712893384], 1.7976931348622732e308],
    ['exp', [-745.1332191019411], 5e-324],
    ['log', [1], 0],
    ['log', [10], Math.LN10],
    ['log10', [1000], 3],
    ['pow', [10, -5], 1e-5],
    ['pow', [10, 23], 1.0000000000000001e23],
    ['pow', [2, -1074], 5e-324],
    ['pow', [-8, 3], -512],
    ['pow', [-8, 1 / 3], Number.NaN],
    ['pow', [1, Number.NaN], 1],
    ['pow', [-0, 0.5], 0],
    ['sin', [Math.PI], 1.2246467991473532e-16],
    ['tan', [Math.PI / 2], 16331239353195370],
    ['atan2', [-0, -1], -Math.PI],
  ])('%s of %j is %d', (name, args, answer) => {
    expect(ours(name, args)).toBe(answer);
  });
});
