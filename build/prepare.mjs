/**
 * Run by npm when the package is installed from a git URL, and before it is packed: builds what is not there. In a clone,
 * `npm ci` does not wait for a build.
 */
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

if (process.env.npm_command !== 'ci' && !existsSync('dist/index.d.cts'))
  execSync('npm run build', { stdio: 'inherit' });
