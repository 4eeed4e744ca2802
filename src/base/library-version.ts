/** The suffix that typed functions add to the names of a library and its functions: `shop` becomes `shop__1a2b3c4d5e6f`. */

/** The number of hexadecimal digits of the source's hash that identify a version. */
export const VERSION_HASH_DIGITS = 12;

const VERSION_SUFFIX_PATTERN = /__[0-9a-f]{12}$/;

export function addVersionSuffix(name: string, hash: string): string {
  return `${name}__${hash}`;
}

/** Returns a name without its version suffix, or undefined if it has none. */
export function stripVersionSuffix(name: string): string | undefined {
  return VERSION_SUFFIX_PATTERN.test(name) ? name.replace(VERSION_SUFFIX_PATTERN, '') : undefined;
}

/** Restores the names in a library that was sent to a server, so that its text matches the user's file again. */
export function restoreOriginalFunctionNames(source: string): string {
  return source.replace(/(\w)__[0-9a-f]{12}\b/g, '$1');
}
