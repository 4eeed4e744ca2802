/** Turns the lab's short ids (`c1`, `i2`, `r1`) into names for people. Any other name is left as it is. */

const NOUN_BY_ID_PREFIX: Readonly<Record<string, string>> = { c: 'client', i: 'server', r: 'resource' };

/** Returns the name to show for an id, such as `client 1` for `c1`. */
export function displayName(id: string): string {
  return id.replace(
    /^([cir])(\d+)$/,
    (_id, letter: string, number: string) => `${NOUN_BY_ID_PREFIX[letter]} ${number}`,
  );
}

/**
 * Replaces ids such as `c1` with display names in a checker's sentence. Resource ids other than `resource` are left
 * alone, because the sentence may quote a library's error message in which `r1` is the name of a real key.
 */
export function replaceIdsWithNames(sentence: string, resource?: string): string {
  return capitalize(
    sentence.replace(/\b[cir]\d+\b/gi, (word) => {
      const id = word.toLowerCase();
      return id.startsWith('r') && id !== resource ? word : displayName(id);
    }),
  );
}

/** Capitalizes a sentence that starts with a display name. Names that the user chose keep their spelling. */
export function capitalize(sentence: string): string {
  return sentence.replace(/^[csr](?=(lient|erver|esource) \d)/, (letter) => letter.toUpperCase());
}
