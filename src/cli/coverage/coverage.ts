/**
 * `tidelock coverage`: runs a command whose engines write coverage data to a temporary directory
 * (script-tools/attach/coverage-directory.ts), matches the scripts to the user's files, and writes the reports.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fromText } from '../../base/bytes.ts';
import { describeSystemError } from '../../base/system-error.ts';
import type { ScriptCoverage } from '../../embedded/scripting/coverage/script-coverage.ts';
import {
  countCoverage,
  type FileCoverage,
  type Metric,
  percentOf,
} from '../../script-tools/coverage/file-coverage.ts';
import { type IstanbulReport, mergeLuaCoverage } from '../../script-tools/coverage/istanbul.ts';
import { coverageOfFiles } from '../../script-tools/coverage/project-coverage.ts';
import {
  DEFAULT_EXCLUDED_GLOBS,
  findFiles,
  JAVASCRIPT_FILES,
} from '../../script-tools/project/file/find-files.ts';
import { saveScripts } from '../../script-tools/project/origin/saved-scripts.ts';
import {
  createProjectReader,
  type Project,
  type ProjectFileOptions,
} from '../../script-tools/project/project.ts';
import { findStaleModules } from '../../script-tools/script-module/generated-module.ts';
import { explainNothingRan, runAndCollectFiles, type TestServerOptions } from '../exec/test-run.ts';
import { writeOutputFile } from '../terminal/output-file.ts';
import { formatLcov } from './lcov.ts';
import { formatTable } from './table.ts';

interface CoverageOptions extends ProjectFileOptions, TestServerOptions {
  readonly reporter: readonly string[];
  readonly reportsDir: string;
  /** A JavaScript coverage report in Istanbul's JSON format, which the `json` report then includes. */
  readonly merge?: string;
  readonly lines?: number;
  readonly functions?: number;
  readonly branches?: number;
  readonly checkCoverage?: boolean;
  readonly perFile?: boolean;
}

/** c8's default for --check-coverage. */
const DEFAULT_LINES_THRESHOLD = 90;

const NO_FILES_MESSAGE = 'Found no files that contain scripts. Check --root, --include and --exclude.';

/**
 * Builds a warning about scripts that ran but match none of the user's files, which mostly come from packages. It gives
 * their number, and the first line of code of the first one.
 */
function describeUnmatched(unmatchedScripts: readonly string[]): string {
  const code = unmatchedScripts[0]?.split('\n').find((line) => /^\s*[a-z_]/i.test(line)) ?? '';
  const others =
    unmatchedScripts.length === 1 ? '1 other script' : `${unmatchedScripts.length} other scripts`;
  return `${others} ran from outside these files, for example: ${code.trim()} …`;
}

export async function runWithCoverage(command: readonly string[], options: CoverageOptions): Promise<void> {
  if (command[0]?.endsWith('.lua') === true)
    throw new Error(
      `${command[0]} is a script, not a command: pass a command that runs it, such as npm test. If it came from a glob, put the glob in quotes`,
    );
  if (!existsSync(options.root)) throw new Error(`the --root directory ${options.root} does not exist`);
  // Reading a large project takes seconds, so do it while the command runs.
  const project = createProjectReader(options);
  const run = { servers: options, onStart: project };
  const { written: scripts, code } = await runAndCollectFiles<ScriptCoverage>(command, 'coverage', run);
  process.exitCode = code;
  if (scripts.length === 0) console.error(explainNothingRan(options));
  // The command failed before it ran any script, so a report would be meaningless.
  if (scripts.length === 0 && code !== 0) return;
  const root = resolve(options.root);
  saveScripts(
    scripts.map(({ source }) => fromText(source)),
    root,
    console.error,
  );
  const { files, unmatchedScripts } = coverageOfFiles(scripts, project());
  if (files.length === 0) console.error(NO_FILES_MESSAGE);
  writeReports(files, project(), options);
  for (const stale of findStaleModules(
    findFiles([JAVASCRIPT_FILES], { root, exclude: DEFAULT_EXCLUDED_GLOBS }),
    root,
  ))
    console.error(stale);
  if (unmatchedScripts.length > 0) console.error(describeUnmatched(unmatchedScripts));
  const failures = listMissedThresholds(files, project(), options);
  for (const failure of failures) console.error(failure);
  if (failures.length > 0) process.exitCode ||= 1;
}

function writeReports(
  files: readonly FileCoverage[],
  project: Project,
  { reporter, reportsDir, root, merge }: CoverageOptions,
): void {
  if (reporter.includes('text') && files.length > 0)
    process.stdout.write(formatTable(files, { isColoured: process.stdout.isTTY && !process.env.NO_COLOR }));
  const written: readonly (readonly [string, string, () => string])[] = [
    ['lcov', 'lcov.info', () => formatLcov(files)],
    [
      'json',
      'coverage-final.json',
      () =>
        JSON.stringify(
          mergeLuaCoverage(readReport(merge), files, { root: resolve(root), scripts: project.scripts }),
        ),
    ],
  ];
  for (const [name, file, text] of written) {
    if (!reporter.includes(name) && !(name === 'json' && merge !== undefined)) continue;
    writeOutputFile(join(reportsDir, file), text());
  }
}

function readReport(file: string | undefined): IstanbulReport {
  try {
    const report: IstanbulReport = file === undefined ? {} : JSON.parse(readFileSync(file, 'utf8'));
    if (Object.values(report).every((each) => each?.statementMap !== undefined)) return report;
    throw new Error("it is not in Istanbul's format");
  } catch (error) {
    throw new Error(
      `cannot merge ${file}: ${describeSystemError(error)}. Make your command write it, for example with c8 --reporter json`,
    );
  }
}

/** Returns a message for each threshold that the coverage doesn't reach. */
function listMissedThresholds(
  files: readonly FileCoverage[],
  { unreadLuaFiles: [unread] }: Project,
  options: CoverageOptions,
): readonly string[] {
  const lines = options.lines ?? (options.checkCoverage === true ? DEFAULT_LINES_THRESHOLD : undefined);
  const wanted: readonly (readonly [Metric, number | undefined])[] = [
    ['lines', lines],
    ['functions', options.functions],
    ['branches', options.branches],
  ];
  if (wanted.every(([, percent]) => percent === undefined)) return [];
  if (unread !== undefined)
    return [
      `Cannot check the coverage thresholds, because ${unread} couldn't be read. Fix it, or pass it to --exclude.`,
    ];
  if (files.length === 0) return ['Cannot check the coverage thresholds, because no scripts were found.'];
  const groups =
    options.perFile === true
      ? files.map((file) => ({ name: file.path, of: [file] }))
      : [{ name: 'all files', of: files }];
  return groups.flatMap(({ name, of }) =>
    wanted.flatMap(([measure, percent]) => {
      const actual = percentOf(countCoverage(of, measure));
      return percent === undefined || actual >= percent
        ? []
        : [`Coverage for ${measure} (${actual}%) does not meet the threshold (${percent}%) in ${name}.`];
    }),
  );
}
