/** Generates critical sections, and decides by brute force whether a lost lock can damage their data. */
import * as fc from 'fast-check';
import { AMOUNTS } from './sections.ts';

/**
 * One character for each instruction. `x` and `y` read that key, and `X` and `Y` write what was read plus the caller's amount.
 * `e` enters the fence, `F` writes both keys through it, and `G` only x. `i` increments z, `n` reads an unrelated key, and `c`
 * throws if the lock's signal has aborted.
 */
export type Program = string;

/** Mostly fenced sections, in which the reads and `enter` come in any order, because those have the bugs that are hard to find. */
export const PROGRAM = fc
  .tuple(
    fc.shuffledSubarray(['x', 'y', 'e', 'n', 'n'], { minLength: 5 }),
    fc.boolean(),
    fc.constantFrom(
      'F',
      'F',
      'G',
      'G',
      'cF',
      'Fi',
      'Gni',
      'iF',
      'Fci',
      'GY',
      'FxG',
      'GyY',
      'XY',
      'cX',
      'i',
      'ici',
    ),
    fc.stringMatching(/^n{0,3}$/),
  )
  .map(([reads, entersFirst, writes, padding]) => {
    const start = entersFirst ? ['e', ...reads.filter((each) => each !== 'e')] : reads;
    return start.join('') + padding + writes;
  });

interface Caller {
  /** Begins with `(` and ends with `)`, which acquire and release the lock. */
  rest: string;
  token: number;
  seen: { x: number; y: number };
  hasFailed: boolean;
}

interface State {
  readonly callers: readonly Caller[];
  readonly data: { x: number; y: number; z: number };
  owner?: number | undefined;
  mark: number;
  hasFault: boolean;
}

/** Runs a caller's next request, and its code up to the one after that. */
function runStep(state: State, index: number): void {
  const caller = state.callers[index]!;
  const instruction = caller.rest[0]!;
  caller.rest = caller.rest.slice(1);
  const isRejected = 'eFG'.includes(instruction) && caller.token < state.mark;
  if (instruction === '(') {
    state.owner = index;
    caller.token = Math.max(...state.callers.map(({ token }) => token)) + 1;
  } else if (instruction === ')' && state.owner === index) state.owner = undefined;
  else if (instruction === 'x' || instruction === 'y') caller.seen[instruction] = state.data[instruction];
  else if (instruction === 'i') state.data.z += AMOUNTS[index]!;
  else if (instruction === 'e' && !isRejected) state.mark = caller.token;
  if ('XFG'.includes(instruction) && !isRejected) state.data.x = caller.seen.x + AMOUNTS[index]!;
  if ('YF'.includes(instruction) && !isRejected) state.data.y = caller.seen.y + AMOUNTS[index]!;
  caller.hasFailed ||= isRejected;
  const throws = isRejected || (caller.rest[0] === 'c' && caller.hasFailed);
  caller.rest = throws ? ')' : caller.rest.replace(/^c/, '');
}

function listFinalStates(programs: readonly Program[], canLoseLock: boolean): readonly State[] {
  const callers = programs.map((each) => ({
    rest: `(${each})`,
    token: 0,
    seen: { x: 0, y: 0 },
    hasFailed: false,
  }));
  const states = new Set([
    JSON.stringify({ callers, data: { x: 0, y: 0, z: 0 }, mark: 0, hasFault: !canLoseLock }),
  ]);
  for (const text of states) {
    const state: State = JSON.parse(text);
    const branch = (change: (next: State) => void) => {
      const next: State = JSON.parse(text);
      change(next);
      states.add(JSON.stringify(next));
    };
    for (const [index, { rest }] of state.callers.entries()) {
      if (rest !== '' && (rest[0] !== '(' || state.owner === undefined))
        branch((next) => runStep(next, index));
      if (state.hasFault || state.owner !== index || rest === ')') continue;
      for (const isNoticed of [true, false])
        branch((next) => {
          Object.assign(next, { owner: undefined, hasFault: true });
          next.callers[index]!.hasFailed = isNoticed;
        });
    }
  }
  return [...states]
    .map((text): State => JSON.parse(text))
    .filter((each) => each.callers.every(({ rest }) => rest === ''));
}

/** Whether two callers can end up with data that no serial execution has, with or without a call that has failed. */
export function hasBug(program: Program): boolean {
  const listSerialData = (programs: readonly Program[]) =>
    listFinalStates(programs, false).map(({ data }) => JSON.stringify(data));
  return listFinalStates([program, program], true).some(({ callers, data }) => {
    const successful = callers.map(({ hasFailed }) => (hasFailed ? '' : program));
    return ![[program, program], successful].flatMap(listSerialData).includes(JSON.stringify(data));
  });
}
