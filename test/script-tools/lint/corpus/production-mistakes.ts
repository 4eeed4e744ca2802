/** Mutations that inject mistakes that pass a simple test but fail in production. */
import { commandTable } from '../../../../src/embedded/commands/table.ts';
import { fitsArity } from '../../../../src/embedded/core/command/command.ts';
import type { Call, Expression } from '../../../../src/script-tools/lint/syntax/tree.ts';
import {
  assumeOutcome,
  type Change,
  change,
  indexOfOption,
  isIn,
  isStatement,
  type MistakeKind,
  operatorAt,
  type Replacement,
  removeExistenceCheck,
  replaceArguments,
  unwrapped,
} from './change.ts';
import type { ParsedScript, Request } from './parsed-script.ts';
import { READS } from './typos.ts';

const LISTS = /^(?:[lz](?:rev)?range(?:by\w+)?|smembers|hkeys|hvals|hgetall)$/;
const RANGES = /^(?:[lzx](?:rev|rem)?range(?:by\w+)?|ltrim|z(?:lex)?count)$/;
/** Commands that fail on a key of the wrong type, or on a non-numeric argument. */
const WRITES = /^(?:h?incr\w*|decr\w*|hm?set|hdel|[lr]push|[szx]add|[lsz]rem\w*|ltrim|p?setex)$/;
const ID = /(?:^|_)(?:id|ID)$|[a-z]I[dD]$/;

export const PRODUCTION_MISTAKES: readonly MistakeKind[] = [
  {
    name: 'cursor',
    title: 'a cursor compared with the number 0',
    rules: ['endless-loop', 'never-equal'],
    changes: (s) =>
      s.operations.map((test) => {
        const isCursor = (e: Expression): boolean =>
          s
            .origins(e)
            .some(
              (each) =>
                each.kind === 'index' &&
                s.of(each.key) === '1' &&
                s.origins(each.object).some((page) => s.isReply(page, /scan$/)),
            );
        if (!/^[=~]=$/.test(test.operator) || !/^['"]?0['"]?$/.test(s.of(test.right))) return false;
        if (test.right.kind === 'string')
          return isCursor(test.left) && change(s, [[test.right, '0']], [test]);
        const numbers = s
          .origins(test.left)
          .filter((e): e is Call => s.isCall(e, /^tonumber$/) && e.args.some(isCursor));
        return change(
          s,
          numbers.map((call) => unwrapped(s, call)),
          [test],
        );
      }),
  },
  {
    name: 'keys',
    title: 'KEYS',
    rules: ['slow-command'],
    changes: (s) =>
      s
        .requests(LISTS)
        .map(({ call, words: args }) =>
          change(s, [replaceArguments(s, call, ["'KEYS'", `${args[0]} .. ':*'`])]),
        ),
  },
  {
    name: 'collection',
    title: 'a whole collection, or no LIMIT',
    rules: ['whole-collection'],
    changes: (s) =>
      s.requests(/^[lz](?:rev)?range/).map(({ call, name, words: args }) => {
        const [all, limit] = [[s.of(call.args[0]), ...args], indexOfOption(args, /^LIMIT$/) + 1];
        if (limit > 0)
          return change(s, [
            replaceArguments(
              s,
              call,
              all.filter((_, i) => i < limit || i > limit + 2),
            ),
          ]);
        const isPart =
          name.endsWith('range') &&
          args.length >= 3 &&
          indexOfOption(args, /^BY/) < 0 &&
          !/^\W?0\W+-1\W?$/.test(args.slice(1, 3).join());
        return (
          isPart && change(s, [replaceArguments(s, call, [...all.slice(0, 2), '0', '-1', ...all.slice(4)])])
        );
      }),
  },
  {
    name: 'unpack',
    title: '`unpack` without a look at the length',
    rules: ['empty-list'],
    // An array that is built after checking another array's length may be non-empty because that one is.
    changes: (s) =>
      callsWithUnpack(s).map(({ call, name, args, list }) => {
        const conditions = [...s.uses.ancestorsOf(call)].map((part) =>
          'condition' in part ? s.of(part.condition) : '',
        );
        const isMade = s.origins(list).some(({ kind }) => kind === 'table');
        if (isMade && conditions.some((text) => /#\w+ > 0/.test(text) && !text.includes(`#${s.of(list)}`)))
          return false;
        const tests = removeLengthChecks(s, list).filter(([part]) => s.span(part).start < call.at);
        return !fitsArity(commandTable.get(name)?.arity ?? -1, args.length) && change(s, tests, [call]);
      }),
  },
  {
    name: 'list',
    title: 'a list as an argument',
    // `HMSET key list` has too few arguments, whatever the list contains.
    rules: ['type-error', 'command-arguments'],
    changes: (s) =>
      callsWithUnpack(s).map(({ call, args }) => change(s, [unwrapped(s, args.at(-1) as Call)], [call])),
  },
  {
    name: 'reply',
    title: 'two variables for one reply',
    rules: ['one-reply'],
    changes: (s) =>
      s.requests(/^(?:h?mget|time|[hsz]?scan|zpopm..|[lz]range\w*)$/).map(({ call }) => {
        const [around, variable] = [s.uses.parentOf(call), s.uses.variableInitializedBy(call)];
        if (
          variable?.initializer === call &&
          around?.kind === 'local' &&
          around.values.at(-1) === call &&
          around.variables.at(-1) === variable
        )
          return change(s, [[s.spanAt(variable.at), `${variable.name}, second`]]);
        const local = s.isCall(around, /^unpack$/) ? s.uses.parentOf(around) : undefined;
        const second = local?.kind === 'local' && local.values.length === 1 ? local.variables[1] : undefined;
        return second && change(s, [unwrapped(s, around as Call)], [s.spanAt(second.at)]);
      }),
  },
  {
    name: 'return',
    title: '`error_reply` without `return`',
    rules: ['unused-result'],
    changes: (s) =>
      s.uses.nodes.map(
        (node) =>
          node.kind === 'return' &&
          s.isCall(node.values[0], /^redis\.error_reply$/) &&
          change(s, [[s.spanAt(node.at), '']], node.values),
      ),
  },
  {
    name: 'range',
    title: 'a range the wrong way round',
    rules: ['empty-range'],
    changes: (s) =>
      s.requests(RANGES).map(
        ({ call, args: [, low, high] }) =>
          low &&
          high &&
          s.of(low) !== s.of(high) &&
          change(
            s,
            [
              [low, s.of(high)],
              [high, s.of(low)],
            ],
            [call],
          ),
      ),
  },
  {
    name: 'id',
    title: 'an id through `tonumber`',
    rules: ['id-as-number'],
    changes: (s) => sentIds(s).map((id) => change(s, [[id, `tonumber(${s.of(id)})`]])),
  },
  {
    name: 'json-id',
    title: 'an id through `cjson.decode`',
    rules: ['id-as-number'],
    changes: (s) =>
      sentIds(s).map((id) => s.of(id).startsWith('ARGV') && change(s, [[id, `cjson.decode(${s.of(id)})`]])),
  },
  {
    name: 'encode',
    title: 'an empty list in `cjson.encode`',
    rules: ['empty-object'],
    changes: (s) =>
      s.uses.nodes.map((node) => {
        const [list] = node.kind === 'return' && node.values.length === 1 ? node.values : [];
        return list && mayBeEmpty(s, list) && change(s, [[list, `cjson.encode(${s.of(list)})`]]);
      }),
  },
  {
    name: 'null',
    title: 'a null of JSON compared with nil',
    rules: ['json-null'],
    // Few scripts use cjson.null, so `if job.parent then` and type checks are candidates too.
    changes: (s) =>
      s.uses.nodes.map((node) => {
        if (node.kind === 'index' && 'condition' in (s.uses.parentOf(node) ?? {}))
          return isDecodedJson(s, node) && change(s, [[node, `${s.of(node)} ~= nil`]]);
        if (node.kind !== 'binary' || !/^[=~]=$/.test(node.operator)) return false;
        const { left, operator, right } = node;
        if (s.of(right) === 'cjson.null') return change(s, [[right, 'nil']], [node]);
        const [value] =
          s.isCall(left, /^type$/) && /^.(?:table|string|number).$/.test(s.of(right)) ? left.args : [];
        return (
          value &&
          isDecodedJson(s, value) &&
          change(s, [[node, `${s.of(value)} ${operator === '==' ? '~=' : '=='} nil`]])
        );
      }),
  },
  {
    name: 'pcall',
    title: 'the error of `pcall` is ignored',
    rules: ['lost-error'],
    // Checking the result's type distinguishes an error message from a table.
    changes: (s) =>
      s.calls.map((call) => {
        const [local, variable] = [s.uses.parentOf(call), s.uses.constantInitializedBy(call)];
        if (local?.kind !== 'local' || local.values.length > 1 || !variable?.readCount) return false;
        if (s.text.includes(`type(${local.variables.at(-1)?.name})`)) return false;
        if (s.isCall(call, /^pcall$/))
          return change(
            s,
            s.usesOf(call).map((ok) => assumeOutcome(s, ok, true)),
            [call],
          );
        const caught: Replacement = [call, `pcall(cjson.decode, ${s.of((call as Call).args[0])})`];
        return (
          s.isCall(call, /^cjson\.decode$/) &&
          change(s, [[s.spanAt(variable.at), `_, ${variable.name}`], caught], [call])
        );
      }),
  },
  {
    name: 'redis-pcall',
    title: 'the error of `redis.pcall` is ignored',
    rules: ['lost-error'],
    changes: (s) =>
      s
        .requests(WRITES)
        .map(
          ({ call }) =>
            isStatement(s, call) &&
            !s.isCall(call, /pcall/) &&
            change(s, [[(call as Call).callee, 'redis.pcall']]),
        ),
  },
  {
    name: 'missing',
    title: 'a missing key in `+` or `..`',
    rules: ['missing-key', 'missing-field'],
    changes: (s) =>
      s
        .requests(READS)
        .map(({ call }) => withoutNilChecks(s, call, (e) => /^(?:[-+*/]|\.\.)$/.test(operatorAt(s, e)))),
  },
  {
    name: 'decode',
    title: 'a missing key in `cjson.decode`',
    rules: ['missing-key', 'missing-field'],
    changes: (s) =>
      s
        .requests(READS)
        .map(({ call }) => withoutNilChecks(s, call, (e) => s.isCall(s.uses.parentOf(e), /^cjson\.decode$/))),
  },
];

/** Returns the Redis calls that end with `unpack(list)`. */
function callsWithUnpack(s: ParsedScript): readonly (Request & { readonly list: Expression })[] {
  return s.requests().flatMap((request) => {
    const last = request.args.at(-1);
    return s.isCall(last, /^unpack$/) && last.args.length === 1
      ? last.args.map((list) => ({ ...request, list }))
      : [];
  });
}

/** Removes every check for an empty array. */
function removeLengthChecks(s: ParsedScript, list: Expression): readonly Replacement[] {
  const lengths = [`#${s.of(list)}`, `table.getn(${s.of(list)})`];
  return s.operations.flatMap((test) => {
    const outcome = ['> 0', '~= 0', '>= 1', '== 0', '< 1', '<= 0'].indexOf(
      `${test.operator} ${s.of(test.right)}`,
    );
    const isLength = outcome >= 0 && s.origins(test.left).some((e) => lengths.includes(s.of(e)));
    return isLength ? [assumeOutcome(s, test, outcome < 3)] : [];
  });
}

/**
 * Whether this is an array reply, or an array that is only filled in loops and branches, and the script never checks
 * its length.
 */
function mayBeEmpty(s: ParsedScript, list: Expression): boolean {
  const variable =
    list.kind === 'name' && list.variable?.assignmentOffsets.length === 0 ? list.variable : undefined;
  if (removeLengthChecks(s, list).length > 0) return false;
  if (s.isReply(variable?.initializer ?? list, LISTS)) return true;
  if (variable === undefined || !/^\{\s*\}$/.test(s.of(variable.initializer))) return false;
  const isAdded = (name: Expression): boolean =>
    s.isCall(s.uses.parentOf(name), /^table\.insert$/) || s.text.startsWith('[#', s.span(name).end);
  const [added, shared] = [s.uses.usesOf(variable).filter(isAdded), new Set(s.uses.ancestorsOf(list))];
  return (
    added.length > 0 &&
    added.every((name) =>
      [...s.uses.ancestorsOf(name)].some((part) => 'statements' in part && !shared.has(part)),
    )
  );
}

/** Returns the ARGV elements and JSON fields that are named like an ID and are used in a Redis call or a string. */
function sentIds(s: ParsedScript): readonly Expression[] {
  const isSent = (e: Expression): boolean =>
    operatorAt(s, e) === '..' || s.isReply(s.uses.parentOf(e) as Expression, /./);
  return s.uses.nodes.filter(
    (e): e is Expression =>
      e.kind === 'index' &&
      ID.test(s.uses.constantInitializedBy(e)?.name ?? s.of(e.key)) &&
      (s.of(e.object) === 'ARGV' || isDecodedJson(s, e)) &&
      s.usesOf(e).some(isSent),
  );
}

/** Removes a reply's default value and every nil check, if the reply is then used in a way that needs them. */
function withoutNilChecks(
  s: ParsedScript,
  reply: Call,
  isNeeded: (use: Expression) => boolean,
): Change | false {
  const [uses, removed]: [Expression[], Replacement[]] = [[], []];
  const follow = (value: Expression): void => {
    for (const use of s.usesOf(value)) {
      const around = s.uses.parentOf(use) as Expression;
      uses.push(use);
      removed.push(...removeExistenceCheck(s, use));
      const isDefault = around.kind === 'binary' && around.operator === 'or' && around.left === use;
      if (isDefault || s.isCall(around, /^tonumber$/)) follow(around);
    }
  };
  follow(reply);
  // An equality check may prove that the value exists. Later defaults and type checks aren't tracked.
  if (uses.some((use) => operatorAt(s, use) === '==' && removeExistenceCheck(s, use).length === 0))
    return false;
  const isOpen = uses.some(
    (use) => s.uses.parentOf(use)?.kind === 'local' || s.isCall(s.uses.parentOf(use), /^(?:type|assert)$/),
  );
  const left = uses.filter(
    (use) => isNeeded(use) && !removed.some(([part, text]) => text === '' && isIn(s.span(use), s.span(part))),
  );
  return (
    !isOpen &&
    left.length > 0 &&
    change(
      s,
      removed,
      uses
        .map((use) => s.uses.parentOf(use) as Expression)
        .filter((e) => /^(?:binary|call)$/.test(e.kind) && !('call' in e)),
    )
  );
}

/** Whether a value is the result of `cjson.decode`, possibly through `pcall`, or a field of it. */
function isDecodedJson(s: ParsedScript, value: Expression): boolean {
  const isCaught = (e: Expression): boolean =>
    e.kind === 'name' &&
    /^\w+\s*=\s*pcall\(cjson\.decode\b/.test(s.text.slice(e.variable?.at ?? s.text.length));
  return s
    .origins(value, (e) => (e.kind === 'index' ? [e.object] : []))
    .some((e) => s.isCall(e, /^cjson\.decode$/) || isCaught(e));
}
