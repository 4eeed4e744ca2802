/**
 * Finds what the other benchmarks miss: it runs every family of Redis commands, every subcommand, every import and
 * every kind of lock beside a peer, at two sizes, and prints the ratios of CPU time, worst first. It needs Linux,
 * redis-server and the built package, and `source .ci/environment` for the commands of newer servers.
 * Run: npm run ts -- bench/sweep.ts [--only '^cli: (dump|check)'] [--worst 40]
 */
import { parseArgs } from 'node:util';
import { isInstalled } from './part/server-process.ts';
import { printWorst, type Row } from './part/table.ts';
import { sweepCommands } from './sweep/commands.ts';
import { sweepLocks } from './sweep/locks.ts';
import { sweepPrograms } from './sweep/programs.ts';

const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, worst: { type: 'string', default: 'Infinity' } },
});
if (!isInstalled('redis-server')) {
  console.log('skipped: redis-server is not installed');
  process.exit(0);
}

const filter = new RegExp(values.only, 'i');
const rows: Row[] = [];
for (const sweep of [sweepCommands, sweepLocks, sweepPrograms])
  for await (const row of sweep((label) => filter.test(label))) {
    rows.push(row);
    if (process.stderr.isTTY) process.stderr.write(`\r${rows.length} rows measured`);
  }
if (rows.length === 0) throw new Error(`no row matches ${filter}`);
printWorst('The sweep: CPU time beside a peer', rows, Number(values.worst));
process.exit();
