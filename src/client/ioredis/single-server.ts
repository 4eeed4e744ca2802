/** Builds the methods of an `Instance` for a client of one server, which may be found through Sentinel. */

import { createServerQueries } from '../appendfsync.ts';
import { guardDirectCommands, type Send } from '../direct-command.ts';
import type { Instance } from '../instance.ts';
import { probeMethodsOf } from '../server-probe.ts';
import { subscriptionMethodsOf } from '../subscriber.ts';
import { createEvaluate } from '../transport/sender.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { findBoundClient } from '../transport/wrapper.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { BypassCheck } from './bypass-check.ts';
import { databaseMethodsOf } from './database.ts';
import { createIoredisHandoffCounter } from './handoff.ts';
import { masterConnectionOf, type RedirectableClient } from './master-connection.ts';
import { isReconnecting, OfflineRequests, reconnectNow, watchOf } from './outage.ts';
import { type DuplicableClient, openProbeConnection, singleSubscriptionSource } from './subscription.ts';
import { type CallingClient, callOnIoredis, ioredisTransport } from './transport.ts';
import { identityOf } from './wrapper.ts';

export type SingleClient = CallingClient & DuplicableClient & RedirectableClient;

/** Sends each request on the user's client, unless that is stuck on a replica (see master-connection.ts). */
export function singleServerMethodsOf(client: SingleClient, name: string): Omit<Instance, 'name'> {
  const watch = watchOf(client);
  const master = masterConnectionOf(watch);
  const own = connectionMethodsOf(client);
  const bypass = new BypassCheck(client, name);
  let redirected = own;
  let isClosed = false;
  let lastKey = '';
  const current = () => {
    if (master.current === undefined || !bypass.isSafe) return own;
    if (!isClosed) master.addUser(own);
    if (redirected.client !== master.current)
      redirected = connectionMethodsOf(master.current as SingleClient);
    return redirected;
  };
  const openMasterConnection = (nowMs: number) => {
    if (isClosed) return;
    master.addUser(own);
    master.open(findBoundClient(client), nowMs);
  };
  return {
    evaluate: (script, keys, args) => {
      lastKey = keys[0] ?? lastKey;
      const methods = current();
      const reply = methods.evaluate(script, keys, args);
      return methods === own ? reply : master.track(reply);
    },
    evaluateOnDisk: (...call) => current().evaluateOnDisk(...call),
    syncedRun: () => current().syncedRun(),
    info: () => current().info(),
    hasLeftDatabase0: () => current().hasLeftDatabase0(),
    restoreDatabase: () => current().restoreDatabase(),
    connectionError: () => current().connectionError(),
    isReconnecting: () => current().isReconnecting(),
    probeServer: (world, signal) => current().probeServer(world, signal),
    lastFailedProbeAtMs: () => current().lastFailedProbeAtMs(),
    ...subscriptionMethodsOf(watch, singleSubscriptionSource(client)),
    leaveReplica: (nowMs) => bypass.whenSafe(lastKey, () => openMasterConnection(nowMs)),
    withdrawRequests: (reason) => {
      isClosed = true;
      own.withdrawRequests(reason);
      master.removeUser(own);
    },
  };
}

/** Returns the methods that use one connection: that of the user's client, or of its duplicate. */
function connectionMethodsOf(client: SingleClient) {
  const watched = findBoundClient(client);
  const watch = watchOf(client);
  const offlineRequests = new OfflineRequests(watched);
  const open = (signal: AbortSignal) => openProbeConnection(client, signal);
  const evaluate = offlineRequests.track(createEvaluate(ioredisTransport(client, true)));
  const call: Send = offlineRequests.track((command) => callOnIoredis(client, command));
  const send = guardDirectCommands(identityOf(client), call, open);
  return {
    client,
    evaluate,
    withdrawRequests: (reason: Error) => offlineRequests.withdraw(reason),
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: withSingleConnection({ evaluate, send }),
      onLost: (callback) => addSharedListener(watched, 'close', callback),
      countHandoffs: createIoredisHandoffCounter(watched),
    }),
    ...createServerQueries(send),
    ...databaseMethodsOf(watched, call, open),
    ...probeMethodsOf(watch, {
      isReconnecting: () => isReconnecting(watched, watch),
      open,
      reconnectNow: () => reconnectNow(watched),
    }),
    connectionError: () => watch.lastError,
  };
}
