/** `tidelock lint`: checks files, prints the diagnostics, and sets the exit code. */

import type { RuleName } from '../../script-tools/lint/diagnostic/rule.ts';
import {
  checkProject,
  describeSkippedFiles,
  type LintProjectOptions,
} from '../../script-tools/project/check/check-project.ts';
import { Linters } from '../../script-tools/project/check/config-file.ts';
import type { FileDiagnostic } from '../../script-tools/project/check/file-diagnostic.ts';
import { reportFatalError } from '../terminal/output.ts';
import { condense } from './condense.ts';
import { type FormatName, formatDiagnostics } from './format.ts';

export interface LintFlags {
  readonly format: FormatName;
  readonly target?: readonly string[];
  readonly language?: string;
  readonly ignore?: readonly string[];
  readonly globals?: readonly string[];
  readonly all?: boolean;
  readonly strict?: boolean;
  readonly quiet?: boolean;
  readonly maxWarnings?: number;
}

/** The exit code for invalid arguments, or for files that couldn't be read. */
const EXIT_INCOMPLETE = 2;

const isError = ({ severity }: FileDiagnostic): boolean => severity === 'error';

export async function lint(paths: readonly string[], flags: LintFlags): Promise<void> {
  try {
    const options = optionsOf(flags);
    const result = await checkProject(paths.length === 0 ? ['.'] : paths, options);
    const { diagnostics, fileCount, failures, notices, skipped: skippedFiles } = result;
    const errors = diagnostics.filter(isError);
    const maxWarnings = flags.maxWarnings ?? (flags.strict === true ? 0 : Number.POSITIVE_INFINITY);
    const hasTooManyWarnings = diagnostics.length - errors.length > maxWarnings;
    // A run that fails because of its warnings has to show them all.
    const listsAll = flags.format !== 'text' || flags.all || flags.strict || hasTooManyWarnings;
    const { listed, notes } = listsAll
      ? { listed: diagnostics, notes: [] }
      : condense(diagnostics, skippedFiles, new Linters(options, '.'));
    for (const notice of [...notices, ...(listsAll ? describeSkippedFiles(skippedFiles) : [])])
      console.error(`Warning: ${notice}`);
    const errorCount = listed.filter(isError).length;
    const skipped = listed.filter(({ rule }) => rule === 'not-checked').length;
    const report = formatDiagnostics(flags.format, flags.quiet === true ? listed.filter(isError) : listed);
    // Wait until the report is flushed. If stdout and stderr share a pipe, as in CI, the summary would otherwise appear
    // in the middle of a long report.
    await new Promise((resolve) => process.stdout.write(report, resolve));
    for (const failure of failures) reportFatalError(failure);
    for (const note of notes) console.error(note);
    const summary = `${pluralise(fileCount, 'file')}: ${pluralise(errorCount, 'error')}, ${pluralise(listed.length - errorCount, 'warning')}`;
    if (skipped > 0) console.error(`${summary} (${pluralise(skipped, 'script')} not fully checked)`);
    else if (flags.format === 'text') console.error(summary);
    if (errors.length > 0 || hasTooManyWarnings) process.exitCode = 1;
    if (failures.length > 0) process.exitCode = EXIT_INCOMPLETE;
  } catch (error) {
    reportFatalError(error);
    process.exitCode = EXIT_INCOMPLETE;
  }
}

function optionsOf({ target, ignore, globals, language }: LintFlags): LintProjectOptions {
  return {
    ...(language === undefined ? {} : { language }),
    ...(target === undefined ? {} : { target: target.join() }),
    ...(ignore === undefined ? {} : { ignore: ignore as readonly RuleName[] }),
    ...(globals === undefined ? {} : { globals }),
  };
}

function pluralise(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? '' : 's'}`;
}
