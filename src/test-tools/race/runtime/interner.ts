/** Replaces long strings with numbers, so that the keys that contain them stay short. */

export type Intern = (text: string) => number;

/** Returns a function that assigns a small positive number to each distinct string. */
export function createInterner(): Intern {
  const ids = new Map<string, number>();
  return (text) => ids.get(text) ?? ids.set(text, ids.size + 1).size;
}
