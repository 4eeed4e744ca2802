/**
 * Checks a function library by loading it as FUNCTION LOAD does. Loading runs the library's top-level code, which is
 * safe because that code cannot call commands.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { FunctionRegistry } from '../../../embedded/scripting/function/function-registry.ts';
import { Random } from '../../../vm/stdlib/random.ts';
import type { LineIndex } from '../diagnostic/position.ts';
import { errorRule, type Report } from '../diagnostic/rule.ts';
import { STUB_HOST } from '../sandbox/globals.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';

export const LIBRARY = errorRule('a function library that `FUNCTION LOAD` rejects');

export function checkLibrary(
  source: ByteString,
  { lineIndex, acceptsKeyLocking }: { readonly lineIndex: LineIndex; readonly acceptsKeyLocking: boolean },
  report: Report,
): void {
  // Skip libraries that we can't load: those that use Valkey's `server` table, which our Redis 7.0 sandbox lacks, and
  // those with placeholders for text that the application inserts at run time.
  if (/\bserver\s*\./.test(source) || source.includes(PLACEHOLDER_NAME)) return;
  try {
    new FunctionRegistry(STUB_HOST, new Random(), { acceptsKeyLocking: () => acceptsKeyLocking }).load(
      source,
      {
        replace: false,
      },
    );
  } catch (failure) {
    if (!(failure instanceof ErrorReply)) throw failure;
    const { 1: line, 2: message = failure.text } = /user_function:(\d+): (.*)$/s.exec(failure.text) ?? [];
    const at =
      line === undefined ? soleRegistrationOffset(source) : lineIndex.firstNonBlankOffset(Number(line));
    report('library', at, message.replace(/^ERR (Error registering functions: (ERR )?)?/, ''));
  }
}

/** Returns the offset of the library's only `redis.register_function` call, or 0 if there isn't exactly one. */
function soleRegistrationOffset(source: string): number {
  const [first, second] = [...source.matchAll(/\bredis\s*\.\s*register_function\b/g)];
  return first === undefined || second !== undefined ? 0 : first.index;
}
