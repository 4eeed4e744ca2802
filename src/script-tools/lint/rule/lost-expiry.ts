/** Finds a plain SET on a key that the script gives a TTL elsewhere. SET removes the TTL. */
import { type Report, warningRule } from '../diagnostic/rule.ts';
import {
  areMutuallyExclusive,
  type Branch,
  enclosingBranches,
  hasReturn,
  outcomeImplyingFact,
} from '../syntax/branch.ts';
import { isSameExpression, type Request, requestIn, textOf } from '../syntax/request.ts';
import type { Block, Expression } from '../syntax/tree.ts';
import { calledName, isCallOfLocalFunction, type TreeIndex } from '../syntax/tree-index.ts';

export const LOST_EXPIRY = warningRule('a SET that removes a TTL which the script has set or read');

const TTL_SETTING_COMMANDS = /^(?:p?expire(?:at)?|p?setex|getex)$/;
const TTL_READING_COMMANDS = /^p?(?:ttl|expiretime)$/;
export const KEY_REMOVING_COMMANDS = /^(?:del|unlink|getdel|rename)$/;
const TTL_OPTIONS = new Set(['EX', 'PX', 'EXAT', 'PXAT', 'KEEPTTL']);

/** Whether this is a SET that removes the TTL. Returns undefined if that depends on run-time values. */
function isPlainSet({ name, args }: Request): boolean | undefined {
  if (name !== 'set') return false;
  const options = args.slice(2).map((arg) => textOf(arg)?.toUpperCase());
  if (options.some((option) => option !== undefined && TTL_OPTIONS.has(option))) return false;
  const isOpen = args.length < 2 || args.at(-1)?.kind === 'varargs' || calledName(args.at(-1)) === 'unpack';
  return isOpen || options.includes(undefined) ? undefined : true;
}

/** Whether a command has one of these options after its key and its first argument, and before HEXPIRE's fields. */
export function hasOption({ args }: Request, options: RegExp): boolean {
  const words = args.slice(2).map((arg) => textOf(arg) ?? '');
  return options.test(words.find((word) => options.test(word) || /^FIELDS$/i.test(word)) ?? '');
}

/** Whether this is an EXPIRE that skips a key without a TTL. GT does so too, because it treats no TTL as an infinite one. */
export const needsExistingTtl = (request: Request): boolean =>
  /^h?p?expire(?:at)?$/.test(request.name) && hasOption(request, /^(?:GT|XX)$/i);

const changesTtl = (request: Request): boolean =>
  TTL_SETTING_COMMANDS.test(request.name) || (request.name === 'set' && isPlainSet(request) !== true);

/** Whether a command gives a TTL to a key that has none, or may do so. */
export const setsTtl = (request: Request): boolean => changesTtl(request) && !needsExistingTtl(request);

/** Returns advice for a key that lacks a TTL although the script calls EXPIRE on it, because of that call's options. */
export function describeExpireFix(
  key: Expression | undefined,
  requests: readonly Request[],
): string | undefined {
  const name = requests
    .find((each) => needsExistingTtl(each) && isSameExpression(each.args[0], key))
    ?.name.toUpperCase();
  return name && `${name} with GT or XX only changes an existing TTL, so call it with NX first`;
}

/** Reports a SET without a TTL if the script has set or read that key's TTL, and doesn't set it again. */
export function checkLostExpiry(requests: readonly Request[], tree: TreeIndex, report: Report): void {
  for (const request of requests) {
    if (isPlainSet(request) !== true) continue;
    tree.budget.spend(requests.length);
    const ofKey = requests.filter(({ args }) => isSameExpression(args[0], request.args[0]));
    const place = ofKey.indexOf(request);
    const before = ofKey
      .slice(0, place)
      .filter(({ call }) => !areMutuallyExclusive(call, request.call, tree));
    const after = ofKey
      .slice(place + 1)
      .filter(({ call }) => !areMutuallyExclusive(request.call, call, tree));
    const ends = ofKey.filter(changesTtl);
    if (after.some((end) => setsTtlLater(end, request, tree))) continue;
    if (ends.some((end) => omitsTtlOnPurpose(end, request, tree)) || isEnabledByCallerOption(request, tree))
      continue;
    const isNew = before.some(({ name }) => KEY_REMOVING_COMMANDS.test(name));
    const isLost =
      before.some(changesTtl) ||
      (after.some(needsExistingTtl) && !hasOption(request, /^NX$/i)) ||
      (ends.length === 0 && ofKey.some(({ name }) => TTL_READING_COMMANDS.test(name))) ||
      overwritesExistingKey(request, ends, tree);
    if (isLost && !isNew)
      report(
        'lost-expiry',
        request.at,
        "SET removes this key's TTL; add KEEPTTL, or set a new TTL with EX or PX",
      );
    else if (isLost || ends.length > 0)
      report(
        'no-expiry',
        request.at,
        'this SET leaves the key without a TTL, although the script gives it one elsewhere; add EX or PX',
      );
  }
}

/**
 * Whether this SET only runs when the script's caller passes an option that asks for it, as in `if options.keep then
 * SET … else … end`.
 */
function isEnabledByCallerOption({ call }: Request, tree: TreeIndex): boolean {
  const [branch] = enclosingBranches(call, tree);
  const test = branch?.clause?.condition;
  const condition = test?.kind === 'binary' && test.operator === 'and' ? test.right : test;
  const isAll = branch?.block.statements.length === 1 && branch.statement.elseBlock !== undefined;
  return isAll && condition?.kind === 'index' && condition.key.kind === 'string';
}

/** Whether a later command sets the key's TTL. A second SET only counts if it is certain to run. */
function setsTtlLater(end: Request, { call }: Request, tree: TreeIndex): boolean {
  const around = enclosingBranches(call, tree).map(({ block }) => block);
  const isSure = enclosingBranches(end.call, tree).every(({ block }) => around.includes(block));
  return setsTtl(end) && (end.name !== 'set' || isSure);
}

/**
 * Whether the script omits the TTL on purpose when there is none to set, as in `if ttl == 0 then SET … else SET … EX
 * ttl end`.
 */
export function omitsTtlOnPurpose({ name, args, call }: Request, plain: Request, tree: TreeIndex): boolean {
  const times = (name === 'set' ? args.slice(2) : args.slice(1, 2)).flatMap(inputsOf);
  const isTime = (e: Expression): boolean =>
    inputsOf(e).some((part) => times.some((time) => isSameExpression(part, time)));
  const isWithout = ({ statement, clause }: Branch): boolean =>
    statement.clauses.some((each) => {
      const outcome = outcomeImplyingFact(each.condition, (e) => outcomeImplyingPresence(e, isTime));
      if (outcome !== undefined) return outcome !== (each === clause);
      // We don't recognise this condition. Assume that omitting the TTL is deliberate if the condition involves the TTL
      // value, and the same `if` contains the command that sets the TTL.
      return (
        isTime(each.condition) && enclosingBranches(call, tree).some((other) => other.statement === statement)
      );
    });
  const isInstead = ({ statement, block }: Branch): boolean =>
    hasReturn(block) && statement.clauses.some(({ condition }) => isTime(condition));
  return enclosingBranches(plain.call, tree).some(isWithout) || enclosingBranches(call, tree).some(isInstead);
}

/**
 * Returns which result of a test implies that a value is set: true for `ttl > 0`, false for `ttl == 0`, and undefined
 * if we can't tell.
 */
function outcomeImplyingPresence(e: Expression, isValue: (e: Expression) => boolean): boolean | undefined {
  // A helper such as `is_nil(ttl)` could test for presence or for absence.
  if (e.kind === 'call' && isCallOfLocalFunction(e)) return undefined;
  if (e.kind !== 'binary') return isValue(e) ? true : undefined;
  const isNothing = e.right.kind === 'nil' || e.right.kind === 'false' || Number(textOf(e.right)) <= 0;
  return isValue(e.left) && isNothing ? /^(?:~=|>=?)$/.test(e.operator) : undefined;
}

/**
 * Returns the local variables and arguments that a value is computed from. If it uses a command's reply, the arguments
 * of that command are not included.
 */
function inputsOf(value: Expression): readonly Expression[] {
  // A set visits each initialiser once, however often its variable is used.
  const parts = new Set([value]);
  for (const part of parts) for (const operand of operandsOf(part)) parts.add(operand);
  return [...parts].filter(({ kind }) => kind === 'name' || kind === 'index');
}

function operandsOf(value: Expression): readonly Expression[] {
  switch (value.kind) {
    case 'name':
      return value.variable?.initializer === undefined ? [] : [value.variable.initializer];
    case 'binary':
      return [value.left, value.right];
    case 'unary':
      return [value.operand];
    case 'group':
      return [value.inner];
    case 'call':
      return requestIn(value) !== undefined ? [] : value.args;
    default:
      return [];
  }
}

/** Whether the script sets a TTL when it creates the key, but uses this plain SET when the key already exists. */
function overwritesExistingKey(
  { args: [key], call }: Request,
  ends: readonly Request[],
  tree: TreeIndex,
): boolean {
  const isThere = (condition: Expression): boolean | undefined =>
    outcomeImplyingFact(condition, (e) => outcomeImplyingExistence(e, key));
  const isMade = (block: Block | undefined): boolean =>
    ends.some((end) => [...tree.ancestorsOf(end.call)].includes(block as Block));
  const isOtherBranch = enclosingBranches(call, tree).some(({ statement, clause }) => {
    const [first, ...others] = statement.clauses;
    if (first === undefined || others.length > 0) return false;
    return (
      isThere(first.condition) === (clause === first) && isMade(clause ? statement.elseBlock : first.block)
    );
  });
  const isBefore = (block: Block): boolean =>
    block.statements.some((each) => {
      const [clause] = each.kind === 'if' && each.at < call.at ? each.clauses : [];
      return (
        clause !== undefined &&
        isThere(clause.condition) === false &&
        hasReturn(clause.block) &&
        isMade(clause.block)
      );
    });
  return isOtherBranch || [...tree.ancestorsOf(call)].some((part) => 'statements' in part && isBefore(part));
}

/** Returns which result of a test (true or false) implies that the key exists, or undefined if neither does. */
function outcomeImplyingExistence(e: Expression, key: Expression | undefined): boolean | undefined {
  if (e.kind !== 'binary') return isReplyOf(e, key, 'get') ? true : undefined;
  if (e.operator !== '==' && e.operator !== '~=') return undefined;
  const isEqual = e.operator === '==';
  if (e.right.kind === 'false' || e.right.kind === 'nil')
    return isReplyOf(e.left, key, 'get') ? !isEqual : undefined;
  const count = textOf(e.right);
  // If the GET reply equals anything other than false or nil, the key exists.
  if (isReplyOf(e.left, key, 'get') || isReplyOf(e.right, key, 'get')) return isEqual;
  return (count === '0' || count === '1') && isReplyOf(e.left, key, 'exists')
    ? (count === '1') === isEqual
    : undefined;
}

/** Whether an expression is the reply of this command for this key. */
function isReplyOf(e: Expression, key: Expression | undefined, command: string): boolean {
  const request = requestIn(e.kind === 'name' ? e.variable?.initializer : e);
  return request?.name === command && isSameExpression(request.args[0], key);
}
