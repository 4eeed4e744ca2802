/** Copies the data of a running server by connecting as a replica. The server's data isn't changed. */
import { bytes } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { loadInto } from '../../embedded/persistence/load/load.ts';
import { DatasetWriter } from '../../embedded/persistence/snapshot/dataset-writer.ts';
import { REDIS_8_8 } from '../../embedded/rdb/rdb-version.ts';
import { connect } from './connection.ts';
import type { ServerUrl } from './server-url.ts';

/** How often to check whether the sync has finished. */
const SYNC_POLL_INTERVAL_MS = 20;
/** A server that sends nothing for this long is assumed not to accept replicas. */
const SYNC_TIMEOUT_MS = 30_000;

/**
 * Loads a server's data into an engine.
 * @throws Error with a one-line message for the user
 */
export async function loadFromServer(engine: Engine, url: ServerUrl): Promise<void> {
  const { address, isTls, displayAddress } = url;
  if (isTls || !('host' in address))
    throw new Error(
      `cannot copy the data of ${displayAddress} over TLS or a Unix socket: save it with redis-cli --rdb, and pass that file instead`,
    );
  await pingServer(url);
  const { user = '', password = '' } = url;
  const replica = new Engine({
    config: { masteruser: user, masterauth: password, 'skip-unsupported-data': true },
  });
  const warnings = new Set<string>();
  replica.on('log', ({ level, message }) => void (level === 'warning' && warnings.add(message)));
  try {
    replica.call('REPLICAOF', address.host, address.port);
    await waitForSync(replica, displayAddress);
    replica.call('REPLICAOF', 'NO', 'ONE');
    for (const warning of warnings) console.error(`Warning: ${warning}`);
    await loadInto(engine.core, serializeData(replica), { skipModules: true });
  } finally {
    await replica.close();
  }
}

/** Pings the server first, to report a wrong address or password. A replica would just keep retrying. */
async function pingServer(url: ServerUrl): Promise<void> {
  const remote = await connect(url, {});
  const reply = await remote.call([bytes('PING')]).finally(() => remote.close());
  if (reply instanceof ErrorReply) throw new Error(`${url.displayAddress}: ${reply.text}`);
}

async function waitForSync(replica: Engine, shown: string): Promise<void> {
  let received = '';
  for (let quietMs = 0; quietMs < SYNC_TIMEOUT_MS; quietMs += SYNC_POLL_INTERVAL_MS) {
    const info = String(replica.call('INFO', 'replication'));
    if (info.includes('master_link_status:up')) return;
    const error = /^replica_error:(.*)/m.exec(info)?.[1];
    if (error !== undefined) throw new Error(`cannot copy the data of ${shown}: ${error}`);
    const now = /master_sync_read_bytes:\d+/.exec(info)?.[0] ?? '';
    if (now !== received) quietMs = 0;
    received = now;
    await new Promise((resolve) => setTimeout(resolve, SYNC_POLL_INTERVAL_MS));
  }
  throw new Error(
    `${shown} sent no data for ${SYNC_TIMEOUT_MS / 1000} s: check that it accepts replicas, or pass an RDB file instead`,
  );
}

/** Uses the newest RDB version, because the default one can't store when a consumer was last active. */
function serializeData({ core }: Engine): Buffer {
  const chunks: Uint8Array[] = [];
  const writer = new DatasetWriter(core, { isSynchronous: true, dialect: REDIS_8_8 });
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) chunks.push(Buffer.from(chunk));
  writer.end();
  return Buffer.concat(chunks);
}
