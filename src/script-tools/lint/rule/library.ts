/** Reports the error with which FUNCTION LOAD would reject a function library. */
import type { ByteString } from '../../../base/bytes.ts';
import type { LineIndex } from '../diagnostic/position.ts';
import { errorRule, type Report } from '../diagnostic/rule.ts';
import type { LibraryLoad } from '../sandbox/load-library.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';

export const LIBRARY = errorRule('a function library that `FUNCTION LOAD` rejects');

export function checkLibrary(
  source: ByteString,
  { lineIndex, load }: { readonly lineIndex: LineIndex; readonly load: LibraryLoad },
  report: Report,
): void {
  // The load may have failed on a placeholder for code that the application inserts at run time.
  if (load.kind === 'loaded' || source.includes(PLACEHOLDER_NAME, source.indexOf('\n'))) return;
  const failure = load.error;
  const { 1: line, 2: message = failure.text } = /user_function:(\d+): (.*)$/s.exec(failure.text) ?? [];
  const at =
    line === undefined ? soleRegistrationOffset(source) : lineIndex.firstNonBlankOffset(Number(line));
  report('library', at, message.replace(/^ERR (Error registering functions: (ERR )?)?/, ''));
}

/** Returns the offset of the library's only `redis.register_function` call, or 0 if there isn't exactly one. */
function soleRegistrationOffset(source: string): number {
  const [first, second] = [...source.matchAll(/\bredis\s*\.\s*register_function\b/g)];
  return first === undefined || second !== undefined ? 0 : first.index;
}
