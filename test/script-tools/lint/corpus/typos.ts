/** Mutations that inject typos, and idioms from other languages, into correct scripts. */
import { commandTable } from '../../../../src/embedded/commands/table.ts';

import type { Expression } from '../../../../src/script-tools/lint/syntax/tree.ts';
import { change, type MistakeKind, misspelt, operatorAt, replaceArguments, unwrapped } from './change.ts';
import type { ParsedScript } from './parsed-script.ts';

const JAVASCRIPT = new Map(
  Object.entries({
    '~=': '!=',
    '==': '===',
    and: '&&',
    or: '||',
    not: '!',
    local: 'const',
    elseif: 'else if',
  }),
);
const OTHER_NAMES = new Map(
  Object.entries({
    unpack: 'table.unpack',
    tonumber: 'toNumber',
    tostring: 'toString',
    'table.insert': 'table.push',
  }),
);
const LIBRARY =
  /^(redis|string|table|math|cjson)\.(p?call|\w+_reply|format|find|match|insert|concat|remove|floor|ceil|..code)$/;
const OPTION = /^(?:[NX]X|[EP]X|LIMIT|WITHSCORES|BYSCORE|MATCH|COUNT|KEEPTTL)$/i;
/** Commands that return false to Lua if the value is missing. */
export const READS = /^(?:h?get|zscore|[lr]pop|lindex)$/;

export const TYPOS: readonly MistakeKind[] = [
  {
    name: 'token',
    title: 'a word, bracket, comma or quote is missing',
    rules: ['syntax'],
    changes: (s) =>
      s.tokens.map((token) => {
        const start = /^['"]/.test(s.of(token)) ? token.end - 1 : token.start;
        return (
          /^(?:then|do|end|[()[\]{},]|['"].*)$/.test(s.of(token)) &&
          change(s, [[{ start, end: token.end }, '']])
        );
      }),
  },
  {
    name: 'javascript',
    title: '`!=`, `&&`, `===`, `const` and the like',
    rules: ['syntax'],
    changes: (s) =>
      s.tokens.map(
        (token) => JAVASCRIPT.has(s.of(token)) && change(s, [[token, `${JAVASCRIPT.get(s.of(token))}`]]),
      ),
  },
  {
    name: 'local',
    title: '`local` is missing',
    rules: ['global-write'],
    // If the name appears earlier, it may refer to an outer variable.
    changes: (s) =>
      s.uses.nodes.map((node) => {
        const [variable] = node.kind === 'local' && node.values.length > 0 ? node.variables : [];
        if (node.kind !== 'local' || variable === undefined) return false;
        const isNew = s.tokens.find((token) => s.of(token) === variable.name)?.start === variable.at;
        return isNew && change(s, [[s.spanAt(node.at), '']], [s.spanAt(variable.at)]);
      }),
  },
  {
    name: 'variable',
    title: 'a misspelt variable',
    rules: ['unknown-global', 'global-write'],
    changes: (s) =>
      s.uses.nodes.map((node) => {
        if (node.kind !== 'name' || node.variable === undefined || node.name.length < 3) return false;
        const wrong = misspelt(node.name, node.at);
        return !s.text.includes(wrong) && change(s, [[node, wrong]]);
      }),
  },
  {
    name: 'command',
    title: 'a misspelt command',
    rules: ['unknown-command', 'unfamiliar-command'],
    changes: (s) =>
      s.requests().map(({ call, name }) => {
        const wrong = misspelt(name, call.at);
        return (
          !!commandTable.get(name) && !commandTable.get(wrong) && change(s, [[call.args[0]!, `'${wrong}'`]])
        );
      }),
  },
  {
    name: 'argument',
    title: 'a missing argument, a misspelt option',
    rules: ['command-arguments'],
    // A trailing function call may expand to any number of arguments.
    changes: (s) =>
      s
        .requests()
        .flatMap(({ call, name, args, words: argv }) => [
          args.length > 0 &&
            Math.abs(commandTable.get(name)?.arity ?? 0) === args.length + 1 &&
            args.at(-2)?.kind !== 'call' &&
            change(s, [replaceArguments(s, call, [s.of(call.args[0]), ...argv.slice(0, -1)])], [call]),
          ...(/^(?:set|z\w*range\w*|[hsz]?scan)$/.test(name) ? args.slice(2) : []).map(
            (arg) =>
              arg.kind === 'string' &&
              OPTION.test(arg.value) &&
              change(s, [[arg, `'${misspelt(arg.value, arg.at)}'`]], [call]),
          ),
        ]),
  },
  {
    name: 'function',
    title: 'an unknown function',
    rules: ['unknown-function', 'unknown-global'],
    changes: (s) =>
      s.calls.map(({ callee }) => {
        const [, library, name] = LIBRARY.exec(s.of(callee)) ?? [];
        const wrong = OTHER_NAMES.get(s.of(callee)) ?? (name && `${library}.${misspelt(name, callee.at)}`);
        const isOwn = callee.kind === 'name' && callee.variable !== undefined;
        return !!wrong && !isOwn && wrong !== 'redis.call' && change(s, [[callee, wrong]]);
      }),
  },
  {
    name: 'argv',
    title: 'ARGV compared with a number',
    rules: ['type-error', 'never-equal', 'string-order'],
    changes: (s) =>
      s.calls
        .filter((call) => /^tonumber\(ARGV\[[^\]]*\]\)$/.test(s.of(call)))
        .map((call) =>
          change(
            s,
            [unwrapped(s, call)],
            s.usesOf(call).flatMap((use) => comparedAsNumber(s, use)),
          ),
        ),
  },
  {
    name: 'nil',
    title: 'nil for false',
    rules: ['never-equal'],
    // In a longer condition, another operand may check for false.
    changes: (s) =>
      s
        .requests(READS)
        .flatMap(({ call }) => s.usesOf(call))
        .map((use) => {
          const test = s.uses.parentOf(use) as Expression;
          if (test.kind === 'unary' && test.operator === 'not')
            return operatorAt(s, test) === '' && change(s, [[test, `${s.of(use)} == nil`]]);
          return (
            test.kind === 'binary' &&
            test.right.kind === 'false' &&
            /=$/.test(test.operator) &&
            operatorAt(s, test) === '' &&
            change(s, [[test.right, 'nil']], [test])
          );
        }),
  },
  {
    name: 'zero',
    title: '`KEYS[0]`, `ARGV[0]`',
    rules: ['position-zero'],
    changes: (s) =>
      s.uses.nodes.map(
        (node) =>
          node.kind === 'index' &&
          /^(?:KEYS|ARGV)\[1\]$/.test(s.of(node)) &&
          change(s, [[node.key, '0']], [node]),
      ),
  },
  {
    name: 'exists',
    title: 'EXISTS as a condition',
    rules: ['always-true'],
    changes: (s) =>
      s.operations.map((test) => {
        const isAsked = s.origins(test.left).some((e) => s.isReply(e, /^(?:h?exists|sismember)$/));
        const isCondition =
          'condition' in (s.uses.parentOf(test) ?? {}) || /^(?:and|or)$/.test(operatorAt(s, test));
        const outcome = ['== 1', '~= 0', '> 0', '== 0', '~= 1'].indexOf(
          `${test.operator} ${s.of(test.right)}`,
        );
        return (
          isAsked &&
          isCondition &&
          outcome >= 0 &&
          change(s, [[test, `${outcome < 3 ? '' : 'not '}${s.of(test.left)}`]])
        );
      }),
  },
  {
    name: 'plus',
    title: '`+` to join strings',
    rules: ['type-error'],
    changes: (s) =>
      s.tokens.map(
        (token, i) =>
          s.of(token) === '..' &&
          [i - 1, i + 1].some((j) => /^['"][^\d.-]/.test(s.of(s.tokens[j]))) &&
          change(s, [[token, '+']]),
      ),
  },
  {
    name: 'field',
    title: 'a field of a flat list',
    rules: ['flat-list'],
    changes: (s) =>
      s.requests(/^hm?get$/).flatMap(({ call, name, args, words: argv }) => {
        if (name === 'hget')
          return (
            args[1]?.kind === 'string' &&
            change(s, [[call, `${s.of(call.callee)}('HGETALL', ${argv[0]})[${argv[1]}]`]])
          );
        return s.usesOf(call).map((use) => {
          const element = s.uses.parentOf(use);
          const field = element?.kind === 'index' ? args[Number(s.of(element.key))] : undefined;
          return (
            element?.kind === 'index' &&
            field?.kind === 'string' &&
            change(s, [[element.key, s.of(field)]], [element])
          );
        });
      }),
  },
];

/** Returns the comparison that uses a value, if it needs a number: an ordering, or a comparison with a number. */
function comparedAsNumber(s: ParsedScript, e: Expression): readonly Expression[] {
  const test = s.uses.parentOf(e);
  if (test?.kind !== 'binary') return [];
  const hasNumber = test.left.kind === 'number' || test.right.kind === 'number';
  return /^[<>]/.test(test.operator) || (/^[=~]=$/.test(test.operator) && hasNumber) ? [test] : [];
}
