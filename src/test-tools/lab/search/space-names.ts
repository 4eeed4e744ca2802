/** The names of faults, client behaviours, assumptions and topologies. The API and the command line accept the same ones. */
import type { AssumptionName } from '../check/guarantee/violation.ts';
import { TOPOLOGIES, type Topology } from '../instance/deployment.ts';
import { CLIENT_BEHAVIOURS, type ClientBehaviour, type FaultKind } from '../run/plan.ts';
import { FAULT_KINDS } from './plan-schema.ts';

const FAULT_ALIASES: ReadonlyMap<string, FaultKind> = new Map([
  ['drift', 'clock-rate'],
  ['step', 'clock-step'],
]);

/** The assumptions, by their names on the command line. */
export const ASSUMPTIONS_BY_FLAG: ReadonlyMap<string, AssumptionName> = new Map([
  ['clock-rate', 'clockRateBound'],
  ['clock-step', 'clockStepUs'],
  ['data-loss', 'amnesia'],
  ['evictions', 'evictions'],
  ['pause', 'pauseUs'],
  ['delay', 'delayUs'],
]);

/** @throws RangeError for an unknown name */
export function parseFaultKind(name: string): FaultKind {
  const kind = FAULT_ALIASES.get(name) ?? FAULT_KINDS.find((one) => one === name);
  return kind ?? rejectName('fault', name, FAULT_KINDS);
}

/** @throws RangeError for an unknown name */
export function parseClientBehaviour(name: string): ClientBehaviour {
  const plain = String(name).replaceAll('-', '').toLowerCase();
  return (
    CLIENT_BEHAVIOURS.find((one) => one.toLowerCase() === plain) ??
    rejectName('habit', name, CLIENT_BEHAVIOURS)
  );
}

/** @throws RangeError for an unknown name */
export function parseAssumption(name: string): AssumptionName {
  const known = ASSUMPTIONS_BY_FLAG.get(name === 'dataLoss' ? 'data-loss' : name);
  return (
    known ??
    [...ASSUMPTIONS_BY_FLAG.values()].find((one) => one === name) ??
    rejectName('assumption', name, [...ASSUMPTIONS_BY_FLAG.keys()])
  );
}

/** @throws RangeError for an unknown name */
export function parseTopology(name: string): Topology {
  return TOPOLOGIES.find((one) => one === name) ?? rejectName('topology', name, TOPOLOGIES);
}

function rejectName(what: string, name: string, known: readonly string[]): never {
  throw new RangeError(`Unknown ${what} ${name}: expected one of ${known.join(', ')}.`);
}
