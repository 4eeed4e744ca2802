/**
 * Identifies the states of a run by their happens-before history, as the CHESS checker does. Two schedules reach the same state
 * if every step has seen the same writes and every caller has reacted in the same way.
 */
import { describeCallOutcome } from '../check/call-result.ts';
import type { Actor, Footprint } from '../runtime/actor.ts';
import { maskCurrentTimestamps } from '../runtime/format-value.ts';
import type { Execution } from '../schedule/execution.ts';
import { type Move, moveId } from '../schedule/move.ts';

/**
 * Assigns a small number to each distinct happens-before history, so that state keys can contain the number instead of
 * the whole history.
 */
export class HistoryInterner {
  readonly #idByHistory = new Map<string, number>();

  intern(history: string): number {
    const known = this.#idByHistory.get(history);
    if (known !== undefined) return known;
    this.#idByHistory.set(history, this.#idByHistory.size + 1);
    return this.#idByHistory.size;
  }
}

/** Describes a caller's pending operations and result, with or without their values. */
export function describeActor(
  { pendingOperations, callOutcome, role, hasCrashed }: Actor,
  withValues: boolean,
): string {
  if (hasCrashed) return 'has crashed';
  const parts = pendingOperations.map((each) => (withValues ? each.describe() : each.name));
  if (callOutcome !== undefined && role === 'client')
    parts.push(withValues ? describeCallOutcome(callOutcome) : callOutcome.kind);
  return maskCurrentTimestamps(parts.join('; ')) || 'waits';
}

export class StateKey {
  readonly #histories: HistoryInterner;
  readonly #execution: Execution;
  readonly #usesValues: boolean;
  readonly #historyIds: number[];
  readonly #lastWriteHistoryIdByResource = new Map<string, number>();
  /**
   * Identifies the last move that can affect every caller, such as advancing the clock, by its number in
   * `HistoryInterner`. All later steps depend on that move.
   */
  #lastGlobalMoveId = 0;

  constructor(table: HistoryInterner, execution: Execution, usesValues: boolean) {
    this.#histories = table;
    this.#execution = execution;
    this.#usesValues = usesValues;
    this.#historyIds = execution.actors.map(() => 0);
  }

  get value(): string {
    return `${this.#historyIds} ${this.#lastGlobalMoveId} ${this.#execution.forcedNextCaller}`;
  }

  /** Records a move, and returns a description of what the affected callers do next. */
  advance(move: Move, footprint: Footprint): string {
    const { actors } = this.#execution;
    if (footprint.conflictsWithAll || !('caller' in move)) {
      const reaction = actors.map((actor) => describeActor(actor, this.#usesValues)).join(' | ');
      this.#lastGlobalMoveId = this.#histories.intern(`${this.value} ${moveId(move)} ${reaction}`);
      return reaction;
    }
    const reaction = describeActor(actors[move.caller]!, this.#usesValues);
    const seen = [...footprint.reads, ...footprint.writes].map(
      (name) => this.#lastWriteHistoryIdByResource.get(name) ?? 0,
    );
    const history = this.#histories.intern(
      `${this.#historyIds[move.caller]} ${this.#lastGlobalMoveId} ${moveId(move)} ${seen} ${reaction}`,
    );
    this.#historyIds[move.caller] = history;
    for (const name of footprint.writes) this.#lastWriteHistoryIdByResource.set(name, history);
    return reaction;
  }
}
