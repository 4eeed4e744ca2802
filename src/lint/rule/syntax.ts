/** Compiles the script with the VM, so that syntax errors read exactly as they do on the server. */
import type { ByteString } from '../../base/bytes.ts';
import { LuaError } from '../../vm/index.ts';
import type { Places } from '../finding/place.ts';
import { error, type Report } from '../finding/rule.ts';
import type { Sandboxes } from '../sandbox/globals.ts';

export const SYNTAX = error('a script that does not compile');

interface Compilation {
  readonly vm: Sandboxes['vm'];
  readonly places: Places;
  /** The offset at which our own parser stopped. It supplies the column, which Lua does not report. */
  readonly misreadAt: number | undefined;
}

/** Returns whether the script compiles. */
export function checkSyntax(
  body: ByteString,
  { vm, places, misreadAt }: Compilation,
  report: Report,
): boolean {
  try {
    vm.check(body, '@user_script');
    return true;
  } catch (failure) {
    if (!(failure instanceof LuaError)) throw failure;
    const { 1: line = '1', 2: message = failure.message } =
      /^[^:]*:(\d+): (.*)$/s.exec(failure.message) ?? [];
    const isSame = misreadAt !== undefined && places.of(misreadAt).line === Number(line);
    const name = / near '(.*)'$/s.exec(message)?.[1];
    report('syntax', isSame ? misreadAt : places.startOf(Number(line)), message, { name, isFatal: true });
    return false;
  }
}

/**
 * Rewrites the line number in a Lua error such as `to close 'if' at line 2`, for scripts assembled from several files
 * or strings. Matching on the text is safe, because Lua 5.1's wording will not change.
 */
export function translateOpeningLine(message: string, describe: (line: number) => string): string {
  return message.replace(/\bat line (\d+)/, (_, line: string) => `at ${describe(Number(line))}`);
}

/** The message for a `tidelock: ignore` comment with a misspelt rule. */
export const describeUnknownRule = (name: string): string => `unknown rule '${name}' in a tidelock comment`;
