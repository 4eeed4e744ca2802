/** Puts the fence's check in front of a user's script. base/fence/fenced-script.ts describes the format. */
import guard from '../../../../lua/fence/guard.lua';
import { insertGuard } from '../../../base/fence/fenced-script.ts';

/** Returns the script that Redis receives for `source`. */
export function withGuard(source: string): string {
  // Every comment in guard.lua has a line of its own.
  const code = guard
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('--'));
  return insertGuard(source, code.join(' '));
}
