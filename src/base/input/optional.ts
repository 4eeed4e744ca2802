/** Treats an option that is `undefined` like one that is missing, in types and in values. */

/** Like `Partial`, but also accepts `undefined` under `exactOptionalPropertyTypes`. */
export type Optional<T> = { readonly [Name in keyof T]?: T[Name] | undefined };

/** Like `Required`, but also removes `undefined`. */
export type Complete<T> = { readonly [Name in keyof T]-?: Exclude<T[Name], undefined> };

/** Returns a copy that can be spread over the defaults without erasing any of them. */
export function omitUndefined<T extends object>(
  options: T | undefined,
): { [Name in keyof T]: Exclude<T[Name], undefined> } {
  return Object.fromEntries(
    Object.entries(options ?? {}).filter(([, value]) => value !== undefined),
  ) as never;
}
