/** Evaluates an object literal. Its properties are evaluated on demand. */
import { type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceModule } from '../source/source-file.ts';
import type { Token } from '../source/token.ts';
import { findItemEnd, indexAfterClosingBracket } from '../source/token-range.ts';
import { MAX_REFERENCE_DEPTH, type Scope, UNKNOWN, type Value } from './value.ts';

export function evaluateObject(position: TokenPosition, scope: Scope): Value {
  const inner = { ...scope, referenceDepth: scope.referenceDepth + 1 };
  return {
    kind: 'members',
    getMember: (name) =>
      scope.referenceDepth > MAX_REFERENCE_DEPTH ? UNKNOWN : evaluateProperty(name, position, inner),
  };
}

function evaluateProperty(name: string, { tokens, index }: TokenPosition, scope: Scope): Value {
  const { evaluator, sourceModule } = scope;
  const end = indexAfterClosingBracket(tokens, index) - 1;
  let value = UNKNOWN;
  for (let i = index + 1; i < end; i = findItemEnd(tokens, i, end) + 1) {
    const token = tokens[i]!;
    const next = textOf(tokens[i + 1]);
    if (readKey(token, sourceModule) !== name) {
      // A spread, a computed key or an accessor may override the property.
      if (/^(?:\.\.\.|\[)$/.test(textOf(token) ?? '') || next === name) value = evaluator.doubt(value);
    } else if (next === ':') value = evaluator.evaluateExpression(tokens, i + 2, scope).value;
    else
      value = next === ',' || next === '}' ? evaluator.names.resolveName(name, token.start, scope) : UNKNOWN;
  }
  return value;
}

/** Returns a property's name without its quotes. */
export function readKey(token: Token, { file }: SourceModule): string {
  return token.kind === 'string' ? file.source.slice(token.start + 1, token.end - 1) : token.text;
}
