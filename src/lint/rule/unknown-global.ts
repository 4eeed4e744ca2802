/** A global variable that scripts do not have, such as `os` or `print`. */
import type { LuaTable } from '../../vm/index.ts';
import { memberOf, namesIn } from '../sandbox/globals.ts';
import { withAdvice } from '../sandbox/replacement.ts';
import type { Settings } from '../value/frame.ts';

/** `globals`: those at this place. */
export function reportUnknownGlobal(name: string, at: number, globals: LuaTable, settings: Settings): void {
  settings.report('unknown-global', at, textOn(name, globals, settings));
}

function textOn(name: string, globals: LuaTable, { isLibrary, globals: usual }: Settings): string {
  if (isLibrary && (name === 'KEYS' || name === 'ARGV'))
    return `functions have no ${name}: they get it as their ${name === 'KEYS' ? 'first' : 'second'} parameter`;
  if (globals !== usual && memberOf(usual, name, '') !== undefined)
    return `there is no global '${name}' while the library is loaded, only inside its functions`;
  return withAdvice(`there is no global '${name}'`, name, [...namesIn(usual), 'KEYS', 'ARGV']);
}
