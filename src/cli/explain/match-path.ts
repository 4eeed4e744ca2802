/** Matches a path in a log, which may come from another machine, with the project's files. */
import { normalize } from 'node:path';

/**
 * Rates how well a path in a log fits a file: the number of segments that they share at their ends, or Infinity if one
 * path ends with the other. A logged path may be cut at a space.
 */
export function ratePath(logged: string, file: string): number {
  const [a = [], b = []] = [logged, file].map((path) =>
    path
      .replace(/[\\ ]/g, '/')
      .replace(/^(\.*\/)+/, '')
      .split('/')
      .reverse(),
  );
  const shared = a.slice(0, b.length).findIndex((segment, i) => segment !== b[i]);
  return shared < 0 ? Infinity : shared;
}

/** Returns the items whose file has the logged name, and whose directories fit best. An exact path wins. */
export function keepClosestFiles<Item extends { readonly file: string }>(
  logged: string,
  items: readonly Item[],
): readonly Item[] {
  const exact = items.filter(({ file }) => normalize(file) === normalize(logged));
  const best = Math.max(1, ...items.map(({ file }) => ratePath(logged, file)));
  return exact.length > 0 ? exact : items.filter(({ file }) => ratePath(logged, file) === best);
}
