/** `tidelock lint`: checks files, prints what was found, and sets the exit code. */

import type { RuleName } from '../../lint/finding/rule.ts';
import type { LintOptions } from '../../lint/lint.ts';
import { checkFiles } from '../../project/check/check-files.ts';
import { Linters } from '../../project/check/config-file.ts';
import type { Unjudged } from '../../project/check/program-findings.ts';
import { findScripts } from '../../project/find-scripts.ts';
import { fail } from '../terminal/output.ts';
import { type FormatName, formatFindings } from './format.ts';

export interface LintWords {
  readonly format: FormatName;
  readonly target?: string;
  readonly language?: string;
  readonly ignore?: readonly string[];
  readonly globals?: readonly string[];
  readonly quiet?: boolean;
  readonly maxWarnings?: number;
}

/** It was called wrongly, or could not read all files. */
const INCOMPLETE = 2;

export async function lint(paths: readonly string[], words: LintWords): Promise<void> {
  try {
    const files = await findScripts(paths.length === 0 ? ['.'] : paths, 'all');
    const linters = new Linters(optionsOf(words), '.');
    for (const warning of linters.warnings()) console.error(`Warning: ${warning}`);
    const { findings, unjudged, count, failures } = await checkFiles(files, {
      linters,
      language: words.language,
    });
    const errors = findings.filter(({ severity }) => severity === 'error');
    const warnings = findings.length - errors.length;
    const report = formatFindings(words.format, words.quiet === true ? errors : findings);
    // Where both outputs go into one pipe, as in CI, what follows would else land in the middle of a long report.
    await new Promise((resolve) => process.stdout.write(report, resolve));
    for (const failure of failures) fail(failure);
    if (words.format === 'text' && words.quiet !== true)
      for (const text of shownOnce(unjudged)) console.error(text);
    if (words.format === 'text')
      console.error(
        `${counted(count, 'file')}: ${counted(errors.length, 'error')}, ${counted(warnings, 'warning')}`,
      );
    if (errors.length > 0 || warnings > (words.maxWarnings ?? Number.POSITIVE_INFINITY)) process.exitCode = 1;
    if (failures.length > 0) process.exitCode = INCOMPLETE;
  } catch (error) {
    fail(error);
    process.exitCode = INCOMPLETE;
  }
}

/** A line for each file. */
function shownOnce(unjudged: readonly Unjudged[]): readonly string[] {
  const byFile = new Map<string, Unjudged[]>();
  for (const each of unjudged) byFile.set(each.file, [...(byFile.get(each.file) ?? []), each]);
  return [...byFile.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { file, line, column, reason } = first;
    const more = others.length === 0 ? '' : ` (and ${others.length} more in this file)`;
    return [`${file}:${line}:${column} not judged: ${reason}${more}`];
  });
}

function optionsOf({ target, ignore, globals }: LintWords): LintOptions {
  return {
    ...(target === undefined ? {} : { target }),
    ...(ignore === undefined ? {} : { ignore: ignore as readonly RuleName[] }),
    ...(globals === undefined ? {} : { globals }),
  };
}

function counted(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? '' : 's'}`;
}
