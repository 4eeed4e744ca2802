/** The model checker must notice if one of these safeguards is removed from the client. mutant.ts has those of the scripts. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { type ScenarioName, scenarioOf } from '../scenario.ts';
import type { Property } from '../world/property.ts';
import type { Job } from './client-worker.ts';
import { ROOT } from './core.ts';

interface Mistake {
  readonly name: string;
  readonly file: string;
  readonly edit: readonly [before: string, after: string];
  readonly scenario: ScenarioName;
  /** By default, the mistake gives two holders. */
  readonly property?: Property;
}

const MISTAKES: readonly Mistake[] = [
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
  {
    name: "one server's polls vouch for a lock of a quorum",
    file: 'hold/lock-confirmer.ts',
    edit: ['latestFirst[quorum.votes - 1]', 'latestFirst[0]'],
    scenario: 'idle lock, a holder that only reaches one server',
  },
  {
    name: 'polls vouch for a lock on a server that never had it',
    file: 'hold/trust.ts',
    edit: ["if (kind === 'granted') this.add", 'if (kind) this.add'],
    scenario: 'idle lock, a server that never had it',
    property: 'clients keep their invariants',
  },
  {
    name: 'a poll that finds a grace period vouches for other locks',
    file: 'hold/lock-watcher.ts',
    edit: ["if (state === 'clean') server", 'if (state) server'],
    scenario: 'idle lock, servers fail in turn',
    property: 'clients keep their invariants',
  },
  {
    name: 'a server counts as having lost a lock that it has stored since',
    file: 'hold/lock-confirmer.ts',
    edit: [' && !this.storedAt(each)', ''],
    scenario: 'idle lock, a late answer from a server that has lost it',
    property: 'holders keep their locks',
  },
];

it.each(MISTAKES)(
  'the model checker finds a violation if $name',
  async ({ file: name, edit: [before, text], scenario, property = 'one holder' }) => {
    const file = join(ROOT, 'src/locks/redlock', name);
    const start = readFileSync(file, 'utf8').indexOf(before);
    expect(start, 'the code to mutate has changed').not.toBe(-1);
    const job: Job = {
      kind: 'mutant',
      edit: { file, start, end: start + before.length, text },
      scenarios: [
        scenarioOf(scenario, 'quick', property === 'one holder' ? { despite: { only: property } } : {}),
      ],
    };
    const register = new URL('../../../../build/runner/register.mjs', import.meta.url).href;
    const worker = new Worker(new URL('client-worker.ts', import.meta.url), {
      workerData: job,
      execArgv: ['--no-warnings', '--import', register],
    });
    onTestFinished(async () => void (await worker.terminate()));
    expect(await once(worker, 'message')).toEqual([{ kind: 'violation', scenario, property }]);
  },
);
