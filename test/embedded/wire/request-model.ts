/**
 * A slow, simple reference for the request decoder, modelled on processInputBuffer in Redis's networking.c. It parses
 * the whole stream at once with string operations. Any difference from the real decoder is a bug in one of the two.
 */
import { splitArguments } from '../../../src/base/split-arguments.ts';

/** The result of decoding a stream: the complete requests, and how it ended. */
export interface Decoded {
  readonly requests: readonly (readonly string[])[];
  /** The protocol error at which reading stopped, without `Protocol error: `. */
  readonly violation: string | undefined;
}

/** A line that is still unterminated at this length is rejected. A NUL byte hides the terminator. */
const LONGEST_LINE = 64 * 1024;

/**
 * Decodes a stream that arrives whole, or in chunks that end at the given offsets. The chunks matter in only one case:
 * a line longer than LONGEST_LINE is accepted only if its terminator arrives before the length is checked.
 */
export function decodeModel(stream: string, ends: readonly number[] = [stream.length]): Decoded {
  const requests: string[][] = [];
  let at = 0;
  const line = (end: string, width: number): string | undefined => {
    const visible = stream.slice(at).split('\0', 1)[0]!;
    const stop = visible.indexOf(end);
    const next = at + stop + width;
    if (stop < 0 || next > stream.length) return undefined;
    if (ends.some((end) => end < next && end - at > LONGEST_LINE)) return undefined;
    const text = visible.slice(0, stop);
    at = next;
    return text;
  };
  const stopped = (violation?: string): Decoded => ({ requests, violation });
  const unfinished = (what: string): Decoded =>
    stopped(stream.length - at > LONGEST_LINE ? `too big ${what}` : undefined);
  while (at < stream.length) {
    if (stream.charAt(at) !== '*') {
      const text = line('\n', 1);
      if (text === undefined) return unfinished('inline request');
      const args = splitArguments(text.replace(/\r$/, ''));
      if (args === undefined) return stopped('unbalanced quotes in request');
      if (args.length > 0) requests.push(args);
      continue;
    }
    const head = line('\r', 2);
    if (head === undefined) return unfinished('mbulk count string');
    const count = integer(head.slice(1));
    if (count === undefined || count > 2147483647) return stopped('invalid multibulk length');
    const argv: string[] = [];
    while (argv.length < count) {
      const bulk = line('\r', 2);
      if (bulk === undefined) return unfinished('bulk count string');
      if (!bulk.startsWith('$'))
        return stopped(`expected '$', got '${bulk === '' ? ' ' : bulk.charAt(0).replace('\n', ' ')}'`);
      const length = integer(bulk.slice(1));
      if (length === undefined || length < 0 || length > 536870888) return stopped('invalid bulk length');
      if (at + length + 2 > stream.length) return stopped();
      argv.push(stream.slice(at, at + length));
      at += length + 2;
    }
    if (argv.length > 0) requests.push(argv);
  }
  return stopped();
}

function integer(text: string): number | undefined {
  return /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : undefined;
}
