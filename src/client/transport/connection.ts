/** Identifies a client's connections, and remembers which scripts and libraries have been sent on each of them. */

import { hasMethod } from './has-method.ts';
import { addSharedListener } from './shared-listener.ts';

/** A socket, or any other object that is replaced when the client reconnects. */
export type Connection = object;

/** Forgetting a script only means that its source is sent once more. */
const MAX_SENT_PER_CONNECTION = 1_024;
/** The events with which ioredis and node-redis report a lost connection. */
const LOSS_EVENTS = ['close', 'reconnecting', 'end'];

const sentByConnection = new WeakMap<Connection, Set<string>>();
const connectionsByClient = new WeakMap<object, Connection>();

/**
 * Returns the client's connection. While it is disconnected, that is the one for which it queues commands.
 * @param identity an object that is the same for the client and all its wrappers
 */
export function currentConnection(client: object, identity = client): Connection {
  const known = connectionsByClient.get(identity);
  if (known !== undefined) return known;
  const emitter = client as { on(event: string, listener: () => void): unknown };
  if (hasMethod(client, 'on'))
    for (const event of LOSS_EVENTS) addSharedListener(emitter, event, () => replaceConnection(identity));
  return replaceConnection(identity);
}

/** Records that the client has a new connection. Adapters call it for clients that have no events. */
export function replaceConnection(client: object): Connection {
  const connection = {};
  connectionsByClient.set(client, connection);
  return connection;
}

/** @param id a script's SHA1, or a library's name */
export function wasSent(connection: Connection, id: string): boolean {
  return sentByConnection.get(connection)?.has(id) === true;
}

/** Records that a source is being sent. Returns false if it had been sent before. */
export function markSent(connection: Connection, id: string): boolean {
  const sent = sentByConnection.get(connection);
  if (sent?.has(id)) return false;
  if (sent === undefined || sent.size >= MAX_SENT_PER_CONNECTION)
    sentByConnection.set(connection, new Set([id]));
  else sent.add(id);
  return true;
}

export function forgetSent(connection: Connection, id: string): void {
  sentByConnection.get(connection)?.delete(id);
}

export function forgetAllSent(connection: Connection): void {
  sentByConnection.delete(connection);
}
