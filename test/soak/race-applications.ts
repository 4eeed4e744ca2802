/**
 * Prints the explorer's verdict on every sample application:
 * `npm run soak -- race-applications [--only TEXT] [--explorer path/to/dist/race.js] [--verbose]`.
 *
 * With `--rewrites TEXT`, it also explores each one in every equivalent form that matches (`.` for all). With
 * `--trials N`, it also runs each one that often on redis-server, where no complete one may fail.
 */

import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { FORMS } from '../support/race/rewrites.ts';
import { SEED } from '../support/seed.ts';
import { startOracle } from '../test-tools/race/applications/oracle.ts';
import {
  APPLICATIONS,
  changesProgram,
  expectVerdict,
  getVerdict,
  getVerdictInForm,
  runsOnOracle,
  startServices,
} from '../test-tools/race/applications/verdict.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    explorer: { type: 'string' },
    rewrites: { type: 'string' },
    trials: { type: 'string' },
    seed: { type: 'string', default: SEED },
    verbose: { type: 'boolean' },
  },
});
const { explore } = await import(values.explorer ? pathToFileURL(values.explorer).href : '../../src/race.ts');
const services = await startServices();
const oracle = values.trials ? await startOracle(services.db, Number(values.seed)) : undefined;
const forms = FORMS.filter(
  (form) => values.rewrites && new RegExp(values.rewrites).test(JSON.stringify(form)),
);
const counts: Record<string, number> = {};
const count = (label: string) => (counts[label] = (counts[label] ?? 0) + 1);
const shorten = (text: string) => (values.verbose ? text : text.split('\n')[0]?.slice(0, 150));
const reportUnexpected = (text: string) => console.log(`    unexpected (${count('unexpected')}): ${text}`);
console.warn = () => {};
for (const [name, application] of Object.entries(APPLICATIONS)) {
  if (!new RegExp(values.only).test(name)) continue;
  for (const version of ['racy', 'fixed'] as const) {
    const before = process.cpuUsage();
    const { kind, text, tried } = await getVerdict(explore, application(version === 'fixed', services));
    const { user, system } = process.cpuUsage(before);
    const label = `${version}: ${kind}`;
    count(label);
    console.log(
      `${label.padEnd(16)}${((user + system) / 1e6).toFixed(1)} s of CPU, ${tried} schedules  ${name}\n    ${shorten(text)}`,
    );
    if (kind !== expectVerdict(name, version)) reportUnexpected(kind);
    for (const form of forms.filter((each) => changesProgram(name, each))) {
      const own = await getVerdictInForm(explore, { name, version, form }, services);
      count('rewrites');
      if (own.kind !== expectVerdict(name, version, form))
        reportUnexpected(`${own.kind} with ${JSON.stringify(form)}: ${shorten(own.text)}`);
    }
    if (oracle === undefined || !runsOnOracle(name)) continue;
    const outcome = await oracle.findRace(application, version === 'fixed', Number(values.trials));
    count(`${version}: ${outcome === undefined ? 'passes' : 'fails'} on redis-server`);
    console.log(`    ${outcome === undefined ? 'passes' : 'fails'} on redis-server`);
    if (outcome !== undefined && kind === 'complete') reportUnexpected(`on redis-server,\n${outcome}`);
  }
}
await oracle?.stop();
await services.stop();
console.log(counts);
process.exit(counts.unexpected ? 1 : 0);
