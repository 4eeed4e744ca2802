import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { installedVersion, openLibrary } from '../../../src/cli/lab/installed-library.ts';
import { libraryOf } from '../../../src/test-tools/lab/adapter/library.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();

function install(packageName: string, version: string): void {
  const home = join(directory, 'node_modules', packageName);
  mkdirSync(home, { recursive: true });
  writeFileSync(join(home, 'package.json'), JSON.stringify({ name: packageName, version }));
}

describe('finding an installed lock library', () => {
  it('reads its version, with or without a leading v', () => {
    install('redlock', 'v5.0.0-beta.2');
    expect(installedVersion(libraryOf('redlock@5'), directory)).toBe('5.0.0-beta.2');
    expect(openLibrary('redlock@5', directory).name).toBe('redlock@5');
  });

  it('reports redlock@5 as not installed if only redlock 4 is installed', () => {
    install('redlock', '4.2.0');
    expect(() => openLibrary('redlock@5', directory)).toThrow(
      'redlock@5 is not installed: npm install --save-dev redlock@5.0.0-beta.2',
    );
  });

  it("finds tidelock's own locks even if tidelock isn't installed in the directory", () => {
    expect(openLibrary('tidelock', directory).name).toBe('tidelock');
  });
});
