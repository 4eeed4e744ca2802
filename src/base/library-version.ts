/** The suffix that typed functions add to the names of a library and its functions: `shop` becomes `shop__1a2b3c4d5e6f`. */

/** The number of hexadecimal digits of the source's hash that identify a version. */
export const VERSION_DIGITS = 12;

const SUFFIX = /__[0-9a-f]{12}$/;

export function versioned(name: string, hash: string): string {
  return `${name}__${hash}`;
}

/** Returns a name without its version suffix, or undefined if it has none. */
export function unversioned(name: string): string | undefined {
  return SUFFIX.test(name) ? name.replace(SUFFIX, '') : undefined;
}

/** Restores the names in a library that was sent to a server, so that its text matches the user's file again. */
export function withoutVersions(source: string): string {
  return source.replace(/(\w)__[0-9a-f]{12}\b/g, '$1');
}
