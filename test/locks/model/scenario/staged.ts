/** Small scenarios whose setups lead to a corner that the general ones are too shallow to reach. */
import {
  acquireAndRelease,
  HELD,
  HELD_LONG,
  type Outline,
  save,
  THREE,
  WARM,
  WARM_THREE,
} from './outline.ts';

const OLDER = 'i1 restarts with older data';

export const STAGED = {
  'staged, replies before timers': {
    setup: WARM,
    moves: ['try', 'pause', 'resume with replies', 'wait for a deadline'],
    small: [1, 1, 1, 1],
    large: [2, 1, 1, 2],
  },
  'staged, an extension that arrives after another holder': {
    setup: [
      ...[...WARM, HELD, save('i1'), '4000 ms pass', 'c1–i1 is cut', 'c1 extends', 'c1 is paused'],
      ...['4000 ms pass', '2500 ms pass', ...acquireAndRelease('c2')],
    ],
    moves: ['restart older', 'restart empty', 'resume with replies'],
    small: [0, 1, 0, 0],
    large: [0, 2, 1, 0],
  },
  'staged, a late hand-over': {
    options: { clockRateBound: 0.05 },
    setup: [...WARM, 'c1 acquires', 'c2 acquires for half a second', '400 ms pass', '400 ms pass'],
    moves: ['release', 'acquire briefly', 'wait a moment'],
    small: [1, 0, 1, 1],
    large: [1, 0, 2, 2],
  },
  'staged, a failback that only a new client sees': {
    clients: 3,
    setup: [...WARM, 'i1 fails over', '40000 ms pass', 'c2 is killed', HELD, 'c1 is paused'],
    moves: ['try', 'failback'],
    small: [1, 1, 0, 0],
    large: [2, 1, 1, 0],
  },
  "staged, a cluster loses a slot's first lock": {
    isCluster: true,
    setup: [...WARM, '2500 ms pass', 'c1 tries to acquire the other name', 'c1 is paused'],
    moves: ['try other', 'failover', 'restart older'],
    small: [1, 1, 1, 0],
    large: [2, 1, 2, 0],
  },
  'staged, slow loading that an old client sees first': {
    despite: { switchedOff: ['load-time'] },
    setup: [...WARM, HELD_LONG, 'i1 crashes', '40000 ms pass'],
    moves: ['try', 'load slowly'],
    small: [1, 0, 1, 0],
    large: [2, 0, 2, 0],
  },
  'staged, old clients of a server without an identity': {
    identity: 'none',
    despite: { switchedOff: ['identifiable'], only: 'one holder' },
    setup: [...WARM, HELD, 'c1 is paused'],
    moves: ['try', 'crash', 'restart older', 'restart empty'],
    small: [1, 1, 1, 0],
    large: [2, 1, 2, 0],
  },
  'staged, tokens that are far ahead of the clocks': {
    ...THREE,
    despite: { switchedOff: ['token-rate'] },
    // Of the two servers that have the last token, only i2 keeps its data.
    setup: [
      ...[...WARM_THREE, 'i3 crashes', 'i1 grants five million other locks in a second'],
      ...[HELD, '400 ms pass', 'c1 releases'],
      ...['i3 restarts with all its data', 'i2 restarts with all its data', OLDER, '12000 ms pass'],
    ],
    moves: ['try', 'crash'],
    small: [1, 1, 0, 0],
    large: [2, 1, 1, 0],
  },
} satisfies Record<string, Outline>;
