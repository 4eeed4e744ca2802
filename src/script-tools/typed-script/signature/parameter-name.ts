/**
 * Names a script's keys and arguments. Most scripts name them with a local variable (`local limit =
 * tonumber(ARGV[1])`), and others in a comment (`-- KEYS[1] the bucket`).
 */
import { toCamelCase } from './camel-case.ts';
import { nameInComments } from './comment-name.ts';
import type { ParameterListName, ParameterUses } from './infer.ts';

export interface Parameter {
  /** The parameter's name, in camel case and unique within the script. */
  readonly name: string;
  /** Whether the script only accepts a number for this parameter. */
  readonly isNumber: boolean;
  /** Whether callers may omit it: the script handles a missing value, and no required parameter follows. */
  readonly isOptional: boolean;
}

export function inferNamedParameters(
  uses: ParameterUses,
  comments: string,
  counts: { readonly keys: number; readonly args: number },
): { readonly keys: readonly Parameter[]; readonly args: readonly Parameter[] } {
  const taken = new Set<string>();
  const named = (list: ParameterListName, count: number): readonly Parameter[] => {
    const found = Array.from({ length: count }, (_, i) => uses.factsAt(list, i + 1));
    const lastRequired = found.findLastIndex(({ isOptional }) => !isOptional);
    return found.map(({ name, isNumber, mayBeNonNumeric, isOptional }, i) => ({
      name: makeUnique(
        toCamelCase(name ?? nameInComments(comments, list, i + 1) ?? defaultName(list, i, count)),
        taken,
      ),
      isNumber: isNumber && !mayBeNonNumeric,
      isOptional: isOptional && i > lastRequired,
    }));
  };
  return { keys: named('KEYS', counts.keys), args: named('ARGV', counts.args) };
}

function defaultName(list: ParameterListName, index: number, count: number): string {
  const name = list === 'KEYS' ? 'key' : 'arg';
  return count === 1 ? name : `${name}${index + 1}`;
}

function makeUnique(name: string, taken: Set<string>): string {
  let free = name;
  for (let i = 2; taken.has(free); i++) free = `${name}${i}`;
  taken.add(free);
  return free;
}
