/** Checks requests against the user's ACL, and records each denial in ACL LOG. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { findDenial } from '../acl/access.ts';
import type { DeniedAttempt } from '../acl/denial-log.ts';
import type { Users } from '../acl/users.ts';
import type { Command } from '../command/command.ts';
import { type ClientLineContext, formatClientLine } from './client-line.ts';
import type { Session } from './session.ts';

/** The parts of the engine that ACL checks depend on. */
export interface AclHost extends ClientLineContext {
  readonly users: Users;
  readonly config: { readonly 'acllog-max-len': number };
}

interface CheckedRequest {
  readonly argv: readonly ByteString[];
  readonly context: DeniedAttempt['context'];
  /** The database that a script or a transaction has selected. Default: the session's. */
  readonly db?: Session['db'];
}

/** Returns why the session's user may not run a request, and logs the denial. Returns undefined if it is allowed. */
export function checkAcl(
  host: AclHost,
  session: Session,
  command: Command,
  { argv, context, db = session.db }: CheckedRequest,
): DeniedAttempt['reason'] | undefined {
  const { user } = session;
  if (user === undefined || user.isUnrestricted) return undefined;
  const denial = findDenial(user, command, { argv, db });
  if (denial === undefined) return undefined;
  const object = denial.argIndex === 0 ? bytes(command.fullName) : argv[denial.argIndex]!;
  recordDenial(host, session, { reason: denial.reason, context, object, username: session.userName });
  return denial.reason;
}

export function recordDenial(
  host: AclHost,
  session: Session,
  attempt: Omit<DeniedAttempt, 'client' | 'atMs'>,
): void {
  const client = bytes(formatClientLine(host, session).trimEnd());
  host.users.log.add({ ...attempt, client, atMs: host.keyspace.nowMs() }, host.config['acllog-max-len']);
}
