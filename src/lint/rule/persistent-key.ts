/**
 * Finds keys that a script may leave without a time to live, for projects in which all keys are meant to end. An EXPIRE that may follow is
 * taken to run when it is needed, as in `if count == 1`, and a key that is there already is taken to have its time to live.
 */
import { optional, type Report } from '../finding/rule.ts';
import { areApart, branchesAround } from '../syntax/branch.ts';
import { isPresent } from '../syntax/presence.ts';
import { isSame, type Request, resolved, textOf } from '../syntax/request.ts';
import type { Call, Expression } from '../syntax/tree.ts';
import type { Uses } from '../syntax/variable-use.ts';
import { givesEnd, isChoice, REMOVES } from './lost-expiry.ts';

export const PERSISTENT_KEY = optional(
  'any key that may be left without a TTL, such as after `INCR` or `HSET` without `EXPIRE`',
);

/** Commands that make their key if it is not there, and else leave it its time to live. */
const ADDS =
  /^(?:[hz]?incr(?:by(?:float)?)?|decr(?:by)?|append|set(?:nx|range|bit)|msetnx|hm?set|hsetnx|[lr]push|(?:[szx]|pf|geo)add|pfmerge)$/;
/** Commands that do so with their second key. */
const MOVES = /^(?:rpoplpush|[ls]move)$/;
/** Commands after which a key has no time to live. */
const REPLACES = /^(?:m?set|getset|persist|[sz](?:union|inter|diff|range)store)$/;

/** A request for a key. If a function of the script makes it, it also stands at each call of that, with the key that is passed. */
interface Step {
  readonly request: Request;
  readonly key: Expression;
  readonly call: Call;
}

/** How many calls are followed, from a function to those that call it. */
const MAX_CALLS = 3;

export function checkPersistentKey(requests: readonly Request[], uses: Uses, report: Report): void {
  const steps = requests.flatMap(stepsOf);
  const ends = withCallers(
    steps.filter(({ request }) => isEnd(request) || REMOVES.test(request.name)),
    uses,
  );
  const isLeft = (step: Step, depth: number): boolean => {
    if (isSettled(step, { ends, steps, uses })) return false;
    const callers = depth < MAX_CALLS ? callersOf(step, uses) : [];
    return callers.length === 0 || callers.some((caller) => isLeft(caller, depth + 1));
  };
  const reported: Expression[] = [];
  for (const step of steps) {
    const { request, key } = step;
    if (!creates(request) || reported.some((other) => isOneKey(other, key)) || !isLeft(step, 0)) continue;
    reported.push(key);
    const advice = request.name === 'set' ? 'add EX or PX' : 'call EXPIRE after it';
    report(
      'persistent-key',
      request.at,
      `${request.name.toUpperCase()} may leave this key without a TTL; ${advice}`,
    );
  }
}

function stepsOf(request: Request): readonly Step[] {
  const { name, args, call } = request;
  const isKey = (position: number): boolean => {
    if (name === 'del' || name === 'unlink') return true;
    return name.startsWith('mset') ? position % 2 === 0 : position === (MOVES.test(name) ? 1 : 0);
  };
  return args.filter((_, i) => isKey(i)).map((key) => ({ request, key, call }));
}

/** A hash ends with its last field. */
const isEnd = (request: Request): boolean => givesEnd(request) || /^hp?expire(?:at)?$/.test(request.name);

function creates(request: Request): boolean {
  const { name, args } = request;
  const needsKey = /^[zx]add$/.test(name) && /^(?:XX|NOMKSTREAM)$/i.test(textOf(args[1]) ?? '');
  return (ADDS.test(name) || MOVES.test(name) || REPLACES.test(name)) && !needsKey && !isEnd(request);
}

/** Variables of one name in two functions are two keys. */
function isOneKey(a: Expression, b: Expression): boolean {
  const [left, right] = [resolved(a), resolved(b)];
  return left.kind === 'name' && right.kind === 'name' ? left.variable === right.variable : isSame(a, b);
}

function withCallers(steps: readonly Step[], uses: Uses, depth = 0): readonly Step[] {
  if (depth === MAX_CALLS) return steps;
  const callers = steps.flatMap((step) => callersOf(step, uses));
  return [...steps, ...withCallers(callers, uses, depth + 1)];
}

function callersOf({ request, key, call }: Step, uses: Uses): readonly Step[] {
  const name = resolved(key);
  return uses.callsAround(call).map(({ call: caller, parameters }) => {
    const position = parameters.findIndex((each) => name.kind === 'name' && each === name.variable);
    return { request, key: caller.args[position] ?? key, call: caller };
  });
}

interface Script {
  readonly steps: readonly Step[];
  /** Those that give a key an end, or remove it. */
  readonly ends: readonly Step[];
  readonly uses: Uses;
}

/** Whether the function in which a key is written sees to its end. */
function isSettled(step: Step, { steps, ends, uses }: Script): boolean {
  const { request, key, call } = step;
  const own = uses.functionAround(call);
  const ofKey = ends.filter((end) => mayBe(end.key, key) && uses.functionAround(end.call) === own);
  if (ofKey.some((end) => follows(end, step, uses))) return true;
  const given = ofKey.filter((end) => isEnd(end.request));
  // EXPIRE does nothing to a key that is not there yet.
  const isMade = (end: Step): boolean =>
    /^p?set/.test(end.request.name) ||
    steps.some((each) => creates(each.request) && isSame(each.key, key) && isBefore(each, end, uses));
  if (given.some((end) => isChoice(end.request, request, uses) && isMade(end))) return true;
  if (REPLACES.test(request.name)) return false;
  // `if isNew then SET … EX … else INCR … end`
  const choice = branchesAround(call, uses)[0]?.statement;
  const isInstead = (end: Step): boolean =>
    /^p?set/.test(end.request.name) &&
    choice !== undefined &&
    branchesAround(end.call, uses)[0]?.statement === choice;
  return (
    given.some((end) => isInstead(end) || (isBefore(end, step, uses) && isMade(end))) ||
    isPresent(call, key, uses)
  );
}

/** A loop that gives its keys an end may do so for this one. */
function mayBe(ended: Expression, key: Expression): boolean {
  const e = resolved(ended);
  const position = e.kind === 'index' ? e.key : e;
  return isSame(ended, key) || (position.kind === 'name' && position.variable?.kind === 'loop');
}

const isBefore = (first: Step, second: Step, uses: Uses): boolean =>
  first.call.at < second.call.at && !areApart(first.call, second.call, uses);

/** DEL and another SET are no help where they may not run. */
function follows(end: Step, write: Step, uses: Uses): boolean {
  if (!isBefore(write, end, uses)) return false;
  if (isEnd(end.request) && end.request.name !== 'set') return true;
  const around = [...uses.allAround(write.call)];
  return branchesAround(end.call, uses).every(({ block }) => around.includes(block));
}
