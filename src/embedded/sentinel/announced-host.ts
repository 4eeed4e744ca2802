/**
 * Chooses the host that a sentinel gives to a client. A client on another machine can't connect to a wildcard such as
 * 0.0.0.0, but the whole group runs in one process, so the address at which it has reached the sentinel works.
 */
import { bytes } from '../../base/bytes.ts';
import { isLoopback } from '../../base/input/loopback.ts';
import { Push } from '../../base/reply.ts';
import type { Session } from '../core/client/session.ts';

const WILDCARD_HOSTS: ReadonlySet<string> = new Set(['0.0.0.0', '::', '*', '::*']);

export function announcedHost(host: string, client: Session): string {
  if (!WILDCARD_HOSTS.has(host)) return host;
  const reached = client.peer.describe().laddr.replace(/^\[(::ffff:)?|\]?:\d+$/g, '');
  return isLoopback(reached) ? host : reached;
}

/** Sends an event such as `+switch-master` to a subscriber, with the hosts that it can reach. */
export function deliverEvent(client: Session, { items }: Push): void {
  const words = String(items.at(-1))
    .split(' ')
    .map((word) => announcedHost(word, client));
  client.peer.push(new Push(items.with(-1, bytes(words.join(' ')))));
}
