/** Decides how likely a case is in production, and so whether the report shows it by default. */
import type { ByteString } from '../../base/bytes.ts';
import type { ReplayableCall } from '../recorder/call-recorder.ts';
import { isNumeric } from './candidates.ts';
import { type Fault, stringsIn } from './oracle.ts';
import type { Change } from './replay/change.ts';
import type { Run } from './replay/scratch-engine.ts';

/** From most to least important. An `unlikely` case takes a value that nothing suggests the application would use. */
export const IMPORTANCES = ['error', 'warning', 'unlikely'] as const;
export type Importance = (typeof IMPORTANCES)[number];

export interface Evidence {
  readonly call: ReplayableCall;
  /** The run that showed the fault. */
  readonly run: Run;
  /** The recorded calls of all scripts. */
  readonly recordedCalls: readonly ReplayableCall[];
}

export function rateImportance(
  change: Change,
  fault: Fault,
  { call, run, recordedCalls }: Evidence,
): Importance {
  if (fault.rule === 'invariant') return 'error';
  if (change.kind === 'stored-number')
    return change.isUserData && fault.rule === 'bad-number' ? 'warning' : 'unlikely';
  if (change.kind === 'json-value') {
    // A call that fails before it writes tells its caller, and leaves nothing to repair.
    const isHalfDone = fault.rule === 'runtime-error' && run.commands.some(({ isWrite }) => isWrite);
    return isHalfDone || (change.isUserData && fault.rule === 'bad-number') ? 'warning' : 'unlikely';
  }
  const first = change.kind === 'earlier' ? change : { change, call };
  if (first.change.kind !== 'argument') return 'error';
  const { index, value } = first.change;
  // A fraction is one division away. A call that fails on it tells its caller at once, but one that stores it breaks
  // other calls, far from the cause. A 0 is the start of a count, which nobody divides.
  const isStoredFraction =
    isFraction(value) &&
    first.call.args[index] !== '0' &&
    (change.kind === 'earlier' || isReadBack(value, run));
  const isSent = (other: ReplayableCall): boolean =>
    resembles(sameArgumentIn(other, first.call, index), value);
  return isStoredFraction || recordedCalls.some(isSent) ? 'warning' : 'unlikely';
}

const isFraction = (argument: string): boolean => isNumeric(argument) && argument.includes('.');

function resembles(recorded: ByteString | undefined, value: ByteString): boolean {
  return recorded === value || (isFraction(value) && isFraction(recorded ?? ''));
}

/** Returns the argument of another call that has the same meaning: at the same position of the same script. */
function sameArgumentIn(other: ReplayableCall, call: ReplayableCall, index: number): ByteString | undefined {
  const isAlike =
    other.source === call.source &&
    other.functionName === call.functionName &&
    other.args.length === call.args.length;
  return isAlike ? other.args[index] : undefined;
}

function isReadBack(value: ByteString, { commands }: Run): boolean {
  const stored = commands.findIndex(({ isWrite, argv }) => isWrite && argv.includes(value));
  const readsIt = ({ keys, reply }: Run['commands'][number]): boolean =>
    keys[0] === commands[stored]?.keys[0] && stringsIn(reply).includes(value);
  return stored >= 0 && commands.slice(stored + 1).some(readsIt);
}
