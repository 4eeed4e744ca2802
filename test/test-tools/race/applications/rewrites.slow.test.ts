/** A seeded sample of the applications in equivalent forms. `npm run soak -- race-applications --rewrites .` runs them all. */
import { afterAll, expect, it, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { sampleCases } from '../../../support/effort.ts';
import { FORMS } from '../../../support/race/rewrites.ts';
import type { Services } from './application.ts';
import { TIMING } from './timing.ts';
import { APPLICATIONS, changesProgram, expectVerdict, getVerdictInForm } from './verdict.ts';

afterAll(() => void vi.restoreAllMocks());

/** The applications without a database. The fixed versions take longer, so only those about timing are included. */
const cases = Object.entries(APPLICATIONS)
  .filter(([, application]) => String(application).includes('{ redis }'))
  .flatMap(([name]) => FORMS.filter((form) => changesProgram(name, form)).map((form) => ({ name, form })))
  .flatMap((each) => [
    { ...each, version: 'racy' as const },
    ...(each.name in TIMING && each.form.sleep !== 'a mock' ? [{ ...each, version: 'fixed' as const }] : []),
  ]);

it.each(
  sampleCases(cases, 12).map((each) => [each.version, each.name, JSON.stringify(each.form), each] as const),
)('the %s version of "%s" gets the same verdict with %s', async (_version, _name, _form, own) => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const { kind, text } = await getVerdictInForm(explore, own, {} as Services);
  expect(kind, text).toBe(expectVerdict(own.name, own.version, own.form));
});
