/** The scheduler's choices. A schedule is a sequence of moves. */
import type { KeyLocation } from '../redis/server.ts';
import type { OperationFault } from '../runtime/actor.ts';

/**
 * A fault that {@link explore} can inject:
 *
 * - `'crash'`: a caller dies between two steps.
 * - `'expiry'`: a key with a TTL expires early.
 * - `'lost lock'`: a caller loses its Redis locks, in a long pause or without noticing, and then continues.
 * - `'lost reply'`: a command runs, but the connection breaks before its reply arrives.
 * - `'lag'`: a replica that is missing the last write answers a read.
 */
export type Fault = 'crash' | 'expiry' | 'lost lock' | 'lost reply' | 'lag';

export const FAULT_KINDS: readonly Fault[] = ['crash', 'expiry', 'lost lock', 'lost reply', 'lag'];

/** The state of a sleeper that may be polling. */
export interface Poll {
  /** Names its position in its code, by the steps that it has taken. */
  readonly position: string;
  /** The resources that other callers have written since it last used them. */
  readonly changedResources: readonly string[];
}

export type Move =
  /** A caller runs up to its first operation, after `afterMs` have passed. */
  | { readonly kind: 'start'; readonly caller: number; readonly afterMs?: number }
  /** A caller's next operation runs. `operationIndex` is the index among its operations that are ready. */
  | {
      readonly kind: 'step';
      readonly caller: number;
      readonly operationIndex: number;
      readonly fault?: OperationFault | undefined;
      /** Whether the reply is held back. Delivering it is another step of the same caller. */
      readonly isReplyLate?: boolean;
      /** See `Step.sharesPacket`. */
      readonly sharesPacket?: boolean;
      /** See `Step.isReplyDeferred`. No search offers such a move. */
      readonly isReplyDeferred?: boolean;
      /** Whether the step runs as soon as it can, without interrupting anybody. See `Operation.queueRole`. */
      readonly isHousekeeping?: boolean;
    }
  /** Time passes. */
  | {
      readonly kind: 'wait';
      readonly ms: number;
      /** Whether it does so although a caller has an operation that could run (see latency.ts). */
      readonly isLatency?: boolean;
      /** Whether the sleepers only see their timers later (see shared-connection.ts). No search offers such a move. */
      readonly isReplyDeferred?: boolean;
      /** The state of each sleeper. */
      readonly polls?: readonly Poll[];
    }
  | { readonly kind: 'crash'; readonly caller: number }
  | { readonly kind: 'lost lock'; readonly caller: number; readonly isNoticed: boolean }
  | ({ readonly kind: 'expiry' } & KeyLocation);

/** Returns a string key that identifies a move. */
export function moveId(move: Move): string {
  if (move.kind === 'step')
    return `${move.caller}.${move.operationIndex}${move.fault ?? ''}${move.isReplyLate ? ' late' : ''}${move.sharesPacket ? '&' : ''}`;
  if (move.kind === 'expiry') return `expiry ${move.db} ${move.key}`;
  if (move.kind === 'lost lock') return `lost lock ${move.caller} ${move.isNoticed}`;
  if (move.kind === 'wait') return move.isLatency ? 'latency' : 'wait';
  return move.kind === 'start' ? `start ${move.caller}+${move.afterMs ?? 0}` : `crash ${move.caller}`;
}

export function isLatency(move: Move): boolean {
  return move.kind === 'wait' && move.isLatency === true;
}

/** Whether a move runs an operation whose caller doesn't get the reply at once. */
export function delaysReply(move: Move): boolean {
  return move.kind === 'step' && (move.isReplyLate === true || move.sharesPacket === true);
}

/** Whether a move runs an operation without a fault, and delivers its reply at once. */
export function isPlainStep(move: Move): boolean {
  return move.kind === 'step' && move.fault === undefined && !delaysReply(move);
}

export function isFault(move: Pick<Move, 'kind'> & { readonly fault?: unknown }): boolean {
  return move.kind === 'step' ? move.fault !== undefined : move.kind !== 'start' && move.kind !== 'wait';
}

export function losesLock(moves: readonly Pick<Move, 'kind'>[]): boolean {
  return moves.some(({ kind }) => kind === 'lost lock');
}

/** Returns the caller that a move starts or advances, if any. */
export function callerOfMove(move: Move | undefined): number | undefined {
  return move?.kind === 'start' || move?.kind === 'step' ? move.caller : undefined;
}

/**
 * Picks the default move, avoiding a context switch if possible. In order of preference, it continues the caller that
 * ran last (`last`), continues another running caller, advances time, or starts a new caller.
 */
export function pickDefaultMove(moves: readonly Move[], last: number | undefined): Move | undefined {
  const steps = moves.filter(isPlainStep);
  return (
    steps.find((move) => callerOfMove(move) === last) ??
    steps[0] ??
    moves.find((move) => move.kind === 'step' && move.isReplyLate) ??
    moves.find(({ kind }) => kind === 'wait') ??
    moves.find(({ kind }) => kind === 'start')
  );
}
