/**
 * The random seed for tests and fuzzers. It is fixed, so that every run of a suite tests the same cases, unless you set
 * SEED. The soak sets it to a new number (test/soak/main.ts).
 */

/** A string, so that it can be the default of a command-line option. */
export const SEED = process.env.SEED || '20261229';
