/** Writes a report to a file, and prints the file's name to standard error. */
import { writeFile } from 'node:fs/promises';
import { reasonOf } from '../../base/system-error.ts';

/** Does nothing if no file is given. @throws Error with the name of the file */
export async function writeReport(file: string | undefined, text: () => string): Promise<void> {
  if (file === undefined) return;
  await writeFile(file, text()).catch((error: unknown) => {
    throw new Error(`cannot write ${file}: ${reasonOf(error)}`);
  });
  console.error(`Wrote ${file}`);
}
