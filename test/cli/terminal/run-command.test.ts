import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../src/cli/terminal/run-command.ts';
import { quoteForWindows } from '../../../src/cli/terminal/windows-command.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

it('runCommand passes arguments and environment variables unchanged', async () => {
  const program =
    "process.exit(process.argv[1] === 'a \"b\" $c' && process.env.TIDELOCK_TEST === 'x' ? 7 : 1)";
  const args = [process.execPath, '-e', program, 'a "b" $c'];
  expect(await runCommand(args, { TIDELOCK_TEST: 'x' })).toBe(7);
});

it("runCommand rejects with the name of a command that doesn't exist", async () => {
  await expect(runCommand(['no such command'], {})).rejects.toThrow(
    /^cannot run no such command: .* \(do not put quotes around the whole command\)$/,
  );
});

it.each([
  ['vitest', 'vitest'],
  ['src\\a.test.ts', 'src\\a.test.ts'],
  ['two words', '"two words"'],
  ['', '""'],
  ['a&b', '"a&b"'],
  ['--a=b,c', '"--a=b,c"'],
  ['%PATH% is long', '^%PATH^%" is long"'],
  ['say "hi"', '"say ""hi"""'],
  ['C:\\my folder\\', '"C:\\my folder\\\\"'],
  ['a\\"b', '"a\\\\""b"'],
])('quotes %j as %j for the Windows shell', (arg, quoted) => {
  expect(quoteForWindows(arg)).toBe(quoted);
});

// This simulates Windows with a shell script in place of taskkill.
it.skipIf(process.platform === 'win32')(
  'on Windows, stopping a command kills its whole process tree',
  async () => {
    const bin = createTemporaryDirectory();
    const { platform } = process;
    const { PATH } = process.env;
    onTestFinished(() => {
      Object.defineProperty(process, 'platform', { value: platform });
      Object.assign(process.env, { PATH });
    });
    writeFileSync(join(bin, 'taskkill'), `#!/bin/sh\necho "$@" > ${bin}/words\nkill "$2"\n`, { mode: 0o755 });
    Object.assign(process.env, { PATH: `${bin}:${PATH}` });
    Object.defineProperty(process, 'platform', { value: 'win32' });
    const stop = new AbortController();
    const exited = runCommand(['sleep', '30'], {}, { signal: stop.signal });
    stop.abort();
    await exited;
    expect(readFileSync(join(bin, 'words'), 'utf8')).toMatch(/^\/pid \d+ \/t \/f\n$/);
  },
);
