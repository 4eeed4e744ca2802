/**
 * Formats Lua constants as JS literals, with one character per byte. Characters that could end the string or the line
 * are escaped, so a script's strings can never be injected as code.
 */
import type { Constant } from '../code/proto.ts';

const ESCAPED_CHARACTERS = /["\\\0-\x1f]/g;

function stringLiteral(text: string): string {
  const safe = text.replace(ESCAPED_CHARACTERS, (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return `"${safe}"`;
}

function numberLiteral(value: number): string {
  if (Object.is(value, -0)) return '(-0)';
  if (Number.isNaN(value)) return 'NaN';
  return value < 0 ? `(${value})` : `${value}`;
}

export function literal(value: Constant): string {
  switch (typeof value) {
    case 'string':
      return stringLiteral(value);
    case 'number':
      return numberLiteral(value);
    default:
      return value === undefined ? 'undefined' : String(value);
  }
}
