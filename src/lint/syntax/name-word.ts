/** The words of which a name is made, for rules that guess from it what a value is meant for. */

/** Whether a name has such a word: `rate` in `rateKey`, `RATE_KEY` and `rate:`. */
export function hasWord(name: string | undefined, word: RegExp): boolean {
  return (name ?? '').split(/[\W_]|(?=[A-Z][a-z])/).some((each) => word.test(each));
}
