/** Finds the name that a misspelt one was meant to be. */

/** Longer names get no suggestion: no option is that long, and the comparison takes quadratic time. */
const MAX_COMPARED_LENGTH = 64;
/** Two names are similar if at most this fraction of their letters differs. */
const MAX_DISTANCE_RATIO = 1 / 3;

/** Suggests what to write instead of an unknown name. Misspelt aliases are recognised too. */
export function suggestOptionName(
  name: string,
  known: readonly string[],
  aliases: Readonly<Record<string, string>>,
): string {
  const isAlias = Object.hasOwn(aliases, name);
  const meant = isAlias ? name : nearestName(name, [...known, ...Object.keys(aliases)]);
  if (meant === undefined)
    return known.length === 0 ? 'it accepts no options' : `valid options are ${known.join(', ')}`;
  const ours = known.includes(meant) ? meant : aliases[meant]!;
  return known.includes(ours) ? `did you mean '${ours}'?` : ours;
}

/** Returns the known name that is most similar to a misspelt one, or undefined if none is similar. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const given = normalizeName(name);
  if (given === '' || given.length > MAX_COMPARED_LENGTH) return undefined;
  let nearest: string | undefined;
  let min = Number.POSITIVE_INFINITY;
  for (const each of known) {
    const distance = relativeEditDistance(given, normalizeName(each));
    if (distance >= min) continue;
    min = distance;
    nearest = each;
  }
  return nearest;
}

/** Normalises a name, so that `TTL_MS`, `ttl-ms` and `ttlMs` compare equal. */
function normalizeName(name: string): string {
  return name.replace(/[^a-z0-9]/gi, '').toLowerCase();
}

/**
 * Returns the fraction of the longer name that differs from the shorter one, or Infinity for unrelated names. Two names
 * also count as related if one is a prefix of the other, such as `ttl` and `ttlMs`.
 */
function relativeEditDistance(given: string, known: string): number {
  const short = given.length < known.length ? given : known;
  const long = given.length < known.length ? known : given;
  if (short.length >= 3 && long.startsWith(short)) return (long.length - short.length) / long.length;
  const max = Math.max(1, long.length * MAX_DISTANCE_RATIO);
  if (long.length - short.length > max) return Number.POSITIVE_INFINITY;
  // Cheap lower bound on the edit distance: each letter that is missing from the other name costs one edit.
  let lacking = 0;
  for (let i = 0; i < long.length; i++)
    if (!short.includes(long.charAt(i)) && ++lacking > max) return Number.POSITIVE_INFINITY;
  const distance = editDistance(given, known);
  return distance <= max ? distance / long.length : Number.POSITIVE_INFINITY;
}

/** Counts the insertions, deletions, substitutions and adjacent swaps needed (optimal string alignment distance). */
function editDistance(from: string, to: string): number {
  let beforeLast: readonly number[] = [];
  let last: readonly number[] = Array.from({ length: to.length + 1 }, (_, i) => i);
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    for (let j = 1; j <= to.length; j++) {
      const differs = from[i - 1] === to[j - 1] ? 0 : 1;
      let min = Math.min(at(last, j) + 1, at(row, j - 1) + 1, at(last, j - 1) + differs);
      if (i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1])
        min = Math.min(min, at(beforeLast, j - 2) + 1);
      row.push(min);
    }
    beforeLast = last;
    last = row;
  }
  return at(last, to.length);
}

function at(row: readonly number[], index: number): number {
  return row[index]!;
}
