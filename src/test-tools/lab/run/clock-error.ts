/** The drift and offset with which each machine's clock starts a run. */

import type { SeededRandom } from '../world/random.ts';
import type { Plan } from './plan.ts';

/** @param chance the machine's own generator, before its first use. Reports rely on that to get the same values. */
export function drawClockError(chance: SeededRandom, limits: Plan['clocks']): Plan['clocks'] {
  return {
    driftPpm: chance.nextInt(-limits.driftPpm, limits.driftPpm),
    offsetMs: chance.nextInt(-limits.offsetMs, limits.offsetMs),
  };
}
