/**
 * Adds Lua to the report of `jest --coverage`. Jest has no hook between collecting coverage and writing it, so this
 * wraps its CoverageReporter. The package tests check that with each supported version of Jest.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type CoverageMap, RunnerCoverage } from '../runner-coverage.ts';

type JestContexts = Iterable<{ readonly config: { readonly coveragePathIgnorePatterns: readonly string[] } }>;

interface CoverageReporter {
  readonly _globalConfig: { readonly rootDir: string; readonly collectCoverageFrom?: readonly string[] };
  log(message: string): void;
  onRunStart(...given: readonly unknown[]): unknown;
  onRunComplete(contexts: JestContexts, ...given: readonly unknown[]): unknown;
  _getCoverageResult(): Promise<{ readonly map: CoverageMap; readonly reportContext: ReportContext }>;
}

/** The `Context` class of istanbul-lib-report. */
interface ReportContext {
  readonly dir: string;
  readonly watermarks: unknown;
  readonly sourceFinder: unknown;
}

const WRAPPED_MARKER = Symbol.for('tidelock.jest-coverage');

export function addLuaCoverage(
  environment: Record<string, string | undefined>,
  config: { readonly collectCoverage?: boolean },
): void {
  const reporter = findReporter();
  if (typeof reporter?._getCoverageResult !== 'function') {
    if (config.collectCoverage || process.argv.includes('--coverage'))
      process.emitWarning(
        "tidelock can't add Lua to the coverage report of this Jest. Use `tidelock coverage` instead.",
      );
    return;
  }
  if (WRAPPED_MARKER in reporter) return;
  const { onRunStart, onRunComplete, _getCoverageResult } = reporter;
  let coverage: RunnerCoverage | undefined;
  let ignored: readonly RegExp[] = [];
  const wrappers: Partial<CoverageReporter> & ThisType<CoverageReporter> = {
    // Jest only creates this reporter with --coverage, and starts its workers after this call.
    onRunStart(...given) {
      (coverage ??= new RunnerCoverage(environment)).reset();
      return onRunStart.apply(this, [...given]);
    },
    onRunComplete(contexts, ...given) {
      ignored = [...contexts].flatMap(({ config }) =>
        config.coveragePathIgnorePatterns.map((each) => new RegExp(each)),
      );
      return onRunComplete.call(this, contexts, ...given);
    },
    async _getCoverageResult() {
      const { map, reportContext } = await _getCoverageResult.call(this);
      const { rootDir, collectCoverageFrom = [] } = this._globalConfig;
      coverage?.addTo(map, {
        root: rootDir,
        exclude: collectCoverageFrom.filter((each) => each.startsWith('!')).map((each) => each.slice(1)),
        isIgnored: (path) => ignored.some((pattern) => pattern.test(path)),
        warn: (message) => this.log(`tidelock: ${message}`),
      });
      // A context copies the list of files when it is created.
      const { dir, watermarks, sourceFinder } = reportContext;
      return {
        map,
        reportContext: Reflect.construct(reportContext.constructor, [
          { coverageMap: map, dir, watermarks, sourceFinder },
        ]),
      };
    },
  };
  Object.assign(reporter, wrappers, { [WRAPPED_MARKER]: true });
}

/** Follows Jest's own dependencies, so that it also works with pnpm and with several copies of Jest. */
function findReporter(): CoverageReporter | undefined {
  const starts = [
    () => realpathSync(process.argv[1] ?? ''),
    () => createRequire(join(process.cwd(), 'package.json')).resolve('jest'),
  ];
  for (const start of starts) {
    try {
      const core = createRequire(start()).resolve('@jest/core');
      return createRequire(core)('@jest/reporters').CoverageReporter.prototype;
    } catch {
      // Another program may have started Jest, so try the project's own copy next.
    }
  }
  return undefined;
}
