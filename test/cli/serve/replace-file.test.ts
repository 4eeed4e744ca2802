import { chmodSync, chownSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { replaceFile } from '../../../src/cli/serve/replace-file.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

it.each([0o600, 0o640, 0o666])("keeps a file's owner, group and mode (%d), whatever the umask", (mode) => {
  const path = join(createTemporaryDirectory(), 'users.acl');
  writeFileSync(path, 'old');
  if (process.getuid?.() === 0) chownSync(path, 1234, 5678);
  chmodSync(path, mode);
  const before = statSync(path);
  replaceFile(path, bytes('new'));
  expect(statSync(path)).toMatchObject({ uid: before.uid, gid: before.gid, mode: before.mode });
  expect(readFileSync(path, 'utf8')).toBe('new');
});
