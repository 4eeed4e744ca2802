/**
 * Mutation testing of the core's TypeScript, with the model checker alone:
 *   npm run lab -- client-mutants [--count 60] [--seed 1] [--only ID,ID…] [--size small] [--scenarios PATTERN]
 * A mutant is only searched in the scenarios that execute its code, and `--list` only counts those.
 * README.md explains the survivors.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Worker } from 'node:worker_threads';
import { mutateTypeScript } from './client-mutant.ts';
import type { Job, Message } from './client-worker.ts';
import { listCore, ROOT } from './core.ts';
import { drawSample, IS_REPEAT, ONLY_LISTS, SCENARIOS } from './sample.ts';

/** A search that uses this much CPU time without progress is in an endless loop. */
const MAX_SILENT_CPU_US = 30_000_000;
const MAX_HEAP_MB = 2_000;

/** Resolves to the reason why the search has failed, if it has. */
function runJob(job: Job, onMessage: (message: Message) => void): Promise<string | undefined> {
  const worker = new Worker(new URL('client-worker.ts', import.meta.url), {
    workerData: job,
    execArgv: [
      '--no-warnings',
      '--import',
      new URL('../../../../build/runner/register.mjs', import.meta.url).href,
    ],
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB, maxYoungGenerationSizeMb: 192 },
  });
  let failure: string | undefined;
  let heardAt = process.cpuUsage();
  const watchdog = setInterval(() => {
    if (process.cpuUsage(heardAt).user < MAX_SILENT_CPU_US) return;
    failure = 'an endless loop';
    void worker.terminate();
  }, 1_000);
  worker.on('message', (message: Message) => {
    heardAt = process.cpuUsage();
    if (message.kind === 'violation') failure = `${message.scenario}: ${message.property}`;
    onMessage(message);
  });
  worker.on('error', (error: Error) => {
    failure = `an uncaught error: ${error.message}`;
  });
  return new Promise((resolve) =>
    worker.on('exit', () => {
      clearInterval(watchdog);
      resolve(failure);
    }),
  );
}

const all = listCore('.ts').flatMap((file) =>
  mutateTypeScript(join(ROOT, file), readFileSync(join(ROOT, file), 'utf8')),
);
const sample = drawSample(all, ({ before, after }) => `${before} ${after}`);

const reachedBy = new Map<string, { readonly states: number; readonly reached: readonly number[] }>();
const edits = sample.map(([, mutant]) => mutant);
const noteCoverage = (message: Message) => {
  if (message.kind === 'passed') reachedBy.set(message.scenario, message);
};
const baseline = IS_REPEAT
  ? undefined
  : await runJob({ kind: 'coverage', scenarios: SCENARIOS, edits }, noteCoverage);
if (baseline !== undefined) throw new Error(`the unchanged client fails: ${baseline}`);

const statesIn = (name: string) => reachedBy.get(name)?.states ?? 0;
const order = SCENARIOS.toSorted((a, b) => statesIn(a.name) - statesIn(b.name));
let caught = 0;
for (const [index, [id, mutant]] of sample.entries()) {
  const scenarios = order.filter(
    ({ name }) => IS_REPEAT || !mutant.isInFunction || reachedBy.get(name)?.reached.includes(index),
  );
  const onMessage = (message: Message) => {
    // A scenario that has caught one mutant is likely to catch the next.
    if (message.kind === 'violation')
      order.unshift(
        ...order.splice(
          order.findIndex(({ name }) => name === message.scenario),
          1,
        ),
      );
  };
  const by =
    ONLY_LISTS || scenarios.length === 0
      ? undefined
      : await runJob({ kind: 'mutant', scenarios, edit: mutant }, onMessage);
  if (by !== undefined) caught++;
  console.log(
    `${id} ${by === undefined ? `${ONLY_LISTS ? 'is in' : 'SURVIVES'} ${scenarios.length} scenarios` : `caught by ${by}`}`,
  );
  console.log(
    `   ${relative(ROOT, mutant.file)}:${mutant.lineNumber}: ${mutant.before}\n   → ${mutant.after}`,
  );
}
if (!ONLY_LISTS)
  console.log(`${caught} of ${sample.length} mutants caught, from a population of ${all.length}`);
