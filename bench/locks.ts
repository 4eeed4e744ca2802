/**
 * Compares tidelock's locks with other libraries: on one server, on five, under contention, and during outages. Each
 * part runs in its own process. Run all with `npm run bench -- locks`, or one with `npx tsx bench/lock/single.ts`.
 */
import { spawnSync } from 'node:child_process';

for (const part of ['single', 'throughput', 'contention', 'outage', 'restart']) {
  const { status } = spawnSync(process.execPath, [...process.execArgv, `bench/lock/${part}.ts`], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exitCode = 1;
}
