/**
 * Adapts Valkey GLIDE, standalone or cluster, to `Instance`.
 *
 * GLIDE reconnects in native code, and never reports it. But the locks must know that the server may have changed before
 * they count its reply. So each lock script also returns the identity of the server that ran it, and a new identity is
 * reported as a reconnect. A standalone client doesn't resend commands, and a cluster client does so like ioredis's.
 */
import { createServerQueries } from './appendfsync.ts';
import { connectionWatchOf } from './connection-watch.ts';
import type { InternalInstance } from './internal-instance.ts';
import { MismatchedReply } from './mismatched-reply.ts';
import {
  flattenMaps,
  type GlideClient,
  glideSenderOf,
  glideTransport,
  isGlideCluster,
} from './native-client.ts';
import { REPLACE_CLIENT } from './remedies.ts';
import { replaceConnection } from './transport/connection.ts';
import type { Script } from './transport/script.ts';
import { createScript } from './transport/script.ts';
import { createEvaluate } from './transport/sender.ts';
import { hasLibraryMethod } from './transport/stock-method.ts';

/** GLIDE declares this member as private. */
interface GlideInternals {
  readonly isClosed?: boolean;
  readonly config?: {
    readonly addresses: readonly { readonly host: string; readonly port?: number }[];
    readonly requestTimeout?: number;
  };
}

/** Defines `id`. A restart changes the run ID, and a promotion the replication ID. It is empty if INFO is forbidden. */
const IDENTIFY_LUA =
  "local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end";
/** Forgetting an identity only costs one more restart check. */
const MAX_IDENTITIES = 1_024;

/** The servers that have answered each of the user's clients: the last one, or all nodes of a cluster. */
const identitiesByClient = new WeakMap<GlideClient, Set<string>>();

/** The adapter has no `subscribe`, so waiting callers poll. */
export function glideInstance(client: GlideClient, name: string): InternalInstance {
  const { addresses = [], requestTimeout } = (client as GlideClient & GlideInternals).config ?? {};
  const isCluster = isGlideCluster(client);
  // With several addresses, a direct command may be answered by a replica.
  const address = isCluster || addresses.length > 1 ? undefined : addresses[0];
  const evaluate = createEvaluate(glideTransport(client));
  const identifying = new WeakMap<Script, Script>();
  return {
    name: address === undefined ? name : `${address.host}:${address.port ?? 6379}`,
    isCluster,
    remedies: REPLACE_CLIENT,
    showsResends: () => !isCluster && hasLibraryMethod(client, 'customCommand'),
    host: () => addresses[0]?.host,
    evaluate: async (script, keys, args) => {
      const wrapped = identifying.get(script) ?? withIdentity(script);
      identifying.set(script, wrapped);
      const result = await evaluate(wrapped, keys, args);
      const [identity, reply = null]: readonly unknown[] = Array.isArray(result) ? result : [];
      if (typeof identity !== 'string') throw new MismatchedReply();
      recordIdentity(client, identity || (await identifyConnection(client, keys[0])));
      return reply;
    },
    maxQueueMs: () => requestTimeout,
    isClosed: () => (client as GlideClient & GlideInternals).isClosed === true,
    ...(address && createServerQueries((command) => glideSenderOf(client)(command).then(flattenMaps))),
  };
}

/** Makes a script return `{ identity, reply }`, and keeps its line numbers. */
function withIdentity({ name, source }: Script): Script {
  const wrapped = `${source.replace(/^(#!.*\n)?/, '$1local reply=(function() ')}
end)() ${IDENTIFY_LUA} return {id('server','run_id')..id('replication','master_replid'),reply}`;
  return createScript(name, wrapped);
}

/** Identifies the connection instead, for a server that scripts can't identify. It is at least as new as the script's. */
async function identifyConnection(client: GlideClient, key: string | undefined): Promise<string> {
  const send = glideSenderOf(
    client,
    isGlideCluster(client) ? { route: { type: 'primarySlotKey', key } } : {},
  );
  const info = await send(['CLIENT', 'INFO']).catch((cause: Error) => {
    throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${cause.message}`, {
      cause,
    });
  });
  return String(info).split(' ', 2).join();
}

function recordIdentity(client: GlideClient, identity: string): void {
  const identities = identitiesByClient.get(client) ?? new Set();
  identitiesByClient.set(client, identities);
  if (identities.has(identity)) return;
  const isFirst = identities.size === 0;
  // One address can lead back to an earlier server, which must then be checked again.
  if (!isGlideCluster(client) || identities.size >= MAX_IDENTITIES) identities.clear();
  identities.add(identity);
  if (isFirst) return;
  replaceConnection(client);
  connectionWatchOf(client).reconnectListeners.callAll();
}
