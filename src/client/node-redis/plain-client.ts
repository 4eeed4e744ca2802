/** The single clients of node-redis: the user's own, or one that a pool, a Sentinel client or a cluster lends for a call. */
import { guardDirectCommands, type Send } from '../direct-command.ts';
import { unwrapView } from './internals.ts';
import { isCluster } from './kind.ts';
import { watchOf } from './outage.ts';
import { openProbeConnection, type SingleClient } from './subscription.ts';

type EvalOptions = {
  readonly keys: string[];
  readonly arguments: string[];
};

/** A node-redis client, pool, sentinel client or cluster, version 4 or later. */
export interface NodeRedisClient {
  evalSha(sha1: string, options: EvalOptions): Promise<unknown>;
  eval(source: string, options: EvalOptions): Promise<unknown>;
}

/** A client with one connection. */
export interface PlainClient extends NodeRedisClient, SingleClient {
  readonly isReady?: boolean;
  sendCommand(args: string[], options?: object): Promise<unknown>;
}

export function createSend(client: PlainClient, send: Send = (args) => client.sendCommand([...args])): Send {
  return guardDirectCommands(unwrapView(client), send, (signal) => openProbeConnection(client, signal));
}

/** A holder must reclaim its locks as soon as a restarted server is back, before a new process can take them. */
export function createReconnectWatcher(owner: NodeRedisClient): (single: object) => void {
  const watch = watchOf(owner);
  const isClusterOwner = isCluster(owner);
  return (single) => {
    // Any node of a cluster will do, and a message that names it should stay the same.
    if (watch.borrowedClient === undefined || !isClusterOwner) watch.borrowedClient = single;
    watch.watchReconnects(single as PlainClient);
  };
}
