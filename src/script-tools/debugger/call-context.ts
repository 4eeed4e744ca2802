/**
 * The circumstances of a script call, which decide its outcome together with its arguments and data. The terminal, the
 * editors and the playground all replay a call with the same `CallContext`. It is plain data, so it fits into a link.
 */
import type { RandomState } from '../../vm/stdlib/random.ts';

export interface CallContext {
  /** Whether the command was EVAL_RO, EVALSHA_RO or FCALL_RO. */
  readonly isReadonly?: boolean | undefined;
  /** The database in which the script starts. Default 0. */
  readonly db?: number | undefined;
  /** The protocol version in which the caller receives the reply. Default 2. */
  readonly resp?: 2 | 3 | undefined;
  /** The caller's ACL user, if it is restricted. The rules contain no passwords. */
  readonly user?: { readonly name: string; readonly rules: readonly string[] } | undefined;
  /** Whether the call came through Upstash's REST API, which accepts other script flags. */
  readonly isUpstash?: boolean | undefined;
  /** The state of `math.random`. By default, that of a newly started server. */
  readonly random?: RandomState | undefined;
  /** The server's settings that differ from the defaults. */
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  /** Set unless the server is a standalone master that accepts writes. */
  readonly restrictions?: Restrictions | undefined;
}

export interface Restrictions {
  readonly writeError?: string | undefined;
  /** The ranges of hash slots that belong to other cluster nodes, and the error for their keys. */
  readonly foreignSlots?: readonly (readonly [from: number, to: number])[];
  readonly foreignKeyError?: string | undefined;
}

/** Returns a phrase such as `read-only, in database 3`, or an empty string for an ordinary call. */
export function describeContext({ isReadonly, db, resp, user }: CallContext = {}): string {
  return [
    isReadonly && 'read-only',
    db && `in database ${db}`,
    resp === 3 && 'over RESP3',
    user && `as the user ${user.name}`,
  ]
    .filter(Boolean)
    .join(', ');
}
