/** The scenarios for locks that renew themselves: `using` and elections. */
import { type Outline, THREE, WARM, WARM_THREE } from './outline.ts';

export const USING = 'c1 acquires and keeps renewing';
const CANDIDATES = ['c1 joins the election', 'c2 joins the election'];

export const RENEWALS = {
  'using, lost messages': {
    setup: [...WARM, USING],
    moves: ['try', 'release', 'cut', 'reset', 'pause', 'wait long', 'wait for a deadline'],
    goals: ['renewal', 'cleanup'],
    quick: [1, 0, 1, 1],
    small: [1, 1, 1, 1],
    large: [2, 1, 1, 2],
  },
  'using, rejected requests': {
    onLoss: 'reject',
    setup: [...WARM, USING, '4000 ms pass'],
    moves: ['using', 'release', 'reset', 'wait', 'wait for a deadline'],
    goals: ['renewal', 'cleanup'],
    small: [1, 1, 1, 1],
    large: [2, 1, 1, 2],
  },
  'using, data loss': {
    setup: [...WARM, USING, '4000 ms pass'],
    moves: ['try', 'release', 'crash', 'restart older', 'restart empty', 'failover', 'wait', 'wait long'],
    goals: ['renewal', 'cleanup'],
    small: [1, 1, 0, 1],
    large: [1, 1, 1, 2],
  },
  'using, three servers': {
    ...THREE,
    setup: [...WARM_THREE, USING, '4000 ms pass'],
    moves: ['try', 'release', 'crash', 'restart empty', 'wait'],
    goals: ['renewal', 'cleanup'],
    small: [1, 1, 0, 1],
    large: [1, 1, 1, 1],
  },
  'using, forced release': {
    setup: [...WARM, USING],
    moves: ['force', 'try', 'release', 'reset', 'restart', 'wait'],
    goals: ['takeover'],
    quick: [2, 0, 1, 0],
    small: [3, 1, 1, 0],
    large: [3, 1, 1, 1],
  },
  'using, forced release on three servers': {
    ...THREE,
    setup: [...WARM_THREE, USING],
    moves: ['force', 'try', 'release', 'reset', 'wait'],
    goals: ['takeover'],
    quick: [2, 0, 0, 0],
    small: [2, 0, 1, 0],
    large: [3, 1, 1, 0],
  },
  'using, a hand-over and a resent release': {
    setup: [...WARM, USING],
    moves: ['acquire', 'release', 'reset', 'wait for a deadline'],
    goals: ['cleanup'],
    small: [2, 1, 1, 0],
    large: [2, 1, 1, 1],
  },
  'election, leaders fail': {
    setup: [...WARM, ...CANDIDATES],
    moves: ['hand over', 'cancel', 'elect', 'pause', 'kill', 'cut', 'wait for a deadline'],
    goals: ['leader', 'renewal', 'cleanup'],
    small: [1, 1, 0, 1],
    large: [2, 1, 1, 1],
  },
  'election, data loss': {
    setup: [...WARM, ...CANDIDATES],
    moves: ['cancel', 'restart older', 'restart empty', 'failover', 'pause', 'wait long'],
    goals: ['leader', 'cleanup'],
    small: [1, 1, 0, 1],
    large: [1, 1, 1, 1],
  },
  'election, three servers': {
    ...THREE,
    setup: [...WARM_THREE, 'c1 joins the election'],
    moves: ['elect', 'cancel', 'crash', 'kill'],
    goals: ['leader', 'cleanup'],
    small: [2, 1, 0, 0],
    large: [2, 1, 1, 0],
  },
} satisfies Record<string, Outline>;
