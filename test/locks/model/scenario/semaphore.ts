/** The scenarios for a semaphore with two permits and three clients. */
import { type Outline, THREE, WARM, WARM_THREE } from './outline.ts';

const permit = (client: string) => `${client} tries to acquire a permit`;

export const SEMAPHORES = {
  'semaphore, one server': {
    clients: 3,
    setup: [...WARM, permit('c1')],
    moves: ['try permit', 'extend', 'release', 'restart older', 'pause', 'wait for a deadline'],
    goals: ['permit', 'cleanup'],
    small: [2, 1, 0, 0],
    large: [2, 1, 1, 1],
  },
  'semaphore, a sample of the permits': {
    clients: 3,
    limit: 1,
    setup: [...WARM, permit('c1')],
    moves: ['try permit', 'acquire permit', 'release', 'cancel', 'restart older', 'wait for a deadline'],
    goals: ['permit', 'cleanup'],
    small: [2, 1, 0, 0],
    large: [2, 1, 1, 1],
  },
  'semaphore, waiting': {
    clients: 3,
    setup: [...WARM, permit('c1'), permit('c2')],
    moves: ['acquire permit', 'hand over', 'release', 'cancel', 'kill', 'wait for a deadline'],
    goals: ['extension', 'cleanup'],
    small: [2, 0, 1, 0],
    large: [3, 1, 1, 1],
  },
  'semaphore, three servers': {
    ...THREE,
    clients: 3,
    setup: [...WARM_THREE, permit('c1')],
    moves: ['try permit', 'release', 'restart empty', 'wait'],
    goals: ['permit', 'cleanup'],
    small: [1, 0, 1, 1],
    large: [2, 1, 1, 0],
  },
  'semaphore, waiting on three servers': {
    ...THREE,
    clients: 3,
    setup: [...WARM_THREE, permit('c1'), permit('c2')],
    moves: ['acquire permit', 'hand over', 'release', 'cancel', 'reset', 'restart older', 'wait'],
    goals: ['extension', 'cleanup'],
    small: [2, 1, 0, 0],
    large: [2, 1, 1, 1],
  },
} satisfies Record<string, Outline>;
