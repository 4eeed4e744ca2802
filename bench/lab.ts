/**
 * Claim: with faults, the lab simulates more than 3,000 acquisitions per second and core on real ioredis, and 20,000 at
 * the port level. With three contending clients, it runs a hundred times faster than real time. It checks a history of
 * 100,000 events within 2 s. Each part runs in its own process, with a young generation large enough for a run's
 * garbage. Run: npm run bench -- lab
 */
import { spawnSync } from 'node:child_process';

const FLAGS = ['--max-semi-space-size=64'];

for (const part of ['acquisition', 'simulated-time', 'history-check']) {
  const { status } = spawnSync(process.execPath, [...FLAGS, ...process.execArgv, `bench/lab/${part}.ts`], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exitCode = 1;
}
