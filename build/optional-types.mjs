/**
 * The last step of the build. The Redis clients and fast-check may not be installed, so declaration files that import their
 * types get a `@ts-ignore`. Otherwise they would fail under `skipLibCheck: false`.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

// tsup has already bundled these declarations.
rmSync('dist/declaration', { recursive: true });

const OPTIONAL = /^import .* from '(fast-check|ioredis|redis)';$/gm;

for (const name of readdirSync('dist').filter((file) => /\.d\.c?ts$/.test(file))) {
  const text = readFileSync(`dist/${name}`, 'utf8');
  if (text.search(OPTIONAL) >= 0)
    writeFileSync(`dist/${name}`, text.replace(OPTIONAL, '// @ts-ignore: $1 may not be installed\n$&'));
}
