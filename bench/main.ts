/**
 * Runs all benchmarks, or the named ones, on the current build. Each gets its own process, so that none warms up or
 * slows down the next. Run: npm run bench -- lock/single
 * `npm run bench -- page` measures the figures of docs/performance.md.
 */
import { spawnSync } from 'node:child_process';

const BENCHMARKS = [
  'in-process',
  'operations',
  'everyday',
  'vm',
  'script-cost',
  'long-scripts',
  'typed-script',
  'function-library',
  'server',
  'memory',
  'start',
  'load',
  'lint',
  'explore',
  'test-suite',
  'sweep',
  'lock/single',
  'lock/service',
  'lock/permits',
  'lock/refusal',
  'lock/saturation',
  'lock/burst',
  'lock/idle',
  'lock/minority',
  'lock/restart',
  'lock/fence',
  'lock/failover',
  'lock/failover/wallets',
];
const selectedNames = process.argv.slice(2);
const unknownNames = selectedNames.filter((name) => name !== 'page' && !BENCHMARKS.includes(name));

if (unknownNames.length > 0) {
  console.error(`there is no benchmark ${unknownNames.join(', ')}: they are ${BENCHMARKS.join(', ')}`);
  process.exitCode = 2;
} else if (runCommand('npm', 'run', 'build')) {
  for (const script of selectedNames.length > 0 ? selectedNames : BENCHMARKS)
    if (!runCommand(process.execPath, ...process.execArgv, `bench/${script}.ts`)) process.exitCode = 1;
} else process.exitCode = 1;

function runCommand(command: string, ...args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: 'inherit' }).status === 0;
}
