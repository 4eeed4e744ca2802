import { configDefaults, defineConfig } from 'vitest/config';
import type { InlineConfig } from 'vitest/node';
import { FROM_SOURCE } from './test/support/source/option.ts';

/** Has a script of its own: it needs the built package. */
const PACKAGE = 'test/package/**';
/** `npm run test:slow` has these, so that `npm test` stays under four minutes. */
const SLOW = 'test/**/*.slow.test.ts';

/** With `--mode redis-8.0`, and so on: the tests that compare, with that server instead of redis-server 7.0. */
const COMPARING = ['test/differential/**/*.test.ts', 'test/commands/**/*.test.ts'];

const ALWAYS_LEFT_OUT = [...configDefaults.exclude, PACKAGE];

/** MiB. Tests make much that lives for a moment; in the 16 of V8, a tenth of their time went to copying it. */
const YOUNG_HEAP = '--max-semi-space-size=64';
/**
 * Most code of a test is over soon after it has become hot; optimising it later saves an eighth of the processor time. The
 * V8 of later versions than Node 20 has other flags, and refuses these.
 */
const LATE_OPTIMISING = process.versions.node.startsWith('20.')
  ? ['--ticks-before-optimization=25', '--max-bytecode-size-for-early-opt=0']
  : [];

function testsOf(mode: string): Pick<InlineConfig, 'include' | 'exclude' | 'env'> {
  const exclude = [...ALWAYS_LEFT_OUT, SLOW];
  if (/^(redis|valkey)-/.test(mode)) return { include: COMPARING, exclude, env: { COMPARE_WITH: mode } };
  if (mode !== 'slow') return { include: ['test/**/*.test.ts'], exclude };
  return { include: [SLOW], exclude: ALWAYS_LEFT_OUT };
}

export default defineConfig(({ mode }) => ({
  test: {
    ...testsOf(mode),
    setupFiles: ['test/support/setup.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // Slow tests often wait for other processes.
    maxWorkers: mode === 'slow' ? 3 : 2,
    isolate: false,
    execArgv: [YOUNG_HEAP, ...LATE_OPTIMISING, ...FROM_SOURCE],
    // Node itself loads tests and sources, which then run as fast as they do for users. So there is no `vi.mock`.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
}));
