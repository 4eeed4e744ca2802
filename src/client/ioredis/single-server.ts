/** Builds the methods of an `Instance` for a client of one server, which may be found through Sentinel. */

import { createServerQueries } from '../appendfsync.ts';
import { guardDirectCommands, type Send } from '../direct-command.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { probeMethodsOf } from '../server-probe.ts';
import { subscriptionMethodsOf } from '../subscriber.ts';
import { createEvaluate } from '../transport/sender.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { findBoundClient } from '../transport/wrapper.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { databaseMethodsOf } from './database.ts';
import { createIoredisHandoffCounter } from './handoff.ts';
import { isReconnecting, OfflineRequests, type ReconnectingClient, reconnectNow, watchOf } from './outage.ts';
import { type DuplicableClient, openProbeConnection, singleSubscriptionSource } from './subscription.ts';
import { type CallingClient, callOnIoredis, ioredisTransport } from './transport.ts';
import { identityOf } from './wrapper.ts';

export type SingleClient = CallingClient & DuplicableClient & ReconnectingClient;

export function singleServerMethodsOf(client: SingleClient): Omit<InternalInstance, 'name'> {
  const watched = findBoundClient(client);
  const watch = watchOf(client);
  const offlineRequests = new OfflineRequests(watched);
  const open = (signal: AbortSignal) => openProbeConnection(client, signal);
  const evaluate = offlineRequests.track(createEvaluate(ioredisTransport(client, true)));
  const call: Send = offlineRequests.track((command) => callOnIoredis(client, command));
  const send = guardDirectCommands(identityOf(client), call, open);
  return {
    evaluate,
    withdrawRequests: (reason) => offlineRequests.withdraw(reason),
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
    ...subscriptionMethodsOf(watch, singleSubscriptionSource(client)),
  };
}
