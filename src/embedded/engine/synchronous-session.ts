/** The session for synchronous in-process calls. */

import { Session, SYNCHRONOUS_PEER } from '../core/client/session.ts';
import type { Core } from '../core/core.ts';

/** The script settings for synchronous callers: a script must run to completion without being suspended. */
export const RUN_TO_COMPLETION = { maySuspend: false };

/** Creates the session that `engine.call` uses. It is not registered as a client, so CLIENT LIST doesn't show it. */
export function createSynchronousSession(core: Core): Session {
  const session = new Session(
    0,
    SYNCHRONOUS_PEER,
    core.keyspace.databases[0]!,
    core.identity.startedAtMs,
    true,
  );
  session.mayBlock = false;
  session.scriptRunOptions = RUN_TO_COMPLETION;
  session.resp = 3;
  return session;
}
