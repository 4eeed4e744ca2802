/** Compares the lock scripts with their specification, on the embedded engine. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { quickOrFull } from '../../support/effort.ts';
import { WITH_ERROR_IN_REPORT } from '../../support/property.ts';
import { IS_SAMPLED, quickOrSlow } from '../../support/quick-sample.ts';
import { SEED } from '../../support/seed.ts';
import { ScriptRunner } from '../model/machine/server.ts';
import { conformance } from './conformance/property.ts';

const REPLIES = {
  acquire: 'granted held released amnesiac quarantined unrecovered unchecked',
  adopt: 'granted lost released quarantined',
  extend: 'extended lost contested unchecked',
  check: 'checked needs-facts needs-slots needs-evictions UNSUPPORTED',
  inspect: 'voting amnesiac quarantined unrecovered',
  'touch-backup': 'extended lost released',
  retire: 'retired unchanged',
  admit: 'admitted unchanged',
  schedule: 'read stored changed unused kept forgotten',
};
/** With some seeds, the first batch of sequences misses a rare reply. */
const MAX_BATCHES = 4;

it('the lock scripts do what their specification says, in every step of random sequences', async () => {
  const runner = new ScriptRunner();
  const seen = new Set<string>();
  const property = conformance({ scripts: loadScripts(), evaluate: runner.evaluate.bind(runner) }, seen);
  const search = (batch: number) =>
    fc.assert(property, {
      seed: Number(SEED) + 1_000 * batch,
      numRuns: quickOrSlow(30, quickOrFull(400, 6_000)),
      ...WITH_ERROR_IN_REPORT,
    });
  await search(0);
  // A short run doesn't reach every reply.
  if (IS_SAMPLED) return;
  const expected = Object.entries(REPLIES).flatMap(([script, words]) =>
    words.split(' ').map((word) => `${script} ${word}`),
  );
  const listUnseen = () => expected.filter((reply) => !seen.has(reply));
  for (let batch = 1; batch < MAX_BATCHES && listUnseen().length > 0; batch++) await search(batch);
  expect(listUnseen()).toEqual([]);
  expect(new Set([...seen].map((reply) => reply.split(' ')[0]))).toEqual(new Set(Object.keys(loadScripts())));
}, 900_000);
