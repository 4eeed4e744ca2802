/**
 * ErrorCounts: counts errors by code, for INFO errorstats. Scripts can return arbitrary codes, so the number of codes
 * is limited, as in Valkey and later versions of Redis. Redis 7.0 has no limit.
 */

/** Once there are this many codes, further custom codes are counted together. */
const MAX_ERROR_CODES = 128;
const OVERFLOW_ERROR_CODE = 'ERRORSTATS_OVERFLOW';
/** If an error's first word is longer than this, it isn't treated as a code, and the error is counted as ERR. */
const MAX_ERROR_CODE_LENGTH = 30;

/** Redis's own error codes, which are always counted individually. */
const BUILT_IN_ERROR_CODES: ReadonlySet<string> = new Set(
  'ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT ERR EXECABORT INPROG IOERR LOADING MASTERDOWN MISCONF MOVED NOAUTH NOGOODSLAVE NOGROUP NOMASTERLINK NOPERM NOPROTO NOREPLICAS NOSCRIPT NOTBUSY OOM READONLY TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE'.split(
    ' ',
  ),
);

export class ErrorCounts {
  readonly #countsByCode = new Map<string, number>();

  add(code: string): void {
    const counted = code.length > MAX_ERROR_CODE_LENGTH ? 'ERR' : code;
    const count = this.#countsByCode.get(counted);
    if (count !== undefined) this.#countsByCode.set(counted, count + 1);
    else if (this.#countsByCode.size < MAX_ERROR_CODES || BUILT_IN_ERROR_CODES.has(counted))
      this.#countsByCode.set(counted, 1);
    else this.#countsByCode.set(OVERFLOW_ERROR_CODE, (this.#countsByCode.get(OVERFLOW_ERROR_CODE) ?? 0) + 1);
  }

  /** Returns the error codes and their counts, sorted. */
  entries(): readonly (readonly [code: string, count: number])[] {
    return [...this.#countsByCode].sort();
  }

  clear(): void {
    this.#countsByCode.clear();
  }
}
