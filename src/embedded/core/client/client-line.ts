/** The line that CLIENT LIST and CLIENT INFO show for a session, and the client types that they filter by. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import {
  type ClientSizeContext,
  estimateClientBytes,
  freeQueryBufferBytes,
  REPLY_BUFFER_BYTES,
} from './client-size.ts';
import type { PeerInfo, Session } from './session.ts';

export type ClientType = 'normal' | 'master' | 'replica' | 'pubsub';

export function clientTypeOf(session: Session): ClientType {
  if (session.isMaster) return 'master';
  if (session.isReplica) return 'replica';
  return session.subscriptionCount + session.shardChannels.size > 0 ? 'pubsub' : 'normal';
}

/** Parses the argument of TYPE. @throws ErrorReply for an unknown client type */
export function parseClientType(text: ByteString): ClientType {
  const word = text.toLowerCase();
  if (word === 'slave') return 'replica';
  if (word === 'normal' || word === 'master' || word === 'replica' || word === 'pubsub') return word;
  throw new ErrorReply(`ERR Unknown client type '${text}'`);
}

/** The engine state needed to describe a client. */
export interface ClientLineContext extends ClientSizeContext {
  readonly compat: ClientSizeContext['compat'] &
    Pick<
      Differences,
      'tellsCapabilities' | 'tellsWatchedKeys' | 'tellsThreadOfClient' | 'tellsClientTraffic'
    >;
}

/**
 * Formats a client for CLIENT LIST. A server may have thousands of clients, so this builds the string directly; joining
 * an array of fields takes four times as long.
 */
export function formatClientLine(context: ClientLineContext, session: Session): ByteString {
  const { compat, keyspace } = context;
  const { transaction } = session;
  const nowMs = keyspace.nowMs();
  const peer = session.peer.describe();
  const age = Math.floor((nowMs - session.createdAtMs) / 1000);
  const idle = Math.max(0, Math.floor((nowMs - session.lastActiveAtMs) / 1000));
  const capabilities = compat.tellsCapabilities ? ` capa=${session.followsRedirects ? 'r' : ''}` : '';
  const watched = compat.tellsWatchedKeys ? ` watch=${countWatchedKeys(session)}` : '';
  const thread = compat.tellsThreadOfClient ? ' io-thread=0' : '';
  const sharing = compat.tellsClientTraffic ? ` omem-shared=0 omem-unshared=${peer.outputBytes}` : '';
  return bytes(
    `id=${session.id} addr=${peer.addr} laddr=${peer.laddr} fd=${peer.fd} name=${session.name}` +
      ` age=${age} idle=${idle} flags=${flagLetters(session, peer)}${capabilities} db=${session.db.index}` +
      `${formatSubscriptionCounts(session)} multi=${transaction?.queue.length ?? -1}${watched} qbuf=${peer.inputBytes} qbuf-free=${freeQueryBufferBytes(context, session, peer)}` +
      ` argv-mem=${peer.requestBytes ?? 0} multi-mem=${transaction?.queuedBytes ?? 0} rbs=${REPLY_BUFFER_BYTES} rbp=0 obl=0` +
      `${peer.outputBytes > 0 ? ` oll=1 omem=${peer.outputBytes}` : ' oll=0 omem=0'}${sharing} tot-mem=${estimateClientBytes(context, session, peer)} events=r cmd=${session.lastCommand}` +
      ` user=${session.userName} redir=${session.tracking?.redirectClientId ?? -1} resp=${session.resp}` +
      ` lib-name=${session.libraryName} lib-ver=${session.libraryVersion}${thread}${compat.tellsClientTraffic ? formatTrafficFields(session, peer) : ''}\n`,
  );
}

/**
 * Formats the subscription counts. Most clients have none, and returning a constant for them saves several
 * concatenations.
 */
function formatSubscriptionCounts({ channels, patterns, shardChannels }: Session): string {
  if (channels.size + patterns.size + shardChannels.size === 0) return ' sub=0 psub=0 ssub=0';
  return ` sub=${channels.size} psub=${patterns.size} ssub=${shardChannels.size}`;
}

/** Pipeline lengths aren't measured, and are reported as 0. */
function formatTrafficFields({ commandCount }: Session, peer: PeerInfo): string {
  const { received = 0, sent = 0, reads = 0 } = peer.traffic ?? {};
  return ` tot-net-in=${received} tot-net-out=${sent} tot-cmds=${commandCount} read-events=${reads} avg-pipeline-len-sum=0 avg-pipeline-len-cnt=0`;
}

function countWatchedKeys({ watchedKeysByDb }: Session): number {
  let count = 0;
  for (const keys of watchedKeysByDb.values()) count += keys.size;
  return count;
}

/** Returns the `flags` field of CLIENT LIST. */
export function flagLetters(session: Session, { addr }: PeerInfo): string {
  let letters = session.isMonitor ? 'O' : '';
  if (session.isReplica) letters += 'S';
  if (session.isMaster) letters += 'M';
  if (clientTypeOf(session) === 'pubsub') letters += 'P';
  if (session.transaction !== undefined) letters += 'x';
  if (session.isWaiting) letters += 'b';
  if (session.tracking !== undefined) letters += 't';
  if (session.tracking?.isRedirectBroken) letters += 'R';
  if (session.tracking?.mode === 'broadcast') letters += 'B';
  if (session.isWatchedKeyModified) letters += 'd';
  if (session.isClosing) letters += 'c';
  if (session.noEvict) letters += 'e';
  if (session.noTouch) letters += 'T';
  if (/^[/\\]/.test(addr)) letters += 'U';
  return letters === '' ? 'N' : letters;
}
