/**
 * A request is one operation of one lock on one server. Each Lua script has a module in script/ that builds its requests
 * and parses its answers. Requests for the same script are batched into one call, which begins with a head (head.ts).
 *
 * Hot paths here and in other files use indexed loops. Until V8 has optimised a function, which takes about a thousand
 * locks, `for…of` is several times slower.
 */
import { formatInteger } from '../../../base/number/format-integer.ts';
import type { AnswerParser, Failure, ScriptReply } from './answer.ts';
import type { CallArguments, ScriptDefinition } from './head.ts';
import { confirmedTokenKey, type ResourceKeys } from './key.ts';
import { type NewValue, nameOf } from './lock-value.ts';

export interface Request<Reply extends ScriptReply = ScriptReply> {
  readonly script: ScriptDefinition;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly parse: AnswerParser<Reply>;
  /** Caches the call of an unbatched request. All instances get the same arrays, so that clients encode them only once. */
  cachedUnbatchedCall?: CallArguments | undefined;
  /** For a release or an undo: how long to keep retrying it if it fails, in milliseconds. */
  readonly retryForMs?: number;
  /** Returns the request to send instead, if this reply calls for one. The sender then only gets that request's reply. */
  fallback?(reply: Reply | Failure, server: AnsweringServer): Request<Reply> | undefined;
  /** Replaces the record as the first key, which chooses the shard behind a proxy. */
  readonly firstKey?: string;
}

/** The server that has answered a request. */
export interface AnsweringServer {
  restartRecordKeyFor(key: string): string;
}

/** A request for a lease. A Ballot takes the TTL from it, so a holder can't count on another TTL than it asked for. */
export interface LeaseRequest<Reply extends ScriptReply = ScriptReply> extends Request<Reply> {
  readonly claim: Claim;
  readonly ttlMs: number;
  /** True for a new lock, whose grants are released if the round is lost. False for an extension. */
  readonly isAcquisition: boolean;
}

/** A lock that is requested or held: its resources, in order, and the value that identifies its holder. */
export interface Claim {
  readonly resources: readonly ResourceKeys[];
  /** A unique name, `@`, and the holder's label. */
  readonly value: string;
  /** `'shared'` for a read lock, and undefined for an exclusive lock. Both kinds are released in the same way. */
  readonly mode?: 'shared';
  /** For a semaphore, the zero-based index of the permit that is claimed. */
  readonly slot?: number;
}

/** The claim of an attempt to acquire a lock. */
export interface NewClaim extends Claim {
  readonly value: NewValue;
}

type KeyName = 'lock' | 'counter' | 'tombstone' | 'sender_tombstone' | 'queue' | 'confirmed';

/** Lists the named keys of each resource, one resource after another. Only a tombstone depends on the value. */
export function encodeKeys(
  names: readonly KeyName[],
  resources: readonly ResourceKeys[],
  value = '',
): string[] {
  const keys: string[] = [];
  for (let i = 0; i < resources.length; i++)
    for (let j = 0; j < names.length; j++) keys.push(selectKey(names[j]!, resources[i]!, value));
  return keys;
}

function selectKey(name: KeyName, resource: ResourceKeys, value: string): string {
  if (name === 'lock') return resource.lock;
  if (name === 'counter') return resource.tokenCounter;
  if (name === 'tombstone' || name === 'sender_tombstone') return resource.tombstonePrefix + nameOf(value);
  return name === 'queue' ? resource.queue : confirmedTokenKey(resource);
}

/** Lists named arguments in the order in which their script expects them. */
export function encodeArgs<Name extends string>(
  names: readonly Name[],
  values: Readonly<Record<NoInfer<Name>, string | number>>,
): string[] {
  const args: string[] = [];
  for (let i = 0; i < names.length; i++) {
    const value: string | number = values[names[i]!];
    args.push(typeof value === 'string' ? value : formatInteger(value));
  }
  return args;
}
