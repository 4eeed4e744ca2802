import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { IS_SOAK } from './test/support/effort.ts';
import { SkipReporter } from './test/support/skip-reporter.ts';
import { RUN_FROM_SOURCE_FLAGS } from './test/support/source/option.ts';

/** These need the built package, and have their own configuration. */
const PACKAGE = 'test/package/**';
/** `npm run test:slow` runs these, so that `npm test` stays quick. */
const SLOW = '*.slow.test.ts';
/** These don't fit into CI's time. `npm run test:soak` runs them, as do the nightly soak and `test:changed --slow`. */
const SOAK = '*.soak.test.ts';
const ONLY_REDIS_7 = 'test/embedded/differential/memory/client.test.ts';
const BUILD_FIRST = 'test/support/cli/build-first.mjs';

/**
 * Test files share their workers, but these get their own. The race explorer takes any timer or random number in the
 * process for its callers', so a client that another test has left reconnecting would change its searches.
 */
const RACE = ['test/test-tools/race'];
/** These count all timers and clock reads in the process, so they also get their own worker. */
const CLOCK = ['test/test-tools/testing/clock'];

/** Each worker loads the whole package, so more than these few save little time. */
const MAX_WORKERS = 8;
const BYTES_PER_WORKER = 2 * 2 ** 30;
/** Every core has a worker, whose heap soon reaches these sizes (in MiB), and whose next file needs the same code again. */
const GARBAGE_COLLECTOR_FLAGS = [
  '--single-threaded-gc',
  '--min-semi-space-size=64',
  '--initial-old-space-size=1000',
  '--no-flush-bytecode',
];

/** Returns one worker for each core, as far as the memory allows. */
function countWorkers(): number {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.max(
    1,
    Math.min(availableParallelism(), Math.round(memoryBytes / BYTES_PER_WORKER), MAX_WORKERS),
  );
}

/** Returns the slow tests of a directory, and the files of which `npm test` only runs a sample. */
function listSlowTests(directory: string): readonly string[] {
  const sampled = readdirSync(new URL(directory, import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `${directory}/${name.replaceAll('\\', '/')}`)
    .filter((path) => readFileSync(new URL(path, import.meta.url), 'utf8').includes('/quick-sample.ts'));
  return [`${directory}/**/${SLOW}`, ...sampled];
}

/** Runs the lab's tests last in their workers. The lab turns on Node's promise hooks for good, which slows down others. */
class LabLastSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId, project }: TestSpecification): number =>
      project.name === 'race' ? 2 : Number(/test-tools\/(lab|simulation)\//.test(moduleId));
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

/** With `--mode redis-8.0`, and so on, these compare with that server instead of redis-server 7.0. */
const COMPARING = ['test/embedded/differential', 'test/embedded/commands'];

export default defineConfig(({ mode }) => {
  const isComparing = /^(redis|valkey)-/.test(mode);
  // Slow tests often wait for other processes.
  const maxWorkers = countWorkers() + (mode === 'slow' ? 1 : 0);
  const project = (name: string, directories: readonly string[], without: readonly string[] = []) => ({
    test: {
      name,
      include: directories.flatMap((directory) =>
        mode === 'slow'
          ? listSlowTests(directory)
          : `${directory}/**/${mode === 'soak' ? SOAK : '*.test.ts'}`,
      ),
      exclude: [
        ...configDefaults.exclude,
        PACKAGE,
        ...(isComparing ? [ONLY_REDIS_7] : []),
        ...(mode === 'soak' || mode === 'coverage' ? [] : [`**/${SOAK}`]),
        ...without.map((directory) => `${directory}/**`),
        ...(mode === 'slow' || mode === 'coverage' ? [] : [`**/${SLOW}`]),
      ],
      env: { TEST_SUITE: mode === 'test' ? 'quick' : mode, ...(isComparing && { COMPARE_WITH: mode }) },
      setupFiles: ['test/support/setup.ts', 'test/support/built-guard.ts'],
      // These limits only end a test that hangs. None may decide a test on a slow machine.
      testTimeout: IS_SOAK ? 1_800_000 : 300_000,
      hookTimeout: 300_000,
      expect: { poll: { timeout: 30_000 } },
      maxConcurrency: 8,
      isolate: false,
      // Many tests simulate an outage, and a slow machine can cause one.
      execArgv: [
        ...RUN_FROM_SOURCE_FLAGS,
        ...GARBAGE_COLLECTOR_FLAGS,
        '--disable-warning=TIDELOCK_OUTAGE',
        '--disable-warning=TIDELOCK_PAUSE',
      ],
      // Node itself loads tests and sources, which then run as fast as they do for users. So there is no `vi.mock`.
      experimental: { viteModuleRunner: false, nodeLoader: false },
    },
  });
  return {
    test: {
      projects: isComparing
        ? [project('compare', COMPARING)]
        : [project('general', ['test'], [...RACE, ...CLOCK]), project('clock', CLOCK), project('race', RACE)],
      sequence: { sequencer: LabLastSequencer },
      globalSetup: ['slow', 'soak', 'coverage'].includes(mode) ? [BUILD_FIRST] : [],
      maxWorkers,
      experimental: { viteModuleRunner: false, nodeLoader: false },
      reporters: ['default', new SkipReporter()],
      // This counts only code that runs in Vitest's workers, not in the processes that tests start.
      coverage: {
        include: ['src/**/*.ts'],
        reporter: ['text-summary', 'html', 'json'],
        reportOnFailure: true,
      },
    },
  };
});
