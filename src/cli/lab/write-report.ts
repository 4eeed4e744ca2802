/** Writes the lab's reports. */
import { assertReplaceable, writeOutputFile } from '../terminal/output-file.ts';

const REPORT_FLAGS = ['html', 'svg', 'json', 'junit', 'history'];

/** @throws Error if a flag names a file that a report must not replace */
export function checkReportFiles(flags: Readonly<Record<string, unknown>>): void {
  for (const file of REPORT_FLAGS.map((name) => flags[name]))
    if (typeof file === 'string') assertReplaceable(file);
}

/**
 * Writes the report to `file` and prints its name to standard error, or does nothing if `file` is undefined.
 * @throws Error that names the file, if it can't be written
 */
export async function writeReport(file: string | undefined, text: () => string): Promise<void> {
  if (file === undefined) return;
  writeOutputFile(file, text());
  console.error(`Wrote ${file}`);
}
