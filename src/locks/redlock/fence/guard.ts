/** Puts the fence's check around a user's script. base/fence/fenced-script.ts describes the format. */
import checkToken from '../../../../lua/fence/part/check-token.lua';
import tagReply from '../../../../lua/fence/part/tag-reply.lua';
import { insertGuard } from '../../../base/fence/fenced-script.ts';

/** Returns the script that Redis receives for `source`. */
export function withGuard(source: string): string {
  // A script may use `...`. But a function with that parameter also has a variable `arg`, so it is only added if needed.
  const parameters = source.includes('...') ? '...' : '';
  // The empty block lets the script begin with a semicolon.
  const head = `${toOneLine(checkToken)} local reply = (function(${parameters}) do end`;
  return insertGuard(source, head, `end)() ${toOneLine(tagReply)}`);
}

/** Joins the lines of a script in which every comment has a line of its own. */
export function toOneLine(lua: string): string {
  return lua
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('--'))
    .join(' ');
}
