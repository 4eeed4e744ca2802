/**
 * `tidelock/race` finds race conditions. It runs concurrent calls in every interleaving of their Redis commands and
 * other async operations, and reports the simplest interleaving that fails. See docs/test-tools/races.md for a guide.
 */

export { type Exploration, explore } from './test-tools/race/explore.ts';
export type { ExploreOptions, RaceView } from './test-tools/race/option.ts';
export type { ClientChoice } from './test-tools/race/redis/client.ts';
export { NoVerdict } from './test-tools/race/report/no-verdict.ts';
export { RaceFound } from './test-tools/race/report/race-found.ts';
export type { NoVerdictCause, UncheckedPart } from './test-tools/race/runtime/gap.ts';
export type { Fault } from './test-tools/race/schedule/move.ts';
export type { StepTargets } from './test-tools/race/step/instrument.ts';
export type { InitialData, InitialValue } from './test-tools/testing/initial-data.ts';
