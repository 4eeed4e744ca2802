/** Describes the instances' answers, for errors and telemetry. */
import type { InternalInstance } from '../../../client/internal-instance.ts';
import type { Round } from '../core/round.ts';
import type { Vote } from '../core/vote.ts';
import type { Verdict } from '../error.ts';

/**
 * Turns an instance's vote into a Verdict. If the instance failed or didn't reply, the connection's error is attached.
 */
export function verdictOf(instance: InternalInstance, vote: Vote | { readonly kind: 'unanswered' }): Verdict {
  const isMissing = vote.kind === 'timed-out' || vote.kind === 'down' || vote.kind === 'unanswered';
  const connectionError = isMissing ? instance.connectionError?.() : undefined;
  const verdict: Verdict = { instance: instance.name, ...vote };
  return connectionError === undefined ? verdict : { ...verdict, connectionError };
}

export function voteInRound(round: Round, index: number): Vote | { readonly kind: 'unanswered' } {
  const state = round.instanceStates[index];
  if (state === undefined || state.kind === 'asked' || state.kind === 'spare') return { kind: 'unanswered' };
  if (state.kind === 'against') return state.vote;
  return { kind: 'granted', token: state.kind === 'granted' ? state.token : round.token };
}
