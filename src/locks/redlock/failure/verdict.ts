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
