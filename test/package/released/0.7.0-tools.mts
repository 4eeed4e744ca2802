/** Written for 0.7.0: linting for a newer server, and permits that are served in order. */
import { Engine } from 'tidelock';
import { lintScript } from 'tidelock/lint';
import { Redlock } from 'tidelock/redlock';

const errorsOn = (target: string, source: string) =>
  lintScript(source, { target }).filter(({ severity }) => severity === 'error').length;
const DELEX = "return redis.call('DELEX', KEYS[1], 'IFEQ', ARGV[1])";
console.log(errorsOn('valkey9.2', DELEX)); // 0
console.log(errorsOn('valkey8.1', DELEX)); // 1

const engine = new Engine();
const processes = [0, 1, 2].map(() => new Redlock([engine]));

const first = await processes[0]!.acquire('api', { permits: 1 });
const waiting: Promise<unknown>[] = [];
const served: number[] = [];
for (const index of [2, 1]) {
  waiting.push(processes[index]!.using('api', { permits: 1, waitMs: 60_000 }, () => served.push(index)));
  await new Promise((resolve) => setTimeout(resolve, 300));
}
console.log(served.length); // 0
console.log((await first.release()).wasHeld); // true
await Promise.all(waiting);
console.log(served.join()); // 2,1
await Promise.all(processes.map((locks) => locks.close()));
