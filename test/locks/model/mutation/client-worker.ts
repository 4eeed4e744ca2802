/** Searches scenarios in a thread of its own: with one edit applied to the client, or to see which code each executes. */
import { Session } from 'node:inspector/promises';
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { addHooks } from '../../../../build/runner/add-hooks.mjs';
import type { Scenario } from '../search.ts';
import type { Edit } from './client-mutant.ts';

export type Job = { readonly scenarios: readonly Scenario[] } & (
  | { readonly kind: 'mutant'; readonly edit: Edit }
  | { readonly kind: 'coverage'; readonly edits: readonly Edit[] }
);

export type Message =
  | { readonly kind: 'progress' }
  | { readonly kind: 'violation'; readonly scenario: string; readonly property: string }
  /** `reached` has the indexes of the edits whose code the scenario has executed. */
  | {
      readonly kind: 'passed';
      readonly scenario: string;
      readonly states: number;
      readonly reached: readonly number[];
    };

const job = workerData as Job;
const post = (message: Message) => parentPort?.postMessage(message);
const session = new Session();

if (job.kind === 'mutant') await addHooks(new URL('./edit-hook.ts', import.meta.url).href, job.edit);
else {
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
}

/** Returns the edits whose code has run since the last call. Stripping types moves no character. */
async function takeReached(edits: readonly Edit[]): Promise<readonly number[]> {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const ranges = new Map(result.map(({ url, functions }) => [url, functions.flatMap((each) => each.ranges)]));
  return edits.flatMap(({ file, start }, index) => {
    const [innermost] = (ranges.get(pathToFileURL(file).href) ?? [])
      .filter(({ startOffset, endOffset }) => startOffset <= start && start < endOffset)
      .sort((a, b) => a.endOffset - a.startOffset - (b.endOffset - b.startOffset));
    return (innermost?.count ?? 0) > 0 ? [index] : [];
  });
}

const { newCaches, search } = await import('../search.ts');
const shared = newCaches();
for (const scenario of job.scenarios) {
  // A step that is cached executes no code.
  const caches = job.kind === 'mutant' ? shared : newCaches();
  const { counterexample, states } = await search(scenario, {
    caches,
    onProgress: () => post({ kind: 'progress' }),
  });
  if (counterexample !== undefined) {
    post({ kind: 'violation', scenario: scenario.name, property: counterexample.property });
    break;
  }
  const reached = job.kind === 'coverage' ? await takeReached(job.edits) : [];
  post({ kind: 'passed', scenario: scenario.name, states, reached });
}
