/** Node's command-line options for tests. */

/**
 * In MiB. Tests create many short-lived objects, and with V8's default of 16 they spent a tenth of their time copying
 * them.
 */
const SEMI_SPACE_FLAG = '--max-semi-space-size=64';
/**
 * Most test code finishes soon after it becomes hot, so optimising it later saves a tenth of the CPU time. The flags for
 * that changed after Node 20.
 */
const LATE_OPTIMISATION_FLAGS = process.versions.node.startsWith('20.')
  ? ['--ticks-before-optimization=25', '--max-bytecode-size-for-early-opt=0']
  : ['--invocation-count-for-turbofan=30000'];

/** For programs that only run for a few seconds. */
export const SHORT_LIVED_PROCESS_FLAGS: readonly string[] = [SEMI_SPACE_FLAG, ...LATE_OPTIMISATION_FLAGS];

/** With these options, Node runs the TypeScript sources directly. */
export const RUN_FROM_SOURCE_FLAGS: readonly string[] = [
  ...SHORT_LIVED_PROCESS_FLAGS,
  '--import',
  new URL('../../../build/runner/register.mjs', import.meta.url).href,
];
