/**
 * tidelock/race: finds race conditions by running concurrent callers in every interleaving of their Redis commands and other
 * async calls. docs/architecture.md describes the parts.
 */

export { type Exploration, explore } from './race/explore.ts';
export type { ExploreOptions, RaceView } from './race/option.ts';
export type { ClientChoice } from './race/redis/client.ts';
export { RaceFound } from './race/report/race-found.ts';
export type { Fault } from './race/schedule/move.ts';
export type { StepTargets } from './race/step/instrument.ts';
