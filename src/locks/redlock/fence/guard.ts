/** Puts the fence's check around a user's script. base/fence/fenced-script.ts describes the format. */
import wrapper from '../../../../lua/fence/wrapper.lua';
import { insertGuard } from '../../../base/fence/fenced-script.ts';

/** Returns the script that Redis receives for `source`. */
export function withGuard(source: string): string {
  const [head = '', tail] = wrapper.split('-- Your script goes here.').map(toOneLine);
  // A script may use `...`. But a function with that parameter also has a variable `arg`, so it is only added if needed.
  const start = source.includes('...') ? head.replace('function()', 'function(...)') : head;
  // The empty block lets the script begin with a semicolon.
  return insertGuard(source, `${start} do end`, tail);
}

/** Joins the lines of a script in which every comment has a line of its own. */
export function toOneLine(lua: string): string {
  return lua
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('--'))
    .join(' ');
}
