/** VRANGE (Redis 8.4), which lists the elements of a vector set in lexicographical order. */
import { type ByteString, compareBytes } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { integerArg } from '../core/command/argument.ts';
import { arg } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import { command } from '../core/run/handler.ts';
import { baseSpec, checkArity } from './argument.ts';
import { lookUpVectorSetForRead } from './vector-set.ts';

const INVALID_COUNT = new ErrorReply('ERR invalid COUNT value');
const MISPLACED_BOUND = new ErrorReply("ERR '-' can only be used as first argument, '+' only as second");

export const vrange = command(
  {
    ...baseSpec,
    name: 'vrange',
    summary: 'Returns the elements of a vector set in a lexicographical range.',
    since: '8.4.0',
    complexity: 'O(N log(N)) where N is the number of elements',
    flags: 'readonly',
    acl: 'read slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key start<string> end<string> [count]',
    reply: 'string[*]',
  },
  (ctx, argv) => {
    checkArity(argv, 4, 5);
    const count = argv[4] === undefined ? -1 : integerArg(argv[4], INVALID_COUNT);
    const [start, end] = [parseBoundArg(arg(argv, 2), 'start'), parseBoundArg(arg(argv, 3), 'end')];
    if (start === '+' || end === '-') throw MISPLACED_BOUND;
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    const found: ByteString[] = [];
    for (let index = 0; set !== undefined && index < set.size; index++) {
      const element = set.elementAt(index);
      if (isWithinBound(element, start, 1) && isWithinBound(element, end, -1)) found.push(element);
    }
    return found.sort(compareBytes).slice(0, count < 0 ? undefined : count);
  },
);

/** Validates a bound: `-`, `+`, or a name after `[` (inclusive) or `(` (exclusive). */
function parseBoundArg(text: ByteString, name: string): ByteString {
  if (!/^([+-]$|[[(].)/s.test(text)) throw new ErrorReply(`ERR invalid ${name} range format`);
  return text;
}

/** @param side 1 if the element must be above the bound, and -1 if it must be below */
function isWithinBound(element: ByteString, bound: ByteString, side: 1 | -1): boolean {
  if (bound.length === 1) return true;
  const order = compareBytes(element, bound.slice(1));
  return order === side || (order === 0 && bound[0] === '[');
}
