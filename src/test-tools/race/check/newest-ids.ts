/**
 * Finds the places that always contain the ID of a table's newest row, such as a cursor.
 *
 * Renaming an ID there would hide a cursor that has moved backwards. It would also hide a lost update of a counter that happens to
 * keep pace with the sequence.
 */
import { type IdToken, listTokenItems } from './id-tokens.ts';
import type { Outcome } from './outcome.ts';

export class NewestIds {
  readonly #serialOutcomes: readonly Outcome[];
  readonly #tokensByOutcome = new Map<Outcome, ReadonlyMap<string, readonly IdToken[]>>();

  /** @param serialOutcomes must include those of single callers, which rule out a place that only the second caller fills */
  constructor(serialOutcomes: readonly Outcome[]) {
    this.#serialOutcomes = serialOutcomes;
  }

  /** Whether each serial outcome with new rows in the table has the newest one's ID in this position, and no other new ID. */
  areAlwaysAt(position: string, table: string): boolean {
    return this.#serialOutcomes.every((outcome) => {
      const ids = listNewIds(outcome, table);
      const stored = this.#listTokens(outcome, position).filter(({ text }) => ids.includes(text));
      return ids.length === 0 || (stored.length > 0 && stored.every(({ text }) => text === ids.at(-1)));
    });
  }

  #listTokens(outcome: Outcome, position: string): readonly IdToken[] {
    const tokens =
      this.#tokensByOutcome.get(outcome) ??
      Map.groupBy(
        listTokenItems(outcome, (caller) => caller).flatMap((item) => item.tokens),
        (token) => token.position ?? '',
      );
    this.#tokensByOutcome.set(outcome, tokens);
    return tokens.get(position) ?? [];
  }
}

/** Lists the IDs that a table's sequence has generated for the callers, in ascending order. */
export function listNewIds({ serialIds }: Outcome, table: string): readonly string[] {
  return [...(serialIds.labelsByTable.get(table) ?? [])]
    .flatMap(([id, label]) => (label.startsWith('<new ') ? id : []))
    .sort((a, b) => Number(a) - Number(b));
}
