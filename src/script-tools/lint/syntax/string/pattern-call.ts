/** Recognises calls of the string functions that take a Lua pattern. */
import type { Expression } from '../tree.ts';
import { calledName } from '../tree-index.ts';
import type { AncestorNode } from '../walk.ts';

/** Returns the pattern in `string.find(text, pattern)` or `text:gsub(pattern, …)`. A plain search has none. */
export function patternOf(call: AncestorNode | undefined): Expression | undefined {
  if (call === undefined || !('args' in call)) return undefined;
  const name = call.kind === 'method' ? `string.${call.name}` : calledName(call);
  if (!/^string\.(?:find|match|gmatch|gsub)$/.test(name ?? '')) return undefined;
  const [pattern, , plain] = call.kind === 'method' ? call.args : call.args.slice(1);
  const isPlain = name === 'string.find' && plain !== undefined && !/^(?:nil|false)$/.test(plain.kind);
  return isPlain ? undefined : pattern;
}
