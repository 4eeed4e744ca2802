/**
 * Waits until a script's writes are on the server's disk, by sending WAITAOF after it on the same connection. The
 * server tracks writes per connection, so on a new connection WAITAOF would return immediately. The call therefore
 * fails if the connection was lost in between, and also if the server is known to reply before its fsync.
 */
import { isError, toError } from '../base/error.ts';
import { parseConfigReply } from './appendfsync.ts';
import type { Send } from './direct-command.ts';
import type { Instance } from './instance.ts';
import { MismatchedReply } from './mismatched-reply.ts';
import { toNumber } from './normalise-reply.ts';

/** A connection that is reserved for one caller, so that a script and its WAITAOF are sent on the same connection. */
export interface AofConnection {
  readonly evaluate: Instance['evaluate'];
  readonly send: Send;
}

/** The capabilities that `createEvaluateOnDisk` needs from a client. */
export interface AofClientHooks {
  /** Reserves one connection while `use` runs. WAITAOF must be sent on the connection that made the writes. */
  readonly withConnection: <T>(use: (connection: AofConnection) => Promise<T>) => Promise<T>;
  /** Registers a callback that runs whenever a connection is lost. */
  readonly onLost: (callback: () => void) => void;
  /** Returns a number that increases whenever the client replaces a connection without reporting a loss. */
  readonly countHandoffs?: () => number;
}

/** Implements `withConnection` for a client with a single connection. */
export function withSingleConnection(connection: AofConnection): AofClientHooks['withConnection'] {
  return (use) => use(connection);
}

const WAITAOF_NUMLOCAL = '1';
const WAITAOF_NUMREPLICAS = '0';

/** Builds an instance's `evaluateOnDisk` method. */
export function createEvaluateOnDisk({
  withConnection,
  onLost,
  countHandoffs = () => 0,
}: AofClientHooks): NonNullable<Instance['evaluateOnDisk']> {
  let losses = 0;
  let isWatching = false;
  const connectionEpoch = () => losses + countHandoffs();
  /** The epoch in which the server's WAITAOF was last found to be reliable. A new connection invalidates that check. */
  let trustedAfter: number | undefined;
  return (script, keys, args, { timeoutMs, signal }) => {
    if (!isWatching) onLost(() => void losses++);
    isWatching = true;
    return withConnection(async (connection) => {
      const before = connectionEpoch();
      const evaluated = connection.evaluate(script, keys, args, signal);
      // Check that the server's WAITAOF is reliable. This runs concurrently with the script, so it adds no latency. It
      // is repeated on every call until it passes, because an operator may fix `appendfsync`.
      const objection = trustedAfter === before ? undefined : checkWaitAofIsReliable(connection);
      const answer = await evaluated;
      const acknowledged = await waitAof(connection, timeoutMs);
      const untrusted = await objection;
      if (connectionEpoch() !== before)
        throw new Error('the connection was lost before the write was known to be on disk');
      if (!isOnDisk(acknowledged)) throw new Error(`the write was not on disk within ${timeoutMs} ms`);
      if (untrusted !== undefined) throw untrusted;
      trustedAfter = before;
      return answer;
    });
  };
}

/** WAITAOF can't repeat a tag as scripts do, so only its format is checked. @throws MismatchedReply */
function isOnDisk(reply: unknown): boolean {
  const [local, replicas] = Array.isArray(reply) && reply.length === 2 ? reply.map(toNumber) : [];
  if ((local !== 0 && local !== 1) || !Number.isInteger(replicas)) throw new MismatchedReply();
  return local === 1;
}

async function waitAof({ send }: AofConnection, timeoutMs: number): Promise<unknown> {
  try {
    return await send(['WAITAOF', WAITAOF_NUMLOCAL, WAITAOF_NUMREPLICAS, String(Math.ceil(timeoutMs))]);
  } catch (error) {
    if (!isError(error) || !/^ERR unknown command/i.test(error.message)) throw error;
    throw new Error('waitForDisk requires WAITAOF, which was added in Redis 7.2', { cause: error });
  }
}

/**
 * Returns an error if the server's WAITAOF is unreliable. With `appendfsync everysec`, Redis 7.4 and Valkey 8.0 or
 * later (observed with 8.1 and 9.1) reply before the fsync. With `always`, they wait for it.
 */
async function checkWaitAofIsReliable({ send }: AofConnection): Promise<Error | undefined> {
  try {
    if (waitAofWaitsForFsync(String(await send(['INFO', 'server'])))) return undefined;
    const policy = parseConfigReply(await send(['CONFIG', 'GET', 'appendfsync'])).get('appendfsync');
    if (policy === 'always') return undefined;
    return new Error(
      `with appendfsync ${policy}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`,
    );
  } catch (cause) {
    const message = `cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${toError(cause).message}`;
    return new Error(message, { cause });
  }
}

/**
 * Whether this server version's WAITAOF waits for the fsync under every policy. Redis 7.2 and Valkey 7.2 do, Redis 7.4
 * doesn't, and Redis 8.0 does again. tidelock's own engine reports version 7.0, and waits.
 */
function waitAofWaitsForFsync(info: string): boolean {
  const valkey = parseServerVersion(info, 'valkey');
  const [major = 0, minor = 0] = valkey ?? parseServerVersion(info, 'redis') ?? [];
  return (major === 7 && minor <= 2) || (major >= 8 && valkey === undefined);
}

function parseServerVersion(info: string, server: 'redis' | 'valkey'): readonly number[] | undefined {
  return new RegExp(`^${server}_version:(\\d+)\\.(\\d+)`, 'm').exec(info)?.slice(1).map(Number);
}
