/** Parses the reply of scan.lua, which lists a semaphore's permits on one instance. */
import { hasKeyword } from '../message/answer.ts';

export type ScannedPermit =
  | { readonly kind: 'free' }
  | {
      readonly kind: 'taken';
      /** Undefined if the permit has no TTL, or the scan didn't ask for details. */
      readonly remainingMs: number | undefined;
      /** The holder's lock value without its label, if it belongs to the client that scanned. */
      readonly ownName: string | undefined;
    };

const FREE: ScannedPermit = { kind: 'free' };

/** Returns the permits by slot, or undefined if the instance has failed to scan. */
export function parseScanReply(answer: unknown): readonly ScannedPermit[] | undefined {
  return hasKeyword(answer, 'permits') ? answer.slice(1).map(parsePermit) : undefined;
}

function parsePermit(word: string): ScannedPermit {
  if (word === '0') return FREE;
  const [ttl, ownName] = word.split('=');
  return { kind: 'taken', remainingMs: ttl === '-1' ? undefined : Number(ttl), ownName };
}
