/** The coverage of a script that never ran: its lines, functions and branches, with no hits. */
import { parsePlain } from '../../vm/dump/plain-parser.ts';
import { Parser } from '../../vm/fengari/parser.ts';
import { coverageOf, type ScriptCoverage } from './script-coverage.ts';

/** @throws LuaError when it does not compile */
export function unrunScript(source: string): ScriptCoverage {
  const text = Buffer.from(source).toString('latin1');
  const reading = { depth: 0, pay: () => undefined };
  const main = parsePlain(text, '@script', reading) ?? new Parser().parse(text, '@script', reading);
  return coverageOf(main, () => undefined);
}
