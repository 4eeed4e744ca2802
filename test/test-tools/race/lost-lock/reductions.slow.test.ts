/**
 * Compares the search with brute force. A model runs small programs in every order, with a loss at every point, and the
 * search must reach exactly the same outcomes. Every step appends to one list, so an outcome contains their whole order.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { type Lock, Redlock } from '../../../../src/redlock.ts';
import { IS_SOAK } from '../../../support/effort.ts';
import { sampleOf } from '../../../support/property.ts';
import { connect } from './clients.ts';

/**
 * One character for each instruction: `(` acquires, `?` tries to and otherwise returns, `)` releases, `w` writes, `x` extends,
 * `e` asks Redis whether the lock exists, `h` reads `isHeld`, `l` listens to the signal, and `f` reads that listener's flag.
 */
type Program = string;

interface CallerState {
  rest: string;
  seen: string;
  isHolding: boolean;
  knowsOfLoss: boolean;
  isListening: boolean;
  hasHeard: boolean;
}

interface State {
  readonly callers: CallerState[];
  owner: number | undefined;
  log: string;
  hasFault: boolean;
}

function notifyOfLoss(caller: CallerState): void {
  caller.knowsOfLoss = true;
  caller.hasHeard ||= caller.isListening;
}

/** Runs a caller's next request, and its code up to the one after that. */
function runModelStep(state: State, index: number): void {
  const caller = state.callers[index]!;
  do {
    const instruction = caller.rest[0];
    const isOwner = state.owner === index;
    caller.rest = caller.rest.slice(1);
    if (instruction === '?' && state.owner !== undefined) caller.rest = '';
    else if (instruction === '(' || instruction === '?') {
      state.owner = index;
      Object.assign(caller, { isHolding: true, knowsOfLoss: false });
    }
    if (instruction === ')' && isOwner) state.owner = undefined;
    if (instruction === 'w') state.log += index;
    if (instruction === 'x' && !isOwner) notifyOfLoss(caller);
    if (instruction === 'x' || instruction === 'h') caller.seen += Number(!caller.knowsOfLoss);
    if (instruction === 'e') caller.seen += Number(state.owner !== undefined);
    if (instruction === 'l') caller.isListening = true;
    if (instruction === 'f') caller.seen += Number(caller.hasHeard);
  } while (/^[hlf]/.test(caller.rest));
  caller.isHolding &&= !caller.rest.startsWith(')');
}

function listModelOutcomes(programs: readonly Program[]): readonly string[] {
  const blank = { seen: '', isHolding: false, knowsOfLoss: false, isListening: false, hasHeard: false };
  const callers = programs.map((rest) => ({ rest, ...blank }));
  const states = new Set([JSON.stringify({ callers, log: '', hasFault: false })]);
  const outcomes = new Set<string>();
  for (const text of states) {
    const state: State = JSON.parse(text);
    const branch = (change: (next: State) => void) => {
      const next: State = JSON.parse(text);
      change(next);
      states.add(JSON.stringify(next));
    };
    if (state.callers.every(({ rest }) => rest === ''))
      outcomes.add(`${state.log} ${state.callers.map(({ seen }) => seen)}`);
    for (const [index, { rest, isHolding }] of state.callers.entries()) {
      if (rest !== '' && (rest[0] !== '(' || state.owner === undefined))
        branch((next) => runModelStep(next, index));
      for (const isNoticed of isHolding && !state.hasFault ? [true, false] : [])
        branch((next) => {
          Object.assign(next, { owner: undefined, hasFault: true });
          if (isNoticed) notifyOfLoss(next.callers[index]!);
        });
    }
  }
  return [...outcomes].sort();
}

async function listExploredOutcomes(programs: readonly Program[]): Promise<readonly string[]> {
  const redis = connect();
  const locks = new Redlock([redis]);
  const clients = programs.map((program, index) => async () => {
    let lock: Lock | undefined;
    let seen = '';
    let hasHeard = false;
    for (const instruction of program) {
      if (instruction === '(') lock = await locks.acquire('it');
      if (instruction === '?') lock = await locks.tryAcquire('it');
      if (instruction === '?' && lock === undefined) break;
      if (instruction === ')') await lock?.release();
      if (instruction === 'w') await redis.append('log', index);
      if (instruction === 'x')
        seen += await lock?.extend().then(
          () => 1,
          () => 0,
        );
      if (instruction === 'h') seen += Number(lock?.isHeld);
      if (instruction === 'e') seen += await redis.exists('lock:{it}');
      if (instruction === 'l') lock?.signal.addEventListener('abort', () => (hasHeard = true));
      if (instruction === 'f') seen += Number(hasHeard);
    }
    return seen;
  });
  const outcomes = new Set<string>();
  const { summary } = await explore({
    clients,
    faults: ['lost lock'],
    sharesMemory: false,
    schedules: 100_000,
    finally: async (own, results) => outcomes.add(`${(await own.get('log')) ?? ''} ${results}`),
  });
  expect(summary).toBe('all orders');
  return [...outcomes].sort();
}

const PROGRAMS = [
  ['(www)', '(ww)'],
  ['(whwwh)', '(ww)'],
  ['(lwfwf)', '(w)'],
  ['(wxw)', 'w(w)'],
  ['(w)w', 'w?w)'],
  ['(w)(w)', '(ww)'],
  ['(wew)', '(w)'],
  ['(w)w?w)', '(w)'],
  ...(IS_SOAK
    ? [
        ['(w)', '(w)', 'we'],
        ['(w)', '(w)', '(w)'],
      ]
    : []),
];
const RANDOM_PROGRAM = fc.stringMatching(/^[we]?[(?]l?w[hf]?([wxe][hf]?){0,2}\)(w|e|[(?]w\))?$/);
const generated = sampleOf(fc.tuple(RANDOM_PROGRAM, RANDOM_PROGRAM), { numRuns: IS_SOAK ? 25 : 0 });

it.each([...PROGRAMS, ...generated].map((programs) => ({ programs })))(
  'reaches the outcomes of brute force for $programs',
  async ({ programs }) => {
    expect(await listExploredOutcomes(programs)).toEqual(listModelOutcomes(programs));
  },
);
