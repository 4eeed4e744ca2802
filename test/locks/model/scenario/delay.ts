/** For each fault that the assumptions allow, a scenario in which it meets a delayed message and a deadline. */
import type { MoveKind } from '../world/move.ts';
import { HELD, HELD_LONG, type Outline, WARM } from './outline.ts';

const PAUSED = { moves: ['pause'] } as const;
const CRASHED = { setup: [...WARM, HELD_LONG, 'i1 crashes', '2500 ms pass'] };

/** What each fault needs beyond a held lock. `moves` are added to the usual ones. */
const FAULTS: Partial<Record<MoveKind, Partial<Outline>>> = {
  crash: { moves: ['restart'] },
  restart: {},
  'restart older': {},
  'restart empty': {},
  'load slowly': CRASHED,
  'start slowly': CRASHED,
  failover: {},
  'two masters': {},
  failback: { setup: [...WARM, 'i1 fails over', '40000 ms pass', HELD] },
  burst: {},
  pause: {},
  'resume with replies': PAUSED,
  suspend: PAUSED,
  'set back': PAUSED,
  kill: {},
  reset: {},
};

export const DELAYS: Readonly<Record<string, Outline>> = Object.fromEntries(
  Object.entries(FAULTS).map(([fault, { moves = [], ...changes }]): [string, Outline] => [
    `delayed message, ${fault}`,
    {
      setup: [...WARM, HELD],
      moves: ['try', 'extend', 'release', fault as MoveKind, ...moves, 'wait for a deadline'],
      goals: ['rival', 'cleanup'],
      quick: [1, 1, 1, 0],
      small: [1, 1, 1, 1],
      large: [2, 1, 1, 1],
      ...changes,
    },
  ]),
);
