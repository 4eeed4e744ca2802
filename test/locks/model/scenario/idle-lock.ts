/** The scenarios in which the first client's long lock is resting, so that it relies on the polls of another lock. */
import { HELD_LONG, type Outline, save, THREE, WARM, WARM_THREE } from './outline.ts';

/** One idle lock polls, and the snapshots contain it. So a restart can lose the resting lock, and keep the one that vouches for it. */
const pollerOn = (...servers: readonly string[]) => [
  'c1 takes two idle locks',
  '2500 ms pass',
  ...servers.map(save),
];
const POLLER_ON_THREE = [...WARM_THREE, ...pollerOn('i1', 'i2', 'i3')];
const RESTING = [HELD_LONG, '2500 ms pass'];
/** The third server refuses the lock and its copies for 10 s, because it has missed the last holder's release. */
const BLOCKED_ON_THIRD = [
  ...POLLER_ON_THREE,
  'c2 tries to acquire',
  'c2–i3 is cut',
  'c2 releases',
  ...RESTING,
];

export const IDLE_LOCKS = {
  'idle lock, a restart while its holder is cut off': {
    limit: 1,
    setup: [...WARM, ...pollerOn('i1'), ...RESTING, 'c1–i1 is cut'],
    moves: ['try', 'restart older', 'wait', 'wait long'],
    quick: [1, 1, 0, 1],
    small: [1, 1, 0, 2],
    large: [1, 2, 1, 2],
  },
  'idle lock, servers fail in turn': {
    ...THREE,
    limit: 1,
    setup: [...POLLER_ON_THREE, ...RESTING],
    moves: ['try', 'crash', 'cut', 'restart older', 'restart empty', 'wait long'],
    goals: ['rival'],
    quick: [0, 1, 0, 1],
    small: [0, 1, 1, 1],
    large: [0, 2, 1, 2],
  },
  'idle lock, a holder that only reaches one server': {
    ...THREE,
    limit: 1,
    setup: [...POLLER_ON_THREE, ...RESTING, 'c1 can only reach i1', 'i2 restarts with older data'],
    moves: ['try', 'restart older', 'wait long'],
    goals: ['rival'],
    quick: [0, 1, 0, 1],
    small: [1, 1, 0, 1],
    large: [1, 1, 1, 2],
  },
  'idle lock, a late answer from a server that has lost it': {
    ...THREE,
    limit: 1,
    setup: [...BLOCKED_ON_THIRD, 'c1–i2 is cut', '12000 ms pass'],
    moves: ['restart older', 'restart empty', 'wait long'],
    small: [0, 1, 0, 1],
    large: [0, 2, 1, 1],
  },
  'idle lock, a server that never had it': {
    ...THREE,
    limit: 1,
    setup: BLOCKED_ON_THIRD,
    moves: ['try', 'cut', 'restart older', 'wait long'],
    goals: ['rival'],
    quick: [0, 0, 1, 1],
    small: [0, 1, 1, 1],
    large: [0, 1, 1, 2],
  },
  'idle lock, a server that has missed its extension': {
    ...THREE,
    limit: 1,
    setup: [...POLLER_ON_THREE, ...RESTING, '12000 ms pass', 'i3 crashes', 'c1 extends'],
    moves: ['try', 'cut', 'restart', 'restart older', 'wait very long'],
    goals: ['rival'],
    quick: [0, 0, 0, 1],
    small: [0, 1, 0, 2],
    large: [1, 1, 1, 1],
  },
} satisfies Record<string, Outline>;
