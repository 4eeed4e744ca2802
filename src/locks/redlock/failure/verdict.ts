/** The evidence about each server that lock errors and releases carry. */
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

/** One server's reply to a release, with the server's name in `instance`. */
export type ReleaseVerdict = { readonly instance: string } & (
  | { readonly kind: 'released' }
  /** The server no longer had the lock, usually because it had expired. */
  | { readonly kind: 'gone' }
  | { readonly kind: 'down'; readonly cause: Error }
  /** The server was never asked for the lock, because the others already formed a quorum. */
  | { readonly kind: 'not-asked' }
  /** No reply had arrived when `release()` resolved. The request is still in flight. */
  | { readonly kind: 'unanswered' }
);

/** Returns the verdicts with the times that are left `ageMs` after the replies. A time stays above 0, because nobody has seen it end. */
export function ageVerdicts(verdicts: readonly Verdict[], ageMs: number): readonly Verdict[] {
  const age = (ms: number) => (ms > 0 ? Math.max(1, Math.ceil(ms - ageMs)) : ms);
  return verdicts.map((each) => {
    if (each.kind === 'quarantined') return { ...each, leftMs: age(each.leftMs) };
    return each.kind === 'held' ? { ...each, pttlMs: age(each.pttlMs) } : each;
  });
}
