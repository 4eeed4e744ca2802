/** The coverage of a script that never ran: its lines, functions and branches, with no hits. */

import { coverageOf, type ScriptCoverage } from '../../embedded/scripting/coverage/script-coverage.ts';
import { parse } from '../../vm/fengari/parser.ts';

/** @throws LuaError if the source doesn't compile */
export function createEmptyCoverage(source: string): ScriptCoverage {
  return coverageOf(parse(Buffer.from(source).toString('latin1'), '@script'), () => undefined);
}
