/** The coverage of a script that never ran: its lines, functions and branches, with no hits. */
import { parse } from '../../../vm/fengari/parser.ts';
import { coverageOf, type ScriptCoverage } from './script-coverage.ts';

/** @throws LuaError if the source doesn't compile */
export function createEmptyCoverage(source: string): ScriptCoverage {
  return coverageOf(parse(Buffer.from(source).toString('latin1'), '@script'), () => undefined);
}
