/** Finds ranges whose end is before their beginning: by their values, and where those are not known, by how they are written. */
import { type Report, warning } from '../finding/rule.ts';
import { lastName } from '../syntax/json.ts';
import { hasWord } from '../syntax/name-word.ts';
import { endOf, isSame, type Request, rangeOptions, resolved, textOf } from '../syntax/request.ts';
import type { Call, Expression } from '../syntax/tree.ts';
import { calledName } from '../syntax/variable-use.ts';

export const EMPTY_RANGE = warning(
  'a range with its bounds reversed, such as `ZREVRANGEBYSCORE key -inf +inf`',
);

/** Commands with a range of scores or of texts behind the key. */
const ORDERED = /^z(?:(?:rev|rem)?rangeby(?:score|lex)|(?:lex)?count)$/;
/** Commands with a range of positions, from the first one. */
const POSITIONS = new Set(['lrange', 'ltrim', 'zrange', 'zrevrange', 'zremrangebyrank', 'getrange']);

export function checkEmptyRange({ name, args }: Request, report: Report): void {
  const [, first, last] = args;
  if (first === undefined || last === undefined) return;
  const options = name === 'zrange' ? rangeOptions(args) : [];
  if (ORDERED.test(name) || options.includes('BYSCORE') || options.includes('BYLEX')) {
    const isDown = name.startsWith('zrev') || options.includes('REV');
    const isLex = name.includes('lex') || options.includes('BYLEX');
    const [low, high] = isDown ? [last, first] : [first, last];
    const advice = `${name.toUpperCase()} takes the ${isDown ? 'highest' : 'lowest'} ${isLex ? 'member' : 'score'} first`;
    if (isLex ? areTextsTurned(low, high) : isEmpty(scoreOf(low), scoreOf(high)))
      report('empty-range', first.at, `this range is always empty; ${advice}`);
    else if (looksTurned(low, high) || isNamedTurned(low, high))
      report('empty-range', first.at, `the bounds of this range look reversed; ${advice}`);
  } else if (name === 'xrange' || name === 'xrevrange') {
    const [low, high] = name === 'xrange' ? [first, last] : [last, first];
    const advice = `${name.toUpperCase()} takes the ${low === first ? 'lowest' : 'highest'} ID first`;
    if (textOf(low) === '+' || textOf(high) === '-')
      report('empty-range', first.at, `this range is always empty; ${advice}`);
  } else if (POSITIONS.has(name) && !options.includes(undefined)) {
    const message = positionsFault(first, last);
    if (message !== undefined) report('empty-range', first.at, message);
  }
}

function positionsFault(first: Expression, last: Expression): string | undefined {
  const [from, to] = [Number(textOf(first)), Number(textOf(last))];
  // A negative position counts from the end, so only those of one kind can be compared.
  if (from > to && from < 0 === to < 0)
    return 'this range is always empty because it ends before it starts; swap the indexes';
  if (from === -1 && to === 0)
    return 'this range goes from the last element to the first, so it is empty if there are several; use 0, -1 for all elements';
  const isTurned = Number.isNaN(from) ? to === 0 : from === -1 && Number.isNaN(to);
  return isTurned || looksTurned(first, last) || isNamedTurned(first, last)
    ? 'the bounds of this range look reversed; the start index comes first, then the stop index'
    : undefined;
}

/** Whether no score is between two, of which one may be unknown: nothing but itself is above +inf or below -inf. */
const isEmpty = (low: number, high: number): boolean =>
  low > high || (low !== high && (low === Number.POSITIVE_INFINITY || high === Number.NEGATIVE_INFINITY));

/** NaN for what is no constant score. */
function scoreOf(e: Expression): number {
  const plain = (textOf(e) ?? '').replace(/^\(/, '').replace(/^([-+]?)inf$/i, '$1Infinity');
  return plain === '' ? Number.NaN : Number(plain);
}

/** `+` is behind all texts and `-` before them; a byte 255 ends all those that begin with something. */
function areTextsTurned(low: Expression, high: Expression): boolean {
  const endsAll = (e: Expression): boolean => /(?:\xff|xff)$/.test(endOf(e) ?? '');
  return (
    textOf(low) === '+' || textOf(high) === '-' || (endsAll(low) && !endsAll(high) && textOf(high) !== '+')
  );
}

/** `now, 0`, `now, now - window`, and `first + count, first`: what is not known is taken to be above 0. */
function looksTurned(low: Expression, high: Expression): boolean {
  const isNegated = low.kind === 'unary' && low.operator === '-';
  if (textOf(high) === '0') return textOf(low) === undefined && !isNegated;
  return (
    stepFrom(high, low) === '+' ||
    stepFrom(low, high) === '-' ||
    isShiftedTurned(resolved(low), resolved(high))
  );
}

/** `0 - offset, -1 - offset` */
function isShiftedTurned(low: Expression, high: Expression): boolean {
  if (low.kind !== 'binary' || high.kind !== 'binary' || low.operator !== '-' || high.operator !== '-')
    return false;
  return isSame(low.right, high.right) && Number(textOf(low.left)) > Number(textOf(high.left));
}

/** In which direction a sum first goes from a value: `-` for `now - window + 1`. */
function stepFrom(start: Expression, sum: Expression): string | undefined {
  const e = resolved(sum);
  // The end of a page: `math.min(first + 99, last)`.
  if (calledName(e) === 'math.min')
    return (e as Call).args.some((arg) => stepFrom(start, arg) === '+') ? '+' : undefined;
  if (e.kind !== 'binary' || !/^[-+]$/.test(e.operator) || textOf(start) !== undefined) return undefined;
  return isSame(e.left, start) ? e.operator : stepFrom(start, e.left);
}

/** `maxScore, minScore`, and `rangeEnd, rangeStart`. A script that sets them anew may count from the other end. */
function isNamedTurned(low: Expression, high: Expression): boolean {
  const has = (e: Expression, word: RegExp): boolean =>
    !(e.kind === 'name' && e.variable?.assignments.length) && hasWord(lastName(e), word);
  return has(low, /^(?:max|high|upper|end|stop|until|to)$/i) && has(high, /^(?:min|low|lower|start|from)$/i);
}
