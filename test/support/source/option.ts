/** The options of Node for tests. */

/** MiB. Tests make much that lives for a moment; in the 16 of V8, a tenth of their time went to copying it. */
const YOUNG_HEAP = '--max-semi-space-size=64';
/**
 * Most code of a test is over soon after it has become hot; optimising it later saves an eighth of the processor time. The
 * V8 of later versions than Node 20 has other flags, and refuses these.
 */
const LATE_OPTIMISING = process.versions.node.startsWith('20.')
  ? ['--ticks-before-optimization=25', '--max-bytecode-size-for-early-opt=0']
  : [];

/** For programs that run for some seconds. */
export const SHORT_LIVED: readonly string[] = [YOUNG_HEAP, ...LATE_OPTIMISING];

/** With these it runs the sources as they stand. */
export const FROM_SOURCE: readonly string[] = [
  ...SHORT_LIVED,
  '--import',
  new URL('./register.mjs', import.meta.url).href,
];
