/** Node's command-line options for tests. */

/**
 * In MiB. Tests create many short-lived objects, and with V8's default of 16 they spent a tenth of their time copying
 * them.
 */
const SEMI_SPACE_FLAG = '--max-semi-space-size=64';
/** Most test code finishes soon after it becomes hot, so optimising it later saves a tenth of the CPU time. */
const LATE_OPTIMISATION_FLAG = '--invocation-count-for-turbofan=30000';

/** For programs that only run for a few seconds. */
export const SHORT_LIVED_PROCESS_FLAGS: readonly string[] = [SEMI_SPACE_FLAG, LATE_OPTIMISATION_FLAG];

/** With these options, Node runs the TypeScript sources directly. */
export const RUN_FROM_SOURCE_FLAGS: readonly string[] = [
  ...SHORT_LIVED_PROCESS_FLAGS,
  '--import',
  new URL('../../../build/runner/register.mjs', import.meta.url).href,
];
