/**
 * Parses format strings for the `struct` library, which is Roberto Ierusalimschy's struct.c 0.2 with redis-server's
 * overflow checks, as compiled for x86-64. A format ends at the first NUL, like any C string.
 */
import { untilNul } from '../../../../base/error-reply.ts';
import { badArgument, LuaError, type LuaHost, raise } from '../../../../vm/index.ts';

/**
 * Charge the VM's fuel budget once per this many format options. Each option costs memory, because it may add a node to
 * V8's rope representation of the output.
 */
const OPTIONS_PER_FUEL_CHARGE = 64;
const INT_MAX = 0x7fffffff;
const MAX_ALIGN = 8;
const MAX_INT_SIZE = 32;

/** One field of a format (or an invalid letter), with the alignment and byte order set by the options before it. */
export interface FormatOption {
  readonly kind: 'integer' | 'float' | 'padding' | 'chars' | 'string' | 'invalid';
  readonly letter: string;
  /** Size in bytes, or 0 if the size isn't fixed. */
  readonly size: number;
  readonly align: number;
  readonly isBigEndian: boolean;
}

const MAX_CACHED_FORMATS = 200;

/** A cache of parsed, valid formats. */
export class FormatCache {
  readonly #host: LuaHost;
  readonly #cache = new Map<string, readonly FormatOption[]>();

  constructor(host: LuaHost) {
    this.#host = host;
  }

  /**
   * Returns the parsed options of a format string. An invalid format is parsed lazily, because its error must only be
   * raised after the values before it have been converted. A long format is parsed lazily too, because parsing it is
   * charged to the script's fuel budget.
   */
  read(text: string): Iterable<FormatOption> {
    return this.#cache.get(text) ?? this.#parseAndCache(text);
  }

  #parseAndCache(text: string): Iterable<FormatOption> {
    if (text.length >= OPTIONS_PER_FUEL_CHARGE) return parseOptions(this.#host, text);
    try {
      const options = [...parseOptions(this.#host, text)];
      if (this.#cache.size >= MAX_CACHED_FORMATS) this.#cache.clear();
      this.#cache.set(text, options);
      return options;
    } catch (error) {
      if (error instanceof LuaError) return parseOptions(this.#host, text);
      throw error;
    }
  }
}

export function throwInvalidOption({ letter }: FormatOption): never {
  badArgument(1, `invalid format option '${letter}'`);
}

/** Number of padding bytes needed to align `option` at offset `length`. */
export function paddingBefore({ kind, size, align }: FormatOption, length: number): number {
  if (align === 1 || size === 0 || kind === 'chars') return 0;
  const unit = Math.min(size, align);
  return (unit - (length & (unit - 1))) & (unit - 1);
}

const KIND_BY_LETTER: ReadonlyMap<string, FormatOption['kind']> = new Map([
  ...[...'bBhHlLTiI'].map((option) => [option, 'integer'] as const),
  ['f', 'float'],
  ['d', 'float'],
  ['x', 'padding'],
  ['c', 'chars'],
  ['s', 'string'],
]);

const SIZE_BY_LETTER: ReadonlyMap<string, number> = new Map([
  ['b', 1],
  ['B', 1],
  ['h', 2],
  ['H', 2],
  ['l', 8],
  ['L', 8],
  ['T', 8],
  ['f', 4],
  ['d', 8],
  ['x', 1],
]);

function* parseOptions(host: LuaHost, whole: string): Generator<FormatOption> {
  const text = untilNul(whole);
  let at = 0;
  let align = 1;
  let isBigEndian = false;

  function readNumber(fallback: number): number {
    if (!isDigit(text[at])) return fallback;
    let value = 0;
    for (; isDigit(text[at]); at++) {
      value = value * 10 + Number(text[at]);
      if (value > INT_MAX) raise('integral size overflow');
    }
    return value;
  }

  function readSize(option: string): number {
    if (option === 'c') return readNumber(1);
    if (option !== 'i' && option !== 'I') return SIZE_BY_LETTER.get(option) ?? 0;
    const size = readNumber(4);
    if (size > MAX_INT_SIZE) raise(`integral size ${size} is larger than limit of ${MAX_INT_SIZE}`);
    return size;
  }

  for (let read = 1; at < text.length; read++) {
    if (read % OPTIONS_PER_FUEL_CHARGE === 0) host.chargeFuel(OPTIONS_PER_FUEL_CHARGE);
    const letter = text[at++]!;
    if (letter === '>' || letter === '<') isBigEndian = letter === '>';
    else if (letter === '!') {
      align = readNumber(MAX_ALIGN);
      if (align <= 0 || (align & (align - 1)) !== 0) raise(`alignment ${align} is not a power of 2`);
    } else if (letter !== ' ')
      yield {
        kind: KIND_BY_LETTER.get(letter) ?? 'invalid',
        letter,
        size: readSize(letter),
        align,
        isBigEndian,
      };
  }
}

function isDigit(char: string | undefined): boolean {
  return char !== undefined && char >= '0' && char <= '9';
}
