/**
 * What newer versions have added to commands of 7.0: one row for each, with the version of Redis and that of Valkey since
 * which it is there. An engine has all of it, unless `compat` names a server without it. New
 * commands tell this in their own rows.
 */
import { NEVER, type Since } from './release.ts';

export const ADDITIONS = {
  /** GEOSEARCH takes BYPOLYGON. */
  searchesPolygons: [NEVER, '9.0'],
  /** BITCOUNT needs no end behind the start. */
  countsBitsToEnd: [NEVER, '8.0'],
  /** CLIENT KILL takes several ids, and PRIMARY as a type. */
  killsSeveralIds: [NEVER, '8.0'],
  /** CLIENT LIST takes the filters of CLIENT KILL. */
  filtersClientList: [NEVER, '8.1'],
  /** Both take many more filters, and their opposites with NOT. */
  filtersClientsFurther: [NEVER, '9.0'],
  /** CLIENT KILL takes MAXAGE. */
  killsByAge: ['7.4', '8.0'],
  /** HSCAN takes NOVALUES. */
  scansWithoutValues: ['7.4', '8.0'],
  /** ZSCAN takes NOSCORES. */
  scansWithoutScores: [NEVER, '8.0'],
  /** XREAD takes + as the id of the last entry. */
  readsLastEntry: ['7.4', '8.0'],
  /** And finds it when entries behind it were deleted. */
  findsLastEntryLeft: ['8.0', NEVER],
  /** BITOP takes DIFF, DIFF1, ANDOR and ONE. */
  comparesBitmaps: ['8.2', NEVER],
  /** SET takes IFEQ. */
  setsIfEqual: ['8.4', '8.1'],
  /** SET takes IFNE, IFDEQ and IFDNE. */
  setsIfOther: ['8.4', NEVER],
  /** COMMANDLOG shows large requests and replies. */
  logsSizes: [NEVER, '8.1'],
  /** BGSAVE takes CANCEL. */
  cancelsSaves: [NEVER, '8.1'],
  /** SHUTDOWN takes SAFE and FAILOVER. */
  endsSafely: [NEVER, '9.0'],
  /** HGETEX and HSETEX take their options behind the fields, too. */
  readsFieldOptionsAnywhere: ['8.4', NEVER],
} as const satisfies Readonly<Record<string, Since>>;

/** Which of them an engine has. */
export type Additions = Readonly<Record<keyof typeof ADDITIONS, boolean>>;

/** Those that `has` is true for, with the versions since which they are there. */
export function additionsIf(has: (since: Since) => boolean): Additions {
  return Object.fromEntries(
    Object.entries(ADDITIONS).map(([name, since]) => [name, has(since)]),
  ) as Additions;
}
