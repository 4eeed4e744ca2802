/**
 * `tidelock/race` finds race conditions. It runs concurrent calls in every interleaving of their Redis commands and
 * other async operations, and reports the simplest interleaving that fails. See docs/races.md for a guide.
 */

export { type Exploration, explore } from './race/explore.ts';
export type { ExploreOptions, RaceView } from './race/option.ts';
export type { ClientChoice } from './race/redis/client.ts';
export { RaceFound } from './race/report/race-found.ts';
export type { Fault } from './race/schedule/move.ts';
export type { StepTargets } from './race/step/instrument.ts';
