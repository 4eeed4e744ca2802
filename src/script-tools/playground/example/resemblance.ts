/** Compares the visitor's input with an example, to decide whether the example's lesson still applies. */
import type { Example } from './example.ts';

/** The fields that a visitor types into. */
export type EditableFields = Pick<Example, 'script' | 'keys' | 'args' | 'data'>;

export function hasSameEditableFields(one: EditableFields, other: EditableFields): boolean {
  return (['script', 'keys', 'args', 'data'] as const).every((field) => one[field] === other[field]);
}

/**
 * Whether a script still contains at least half of an example's lines. That remains true when the visitor fixes the
 * example's bug, but not when they paste a different script.
 */
export function isBasedOn(script: string, example: Example): boolean {
  const present = new Set(significantLines(script));
  const original = significantLines(example.script);
  return 2 * original.filter((line) => present.has(line)).length >= original.length;
}

/** Leaves out blank lines and `end`, which any two scripts have in common. */
function significantLines(script: string): readonly string[] {
  return script
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && line !== 'end');
}
