/** Adds Lua to the report of `vitest --coverage`, with a reporter that extends the coverage map before it is written. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { type CoverageMap, RunnerCoverage } from '../runner-coverage.ts';

/** The part of Vitest's main object that is used here. */
interface Vitest {
  readonly config: {
    readonly root: string;
    readonly reporters: unknown[];
    readonly coverage: {
      readonly enabled?: boolean;
      readonly exclude?: readonly string[];
      readonly cleanOnRerun?: boolean;
    };
  };
  readonly logger: { warn(message: string): void };
}

/** One per process, because Vitest restarts in the same process when its configuration changes. */
const SHARED_COVERAGE_KEY = Symbol.for('tidelock.vitest-coverage');

/** Does nothing without `--coverage`, or if the plugin of another project has already called it. */
function addLuaCoverage({ config, logger }: Vitest, environment: Record<string, string | undefined>): void {
  if (
    config.coverage.enabled !== true ||
    config.reporters.some((each) => SHARED_COVERAGE_KEY in Object(each))
  )
    return;
  const coverage = ((globalThis as { [SHARED_COVERAGE_KEY]?: RunnerCoverage })[SHARED_COVERAGE_KEY] ??=
    new RunnerCoverage(environment));
  // Vitest's patterns match anywhere in a path. Its pattern for virtual modules has a NUL, and would match everything here.
  const exclude = (config.coverage.exclude ?? []).flatMap((each) =>
    /^!|\0/.test(each) ? [] : [each, `**/${each}`],
  );
  config.reporters.push({
    [SHARED_COVERAGE_KEY]: true,
    onTestRunStart: () => config.coverage.cleanOnRerun !== false && coverage.reset(),
    onCoverage: (map: CoverageMap) =>
      coverage.addTo(map, {
        root: config.root,
        exclude,
        warn: (message) => logger.warn(`tidelock: ${message}`),
      }),
  });
}

/** Earlier versions of Vitest would leave the Lua out without a word, because they never call our hooks. */
function warnIfTooOld(root: string, isEnabled = false): void {
  if (!isEnabled && !process.argv.some((arg) => arg.startsWith('--coverage'))) return;
  const version = findVitestVersion(root);
  if (/^(?:[012]|3\.[01])\./.test(version))
    process.emitWarning(
      `tidelock needs Vitest 3.2 or later to add Lua to its coverage, but this is ${version}. Upgrade, or use \`tidelock coverage\`.`,
    );
}

function findVitestVersion(root: string): string {
  try {
    return createRequire(resolve(root, 'package.json'))('vitest/package.json').version;
  } catch {
    return 'unknown';
  }
}

/** The Vite plugin that adds Lua scripts to `vitest --coverage`. */
export function coveragePlugin(env: NodeJS.ProcessEnv): { readonly name: string } & Record<string, unknown> {
  return {
    name: 'tidelock:coverage',
    config: (config: {
      readonly root?: string;
      readonly test?: { readonly coverage?: Vitest['config']['coverage'] };
    }) => warnIfTooOld(config.root ?? '.', config.test?.coverage?.enabled),
    configureVitest: ({ vitest }: { readonly vitest: Vitest }) => addLuaCoverage(vitest, env),
  };
}
