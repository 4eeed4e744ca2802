/**
 * Converts between a key's stored LRU/LFU number (its "mark", see key-access-stamps.ts) and the idle time or access frequency
 * used by OBJECT, RESTORE and RDB files.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { LfuCounter } from './lfu.ts';

/** A key's idle time, or its access frequency under an LFU policy. */
export interface IdleAndFrequency {
  readonly idleSeconds?: number | undefined;
  /** The logarithmic LFU counter, from 0 to 255. */
  readonly frequency?: number | undefined;
}

/** The state needed to decode a key's LRU/LFU mark. */
export interface AccessStampContext {
  readonly lruClockSeconds: number;
  /** Encodes and decodes LFU access counts. Undefined unless an LFU policy is active. */
  readonly lfuCounter: LfuCounter | undefined;
}

/** Decodes a key's mark (see key-access-stamps.ts). */
export function decodeIdleAndFrequency(
  { lruClockSeconds, lfuCounter }: AccessStampContext,
  mark: number,
): IdleAndFrequency {
  if (lfuCounter !== undefined) return { frequency: lfuCounter.decayedCountOf(mark) };
  return { idleSeconds: Math.max(0, lruClockSeconds - mark) };
}

/**
 * Encodes an idle time or frequency as a key's mark (see key-access-stamps.ts). LFU policies need `frequency`, and the others
 * need `idleSeconds`. Returns undefined if the needed value is missing.
 */
export function encodeAccessStamp(
  { lruClockSeconds, lfuCounter }: AccessStampContext,
  { idleSeconds, frequency }: IdleAndFrequency,
): number | undefined {
  if (lfuCounter !== undefined)
    return frequency === undefined ? undefined : lfuCounter.stampForCount(frequency);
  return idleSeconds === undefined ? undefined : Math.max(0, lruClockSeconds - idleSeconds);
}

/**
 * Sets an existing key's idle time or access frequency. As in Redis, whichever of the two the current eviction policy
 * doesn't use is ignored.
 */
export function setIdleAndFrequency(
  context: AccessStampContext,
  {
    db,
    key,
  }: { readonly db: { setAccessStamp(key: ByteString, mark: number): void }; readonly key: ByteString },
  usage: IdleAndFrequency,
): void {
  const mark = encodeAccessStamp(context, usage);
  if (mark !== undefined) db.setAccessStamp(key, mark);
}
