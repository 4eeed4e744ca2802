/**
 * The math library of Lua 5.1 (lmathlib.c). It uses Redis's random number generator, and has the same members as the
 * `math` table in redis-server.
 */
// biome-ignore-all lint/complexity/noArguments: `arguments.length` tells a missing argument from nil; a rest array is slower.
import { badArgument, raise } from '../error/error.ts';
import { exponentOf, scaleByPowerOfTwo } from '../libm/exp2-table.ts';
import { exp } from '../libm/exponential.ts';
import { cosh, sinh } from '../libm/hyperbolic.ts';
import { acos, asin, atan, atan2 } from '../libm/inverse-trigonometry.ts';
import { log } from '../libm/logarithm.ts';
import { power } from '../libm/power.ts';
import { cos, sin, tan } from '../libm/trigonometry.ts';
import { checkInteger, checkNumber } from '../runtime/argument.ts';
import { type Library, markReturnsNumber } from '../runtime/builtin.ts';
import type { LuaResult, LuaValue } from '../value/value.ts';
import { RANDOM_MAX, type Random } from './random.ts';

const RADIANS_PER_DEGREE = Math.PI / 180;

/** Creates the library. The caller owns the random generator, so that it can save and restore its state. */
export function mathLibrary(random: Random): Library {
  const fmod = makeBinaryBuiltin(remainder);
  return {
    abs: makeUnaryBuiltin(Math.abs, 'abs'),
    acos: makeUnaryBuiltin(acos),
    asin: makeUnaryBuiltin(asin),
    atan2: makeBinaryBuiltin(atan2),
    atan: makeUnaryBuiltin(atan),
    ceil: makeUnaryBuiltin(Math.ceil, 'ceil'),
    cosh: makeUnaryBuiltin(cosh),
    cos: makeUnaryBuiltin(cos),
    deg: makeUnaryBuiltin((x) => x / RADIANS_PER_DEGREE),
    exp: makeUnaryBuiltin(exp),
    floor: markReturnsNumber(floor, 'floor'),
    fmod,
    frexp,
    ldexp: markReturnsNumber(ldexp),
    log10: makeUnaryBuiltin(Math.log10),
    log: makeUnaryBuiltin(log),
    max: markReturnsNumber(max, 'max'),
    min: markReturnsNumber(min, 'min'),
    modf,
    pow: makeBinaryBuiltin(power),
    rad: makeUnaryBuiltin((x) => x * RADIANS_PER_DEGREE),
    random: markReturnsNumber((...args) => randomNumber(random, args)),
    randomseed(seed?: LuaValue) {
      random.seed(checkInteger(1, seed, arguments.length));
      return [];
    },
    sinh: makeUnaryBuiltin(sinh),
    sin: makeUnaryBuiltin(sin),
    sqrt: makeUnaryBuiltin(Math.sqrt, 'sqrt'),
    tanh: makeUnaryBuiltin(Math.tanh),
    tan: makeUnaryBuiltin(tan),
    pi: Math.PI,
    huge: Infinity,
    mod: fmod,
  };
}

type Builtin = (...args: LuaValue[]) => LuaResult;

function makeUnaryBuiltin(compute: (x: number) => number, operation?: string): Builtin {
  return markReturnsNumber(function apply(x?: LuaValue): number {
    return compute(typeof x === 'number' ? x : checkNumber(1, x, arguments.length));
  }, operation);
}

/**
 * Wraps a function of two numbers. The second is checked first, because redis-server's C compiler evaluates them in
 * that order.
 */
function makeBinaryBuiltin(compute: (x: number, y: number) => number): Builtin {
  return markReturnsNumber(function apply(x?: LuaValue, y?: LuaValue): number {
    const right = checkNumber(2, y, arguments.length);
    return compute(checkNumber(1, x, arguments.length), right);
  });
}

function remainder(x: number, y: number): number {
  return x % y;
}

function floor(x?: LuaValue): number {
  return Math.floor(typeof x === 'number' ? x : checkNumber(1, x, arguments.length));
}

function max(...args: LuaValue[]): number {
  let most = checkNumber(1, args[0], args.length);
  for (let i = 1; i < args.length; i++) {
    const value = checkNumber(i + 1, args[i]);
    if (value > most) most = value;
  }
  return most;
}

function min(...args: LuaValue[]): number {
  let least = checkNumber(1, args[0], args.length);
  for (let i = 1; i < args.length; i++) {
    const value = checkNumber(i + 1, args[i]);
    if (value < least) least = value;
  }
  return least;
}

function modf(x?: LuaValue): LuaResult {
  const value = checkNumber(1, x, arguments.length);
  if (value === Infinity || value === -Infinity) return [value, value > 0 ? 0 : -0];
  const whole = Math.trunc(value);
  return [whole, value < 0 || Object.is(value, -0) ? -Math.abs(value - whole) : value - whole];
}

function frexp(x?: LuaValue): LuaResult {
  const value = checkNumber(1, x, arguments.length);
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  const exponent = exponentOf(Math.abs(value)) + 1;
  return [scaleByPowerOfTwo(value, -exponent), exponent];
}

/**
 * `ldexp` clamps its exponent to plus or minus this value. Beyond that range, the result is always infinite or zero.
 */
const MAX_LDEXP_EXPONENT = 2000;

/** math.ldexp. Computed from the mantissa, so that a denormal result is rounded only once. */
function ldexp(x?: LuaValue, e?: LuaValue): number {
  const wanted = checkInteger(2, e, arguments.length) | 0;
  const value = checkNumber(1, x, arguments.length);
  const [fraction, own] = frexp(value) as [number, number];
  return scaleByPowerOfTwo(
    fraction,
    Math.max(-MAX_LDEXP_EXPONENT, Math.min(MAX_LDEXP_EXPONENT, own + wanted)),
  );
}

function randomNumber(random: Random, args: readonly LuaValue[]): number {
  const share = (random.next() % RANDOM_MAX) / RANDOM_MAX;
  if (args.length === 0) return share;
  if (args.length === 1) {
    const upper = checkInteger(1, args[0]) | 0;
    return upper < 1 ? badArgument(1, 'interval is empty') : Math.floor(share * upper) + 1;
  }
  if (args.length !== 2) raise('wrong number of arguments');
  const lower = checkInteger(1, args[0]) | 0;
  const upper = checkInteger(2, args[1]) | 0;
  if (lower > upper) badArgument(2, 'interval is empty');
  return Math.floor(share * ((upper - lower + 1) | 0)) + lower;
}
