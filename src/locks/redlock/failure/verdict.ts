/** The evidence that lock errors carry about each server. */
import type { Vote } from '../core/vote.ts';

/**
 * One server's reply in the last attempt, with the server's name in `instance`. See {@link Vote} for the values of
 * `kind`; `'unanswered'` means that no reply had arrived when the attempt was decided.
 */
export type Verdict = {
  readonly instance: string;
  /** The connection's error, if the server didn't reply and the client knows why. */
  readonly connectionError?: Error | undefined;
} & (Vote | { readonly kind: 'unanswered' });

/** Returns the verdicts with the times that are left `ageMs` after the replies. A time stays above 0, because nobody has seen it end. */
export function ageVerdicts(verdicts: readonly Verdict[], ageMs: number): readonly Verdict[] {
  const age = (ms: number) => (ms > 0 ? Math.max(1, Math.ceil(ms - ageMs)) : ms);
  return verdicts.map((each) => {
    if (each.kind === 'quarantined') return { ...each, leftMs: age(each.leftMs) };
    return each.kind === 'held' ? { ...each, pttlMs: age(each.pttlMs) } : each;
  });
}
