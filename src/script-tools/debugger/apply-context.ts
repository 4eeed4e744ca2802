/** Gives an engine and its sessions the circumstances of a recorded call. */
import { bytes } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import type { Peer, Session } from '../../embedded/core/client/session.ts';
import type { Core } from '../../embedded/core/core.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import type { CallContext } from './call-context.ts';

/**
 * Opens a session with the caller's database, protocol and user.
 * @throws ErrorReply if this engine rejects the user's rules, for example because it lacks a command
 */
export function openCallerSession(core: Core, peer: Peer, context: CallContext = {}): Session {
  const { db = 0, resp = 2, user, isUpstash = false } = context;
  const session = core.clients.open(peer);
  session.db = core.keyspace.databases[db] ?? session.db;
  session.resp = resp;
  session.isUpstash = isUpstash;
  if (user === undefined) return session;
  session.user = core.users.createUnregistered(bytes(user.name));
  try {
    session.user.applyRules(['on', ...user.rules]);
  } catch (error) {
    throw new ErrorReply(
      `ERR this server rejects the ACL rules of ${user.name}: ${(error as Error).message}`,
    );
  }
  session.refreshGuardFlags();
  return session;
}

/**
 * Creates an empty engine with a frozen clock and the call's settings. It has no memory limit, which could reject or
 * evict the data, so call `applySettings` once that is loaded.
 */
export function createCallEngine(
  nowMs: number,
  compat: CompatServer | undefined,
  { config }: CallContext = {},
): Engine {
  const databases = config?.databases as number | undefined;
  const engine = new Engine({
    clock: 'manual',
    startMs: nowMs,
    ...(databases !== undefined && { databases }),
    ...(compat !== undefined && { compat }),
  });
  applySettings(engine.core, { config: { ...config, maxmemory: 0 } });
  return engine;
}

export function applySettings(core: Core, { config }: CallContext = {}): void {
  Object.assign(core.config, config);
  core.limits.applyConfig();
}
