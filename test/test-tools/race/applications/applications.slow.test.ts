/** A seeded sample of the applications. `npm run soak -- race-applications` runs them all. */
import * as fc from 'fast-check';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { sampleOf } from '../../../support/property.ts';
import { hasPostgres } from '../../../support/race/postgres.ts';
import { APPLICATIONS, expectVerdict, getVerdict, startServices } from './verdict.ts';

const SAMPLE_SIZE = 8;
/** The fixed versions of these take hundreds of schedules, so they are left to the soak. */
const LONG: ReadonlySet<string> = new Set([
  'a room is booked twice inside a transaction',
  'two workers claim a row that is due',
  'a background worker totals the scores',
  'a consumer moves its checkpoint under Redlock',
  'a webhook that is delivered twice credits twice',
  'two withdrawals overdraw an account',
  'opposite transfers deadlock',
  'a wallet uses WATCH on a shared connection',
]);

const all = Object.entries(APPLICATIONS);
const sizes = { minLength: SAMPLE_SIZE, maxLength: SAMPLE_SIZE };
const [sample = []] = sampleOf(fc.subarray(all, sizes), {
  numRuns: 1,
  seed: fc.readConfigureGlobal().seed ?? 1,
});
const services = hasPostgres ? await startServices() : undefined;
afterAll(() => void vi.restoreAllMocks());
afterAll(() => services?.stop());

describe.skipIf(services === undefined).each(sample)('the sample application "%s"', (name, application) => {
  const versions = LONG.has(name) ? (['racy'] as const) : (['racy', 'fixed'] as const);
  it.each<'racy' | 'fixed'>(versions)(
    'explore() reports a race, no verdict or no race, as recorded for its %s version',
    async (version) => {
      vi.spyOn(console, 'warn').mockImplementation(() => {});
      const options = application(version === 'fixed', services as NonNullable<typeof services>);
      const { kind, text } = await getVerdict(explore, options);
      expect(kind, text).toBe(expectVerdict(name, version));
    },
  );
});
