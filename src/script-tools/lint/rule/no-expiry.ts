/** Finds rate limit counters and locks that never expire. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import { constantInitializer, lastFieldName } from '../syntax/json.ts';
import { isKeyKnownToExist } from '../syntax/key-existence.ts';
import {
  areDifferentKeys,
  isRequest,
  isSameExpression,
  type Request,
  requestIn,
  textOf,
} from '../syntax/request.ts';
import { hasWord } from '../syntax/split-name.ts';
import type { Call, Expression } from '../syntax/tree.ts';
import { calledName, isCallOfLocalFunction, type TreeIndex } from '../syntax/tree-index.ts';
import { describeExpireFix, needsExistingTtl, setsTtl } from './lost-expiry.ts';

export const NO_EXPIRY = warningRule(
  'a rate limit or lock without a TTL, such as INCR without EXPIRE, or SETNX followed by EXPIRE',
);

/** Commands that may set a TTL, delete or overwrite a key, or decrement it. */
export const KEY_RESETTING_COMMANDS =
  /^(?:decr|decrby|p?expire(?:at)?|p?setex|getex|getdel|del|unlink|rename|restore|set)$/;

const isNegative = (e: Expression | undefined): boolean =>
  (e?.kind === 'unary' && e.operator === '-') || textOf(e)?.startsWith('-') === true;

/** Whether a command increments a counter. */
const incrementsCounter = ({ name, args }: Request): boolean =>
  name === 'incr' || (name === 'incrby' && !isNegative(args[1]));

export function checkNoExpiry(requests: readonly Request[], tree: TreeIndex, report: Report): void {
  // A TTL on a different key doesn't make this counter expire. But if the script decrements, deletes or overwrites any
  // key, we assume that the application also resets this counter by hand.
  const resets = requests.filter(
    (request) => KEY_RESETTING_COMMANDS.test(request.name) && !needsExistingTtl(request),
  );
  const hasEnd = ({ args: [key] }: Request): boolean =>
    resets.some((other) => {
      tree.budget.spend();
      return !(setsTtl(other) && areDifferentKeys(key, other.args[0]));
    });
  for (const [i, { name, args, at }] of requests.entries()) {
    const next = requests[i + 1];
    if (
      name === 'setnx' &&
      next !== undefined &&
      /^p?expire$/.test(next.name) &&
      isSameExpression(args[0], next.args[0])
    )
      report(
        'no-expiry',
        at,
        `this key never expires if the ${next.name.toUpperCase()} after SETNX fails; use a single SET with NX and ${next.name === 'expire' ? 'EX' : 'PX'}`,
      );
  }
  const lock = requests.find((request) => takesLock(request) && !hasLockTtl(request, resets, tree));
  if (lock !== undefined)
    report(
      'no-expiry',
      lock.at,
      'this lock has no TTL, so it is never released if its holder crashes; use SET with NX and PX',
    );
  const counter = requests.find(
    (request) =>
      incrementsCounter(request) &&
      !hasEnd(request) &&
      (isMeantToExpire(request, requests, tree) || isComparedWithLimit(request, tree)),
  );
  if (counter === undefined) return;
  report(
    'no-expiry',
    counter.at,
    `this counter has no TTL, so it never resets; ${describeExpireFix(counter.args[0], requests) ?? 'call EXPIRE when you create it'}`,
  );
}

/** The maximum number of variables to follow when tracing a value back to its source. */
const MAX_TRACE_DEPTH = 4;
/** Words in a name that suggest a rate limit or a lock. */
const [LIMIT, LOCK] = [/^(?:rate|(?:rate)?limit(?:er)?|throttle|window)$/i, /^(?:lock|mutex)$/i];

/**
 * Whether a matching word appears in a variable's name, or in a string that its value is built from: `rateKey`,
 * `'rate:' .. user`.
 */
function hasNameLike(e: Expression | undefined, word: RegExp, steps = MAX_TRACE_DEPTH): boolean {
  if (e?.kind === 'binary')
    return e.operator === '..' && [e.left, e.right].some((side) => hasNameLike(side, word, steps));
  return (
    hasWord(lastFieldName(e) ?? textOf(e), word) ||
    (e?.kind === 'name' && steps > 0 && hasNameLike(constantInitializer(e), word, steps - 1))
  );
}

/**
 * Whether a counter is meant to expire, judging by its name or because the script reads its TTL. Returns false if the
 * key is known to exist already, because the code that created it may have set a TTL.
 */
function isMeantToExpire(
  { call, args: [key] }: Request,
  requests: readonly Request[],
  tree: TreeIndex,
): boolean {
  tree.budget.spend(requests.length);
  const readsEnd = ({ name, args }: Request): boolean =>
    /^p?ttl$/.test(name) && isSameExpression(args[0], key);
  return (
    key !== undefined &&
    (hasNameLike(key, LIMIT) || requests.some(readsEnd)) &&
    !isKeyKnownToExist(call, key, tree)
  );
}

function takesLock(request: Request): boolean {
  const { name, args } = request;
  const isOnlyNew =
    name === 'setnx' || (name === 'set' && args.slice(2).some((arg) => textOf(arg)?.toUpperCase() === 'NX'));
  return isOnlyNew && hasNameLike(args[0], LOCK);
}

const hasLockTtl = ({ args: [key] }: Request, requests: readonly Request[], tree: TreeIndex): boolean =>
  requests.some((other) => {
    tree.budget.spend();
    return setsTtl(other) && !areDifferentKeys(key, other.args[0]);
  });

/**
 * Whether a number derives from an expression that `isSource` accepts, through variables, `tonumber`, `or`, `+` and
 * `-`.
 */
function derivesFrom(
  e: Expression | undefined,
  isSource: (e: Expression) => boolean,
  { tree, steps = MAX_TRACE_DEPTH }: { readonly tree: TreeIndex; readonly steps?: number },
): boolean {
  const isFrom = (each: Expression | undefined, left = steps): boolean =>
    derivesFrom(each, isSource, { tree, steps: left });
  if (e === undefined || steps === 0) return false;
  if (isSource(e)) return true;
  if (e.kind === 'name' && e.variable !== undefined)
    return tree.valuesOf(e.variable).some((value) => isFrom(value, steps - 1));
  if (e.kind === 'group') return isFrom(e.inner);
  if (e.kind === 'binary') return /^(?:or|[-+])$/.test(e.operator) && (isFrom(e.left) || isFrom(e.right));
  return calledName(e) === 'tonumber' && isFrom((e as Call).args[0]);
}

/**
 * Whether a counter's value (the reply of INCR, or of an earlier GET) is compared with a limit, as in a rate limiter.
 * There are two exceptions:
 * - If the value is passed to a command, we assume that it is a generated ID.
 * - If it is compared with another key's value, we assume that it is a stock level, unless that other value has a name
 *   such as `limit`.
 */
function isComparedWithLimit({ call, args: [key] }: Request, tree: TreeIndex): boolean {
  const variable = tree.constantInitializedBy(call);
  if (variable !== undefined && tree.usesOf(variable).some((name) => isRequest(tree.parentOf(name))))
    return false;
  const isStored = (e: Expression): boolean => requestIn(e)?.name === 'get';
  const isCount = (e: Expression): boolean => {
    if (e === call) return true;
    // If the key is passed to one of the script's own functions, assume that the function may return the counter's
    // value.
    return isCallOfLocalFunction(e)
      ? e.args.some((arg) => isSameExpression(arg, key))
      : isStored(e) && isSameExpression(requestIn(e)?.args[0], key);
  };
  tree.budget.spend(tree.nodes.length);
  return tree.nodes.some((node) => {
    if (node.kind !== 'binary' || !/^[<>]/.test(node.operator)) return false;
    const isLeft = derivesFrom(node.left, isCount, { tree });
    const [count, limit] = isLeft ? [node.left, node.right] : [node.right, node.left];
    // A comparison with zero or a negative number is not an upper limit.
    return (
      (isLeft || derivesFrom(count, isCount, { tree })) &&
      (hasNameLike(limit, LIMIT) || !derivesFrom(limit, isStored, { tree })) &&
      !(Number(textOf(limit)) <= 0)
    );
  });
}
