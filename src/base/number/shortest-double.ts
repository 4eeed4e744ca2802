/**
 * Formats doubles like Valkey and Redis 7.2 or later, which almost always print the shortest string that parses back to
 * the same number. They use Grisu2 (Florian Loitsch, Printing Floating-Point Numbers Quickly and Accurately, 2010),
 * which gives a longer string in about 1 case in 2,000, so this file follows that algorithm step by step.
 */
import { type ByteString, bytes } from '../bytes.ts';
import { formatG } from './number.ts';

/** An integer with up to this many trailing zeros is printed without an exponent. */
const MAX_TRAILING_ZEROS = 7;
/** A number with up to this many decimal places is printed without an exponent. */
const MAX_FIXED_NOTATION_DECIMALS = 6;
/**
 * A non-integer whose decimal exponent is between -3 and 3 (a magnitude from 10^-3 up to 10^4) is always printed
 * without an exponent, however many decimal places it has.
 */
const MAX_FIXED_NOTATION_EXPONENT = 3;
/** Integers up to this value are printed in full. */
const MAX_FULLY_PRINTED_INTEGER = 2 ** 62;

/**
 * @example formatShortest(0.1) // '0.1'
 * @example formatShortest(1e22) // '1e+22'
 */
export function formatShortest(value: number): ByteString {
  if (!Number.isFinite(value) || value === 0) return formatG(value, 17);
  if (Number.isInteger(value) && Math.abs(value) <= MAX_FULLY_PRINTED_INTEGER)
    return bytes(String(BigInt(value)));
  return formatDigits(value);
}

/** Like `formatShortest`, but without the special case for integers: 1e+10, not 10000000000. */
export function formatDigits(value: number): ByteString {
  if (!Number.isFinite(value) || value === 0) return formatG(value, 17);
  const { digits, power } = digitsOf(Math.abs(value));
  return bytes((value < 0 ? '-' : '') + formatDecimal(digits, power));
}

/** Formats `digits` × 10^`power` in plain or exponential notation. */
function formatDecimal(digits: string, power: number): string {
  if (power >= 0 && power <= MAX_TRAILING_ZEROS) return digits + '0'.repeat(power);
  const exponent = power + digits.length - 1;
  if (
    power < 0 &&
    (-power <= MAX_FIXED_NOTATION_DECIMALS || Math.abs(exponent) <= MAX_FIXED_NOTATION_EXPONENT)
  ) {
    const padded = digits.padStart(1 - power, '0');
    return `${padded.slice(0, power)}.${padded.slice(power)}`;
  }
  const rest = digits.length > 1 ? `.${digits.slice(1)}` : '';
  return `${digits[0]}${rest}e${exponent < 0 ? '-' : '+'}${Math.abs(exponent)}`;
}

interface Decimal {
  readonly digits: string;
  readonly power: number;
}

/** The number `fraction` × 2^`exponent`. */
interface DiyFp {
  readonly fraction: bigint;
  readonly exponent: number;
}

const HIDDEN_BIT = 1n << 52n;
const EXPONENT_BIAS = 1075;
const WORD_BITS = 64;
const WORD_MASK = (1n << 64n) - 1n;
/** Bounds for the binary exponent after scaling by a power of ten (alpha and gamma in the paper). */
const MIN_SCALED_EXPONENT = -60;
const MAX_SCALED_EXPONENT = -32;
/** The table of powers of ten starts at 10^MIN_CACHED_POWER, and its exponents increase by this step. */
const CACHED_POWER_STEP = 8;
const MIN_CACHED_POWER = -348;

function digitsOf(value: number): Decimal {
  const exact = decompose(value);
  const above = normalize({ fraction: exact.fraction * 2n + 1n, exponent: exact.exponent - 1 });
  // If the value is a power of two, the next smaller double is only half as far away as the next larger one.
  const shift = exact.fraction === HIDDEN_BIT ? 2 : 1;
  const below = (exact.fraction << BigInt(shift)) - 1n;
  const power = findScalingPower(above.exponent);
  const ten = powerOfTen(power);
  const scale = (fraction: bigint): bigint => (fraction * ten.fraction + (1n << 63n)) >> 64n;
  const high = scale(above.fraction) - 1n;
  const low = scale(below << BigInt(exact.exponent - shift - above.exponent)) + 1n;
  const range = { high, width: high - low, distanceToValue: high - scale(normalize(exact).fraction) };
  return generateDigits(range, -(above.exponent + ten.exponent + WORD_BITS), -power);
}

function decompose(value: number): DiyFp {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  const bits = view.getBigUint64(0);
  const exponent = Number(bits >> 52n);
  const fraction = bits & (HIDDEN_BIT - 1n);
  return exponent === 0
    ? { fraction, exponent: 1 - EXPONENT_BIAS }
    : { fraction: fraction | HIDDEN_BIT, exponent: exponent - EXPONENT_BIAS };
}

/** Shifts the fraction so that it fills 64 bits, without changing the value. */
function normalize({ fraction, exponent }: DiyFp): DiyFp {
  const shift = WORD_BITS - bitLengthOf(fraction);
  return { fraction: fraction << BigInt(shift), exponent: exponent - shift };
}

/** Returns the bit length of a fraction, which is almost always 53 or 54. */
function bitLengthOf(fraction: bigint): number {
  if (fraction < HIDDEN_BIT) return fraction.toString(2).length;
  return fraction < HIDDEN_BIT * 2n ? 53 : 54;
}

/** Finds the power of ten that brings this binary exponent between MIN_SCALED_EXPONENT and MAX_SCALED_EXPONENT. */
function findScalingPower(exponent: number): number {
  const approximate = Math.trunc(-(exponent + 87) * Math.LOG10E * Math.LN2);
  let power =
    MIN_CACHED_POWER + Math.trunc((approximate - MIN_CACHED_POWER) / CACHED_POWER_STEP) * CACHED_POWER_STEP;
  for (;;) {
    const scaled = exponent + binaryExponentOf(power) + WORD_BITS;
    if (scaled >= MIN_SCALED_EXPONENT && scaled <= MAX_SCALED_EXPONENT) return power;
    power += scaled < MIN_SCALED_EXPONENT ? CACHED_POWER_STEP : -CACHED_POWER_STEP;
  }
}

/** 10^`power`, rounded to 64 bits. */
function powerOfTen(power: number): DiyFp {
  const at = ((power - MIN_CACHED_POWER) / CACHED_POWER_STEP) * HEX_DIGITS_PER_POWER;
  return {
    fraction: BigInt(`0x${POWER_OF_TEN_FRACTIONS.slice(at, at + HEX_DIGITS_PER_POWER)}`),
    exponent: binaryExponentOf(power),
  };
}

/** Returns the binary exponent of 10^`power` when its fraction is normalised to 64 bits. */
function binaryExponentOf(power: number): number {
  return Math.floor(power * Math.log2(10)) - (WORD_BITS - 1);
}

const HEX_DIGITS_PER_POWER = 16;
/** The top 64 bits of 10^-348, 10^-340 … 10^340, rounded, as 16 hex digits each. */
const POWER_OF_TEN_FRACTIONS = [
  'fa8fd5a0081c0288baaee17fa23ebf768b16fb203055ac76cf42894a5dce35ea9a6bb0aa55653b2de61acf033d1a45df',
  'ab70fe17c79ac6caff77b1fcbebcdc4fbe5691ef416bd60c8dd01fad907ffc3cd3515c2831559a839d71ac8fada6c9b5',
  'ea9c227723ee8bcbaecc49914078536d823c12795db6ce57c21094364dfb56379096ea6f3848984fd77485cb25823ac7',
  'a086cfcd97bf97f4ef340a98172aace5b23867fb2a35b28e84c8d4dfd2c63f3bc5dd44271ad3cdba936b9fcebb25c996',
  'dbac6c247d62a584a3ab66580d5fdaf6f3e2f893dec3f126b5b5ada8aaff80b887625f056c7c4a8bc9bcff6034c13053',
  '964e858c91ba2655dff9772470297ebda6dfbd9fb8e5b88ff8a95fcf88747d94b94470938fa89bcf8a08f0f8bf0f156b',
  'cdb02555653131b6993fe2c6d07b7face45c10c42a2b3b06aa242499697392d3fd87b5f28300ca0ebce5086492111aeb',
  '8cbccc096f5088ccd1b71758e219652c9c40000000000000e8d4a51000000000ad78ebc5ac620000813f3978f8940984',
  'c097ce7bc90715b38f7e32ce7bea5c70d5d238a4abe980689f4f2726179a2245ed63a231d4c4fb27b0de65388cc8ada8',
  '83c7088e1aab65dbc45d1df942711d9a924d692ca61be758da01ee641a708deaa26da3999aef774af209787bb47d6b85',
  'b454e4a179dd1877865b86925b9bc5c2c83553c5c8965d3d952ab45cfa97a0b3de469fbd99a05fe3a59bc234db398c25',
  'f6c69a72a3989f5cb7dcbf5354e9bece88fcf317f22241e2cc20ce9bd35c78a598165af37b2153dfe2a0b5dc971f303a',
  'a8d9d1535ce3b396fb9b7cd9a4a7443cbb764c4ca7a444108bab8eefb6409c1ad01fef10a657842c9b10a4e5e9913129',
  'e7109bfba19c0c9dac2820d9623bf42980444b5e7aa7cf85bf21e44003acdd2d8e679c2f5e44ff8fd433179d9c8cb841',
  '9e19db92b4e31ba9eb96bf6ebadf77d9af87023b9bf0ee6b',
].join('');

interface RoundingInterval {
  /** The largest number that still parses to the same double. */
  readonly high: bigint;
  readonly width: bigint;
  /** The distance from `high` down to the exact value. */
  readonly distanceToValue: bigint;
}

/**
 * Grisu's digit generation: emits digits of `high` until the remainder fits within the range. `point` is the number of
 * fractional bits.
 */
function generateDigits(
  { high, width, distanceToValue }: RoundingInterval,
  point: number,
  lastPower: number,
): Decimal {
  const bits = BigInt(point);
  const one = 1n << bits;
  const whole = String(high >> bits);
  let rest = high & (one - 1n);
  for (let count = 1; count <= whole.length; count++) {
    const power = whole.length - count;
    const remainder = (BigInt(whole.slice(count) || '0') << bits) + rest;
    if (remainder > width) continue;
    const digits = roundTowardValue(whole.slice(0, count), {
      remainder,
      width,
      distanceToValue,
      lastDigitUnit: (10n ** BigInt(power)) << bits,
    });
    return { digits, power: lastPower + power };
  }
  let digits = whole === '0' ? '' : whole;
  for (let scale = 10n, power = -1; ; scale *= 10n, power--) {
    rest *= 10n;
    digits += digits === '' && rest < one ? '' : String(rest >> bits);
    rest &= one - 1n;
    const scaledWidth = (width * scale) & WORD_MASK;
    if (rest >= scaledWidth) continue;
    const terms = {
      remainder: rest,
      width: scaledWidth,
      distanceToValue: (distanceToValue * scale) & WORD_MASK,
      lastDigitUnit: one,
    };
    return { digits: roundTowardValue(digits, terms), power: lastPower + power };
  }
}

interface RoundingState {
  readonly remainder: bigint;
  readonly width: bigint;
  readonly distanceToValue: bigint;
  /** The place value of the last digit. */
  readonly lastDigitUnit: bigint;
}

/** Decrements the last digit for as long as that brings the result closer to the exact value. */
function roundTowardValue(
  digits: string,
  { remainder, width, distanceToValue, lastDigitUnit }: RoundingState,
): string {
  let last = Number(digits.at(-1));
  for (let rest = remainder; rest < distanceToValue && width - rest >= lastDigitUnit; rest += lastDigitUnit) {
    if (
      rest + lastDigitUnit >= distanceToValue &&
      distanceToValue - rest <= rest + lastDigitUnit - distanceToValue
    )
      break;
    last--;
  }
  return digits.slice(0, -1) + String(last);
}
