/** Tests the scripts in package.json that run TypeScript through the script `ts`. */
import { execSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT, readProjectFile } from '../support/project-files.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

const { scripts } = JSON.parse(readProjectFile(join(ROOT, 'package.json')));

// `npm run -s` passes its log level on to every npm below it, which then fails without a message.
it.each(['bench', 'extension', 'soak'])("`npm run %s` doesn't silence the npm that it starts", (name) => {
  const directory = createTemporaryDirectory();
  const ts = 'node -p process.env.npm_config_loglevel';
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ scripts: { [name]: scripts[name], ts } }));
  const options = { cwd: directory, encoding: 'utf8', stdio: 'pipe' } as const;
  expect(execSync(`npm run ${name} --loglevel=warn`, options)).toMatch(/^warn\r?$/m);
});
