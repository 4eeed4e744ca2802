/**
 * Uniformly random schedules, for programs with too many interleavings. They have many context switches, so they soon hit a race
 * that needs two preemptions in a narrow window.
 */
import { ManualWorld } from '../../../base/world.ts';
import type { Strategy } from '../run/runner.ts';
import { isFault } from '../schedule/move.ts';

/** The probability of injecting a fault at each move of a schedule, until a fault has been injected. */
const FAULT_PROBABILITY = 0.05;

/** Creates a strategy that picks random moves. The seed is fixed, so a test tries the same schedules every time. */
export function createRandomStrategy(): Strategy {
  const random = new ManualWorld();
  return {
    choose(moves) {
      const faults = random.random() < FAULT_PROBABILITY ? moves.filter(isFault) : [];
      const choices = faults.length > 0 ? faults : moves.filter((move) => !isFault(move));
      return choices[Math.floor(random.random() * choices.length)];
    },
  };
}
