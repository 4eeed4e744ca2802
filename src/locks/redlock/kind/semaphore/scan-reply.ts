/** Parses the reply of scan.lua, which lists a semaphore's permits on one instance. */
import { findField, hasKeyword } from '../../core/reply.ts';

export type ScannedPermit =
  | { readonly kind: 'free' }
  | {
      readonly kind: 'taken';
      /** Undefined if the permit has no TTL, or the scan didn't ask for details. */
      readonly remainingMs: number | undefined;
      /** The holder's lock value without its label, if it belongs to the client that scanned. */
      readonly ownName: string | undefined;
    };

export interface ScanReply {
  /** Whether a holder or one of the next waiters runs version 0.8 or earlier. */
  readonly hasOlderClient: boolean;
  /** Indexed by slot. */
  readonly permits: readonly ScannedPermit[];
}

const FREE: ScannedPermit = { kind: 'free' };

/** Returns undefined if the instance has failed to scan. */
export function parseScanReply(answer: unknown): ScanReply | undefined {
  if (!hasKeyword(answer, 'permits')) return undefined;
  return {
    hasOlderClient: findField(answer, 'clients') === 'older',
    permits: answer.slice(2).map(parsePermit),
  };
}

function parsePermit(word: string): ScannedPermit {
  if (word === '0') return FREE;
  const [ttl, ownName] = word.split('=');
  return { kind: 'taken', remainingMs: ttl === '-1' ? undefined : Number(ttl), ownName };
}
