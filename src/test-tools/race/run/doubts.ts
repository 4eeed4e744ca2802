/** Collects the differences that only passed the default check because of a guess: one example of each. */
import { ERROR_MESSAGE_KEY } from '../check/call-result.ts';
import type { Difference } from '../check/difference.ts';
import type { Outcome } from '../check/outcome.ts';
import type { SerialMatch, SerialOutcomes, ToleratedDifference } from '../check/serial-outcomes.ts';
import { nameOfWrite } from '../runtime/actor.ts';

export interface Doubt<Run> {
  readonly difference: ToleratedDifference;
  /** The first run that had the difference. */
  readonly run: Run;
  readonly serialOutcomes: SerialOutcomes;
}

/** The kinds of doubt, from the likeliest race to the least likely. Loggers and metrics are mostly synchronous. */
const RANKING = [
  'call',
  'same change',
  'no work',
  'timeout',
  'error',
  'refusal',
  'key',
  'message',
  'timer',
  'jobs',
  'header',
  'uncertain call',
] as const;

export class Doubts<Run extends { readonly outcome: Outcome | undefined }> {
  readonly #doubtByName = new Map<string, Doubt<Run>>();

  get inOrderFound(): readonly Doubt<Run>[] {
    return [...this.#doubtByName.values()];
  }

  get likeliestFirst(): readonly Doubt<Run>[] {
    const rank = ({ difference, run }: Doubt<Run>) => RANKING.indexOf(classify(difference, run.outcome)[0]);
    return this.inOrderFound.toSorted((one, other) => rank(one) - rank(other));
  }

  get isEmpty(): boolean {
    return this.#doubtByName.size === 0;
  }

  /** Whether a match needs no guess other than those that will be reported anyway. */
  cover({ toleratedDifferences }: SerialMatch, outcome: Outcome): boolean {
    return toleratedDifferences.every((each) => this.#doubtByName.has(`${classify(each, outcome)}`));
  }

  add(run: Run, toleratedDifferences: readonly ToleratedDifference[], serialOutcomes: SerialOutcomes): void {
    for (const difference of toleratedDifferences) {
      const name = `${classify(difference, run.outcome)}`;
      if (!this.#doubtByName.has(name)) this.#doubtByName.set(name, { difference, run, serialOutcomes });
    }
  }

  replaceRun(old: Run, run: Run): void {
    for (const [name, doubt] of this.#doubtByName)
      if (doubt.run === old) this.#doubtByName.set(name, { ...doubt, run });
  }
}

/** Two differences of the same kind and subject are one doubt, because the same answer settles both. */
type KindAndSubject = readonly [kind: (typeof RANKING)[number], subject?: string | undefined];

function classify(guess: ToleratedDifference, outcome: Outcome | undefined): KindAndSubject {
  if (guess.kind === 'effect') return classifyEffect(guess.difference);
  if (guess.kind === 'repeated call') return ['uncertain call', nameOfWrite(guess.write)];
  if (guess.kind === 'detail') return guess.name === ERROR_MESSAGE_KEY ? ['error'] : ['header', guess.name];
  if (guess.kind !== 'refusal') return [guess.kind];
  const error = outcome?.resultDetails[guess.caller]?.[ERROR_MESSAGE_KEY];
  return ['refusal', withoutIds(error ?? outcome?.results[guess.caller] ?? '')];
}

function classifyEffect(difference: Difference): KindAndSubject {
  if (difference.kind !== 'write')
    return ['key', withoutIds(difference.kind === 'key' ? difference.name : '')];
  const write = (difference.actual[0] ?? difference.expected[0])!;
  if (write.kind === 'message') return ['message'];
  return [write.kind === 'uncertain call' && !write.isUnlisted ? write.kind : 'call', nameOfWrite(write)];
}

function withoutIds(text: string): string {
  return text.replace(/<[^<>]*>|\d+/g, '*');
}
