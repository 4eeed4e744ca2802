/**
 * Identifies the states of a run by their happens-before history, as the CHESS checker does. Two schedules reach the same state
 * if every step has seen the same writes and every caller has reacted in the same way.
 */
import { describeCallOutcome } from '../check/call-result.ts';
import type { Actor, Footprint } from '../runtime/actor.ts';
import type { Intern } from '../runtime/interner.ts';
import { maskCurrentTimestamps } from '../runtime/timestamp-mask.ts';
import type { Execution } from '../schedule/execution.ts';
import { type Move, moveId } from '../schedule/move.ts';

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
  readonly #intern: Intern;
  readonly #execution: Execution;
  readonly #usesValues: boolean;
  readonly #historyIds: number[];
  readonly #lastWriteHistoryIdByResource = new Map<string, number>();
  /** The history of the last move that can affect every caller, such as a wait. All later steps depend on it. */
  #lastGlobalMoveId = 0;

  constructor(intern: Intern, execution: Execution, usesValues: boolean) {
    this.#intern = intern;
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
      this.#lastGlobalMoveId = this.#intern(`${this.value} ${moveId(move)} ${reaction}`);
      return reaction;
    }
    const reaction = describeActor(actors[move.caller]!, this.#usesValues);
    const seen = [...footprint.reads, ...footprint.writes].map(
      (name) => this.#lastWriteHistoryIdByResource.get(name) ?? 0,
    );
    const history = this.#intern(
      `${this.#historyIds[move.caller]} ${this.#lastGlobalMoveId} ${moveId(move)} ${seen} ${reaction}`,
    );
    this.#historyIds[move.caller] = history;
    for (const name of footprint.writes) this.#lastWriteHistoryIdByResource.set(name, history);
    return reaction;
  }
}
