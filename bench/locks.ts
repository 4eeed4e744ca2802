/**
 * Locks beside those of other libraries: on one server, on five, contended, and during outages. Each part runs in a
 * process of its own. One part: npx tsx bench/lock/single.ts
 * Run: npm run bench -- locks
 */
import { spawnSync } from 'node:child_process';

for (const part of ['single', 'young', 'throughput', 'contention', 'outage', 'restart', 'embedded']) {
  const { status } = spawnSync(process.execPath, [...process.execArgv, `bench/lock/${part}.ts`], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exitCode = 1;
}
