/**
 * Runs tidelock's locks in the lab, within their assumptions, until time runs out: `npm run lab -- ours [seconds]
 * [first seed] [acquisitions]`. If an invariant is broken, or a guarantee within the assumptions, it prints the seed and the first
 * violation, and fails. Allowed faults can together leave a client without a correct clock, or a data loss without a
 * witness. Violations in those cases are outside the assumptions, and are only counted.
 */
import { InvariantLab } from '../locks/invariant/lab.ts';
import { dropInLockUnderTest, listLocksUnderDataLoss, listLocksUnderTest } from '../support/lab/subject.ts';
import { SEED } from '../support/seed.ts';

/** Runs with data loss are short, so they get more turns. */
const DATA_LOSS_TURNS = 6;
const LOCKS_UNDER_TEST = [
  ...listLocksUnderTest(100),
  dropInLockUnderTest(100),
  ...Array.from({ length: DATA_LOSS_TURNS }, () => listLocksUnderDataLoss()).flat(),
];
const SECONDS = 60;
const REPORT_EVERY = 100;

const [seconds = SECONDS, firstSeed = Number(SEED), max = Number.POSITIVE_INFINITY] = process.argv
  .slice(2)
  .map(Number);

async function main(): Promise<number> {
  const lab = new InvariantLab();
  const beganAtMs = performance.now();
  const spentMs = () => performance.now() - beganAtMs;
  let acquisitions = 0;
  let granted = 0;
  let outside = 0;
  let seed = firstSeed;
  const printProgress = () =>
    console.log(
      `${seed - firstSeed} seeds from ${firstSeed}, ${acquisitions} acquisitions, ${granted} granted, ` +
        `${Math.round((acquisitions / spentMs()) * 1000)} per second, no violation within the assumptions, ${outside} runs with one outside them`,
    );
  for (; spentMs() < seconds * 1000 && acquisitions < max; seed++) {
    const { adapter, planOf } = LOCKS_UNDER_TEST[seed % LOCKS_UNDER_TEST.length]!;
    const { history, broken, violations, bugs } = await lab.run(seed, planOf(seed), adapter);
    if (broken.length > 0) {
      console.log(`${adapter.name}, seed ${seed}: an invariant is broken: ${broken[0]}`);
      return 1;
    }
    for (const { kind } of history.events) {
      if (kind === 'acquire') acquisitions++;
      else if (kind === 'granted') granted++;
    }
    if (violations.length > 0) outside++;
    const [violation] = bugs;
    if (violation !== undefined) {
      console.log(
        `${adapter.name}, seed ${seed}: ${violation.promise}, ${violation.verdict}: ${violation.sentence}`,
      );
      return 1;
    }
    if ((seed - firstSeed) % REPORT_EVERY === REPORT_EVERY - 1) printProgress();
  }
  printProgress();
  return 0;
}

process.exitCode = await main();
