/** Remembers an engine's latest script calls, so that `tidelock fuzz` can follow a change from one call into the next. */
import type { ByteString } from '../../base/bytes.ts';

const MAX_RECENT_CALLS = 32;
const MAX_EARLIER_CALLS = 6;

interface KeyUser {
  /** The keys that the call used. */
  readonly completelyRecordedKeys: readonly ByteString[];
  /** The used keys that existed before the call. */
  readonly data: readonly { readonly name: ByteString }[];
}

export class RecentCalls<Call extends KeyUser> {
  readonly #calls: Call[] = [];

  add(call: Call): void {
    if (this.#calls.push(call) > MAX_RECENT_CALLS) this.#calls.shift();
  }

  /**
   * Returns the calls that may have affected these keys, directly or through other calls, oldest first (a backward
   * slice). Only keys that exist link two calls, so a slice rarely reaches into the previous test.
   */
  leadingTo(existingKeys: readonly ByteString[]): readonly Call[] {
    const linked = new Set(existingKeys);
    const earlier: Call[] = [];
    for (const call of this.#calls.toReversed()) {
      if (!call.completelyRecordedKeys.some((key) => linked.has(key))) continue;
      if (earlier.unshift(call) === MAX_EARLIER_CALLS) break;
      for (const key of call.completelyRecordedKeys) linked.delete(key);
      for (const { name } of call.data) linked.add(name);
    }
    return earlier;
  }
}
