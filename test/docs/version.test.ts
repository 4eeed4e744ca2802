import { expect, it } from 'vitest';
import { readProjectFile } from '../support/project-files.ts';

const versionIn = (path: string): string => JSON.parse(readProjectFile(path)).version;

it('has the same version in the package, the lock file, the extension and the latest release in the changelog', () => {
  const version = versionIn('package.json');
  expect({
    lockFile: versionIn('package-lock.json'),
    extension: versionIn('src/script-tools/editor/vscode/package.json'),
    changelog: /^## (?!Unreleased$)(\S+)/m.exec(readProjectFile('CHANGELOG.md'))?.[1],
  }).toEqual({ lockFile: version, extension: version, changelog: version });
});
