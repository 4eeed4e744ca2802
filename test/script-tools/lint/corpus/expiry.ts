/** Mutations that inject mistakes with TTLs and other integers into correct scripts. */
import type { Call, Expression } from '../../../../src/script-tools/lint/syntax/tree.ts';
import {
  type Change,
  change,
  indexOfOption,
  isIn,
  isStatement,
  type MistakeKind,
  type Replacement,
  replaceArguments,
} from './change.ts';
import type { ParsedScript, Request } from './parsed-script.ts';

const EXPIRES = /^p?expire(?:at)?$/;
const ROUNDS = /^math\.(?:floor|ceil)$/;

export const EXPIRY_MISTAKES: readonly MistakeKind[] = [
  {
    name: 'floor',
    title: '`math.floor` or `math.ceil` is missing',
    rules: ['fraction-argument'],
    changes: (s) =>
      s.requests().flatMap((request) => {
        const integer =
          ttlArgument(request) ??
          (/^(?:h?incrby|decrby|ltrim|lrange)$/.test(request.name) ? request.args.at(-1) : undefined);
        const isFraction = (e: Expression): boolean =>
          (e.kind === 'binary' && e.operator === '/') || (e.kind === 'number' && e.value % 1 !== 0);
        return (integer ? terms(s, integer) : []).map(
          (e) =>
            s.isCall(e, ROUNDS) &&
            e.args.some((arg) => terms(s, arg).some(isFraction)) &&
            change(s, [[e.callee, '']], [request.call]),
        );
      }),
  },
  {
    name: 'seconds',
    title: '`EXPIRE key ms / 1000`',
    rules: ['fraction-argument'],
    // Milliseconds that are constant, or computed from seconds, may divide into whole seconds.
    changes: (s) =>
      s.requests().map((request) => {
        const { call, name, args } = request;
        const ms = ttlArgument(request);
        const unit = name === 'set' ? args[args.indexOf(ms as Expression) - 1] : call.args[0];
        if (ms === undefined || unit?.kind !== 'string' || !/^p/i.test(unit.value)) return false;
        const isWhole =
          s.origins(ms).some(({ kind }) => kind === 'number' || kind === 'string') ||
          terms(s, ms).some((e) => s.of(e) === '1000');
        const inSeconds = name === 'set' ? `E${unit.value.slice(1)}` : unit.value.slice(1);
        return (
          !isWhole &&
          change(
            s,
            [
              [unit, `'${inSeconds}'`],
              [ms, ms.kind === 'binary' ? `(${s.of(ms)}) / 1000` : `${s.of(ms)} / 1000`],
            ],
            [call],
          )
        );
      }),
  },
  {
    name: 'limit',
    title: 'INCR without EXPIRE, compared with a limit',
    rules: ['no-expiry', 'persistent-key'],
    changes: (s) =>
      s.requests(/^incr(?:by)?$/).map((request) => isCompared(s, request) && withoutExpire(s, request)),
  },
  {
    name: 'counter',
    title: 'INCR without EXPIRE, not compared',
    rules: ['no-expiry', 'persistent-key'],
    changes: (s) =>
      s.requests(/^incr(?:by)?$/).map((request) => !isCompared(s, request) && withoutExpire(s, request)),
  },
  {
    name: 'setnx',
    title: 'SETNX, then EXPIRE',
    rules: ['no-expiry'],
    changes: (s) =>
      s.requests(/^(?:set|p?setex)$/).map((request) => {
        const { call, name, words: args } = request;
        const [time, callee] = [ttlArgument(request), s.of(call.callee)];
        const expire = name === 'psetex' || indexOfOption(args, /^PX$/) > 0 ? 'PEXPIRE' : 'EXPIRE';
        const both = [
          `${callee}('SETNX', ${args[0]}, ${args[name === 'set' ? 1 : 2]})`,
          `${callee}('${expire}', ${args[0]}, ${s.of(time)})`,
        ];
        if (time === undefined || indexOfOption(args, /AT$|^XX$/) > 0) return false;
        if (isStatement(s, call)) return change(s, [[call, both.join(' ')]]);
        return indexOfOption(args, /^NX$/) > 0 && change(s, [[call, `(${both.join(' == 1 and ')} == 1)`]]);
      }),
  },
  {
    name: 'set',
    title: 'SET without the time to live that the key has elsewhere in the script',
    rules: ['lost-expiry', 'no-expiry', 'persistent-key'],
    changes: (s) =>
      s
        .requests(/^(?:set|p?setex)$/)
        .map((request) => otherTtlSetters(s, request).length > 0 && withoutTtl(s, request)),
  },
  {
    name: 'only-set',
    title: 'SET without the only time to live of the key',
    rules: ['lost-expiry', 'no-expiry', 'persistent-key'],
    changes: (s) =>
      s
        .requests(/^(?:set|p?setex)$/)
        .map((request) => otherTtlSetters(s, request).length === 0 && withoutTtl(s, request)),
  },
];

/** Returns the TTL argument of a Redis call. */
function ttlArgument({ name, args, words: argv }: Request): Expression | undefined {
  if (name !== 'set') return EXPIRES.test(name) || name.endsWith('setex') ? args[1] : undefined;
  return args[indexOfOption(argv, /^[EP]X(?:AT)?$/) + 1 || -1];
}

/** Returns the terms that a number is computed from, stopping where it is rounded. */
function terms(s: ParsedScript, value: Expression): readonly Expression[] {
  return s.origins(value, (e) => {
    if (e.kind === 'binary') return /^(?:[-+*/]|or)$/.test(e.operator) ? [e.left, e.right] : [];
    return s.isCall(e, /^(?:math\.m(?:ax|in)|tonumber|tostring)$/) ? e.args : [];
  });
}

/** Whether the counter, as returned by INCR or GET, is compared by magnitude with something above 0. */
function isCompared(s: ParsedScript, { words: [key] }: Request): boolean {
  const counts = s
    .requests(/^(?:incr|incrby|get)$/)
    .filter(({ words: args }) => args[0] === key)
    .map(({ call }): Expression => call);
  return s.operations.some(
    ({ left, operator, right }) =>
      /^[<>]/.test(operator) &&
      s.of(right) !== '0' &&
      [left, right].some((side) => terms(s, side).some((e) => counts.includes(e))),
  );
}

/** Returns the other calls that set a TTL on this call's key. */
function otherTtlSetters(s: ParsedScript, request: Request): readonly Request[] {
  return s
    .requests()
    .filter((other) => other !== request && other.words[0] === request.words[0] && ttlArgument(other));
}

/**
 * Removes every EXPIRE of a key, and any `if` that contains nothing else. This is not a mistake if the key also gets a
 * TTL in another way.
 */
function withoutExpire(s: ParsedScript, request: Request): Change | false {
  const ends = otherTtlSetters(s, request);
  const removed = ends.map(({ call }): Replacement => {
    const [, block, , statement] = s.uses.ancestorsOf(call);
    const isAll =
      block &&
      'statements' in block &&
      block.statements.length === 1 &&
      statement?.kind === 'if' &&
      statement.clauses.length === 1 &&
      !statement.elseBlock &&
      !isIn(s.span(request.call), s.spanAt(statement.at));
    return [isAll ? s.spanAt(statement.at) : call, ''];
  });
  const writes = s.requests(/^(?:incr|decr|set)/).filter(({ words: args }) => args[0] === request.words[0]);
  return (
    ends.every(({ call, name }) => EXPIRES.test(name) && isStatement(s, call)) &&
    change(
      s,
      removed,
      writes.map(({ call }) => call),
    )
  );
}

/** Removes the TTL from a SET. This is not a mistake if a later statement in the same block sets one. */
function withoutTtl(s: ParsedScript, request: Request): Change | false {
  const { call, name, words: args } = request;
  const blockOf = (part: Call): unknown =>
    [...s.uses.ancestorsOf(part)].find((around) => 'statements' in around);
  const option = indexOfOption(args, /^[EP]X(?:AT)?$/);
  const left = name === 'set' ? args.filter((_, i) => i !== option && i !== option + 1) : [args[0], args[2]];
  const isRenewed = otherTtlSetters(s, request).some(
    (end) => end.call.at > call.at && blockOf(end.call) === blockOf(call),
  );
  return (
    ttlArgument(request) !== undefined &&
    !isRenewed &&
    change(s, [replaceArguments(s, call, ["'SET'", ...left])])
  );
}
