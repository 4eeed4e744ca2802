/** The inputs and outputs of a client process. A process is a deterministic function of its inputs and their times. */
import type { Script } from '../../../../src/client/transport/script.ts';
import type { Settings } from '../../../../src/node-redlock.ts';
import type { ScriptCall } from './server.ts';

/** `name` is a resource, or several separated by spaces. */
export interface Acquisition {
  readonly kind: 'acquire' | 'using';
  readonly name: string;
  readonly ttlMs: number;
  readonly waitMs: number;
  readonly shared?: true;
  readonly fair?: true;
  readonly permits?: number;
}

/** A call of the lock API. */
export type Operation =
  | Acquisition
  | { readonly kind: 'elect'; readonly name: string; readonly ttlMs: number }
  | { readonly kind: 'extend' | 'release' }
  /** Calls `close()`. Work that is running under a lock goes on, whatever the lock's signal says. */
  | { readonly kind: 'close' }
  /** Replaces the process's `Redlock` with a new one on the same connections. */
  | { readonly kind: 'recreate' }
  /** Locks another name through a second object of the drop-in, on the same connections but with weaker settings. */
  | { readonly kind: 'use sibling'; readonly settings: Settings }
  /** Takes locks on other names, behind which the process's next lock has to wait for its polls and confirmations. */
  | { readonly kind: 'fill'; readonly ttlMs: number }
  /** `ifWaiting` spares a single attempt, which must end by itself. */
  | { readonly kind: 'cancel'; readonly ifWaiting?: true }
  | { readonly kind: 'transfer'; readonly ttlMs: number }
  | { readonly kind: 'adopt'; readonly ticket: string; readonly ttlMs: number }
  | { readonly kind: 'runOnce'; readonly name: string; readonly periodMs: number; readonly ttlMs: number }
  | { readonly kind: 'forceRelease'; readonly name: string; readonly value: string; readonly token: number };

export type Input =
  | { readonly kind: 'call'; readonly operation: Operation }
  | {
      readonly kind: 'reply';
      readonly request: number;
      readonly value: string | number;
      readonly isError: boolean;
    }
  | { readonly kind: 'message'; readonly server: number; readonly channel: string; readonly text: string }
  /** `close` is the application's own doing. The client then rejects every request, until it reconnects. */
  | { readonly kind: 'disconnect' | 'reconnect' | 'close'; readonly server: number }
  /** Sentinel has named another master, and the client can still reach the one that it leaves. */
  | { readonly kind: 'follow'; readonly server: number }
  /** `wake` marks a step that the process's own timers have caused. */
  | { readonly kind: 'wake' | 'pause' }
  /** `hides` names the clocks that don't show the time for which the process was paused. */
  | {
      readonly kind: 'resume';
      readonly hides: readonly ('wall' | 'monotonic')[];
      readonly repliesFirst?: boolean;
    };

/** A request to a server. `number` is unique within its process. */
export type Request = {
  readonly number: number;
  readonly server: number;
} /** The requests of a sibling are a neighbour's: see `use sibling`. */ & (
  | {
      readonly kind: 'script';
      readonly script: Script;
      readonly call: ScriptCall;
      readonly isSibling: boolean;
      readonly isForOldMaster?: true;
    }
  | { readonly kind: 'subscribe' | 'unsubscribe'; readonly channel: string }
  | { readonly kind: 'info' | 'synced-run' | 'wait-aof' }
);

/** A lock as its holder sees it. */
export interface Hold {
  readonly names: readonly string[];
  readonly value: string;
  /** redlock 5 has no fencing tokens. */
  readonly token: number | undefined;
  /** The permit of a semaphore. */
  readonly slot: number | undefined;
  readonly isShared: boolean;
  /** Whether `using` or an election renews it. */
  readonly isRenewed: boolean;
  /** Whether it relies on the whole TTL without confirmations, as after the `acquire` of the redlock API. */
  readonly isWholeTtl: boolean;
  readonly ttlMs: number;
  /** The true time until which `lock.isHeld` stays true, unless the holder learns of a loss. */
  readonly untilMs: number;
  /** The same on the holder's clocks, at the moment of this view. */
  readonly remainingMs: number;
}

/** An event that the application sees. */
export type Report =
  | { readonly kind: 'granted' | 'adopted' | 'ran' | 'extended'; readonly hold: Hold }
  | { readonly kind: 'lost'; readonly hold: Hold; readonly isFoundByRelease?: true }
  /** `using` has thrown, although its callback returned while it held the lock. */
  | { readonly kind: 'threw'; readonly hold: Hold; readonly error: string }
  | { readonly kind: 'transferred'; readonly ticket: string; readonly ttlMs: number; readonly value: string }
  | { readonly kind: 'revoked'; readonly token: number }
  /** The call has ended without a result: `skipped` if the lock was taken or the job wasn't due. */
  | { readonly kind: 'skipped' | 'done' }
  /** `crashed` is an error that the API doesn't document. */
  | { readonly kind: 'failed' | 'crashed'; readonly error: string }
  /** The client has broken one of its invariants. */
  | { readonly kind: 'unjustified'; readonly text: string };

export interface Output {
  readonly requests: readonly Request[];
  readonly reports: readonly Report[];
  readonly hold: Hold | undefined;
  /** Whether the application has called `close()`. */
  readonly isClosed: boolean;
  /** The calls that haven't ended. */
  readonly pending: readonly Operation['kind'][];
}
