/**
 * The differences from the last release's record that are intended. Each needs a row in the changelog's table of upgrade
 * steps, unless it was internal. Copy a line from the failure of record.test.ts, and empty the list after a release.
 */
export const INTENDED_BREAKS: readonly string[] = [];
