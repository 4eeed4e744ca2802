/**
 * Tells whether an importer can make the evaluator run one of a module's calls. Most calls are statements of functions and
 * methods, which the evaluator never enters. Keep this file in step with function-literal.ts and `NameResolver.resolveField`.
 */
import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import { isProperty } from './access.ts';

/** The tokens before the body of a function, class or statement, as opposed to an object literal. */
const BEFORE_BODY_PATTERN = /^(?:[)\]]|=?>|(?!(?:return|await|async|new|default)$)[\w$]+)$/;

/** Returns false only if no export of the module can lead to a call of a function whose name matches. */
export function mayExportCall(sourceModule: SourceModule, namePattern: RegExp): boolean {
  const reachable = listReachableTokens(sourceModule.tokens);
  // `anything.name` is evaluated as the declaration of that name, even if that is inside a body.
  const leadsIntoBody = (name: string): boolean => {
    const [only, another] = sourceModule.declarations.byName.get(name) ?? [];
    return only !== undefined && another === undefined && !reachable.has(only.value.tokens[only.value.index]);
  };
  return reachable.values().some((position) => {
    const { tokens, index } = position;
    const name = textOf(tokens[index]) ?? '';
    const isCall = textOf(tokens[index + 1]) === '(' && textOf(tokens[index - 1]) !== 'function';
    return (isCall && namePattern.test(name)) || (isProperty(position) && leadsIntoBody(name));
  });
}

/** Leaves out the bodies that don't start with `return`. */
function listReachableTokens(outermost: readonly Token[]): ReadonlyMap<Token | undefined, TokenPosition> {
  const reachable = new Map<Token | undefined, TokenPosition>();
  const lists = [outermost];
  for (const tokens of lists)
    for (let index = 0; index < tokens.length;) {
      const token = tokens[index]!;
      reachable.set(token, { tokens, index });
      if (token.kind === 'string') for (const part of token.parts) if (!('start' in part)) lists.push(part);
      const isBody = textOf(token) === '{' && BEFORE_BODY_PATTERN.test(textOf(tokens[index - 1]) ?? '');
      const isSkipped = isBody && token.kind === 'mark' && textOf(tokens[index + 1]) !== 'return';
      index = (isSkipped ? token.indexAfterClose : undefined) ?? index + 1;
    }
  return reachable;
}
