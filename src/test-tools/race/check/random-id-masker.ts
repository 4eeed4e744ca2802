/**
 * Makes outcomes comparable even if they contain random IDs. Each ID is replaced by a label of its own, which
 * id-renaming.ts then matches with those of another outcome.
 *
 * IDs are learned: a word is random if it occurs at a position where two runs of one schedule had different words. That
 * covers the byte pools of `nanoid` and `uuid`, which can't be seeded. Seeded IDs need it too, because a caller that has
 * to retry draws more numbers, and so gets another ID than in a serial execution. For them, the second run has other seeds.
 */
import { callerLetter } from '../runtime/actor.ts';
import type { Gap } from '../runtime/gap.ts';
import { listOutcomeValues, mapOutcomeValues, type Outcome } from './outcome.ts';

const WORD_PATTERN = /[\w-]+/g;
/** Matches words that are taken for random even if the other run has none of the same length, as in Base64. */
const LONG_ID_PATTERN = /^(?=.*\d).{8}|.{16}/;
const NUMBER_SUFFIX_PATTERN = /^(\D*)(\d+)$/;
/** Matches a seeded word that may be an amount or a choice, whose exact value matters. */
const SHORT_OR_NUMERIC_WORD_PATTERN = /^([\d-]+|.{1,5})$/;
/** A short number that changes by no more than this between two runs is a counter that `setup` didn't reset. */
const MAX_COUNTER_STEP = 100;

interface WordOccurrence {
  readonly word: string;
  /** The place in the outcome, the preceding word and the length. */
  readonly positionSignature: string;
}

export class RandomIdMasker {
  /** Explains a guess: a short number that keeps changing may be a random code, or state that `setup` didn't reset. */
  gap: Gap | undefined;
  readonly #randomPositionSignatures = new Set<string>();
  /** Words that appeared in both runs of a schedule, and so aren't random. */
  readonly #stableWords = new Set(['true', 'false', 'null']);

  get hasFoundRandomIds(): boolean {
    return this.#randomPositionSignatures.size > 0;
  }

  /** Whether the outcomes have words that only a second run can classify. */
  hasUnclassifiedWords(outcomes: readonly Outcome[]): boolean {
    const all = this.#listUnstableWords(outcomes);
    const random = this.#findRandomWords(all);
    return all.some(({ word }) => !random.has(word) && !isSerialId(word, outcomes));
  }

  /** Compares the outcomes of two runs of one schedule. Returns whether it found a new position of IDs. */
  learnRandomIds(
    first: readonly Outcome[],
    second: readonly Outcome[],
    { isReseeded = false } = {},
  ): boolean {
    const { size } = this.#randomPositionSignatures;
    const others = new Set(this.#listUnstableWords(second).map(({ word }) => word));
    for (const { word } of this.#listUnstableWords(first)) if (others.has(word)) this.#stableWords.add(word);
    const listCandidates = (own: readonly Outcome[], other: readonly Outcome[]) => {
      const parts = new Set(
        this.#listUnstableWords(other).flatMap(({ word }) => listPossibleDataParts(word)),
      );
      const hasData = (word: string) =>
        SHORT_OR_NUMERIC_WORD_PATTERN.test(word) ||
        listPossibleDataParts(word).some((part) => parts.has(part));
      return this.#listUnstableWords(own).filter(
        ({ word }) => !(isReseeded && hasData(word)) && !isSerialId(word, own),
      );
    };
    const [ones, twos] = [listCandidates(first, second), listCandidates(second, first)];
    for (const { word, positionSignature } of [...ones, ...twos])
      if (LONG_ID_PATTERN.test(word)) this.#randomPositionSignatures.add(positionSignature);
    for (const { word, positionSignature: position } of ones) {
      if (LONG_ID_PATTERN.test(word)) continue;
      const steps = twos
        .filter((each) => each.positionSignature === position)
        .map((each) => numericSuffixDifference(each.word, word));
      if (steps.length === 0 || steps.some((step) => Math.abs(step) <= MAX_COUNTER_STEP)) continue;
      this.#randomPositionSignatures.add(position);
      if (!isReseeded && !steps.some(Number.isNaN))
        this.gap ??= {
          kind: 'uncomparable value',
          problem: `the number ${word} changes from run to run, and was taken for a random code`,
          remedy: "If it isn't one, reset it in `setup`. Otherwise check the outcome in `finally`",
        };
    }
    return this.#randomPositionSignatures.size > size;
  }

  mask(outcome: Outcome): Outcome {
    if (!this.hasFoundRandomIds) return outcome;
    const random = this.#findRandomWords(this.#listUnstableWords([outcome]));
    if (random.size === 0) return outcome;
    const returned = outcome.results.map(
      (text, at) => `${text} ${Object.values(outcome.resultDetails[at] ?? {})}`,
    );
    // The IDs of each author are numbered. Those of `setup` have no letter.
    const [labels, counts] = [new Map<string, string>(), new Map<number, number>()];
    const texts = [...outcome.listSentTexts(), ...returned.entries()];
    // Splitting all that a large `setup` has sent into words would take longer than the schedule.
    const mayHaveId = ([, text]: (typeof texts)[number]) => [...random].some((word) => text.includes(word));
    for (const [caller, text] of texts.filter(mayHaveId))
      for (const word of text.match(WORD_PATTERN) ?? []) {
        if (!random.has(word) || labels.has(word)) continue;
        counts.set(caller, (counts.get(caller) ?? 0) + 1);
        labels.set(word, `<random ${caller < 0 ? '' : callerLetter(caller)}${counts.get(caller)}>`);
      }
    return mapOutcomeValues({ ...outcome, withRandomIds: outcome }, (text) =>
      text.replace(WORD_PATTERN, (word) => labels.get(word) ?? (random.has(word) ? '<random>' : word)),
    );
  }

  #findRandomWords(all: readonly WordOccurrence[]): ReadonlySet<string> {
    const random = all.filter((each) => this.#randomPositionSignatures.has(each.positionSignature));
    return new Set(random.map(({ word }) => word));
  }

  #listUnstableWords(outcomes: readonly Outcome[]): readonly WordOccurrence[] {
    const blank = (word = '') => (this.#stableWords.has(word) ? word : '*');
    return outcomes.flatMap(listOutcomeValues).flatMap(([text, place]) =>
      (text.match(WORD_PATTERN) ?? []).flatMap((word, at, words) => {
        if (this.#stableWords.has(word)) return [];
        return {
          word,
          positionSignature: `${place.replace(WORD_PATTERN, blank)} ${blank(words[at - 1])} ${word.length}`,
        };
      }),
    );
  }
}

/** A running sequence makes its IDs differ between runs too, but they aren't random. */
function isSerialId(word: string, outcomes: readonly Outcome[]): boolean {
  return outcomes.some(({ serialIds }) => [...serialIds.labelsByTable.values()].some((ids) => ids.has(word)));
}

/**
 * Returns the parts of a word that could be data beside a random ID: the `7` of `INV-7-3fa9c1`, or either end of an encoded
 * token. If one survives new seeds, masking the word would hide it.
 */
function listPossibleDataParts(word: string): readonly string[] {
  const segments = word.split(/[-_]/).filter((segment) => /\d/.test(segment));
  return [...segments, ...(word.match(/^[^-_]{12}|[^-_]{12}$/g) ?? [])];
}

/** Returns NaN unless the words are the same except for a number at the end. */
function numericSuffixDifference(one: string, other: string): number {
  const [a, b] = [NUMBER_SUFFIX_PATTERN.exec(one), NUMBER_SUFFIX_PATTERN.exec(other)];
  return a?.[1] === b?.[1] ? Number(a?.[2]) - Number(b?.[2]) : Number.NaN;
}
