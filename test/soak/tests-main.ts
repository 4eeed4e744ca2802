/** Runs the test suites with every case and their longest searches (test/support/effort.ts). Needs `npm run build`. */
import { spawnSync } from 'node:child_process';

for (const script of ['test', 'test:slow', 'test:soak', 'test:package']) {
  const env = { ...process.env, SOAK: '1' };
  const { status } = spawnSync(`npm run ${script}`, { env, shell: true, stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}
