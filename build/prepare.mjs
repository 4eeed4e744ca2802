/**
 * Builds the package if it isn't built yet: before it is packed, and when npm installs it from a git URL, for which it runs
 * `npm install` in a clone. `npm ci` doesn't wait for a build.
 *
 * package.json calls this as `prepack` and `postprepare`. A `prepare` script would count as an install script of the tarball,
 * which npm warns about or rejects.
 */
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

if (process.env.npm_command !== 'ci' && !existsSync('dist/index.d.cts'))
  // Print to stderr, because `npm pack --json` prints its result to stdout.
  execSync('npm run build', { stdio: ['inherit', 2, 2] });
