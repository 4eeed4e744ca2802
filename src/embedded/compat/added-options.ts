/**
 * Options that newer versions added to commands that already existed in Redis 7.0. Each row gives the Redis and Valkey
 * versions that introduced the option. An engine supports all of these options, unless `compat` selects a server that
 * doesn't. Entirely new commands declare their versions in the command table instead.
 */
import { NEVER_INTRODUCED, type SinceVersions } from './release.ts';

export const ADDED_OPTIONS = {
  /** GEOSEARCH accepts BYPOLYGON. */
  searchesPolygons: [NEVER_INTRODUCED, '9.0'],
  /** BITCOUNT accepts `start` without `end`. */
  countsBitsToEnd: [NEVER_INTRODUCED, '8.0'],
  /** CLIENT KILL accepts several IDs, and the type PRIMARY. */
  killsSeveralIds: [NEVER_INTRODUCED, '8.0'],
  /** CLIENT LIST accepts the same filters as CLIENT KILL. */
  filtersClientList: [NEVER_INTRODUCED, '8.1'],
  /** CLIENT LIST and CLIENT KILL accept many more filters, and their negated NOT- forms. */
  hasExtendedClientFilters: [NEVER_INTRODUCED, '9.0'],
  /** CLIENT KILL accepts MAXAGE. */
  killsByAge: ['7.4', '8.0'],
  /** HSCAN accepts NOVALUES. */
  scansWithoutValues: ['7.4', '8.0'],
  /** ZSCAN accepts NOSCORES. */
  scansWithoutScores: [NEVER_INTRODUCED, '8.0'],
  /** XREAD accepts `+` as the ID of the last entry. */
  readsLastEntry: ['7.4', '8.0'],
  /** XREAD with `+` finds the last remaining entry, even if later entries were deleted. */
  findsLastRemainingEntry: ['8.0', NEVER_INTRODUCED],
  /** BITOP accepts DIFF, DIFF1, ANDOR and ONE. */
  comparesBitmaps: ['8.2', NEVER_INTRODUCED],
  /** SET accepts IFEQ. */
  setsIfEqual: ['8.4', '8.1'],
  /** SET accepts IFNE, IFDEQ and IFDNE. */
  setsIfNotEqual: ['8.4', NEVER_INTRODUCED],
  /** COMMANDLOG shows large requests and replies. */
  logsSizes: [NEVER_INTRODUCED, '8.1'],
  /** BGSAVE accepts CANCEL. */
  cancelsSaves: [NEVER_INTRODUCED, '8.1'],
  /** SHUTDOWN accepts SAFE and FAILOVER. */
  hasSafeShutdown: [NEVER_INTRODUCED, '9.0'],
  /** HGETEX, HSETEX and the HEXPIRE family also accept their options after the fields. */
  readsFieldOptionsAnywhere: ['8.4', NEVER_INTRODUCED],
  /** XADD and XTRIM accept KEEPREF, DELREF and ACKED. */
  trimsByReferences: ['8.2', NEVER_INTRODUCED],
  /** XREADGROUP accepts CLAIM. */
  claimsWhileReading: ['8.4', NEVER_INTRODUCED],
  /** XADD accepts IDMP and IDMPAUTO. */
  addsIdempotently: ['8.6', NEVER_INTRODUCED],
  /** ZUNION, ZINTER and their STORE forms accept AGGREGATE COUNT. */
  aggregatesCounts: ['8.8', NEVER_INTRODUCED],
  /** JSON.SET accepts FPHA. */
  hasJsonFpha: ['8.8', NEVER_INTRODUCED],
  /** Scripts can call cjson.decode_array_with_array_mt. */
  marksJsonArrays: ['8.4', NEVER_INTRODUCED],
} as const satisfies Readonly<Record<string, SinceVersions>>;

/** One flag for each command option in ADDITIONS, which is true if the engine supports that option. */
export type AddedOptions = Readonly<Record<keyof typeof ADDED_OPTIONS, boolean>>;

/**
 * Builds the flags that say which command options in ADDITIONS are supported. For each option, `has` receives the Redis
 * and Valkey versions that introduced it, and returns the flag.
 */
export function buildAddedOptionFlags(has: (since: SinceVersions) => boolean): AddedOptions {
  return Object.fromEntries(
    Object.entries(ADDED_OPTIONS).map(([name, since]) => [name, has(since)]),
  ) as AddedOptions;
}
