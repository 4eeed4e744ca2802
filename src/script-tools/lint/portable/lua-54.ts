/**
 * Finds code that works in Redis's Lua 5.1, but fails or gives another result in Lua 5.4, which Dragonfly runs. The tests
 * run each kind in both interpreters. Dragonfly restores `unpack`, `table.getn` and `table.foreach`, so they are left out.
 */
import type { TargetBehaviour } from '../../../embedded/portable/target/target-types.ts';
import { constantInitializer } from '../syntax/json.ts';
import { findUnknownEscapes } from '../syntax/string/escape.ts';
import { type Call, type Expression, startOf } from '../syntax/tree.ts';
import { calledName } from '../syntax/tree-index.ts';
import { walk } from '../syntax/walk.ts';
import { TYPE, type Value } from '../value/value.ts';
import type { Script } from './portability-context.ts';

export interface Lua54Difference {
  readonly at: number;
  readonly behaviour: TargetBehaviour & { readonly note: string };
}

const failsAt = (at: number, note: string): Lua54Difference => ({
  at,
  behaviour: { verdict: 'fails', note },
});
const differsAt = (at: number, note: string): Lua54Difference => ({
  at,
  behaviour: { verdict: 'differs', note },
});

const REMOVED_IN_LUA_54: ReadonlySet<string> = new Set([
  'math.mod',
  'string.gfind',
  'table.maxn',
  'loadstring',
  'gcinfo',
]);

/** Checks a call of a built-in function, given what is known about its arguments. */
export function differenceInCall(
  name: string,
  at: number,
  values: readonly Value[],
): Lua54Difference | undefined {
  if (REMOVED_IN_LUA_54.has(name)) return failsAt(at, `Lua 5.4 has no ${name}`);
  if (name === 'string.format') return differenceInFormat(at, values);
  const isString = ({ likelyTypes }: Value): boolean => (likelyTypes & TYPE.string) !== 0;
  if ((name !== 'math.max' && name !== 'math.min') || values.length < 2 || !values.some(isString))
    return undefined;
  const isMixed = values.some(
    ({ likelyTypes, types }) => (likelyTypes & TYPE.number) !== 0 && (types & TYPE.string) === 0,
  );
  return isMixed
    ? failsAt(at, `${name} of Lua 5.4 cannot compare a number with a string; use tonumber()`)
    : differsAt(
        at,
        `${name} of Lua 5.4 compares strings alphabetically, and fails for a string and a number; use tonumber()`,
      );
}

function differenceInFormat(at: number, [format, ...values]: readonly Value[]): Lua54Difference | undefined {
  const specifiers =
    String(format?.constant ?? '')
      .replaceAll('%%', '')
      .match(/%[^a-z%]*[a-z]/gi) ?? [];
  const truncates = specifiers.some(
    (each, i) => /[dixXoc]$/.test(each) && values[i]?.fractionLikelihood !== undefined,
  );
  return truncates
    ? differsAt(at, "string.format('%d') of Lua 5.4 fails for a number with a fraction; use math.floor()")
    : undefined;
}

/** Finds the differences that the syntax alone shows. */
export function differencesInSource({ source, start, block }: Script): readonly Lua54Difference[] {
  const found: Lua54Difference[] = [];
  const checkText = (e: Expression | undefined): void => {
    if (e !== undefined && isFloat(e))
      found.push(
        differsAt(
          startOf(e),
          "Lua 5.4 writes the result of / and ^ with a decimal point, as in '5.0'; use math.floor() or string.format()",
        ),
      );
  };
  walk(block, (node) => {
    if (node.kind === 'binary' && node.operator === '..')
      for (const side of [node.left, node.right]) checkText(side);
    else if (calledName(node) === 'tostring') checkText((node as Call).args[0]);
    else if (node.kind === 'name' && node.name === 'goto')
      found.push(failsAt(node.at, 'goto is a keyword in Lua 5.4'));
    else if (node.kind === 'string') {
      const written = source.slice(node.at - start, node.end - start);
      const [odd] = findUnknownEscapes(written).map((at) => `\\${written[at]}`);
      if (odd === undefined) return;
      found.push(
        /[xzu]/.test(odd)
          ? differsAt(node.at, `${odd} is an escape sequence in Lua 5.4, but a plain letter in 5.1`)
          : failsAt(node.at, `${odd} is an invalid escape sequence in Lua 5.4; remove the backslash`),
      );
    }
  });
  return found;
}

/** The number of variables and operators to look through. */
const MAX_TRACE_DEPTH = 8;

/** Whether Lua 5.4 gives a float for an expression even if its value is whole. */
function isFloat(written: Expression, depth = MAX_TRACE_DEPTH): boolean {
  const e = constantInitializer(written) ?? written;
  if (depth === 0) return false;
  if (e.kind === 'group') return isFloat(e.inner, depth - 1);
  if (e.kind !== 'binary') return false;
  if (e.operator === '/' || e.operator === '^') return true;
  return /^[-+*%]$/.test(e.operator) && [e.left, e.right].some((side) => isFloat(side, depth - 1));
}
