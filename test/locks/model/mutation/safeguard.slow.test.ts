/** The model checker must notice if one of these safeguards is removed from the client. mutant.ts has those of the scripts. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { scenarioOf } from '../scenario.ts';
import type { Job } from './client-worker.ts';
import { ROOT } from './core.ts';

const MISTAKES = [
  {
    name: 'a holder trusts the whole of a long TTL',
    file: 'hold/trust.ts',
    edit: ['ttlMs > safeguards.protectedTtlMs', 'false'],
    scenario: 'long TTL, a holder that is cut off',
  },
  {
    name: 'close() releases a lock that is in use',
    file: 'shutdown/shutdown.ts',
    edit: ["held.abandon('was left to expire by close()')", 'void held.release()'],
    scenario: 'close, with work running',
  },
  {
    name: 'an extension on a cluster leaves out the backup',
    file: 'core/holder-requests.ts',
    edit: ["reply.kind !== 'extended'", 'true'],
    scenario: 'eviction, renewals on a cluster',
  },
] as const;

it.each(MISTAKES)(
  'the model checker finds two holders if $name',
  async ({ file: name, edit: [before, text], scenario }) => {
    const file = join(ROOT, 'src/locks/redlock', name);
    const start = readFileSync(file, 'utf8').indexOf(before);
    expect(start, 'the code to mutate has changed').not.toBe(-1);
    const job: Job = {
      kind: 'mutant',
      edit: { file, start, end: start + before.length, text },
      scenarios: [scenarioOf(scenario, 'quick', { despite: { only: 'one holder' } })],
    };
    const register = new URL('../../../../build/runner/register.mjs', import.meta.url).href;
    const worker = new Worker(new URL('client-worker.ts', import.meta.url), {
      workerData: job,
      execArgv: ['--no-warnings', '--import', register],
    });
    onTestFinished(async () => void (await worker.terminate()));
    expect(await once(worker, 'message')).toEqual([{ kind: 'violation', scenario, property: 'one holder' }]);
  },
);
