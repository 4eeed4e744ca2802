/**
 * The last step of the build. Types of an optional peer are not there for everybody: where a declaration file imports
 * them, TypeScript is told to do without, or `skipLibCheck: false` would fail.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

// tsup has joined these.
rmSync('dist/declaration', { recursive: true });

const OPTIONAL = /^import .* from '(fast-check|ioredis|redis)';$/gm;

for (const name of readdirSync('dist').filter((file) => /\.d\.c?ts$/.test(file))) {
  const text = readFileSync(`dist/${name}`, 'utf8');
  if (text.search(OPTIONAL) >= 0)
    writeFileSync(`dist/${name}`, text.replace(OPTIONAL, '// @ts-ignore: $1 is an optional peer\n$&'));
}
