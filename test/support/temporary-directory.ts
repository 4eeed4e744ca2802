/** Temporary directories for tests. A server that a script can also start removes its own directory when it stops. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const directories: string[] = [];

/** Creates an empty directory, which is removed after the test file's last hook. */
export function createTemporaryDirectory(prefix = 'tidelock-test-', parent = tmpdir()): string {
  const directory = mkdtempSync(join(parent, prefix));
  directories.push(directory);
  return directory;
}

export function removeTemporaryDirectories(): void {
  for (const directory of directories.splice(0))
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}
