/** Defines what an adapter provides so that locks can leave the application's connection, and inspects the duplicate that it opens. */
import { createHash } from 'node:crypto';
import type { ConnectionWatch, Emitter } from './connection-watch.ts';
import { guardDirectCommands, type OpenProbeConnection, type Send } from './direct-command.ts';
import type { Instance } from './instance.ts';

/** The evidence against the current connection: READONLY, a sentinel's announcement, or requests without a reply. */
export type Reason = 'replica' | 'announcement' | 'silence';

export interface Attempt {
  readonly reason: Reason;
  /** Aborts when the duplicate must be closed, even if it is still connecting. */
  readonly signal: AbortSignal;
  /** The database of the duplicate that is being replaced, if there is one. */
  readonly database: number | undefined;
}

/** A second client with the options of the application's, connected to wherever their address leads now. */
export interface Duplicate {
  /** The application's client. The locks return to it when it loses its connection, or selects another database. */
  readonly original?: Emitter;
  readonly watch: ConnectionWatch;
  /** Called once for each Redlock. */
  adapt(): Instance;
  /** A cluster has none. */
  readonly send?: Send;
  readonly database?: number;
  /** Whether the database is that of the options, although the application may have selected another one. */
  readonly isDatabaseAssumed?: boolean;
}

export interface Duplicator {
  /** Resolves to undefined unless the application's client believes that it is connected. Otherwise it reconnects by itself. */
  open(attempt: Attempt): Promise<Duplicate | undefined>;
  /** Whether the application's code sees each request, and so may rewrite its keys. */
  readonly isWrapped: boolean;
  readonly keyPrefix?: string | undefined;
  /** Starts listening to the client's sentinels. It is called once per client. */
  onAnnouncement?(listener: () => void): void;
}

const CLIENT_INFO = ['CLIENT', 'INFO'];
const PROBED_COMMANDS = [CLIENT_INFO];
const NEVER_ABORTED = new AbortController().signal;
/** Returns 1 if the server has one database, or if the selected one is the only one that contains the key. */
const CONFIRM_DATABASE_LUA = `local others = -redis.call('EXISTS', KEYS[1])
if redis.pcall('SELECT', 1).err then return 1 elseif others == 0 then return 0 end
for db = 0, 1023 do
  if redis.pcall('SELECT', db).err then break end
  others = others + redis.call('EXISTS', KEYS[1])
end
return others == 0 and 1 or 0`;

/**
 * Whether the locks should move from `current` to the duplicate.
 * @param key the restart record of a request that needs the master, which a cluster routes by
 * @param knownIds the IDs of the servers that the locks have been using
 */
export async function isWorthMoving(
  duplicate: Duplicate & { readonly instance: Instance },
  { reason, key, current, knownIds }: { reason: Reason; key: string; current: Instance; knownIds: string[] },
): Promise<boolean> {
  const { instance } = duplicate;
  if (reason === 'announcement') return instance.locate?.()?.address !== current.locate?.()?.address;
  // Like a lock request, a script waits for CLIENT PAUSE. Some services only allow INFO outside scripts.
  const info = String(
    await runSource(instance, "return redis.pcall('INFO')", [key]).catch(() =>
      instance.info?.().catch(() => undefined),
    ),
  );
  if (/^role:slave/m.test(info)) return false;
  if (duplicate.isDatabaseAssumed && Number(await runSource(instance, CONFIRM_DATABASE_LUA, [key])) !== 1)
    return false;
  if (reason === 'replica') return true;
  if (!/^role:master/m.test(info)) return false;
  const isOtherServer = knownIds.length > 0 && !knownIds.some((id) => info.includes(id));
  if (isOtherServer || /^blocked_clients:0\b/m.test(info)) return true;
  // The connection may be waiting in the application's BLPOP. A release must not overtake the writes that are queued there.
  if (duplicate.send === undefined) return false;
  // Redis 8.8 and Valkey 9 parse a whole pipeline at once, so only a later request shows in `qbuf`. It gets a round trip to arrive.
  runSource(current, 'return 0', [key]).catch(() => {});
  await runSource(instance, 'return 0', [key]);
  const clients = String(await duplicate.send(['CLIENT', 'LIST']));
  return clients.trim().split('\n').every(isKnownNotStuck);
}

/** Whether a line of CLIENT LIST shows that no commands are queued behind one that blocks, as on a worker's own connection. */
function isKnownNotStuck(line: string): boolean {
  const fields = new Map(
    line
      .trim()
      .split(' ')
      .map((field) => field.split('=', 2) as [string, string]),
  );
  const [flags, queuedBytes] = [fields.get('flags'), fields.get('qbuf')];
  return flags !== undefined && queuedBytes !== undefined && (!flags.includes('b') || queuedBytes === '0');
}

/** Returns the database of a client that doesn't reveal it, or undefined if its connection can't be asked. */
export async function fetchDatabase(
  { reason, database }: Attempt,
  { client, send, open }: { client: object; send: Send; open?: OpenProbeConnection },
): Promise<number | undefined> {
  if (database !== undefined || reason === 'silence') return database;
  const guarded = open === undefined ? send : guardDirectCommands(client, send, open, PROBED_COMMANDS);
  const info = await guarded(CLIENT_INFO).catch(() => '');
  const [, found] = / db=(\d+) /.exec(String(info)) ?? [];
  return found === undefined ? undefined : Number(found);
}

export async function runSource(
  instance: Instance,
  source: string,
  keys: readonly string[],
  args: readonly string[] = [],
): Promise<unknown> {
  const sha1 = createHash('sha1').update(source).digest('hex');
  return instance.evaluate({ name: 'probe', source, sha1, startsWithEval: true }, keys, args, NEVER_ABORTED);
}
