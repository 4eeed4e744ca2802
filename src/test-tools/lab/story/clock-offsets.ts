/**
 * Describes how far apart the machines' wall clocks start. A history doesn't record that, so it is derived from the
 * replay token. Shrinking removes the offsets if the violation doesn't need them.
 */
import { tryOrUndefined } from '../../../base/error.ts';
import type { RunHeader } from '../history/event.ts';
import { drawClockError } from '../run/clock-error.ts';
import { readToken } from '../search/replay-token.ts';
import { SeededRandom } from '../world/random.ts';
import { displayName } from './display-name.ts';

/** Returns undefined if the clocks start together, or if the run has no replay token. */
export function describeClockOffsets({ replay, seed, clients, instances }: RunHeader): string | undefined {
  const limits = tryOrUndefined(() => readToken(replay))?.plan.clocks;
  if (limits === undefined || limits.offsetMs === 0) return undefined;
  const offsets = [...clients, ...instances].map((name) => {
    const { offsetMs } = drawClockError(new SeededRandom(seed).fork(name), limits);
    return `${displayName(name)} ${offsetMs < 0 ? '-' : '+'}${Math.abs(offsetMs)} ms`;
  });
  return `The wall clocks differ from the start: ${offsets.join(', ')}. That can break a lock that compares times from different machines.`;
}
