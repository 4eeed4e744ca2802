/** `tidelock lint`: checks files, prints the diagnostics, and sets the exit code. */

import type { RuleName } from '../../script-tools/lint/diagnostic/rule.ts';
import { type LintProjectOptions, lintProject } from '../../script-tools/project/check/check-project.ts';
import { reportFatalError } from '../terminal/output.ts';
import { type FormatName, formatDiagnostics } from './format.ts';

export interface LintFlags {
  readonly format: FormatName;
  readonly target?: string;
  readonly language?: string;
  readonly ignore?: readonly string[];
  readonly globals?: readonly string[];
  readonly quiet?: boolean;
  readonly maxWarnings?: number;
}

/** The exit code for invalid arguments, or for files that couldn't be read. */
const EXIT_INCOMPLETE = 2;

export async function lint(paths: readonly string[], flags: LintFlags): Promise<void> {
  try {
    const { diagnostics, fileCount, failures, notices } = await lintProject(
      paths.length === 0 ? ['.'] : paths,
      optionsOf(flags),
    );
    for (const notice of notices) console.error(`Warning: ${notice}`);
    const errors = diagnostics.filter(({ severity }) => severity === 'error');
    const warnings = diagnostics.length - errors.length;
    const skipped = diagnostics.filter(({ rule }) => rule === 'not-checked').length;
    const report = formatDiagnostics(flags.format, flags.quiet === true ? errors : diagnostics);
    // Wait until the report is flushed. If stdout and stderr share a pipe, as in CI, the summary would otherwise appear
    // in the middle of a long report.
    await new Promise((resolve) => process.stdout.write(report, resolve));
    for (const failure of failures) reportFatalError(failure);
    const summary = `${pluralise(fileCount, 'file')}: ${pluralise(errors.length, 'error')}, ${pluralise(warnings, 'warning')}`;
    if (skipped > 0) console.error(`${summary} (${pluralise(skipped, 'script')} not fully checked)`);
    else if (flags.format === 'text') console.error(summary);
    if (errors.length > 0 || warnings > (flags.maxWarnings ?? Number.POSITIVE_INFINITY)) process.exitCode = 1;
    if (failures.length > 0) process.exitCode = EXIT_INCOMPLETE;
  } catch (error) {
    reportFatalError(error);
    process.exitCode = EXIT_INCOMPLETE;
  }
}

function optionsOf({ target, ignore, globals, language }: LintFlags): LintProjectOptions {
  return {
    ...(language === undefined ? {} : { language }),
    ...(target === undefined ? {} : { target }),
    ...(ignore === undefined ? {} : { ignore: ignore as readonly RuleName[] }),
    ...(globals === undefined ? {} : { globals }),
  };
}

function pluralise(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? '' : 's'}`;
}
