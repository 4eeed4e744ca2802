/** The reply of the scripts that release a lock, or leave a queue. */
import { type Answer, type Failure, findField, findNumber } from './answer.ts';

export type ReleaseReply =
  | {
      readonly kind: 'released';
      /** How many resources the value still held. */
      readonly count: number;
      /** How many subscribers have received the published release. */
      readonly subscribers: number;
      /** Only set if a holder's own release has missed its lock. */
      readonly missing: MissingLock | undefined;
    }
  /** Only from unlock.lua, whose request is then repeated with release.lua. */
  | { readonly kind: 'again' };

/** The state of a server that no longer had the lock that it was asked to release. */
export interface MissingLock {
  /** The token of the present holder, or 0. */
  readonly holderToken: number;
  /** The resource's own fencing counter, or 0 if it has none. */
  readonly counter: number;
  /** `open` if the server grants locks, `empty` if it has no record, or else `paused`. */
  readonly server: string;
}

export function parseReleased(answer: Answer): ReleaseReply | undefined {
  if (answer[0] !== 'released') return undefined;
  const server = findField(answer, 'server');
  const [holderToken, counter] = [findNumber(answer, 'holder_token'), findNumber(answer, 'counter')];
  const missing = server === undefined ? undefined : { holderToken, counter, server };
  return {
    kind: 'released',
    count: Number(answer[1]),
    subscribers: findNumber(answer, 'subscribers') || 0,
    missing,
  };
}

/** Returns how many resources a server has released, or undefined if the release has failed. */
export function countReleased(reply: ReleaseReply | Failure): number | undefined {
  return reply.kind === 'released' ? reply.count : undefined;
}
