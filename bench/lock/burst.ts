/** Bursts of 10,000 and 100,000 calls, each for its own lock on one server. Each burst gets a new process, to show its memory. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { printGrid } from '../part/table.ts';
import { ALL_CONTENDERS } from './contender.ts';
import { connectLibrary, startServers } from './setup.ts';

const CONTENDERS = ALL_CONTENDERS.filter(({ name }) =>
  /^(tidelock($|\/)|redlock 5[^,]*$|redis-semaphore)/.test(name),
);

async function measure(name: string, count: number, port: number): Promise<string[]> {
  const { acquire } = await connectLibrary(CONTENDERS.find((each) => each.name === name)!, [{ port }]);
  const startMs = performance.now();
  const results = await Promise.allSettled(
    Array.from({ length: count }, async (_, index) => (await acquire(`row:${process.pid}:${index}`))()),
  );
  const failures = results.filter(({ status }) => status === 'rejected').length;
  const figures = [count, failures, performance.now() - startMs, process.resourceUsage().maxRSS / 1_024];
  return [name, ...figures.map((figure) => Math.round(figure).toLocaleString('en'))];
}

const [name, count, port] = process.argv.slice(2);
if (name !== undefined) console.log(JSON.stringify(await measure(name, Number(count), Number(port))));
else {
  const [server] = await startServers(1);
  const measureInNewProcess = (...args: readonly unknown[]): string[] =>
    JSON.parse(
      String(
        execFileSync(process.execPath, [
          ...process.execArgv,
          fileURLToPath(import.meta.url),
          ...args.map(String),
        ]),
      ),
    );
  const rows = [10_000, 100_000].flatMap((size) =>
    CONTENDERS.map((each) => measureInNewProcess(each.name, size, server!.port)),
  );
  printGrid('a burst of calls', [['', 'Calls', 'Failures', 'Time, ms', 'Peak memory, MiB'], ...rows]);
}
process.exit(0);
