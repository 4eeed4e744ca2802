/**
 * `string.format` (str_format in lstrlib.c, which uses C's `sprintf`). Each format is parsed once and cached. As in C
 * Lua, an invalid directive only raises its error when formatting reaches it, after checking that it has an argument.
 */
import { untilNul } from '../../../base/error-reply.ts';
import { formatExponential, formatFixed, formatG, formatGeneral } from '../../../base/number/number.ts';
import { badArgument, raise } from '../../error/error.ts';
import { checkNumber, checkString } from '../../runtime/argument.ts';
import type { LuaHost } from '../../runtime/builtin.ts';
import { mapBytes } from '../../runtime/long-string.ts';
import { truncate } from '../../value/number.ts';
import type { LuaValue } from '../../value/value.ts';

interface Directive {
  /** Text before the directive. */
  readonly precedingText: string;
  readonly leftAlign: boolean;
  readonly plus: boolean;
  readonly space: boolean;
  readonly alternate: boolean;
  readonly zero: boolean;
  readonly width: number;
  /** The precision, or -1 if none was given. */
  readonly precision: number;
  readonly conversion: string;
  /** The error message, if the directive is invalid. */
  readonly errorMessage: string | undefined;
}

/** A parsed format. */
export interface ParsedFormat {
  readonly directives: readonly Directive[];
  readonly trailingText: string;
}

type DirectiveFormatter = (directive: Directive, value: LuaValue, position: number, host: LuaHost) => string;

/** Maximum number of cached formats, and maximum length of a cached format. */
const MAX_FORMATS = 300;
const MAX_CACHED_LENGTH = 4096;
/**
 * The fuel cost per byte of a format that is too long to cache. It is high because each byte can become two rope nodes
 * in the result (see value/cons-string.ts).
 */
const FUEL_PER_BYTE = 4;
/**
 * The maximum number of `%` directives that are parsed in one format string. A builtin can't receive this many
 * arguments, so formatting always runs out of arguments and fails before it reaches an unparsed directive.
 */
const MAX_DIRECTIVES = 8000;

/** A per-VM cache of parsed formats. */
export class FormatCache {
  readonly #formats = new Map<string, ParsedFormat>();
  readonly #host: LuaHost;

  constructor(host: LuaHost) {
    this.#host = host;
  }

  get(text: string): ParsedFormat {
    if (text.length > MAX_CACHED_LENGTH) {
      this.#host.chargeFuel(text.length * FUEL_PER_BYTE);
      return parseFormat(text);
    }
    let format = this.#formats.get(text);
    if (format === undefined) {
      if (this.#formats.size >= MAX_FORMATS) this.#formats.clear();
      format = parseFormat(text);
      this.#formats.set(text, format);
    }
    return format;
  }
}

/** Implements `string.format`. `args[0]` is the format. */
export function formatString(host: LuaHost, cache: FormatCache, args: readonly LuaValue[]): string {
  const format = cache.get(checkString(1, args[0], args.length));
  let out = '';
  let position = 1;
  for (const directive of format.directives) {
    if (++position > args.length) badArgument(position, 'no value');
    if (directive.errorMessage !== undefined) raise(directive.errorMessage);
    const convert = FORMATTER_BY_CONVERSION.get(directive.conversion) as DirectiveFormatter;
    out += directive.precedingText + convert(directive, args[position - 1], position, host);
  }
  return host.trackConcatResult(out + format.trailingText);
}

const DIRECTIVE_PATTERN = /([-+ #0]*)(\d{0,2})(\.\d{0,2})?/y;
/** A directive can have up to five flags. More than that raises the error "repeated flags", as in lstrlib.c. */
const MAX_FLAGS = 5;

function parseFormat(text: string): ParsedFormat {
  const directives: Directive[] = [];
  let before = '';
  for (let at = 0; at < text.length && directives.length < MAX_DIRECTIVES;) {
    const percent = text.indexOf('%', at);
    if (percent < 0) return { directives, trailingText: before + text.slice(at) };
    before += text.slice(at, percent);
    at = percent + 1;
    if (text[at] === '%') {
      before += '%';
      at++;
      continue;
    }
    DIRECTIVE_PATTERN.lastIndex = at;
    const parts = DIRECTIVE_PATTERN.exec(text) as RegExpExecArray;
    at += parts[0].length + 1;
    directives.push(directiveOf(before, parts, text[at - 1] ?? ''));
    before = '';
  }
  return { directives, trailingText: before };
}

function directiveOf(precedingText: string, parts: RegExpExecArray, conversion: string): Directive {
  const flags = parts[1]!;
  return {
    precedingText,
    leftAlign: flags.includes('-'),
    plus: flags.includes('+'),
    space: flags.includes(' '),
    alternate: flags.includes('#'),
    zero: flags.includes('0'),
    width: Number(parts[2]),
    precision: parts[3] === undefined ? -1 : Number(parts[3].slice(1)),
    conversion,
    errorMessage: describeDirectiveError(flags, conversion),
  };
}

function describeDirectiveError(flags: string, conversion: string): string | undefined {
  if (flags.length > MAX_FLAGS) return 'invalid format (repeated flags)';
  if (conversion >= '0' && conversion <= '9') return 'invalid format (width or precision too long)';
  return FORMATTER_BY_CONVERSION.has(conversion)
    ? undefined
    : `invalid option '%${conversion === '\0' ? '' : conversion}' to 'format'`;
}

const FORMATTER_BY_CONVERSION: ReadonlyMap<string, DirectiveFormatter> = new Map<string, DirectiveFormatter>([
  ['c', formatChar],
  ['d', formatSigned],
  ['i', formatSigned],
  ['u', formatUnsigned],
  ['o', formatUnsigned],
  ['x', formatUnsigned],
  ['X', formatUnsigned],
  ['e', formatFloat],
  ['E', formatFloat],
  ['f', formatFloat],
  ['g', formatFloat],
  ['G', formatFloat],
  [
    'q',
    (_directive, value, position, host) => `"${mapBytes(host, checkString(position, value), escapeText)}"`,
  ],
  ['s', formatText],
]);

function formatChar(directive: Directive, value: LuaValue, position: number): string {
  const code = truncate(checkNumber(position, value));
  const isInt = code >= -(2 ** 31) && code < 2 ** 31;
  return untilNul(pad(directive, String.fromCharCode(isInt ? code & 255 : 0)));
}

/** As in lstrlib.c, `%s` without a precision inserts strings of this length or more unchanged, with no padding. */
const MIN_VERBATIM_LENGTH = 100;

function formatText(directive: Directive, value: LuaValue, position: number): string {
  const text = checkString(position, value);
  if (directive.precision < 0) {
    if (text.length >= MIN_VERBATIM_LENGTH) return text;
    return pad(directive, untilNul(text));
  }
  return pad(directive, untilNul(text).slice(0, directive.precision));
}

/** The escapes for `%q`, by character code. */
const QUOTE_ESCAPES: ReadonlyMap<number, string> = new Map([
  [34, '\\"'],
  [92, '\\\\'],
  [10, '\\\n'],
  [13, '\\r'],
  [0, '\\000'],
]);

/** Escapes for `%q`. On short strings, this loop takes a third of the time of a RegExp. */
function escapeText(text: string): string {
  let escaped = '';
  let copied = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 13 && code !== 34 && code !== 92) continue;
    const quoted = QUOTE_ESCAPES.get(code);
    if (quoted === undefined) continue;
    escaped += text.slice(copied, i) + quoted;
    copied = i + 1;
  }
  return copied === 0 ? text : escaped + text.slice(copied);
}

function formatSigned(directive: Directive, value: LuaValue, position: number): string {
  const integer = truncate(typeof value === 'number' ? value : checkNumber(position, value));
  const digits = Number.isSafeInteger(integer) ? String(Math.abs(integer)) : formatMagnitude(integer);
  return padNumber(directive, signOf(directive, integer < 0), withPrecision(directive, digits));
}

function formatMagnitude(integer: number): string {
  return BigInt(Math.abs(integer)).toString();
}

const RADIX_BY_CONVERSION: Readonly<Record<string, number>> = { o: 8, u: 10, x: 16, X: 16 };

function formatUnsigned(directive: Directive, value: LuaValue, position: number): string {
  const { conversion } = directive;
  const integer = toUnsigned(checkNumber(position, value));
  let digits = integer.toString(RADIX_BY_CONVERSION[conversion]);
  if (conversion === 'X') digits = digits.toUpperCase();
  digits = withPrecision(directive, digits);
  if (!directive.alternate || conversion === 'u') return padNumber(directive, '', digits);
  if (conversion === 'o') return padNumber(directive, '', digits.startsWith('0') ? digits : `0${digits}`);
  return padNumber(directive, Number(integer) === 0 ? '' : `0${conversion}`, digits);
}

/** Converts a double to an unsigned 64-bit integer as C on x86-64 does, even where C leaves the result undefined. */
function toUnsigned(value: number): number | bigint {
  if (value >= 0 && value <= Number.MAX_SAFE_INTEGER) return Math.trunc(value);
  if (value >= 2 ** 63) return value < 2 ** 64 ? BigInt(value) : 0;
  return BigInt.asUintN(64, BigInt(truncate(value)));
}

/** Applies the precision, which is the minimum number of digits. With precision 0, the number 0 has no digits. */
function withPrecision(directive: Directive, digits: string): string {
  if (directive.precision < 0) return digits;
  return directive.precision === 0 && digits === '0' ? '' : digits.padStart(directive.precision, '0');
}

function signOf(directive: Directive, isNegative: boolean): string {
  return isNegative ? '-' : directive.plus ? '+' : directive.space ? ' ' : '';
}

/** Pads an integer. The flag 0 is ignored if there is a precision. */
function padNumber(directive: Directive, prefix: string, digits: string): string {
  if (!directive.zero || directive.leftAlign || directive.precision >= 0)
    return pad(directive, prefix + digits);
  return prefix + digits.padStart(directive.width - prefix.length, '0');
}

function pad(directive: Directive, text: string): string {
  if (text.length >= directive.width) return text;
  return directive.leftAlign ? text.padEnd(directive.width) : text.padStart(directive.width);
}

const DEFAULT_PRECISION = 6;

function formatFloat(directive: Directive, value: LuaValue, position: number): string {
  const number = typeof value === 'number' ? value : checkNumber(position, value);
  const isUpper = directive.conversion <= 'Z';
  if (!Number.isFinite(number)) {
    const name = Number.isNaN(number) ? 'nan' : 'inf';
    const sign = signOf(directive, number === -Infinity || name === 'nan');
    return pad(directive, isUpper ? (sign + name).toUpperCase() : sign + name);
  }
  const text = formatFloatDigits(directive, Math.abs(number));
  const sign = signOf(directive, number < 0 || Object.is(number, -0));
  const digits = isUpper ? text.toUpperCase() : text;
  if (!directive.zero || directive.leftAlign) return pad(directive, sign + digits);
  return sign + digits.padStart(directive.width - sign.length, '0');
}

function formatFloatDigits(directive: Directive, size: number): string {
  const precision = directive.precision < 0 ? DEFAULT_PRECISION : directive.precision;
  const kind = directive.conversion.toLowerCase();
  if (kind === 'g')
    return directive.alternate ? formatGeneral(size, Math.max(1, precision), true) : formatG(size, precision);
  const text = kind === 'f' ? formatFixed(size, precision) : formatExponential(size, precision);
  return directive.alternate && precision === 0 ? text.replace(/^\d+/, '$&.') : text;
}
