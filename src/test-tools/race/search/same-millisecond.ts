/**
 * Finds calls that collide because they read the same `Date.now()`, as in `ZADD window now now`. The virtual clock stands
 * still between serial calls too, so they collide in the same way, and the default check sees nothing wrong.
 *
 * So the serial schedules run again with a millisecond between the calls. That changes timestamps and everything that is
 * computed from them, so only two things are compared: how many items are stored, and the results without their numbers.
 */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import { listOutcomeValues, type Outcome } from '../check/outcome.ts';
import type { SerialOutcomes } from '../check/serial-outcomes.ts';
import { followPlan, type RecordingLevel, type Run, type Runner } from '../run/runner.ts';
import type { Gap } from '../runtime/gap.ts';

/** Enough for every order of four callers. */
const MAX_SERIAL_ORDERS = 24;
/** Matches a word that may be computed from the time: a number, an ID or a signature. An HTTP status is none. */
const COMPUTED_WORD_PATTERN = /(HTTP \d+|undefined)|[\w.+/=-]{8,}|[\w.+/=-]{0,7}\d[\w.+/=-]*/g;
const STUCK_GAP: Gap = {
  kind: 'possible race',
  problem:
    "a caller doesn't finish if a millisecond passes between the calls, so collisions on equal timestamps weren't checked",
  remedy:
    'Look for a loop that depends on the time. If that loop is correct, check the outcome yourself in `finally`',
};

export interface Collision {
  readonly run: Run;
  readonly simultaneous: Outcome;
  /** The outcome of the same serial schedule with time between the calls. */
  readonly spaced: Outcome;
}

export async function findCollision(runner: Runner, serial: SerialOutcomes): Promise<Collision | undefined> {
  const outcomes = serial.outcomesWithMostCallers.slice(0, MAX_SERIAL_ORDERS);
  if (outcomes.length === 0 || runner.allCallersScope.callers.length < 2) return undefined;
  if (!mayUseWallClock(runner, outcomes)) return undefined;
  const spacedOutcomes = new Map<Outcome, Outcome>();
  const repeat = async (outcome: Outcome, callGapMicros: number, level?: RecordingLevel) => {
    const scope = { ...runner.allCallersScope, callGapMicros };
    const run = await runner.run(scope, followPlan(outcome.moves), level);
    if (run.problem?.kind === 'stuck') runner.sandbox.runtime.setAside(STUCK_GAP);
    return run;
  };
  const isExplained = async (outcome: Outcome) => {
    for (const order of [outcome, ...outcomes]) {
      const spaced = spacedOutcomes.get(order) ?? (await repeat(order, US_PER_MS)).outcome;
      if (spaced === undefined) continue;
      spacedOutcomes.set(order, spaced);
      if (explains(spaced, outcome)) return true;
    }
    return false;
  };
  let collision: Collision | undefined;
  for (const outcome of outcomes) {
    if (collision !== undefined || (await isExplained(outcome))) continue;
    // Redis runs scripts one after another, so two of them don't get the same microsecond from `TIME`.
    const run = await repeat(outcome, 1, 'report');
    const [simultaneous, spaced] = [run.outcome, spacedOutcomes.get(outcome)];
    if (simultaneous && spaced && !explains(spaced, simultaneous)) collision = { run, simultaneous, spaced };
  }
  // A test may look at its mocks afterwards, and expect the times of an ordinary schedule.
  await repeat(outcomes[0]!, 0);
  return collision;
}

export function mayUseWallClock({ sandbox }: Runner, outcomes: readonly Outcome[]): boolean {
  // A script can read the time from the server.
  const storesTime = (outcome: Outcome) => /\d{10}/.test(listOutcomeValues(outcome).join());
  return sandbox.runtime.hasReadDate || outcomes.some(storesTime);
}

/** Time alone may remove items, by letting them expire. Only a collision leaves fewer without it. */
function explains(spaced: Outcome, simultaneous: Outcome): boolean {
  return haveSimilarResults(spaced, simultaneous) && countAllItems(spaced) <= countAllItems(simultaneous);
}

export function haveSimilarResults(one: Outcome, other: Outcome): boolean {
  const mask = ({ results }: Outcome) => results.join('\n').replace(COMPUTED_WORD_PATTERN, '$1#');
  return mask(one) === mask(other);
}

/** Counts the keys, the members of each key and the rows of each table. Seeded data that other outcomes leave out doesn't count. */
export function countItems({ data, rowChanges }: Outcome): ReadonlyMap<string, number> {
  const counts = new Map([['keys', 0]]);
  for (const [name, { text, members, seeded }] of data) {
    counts.set('keys', counts.get('keys')! + Number(text !== undefined) - Number(seeded !== undefined));
    if ((members ?? seeded?.members) !== undefined)
      counts.set(
        `members in ${name.replace(/^0 /, '')}`,
        (members?.length ?? 0) - (seeded?.members?.length ?? 0),
      );
  }
  for (const { table, countDelta } of rowChanges)
    counts.set(`new rows in ${table}`, (counts.get(`new rows in ${table}`) ?? 0) + countDelta);
  return counts;
}

export function countAllItems(outcome: Outcome): number {
  return [...countItems(outcome).values()].reduce((sum, count) => sum + count, 0);
}
