/**
 * Runs random walks until time runs out, and explains the first that fails:
 *   npm run lab -- swarm [--seconds 60] [--seed N] [--walks N] [--keep-going] [--messages] [--html FILE]
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { SEED } from '../../../support/seed.ts';
import { explain } from '../report.ts';
import { swarm } from './walk.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: SEED },
    walks: { type: 'string', default: 'Infinity' },
    'keep-going': { type: 'boolean', default: false },
    messages: { type: 'boolean', default: false },
    html: { type: 'string' },
  },
});
// The walks cause outages on purpose, and the locks' warnings would bury the report.
process.removeAllListeners('warning');

const firstSeed = Number(values.seed);
const endMs = performance.now() + 1_000 * Number(values.seconds);
let [seed, moves, failures] = [firstSeed, 0, 0];
const hasTime = () => performance.now() < endMs && seed - firstSeed < Number(values.walks);

function* seeds(): Iterable<number> {
  while (hasTime()) yield seed++;
}

while (hasTime() && (failures === 0 || values['keep-going'])) {
  const { failure, ...counts } = await swarm(seeds());
  moves += counts.moves;
  if (failure === undefined) break;
  failures++;
  process.exitCode = 1;
  const { text, messages, page } = await explain(failure.scenario, failure.counterexample);
  console.log(values.messages ? `${text}\n${messages}\n` : text);
  if (values.html !== undefined) writeFileSync(values.html, page);
}
console.log(`${seed - firstSeed} walks from seed ${firstSeed}, with ${moves} moves: ${failures} failed`);
