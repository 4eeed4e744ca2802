/** Writes a report to a file, and prints the file's name to standard error. */
import { writeFile } from 'node:fs/promises';
import { describeSystemError } from '../../base/system-error.ts';

/**
 * Writes the report to `file`, or does nothing if `file` is undefined.
 * @throws Error that names the file, if it can't be written
 */
export async function writeReport(file: string | undefined, text: () => string): Promise<void> {
  if (file === undefined) return;
  await writeFile(file, text()).catch((error: unknown) => {
    throw new Error(`cannot write ${file}: ${describeSystemError(error)}`);
  });
  console.error(`Wrote ${file}`);
}
