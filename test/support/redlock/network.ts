/** Connects a lock client to an engine over a simulated network, which can fail in the ways that hold up waiters. */
import { connectionWatchOf } from '../../../src/client/connection-watch.ts';
import type { Instance } from '../../../src/client/instance.ts';
import type { InternalInstance } from '../../../src/client/internal-instance.ts';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { subscriptionMethodsOf } from '../../../src/client/subscriber.ts';
import type { Node, TrueClock } from './quorum.ts';

/**
 * Like a real client, it subscribes on a connection of its own, which stays on a demoted master. Like a pool, it has no events
 * that would tell the subscriber that the requests have moved.
 */
export class NetworkLink {
  readonly instance: InternalInstance;
  /** While this is set, pub/sub messages are lost silently. */
  dropsMessages = false;
  /** While this is set, requests run, but fail before their replies arrive. */
  dropsReplies = false;
  /** While this is set, requests never arrive, and never fail. */
  dropsRequests = false;
  /** The script calls and subscriptions that have been sent. */
  commandCount = 0;

  /** @param delayMs the latency in each direction */
  constructor(clock: TrueClock, { engine, instance: { name } }: Node, delayMs: number) {
    const direct = toInstance(engine, name);
    const roundTrip = async <T>(run: () => T): Promise<T> => {
      this.commandCount++;
      await clock.sleep(delayMs);
      try {
        return await run();
      } finally {
        await clock.sleep(delayMs);
      }
    };
    const subscriptions = subscriptionMethodsOf(connectionWatchOf(this), {
      resolveChannelName: async (channel) => channel,
      serverOfChannel: () => name,
      open: async (_, { signal, onMessage, onLost }) => {
        const subscriber = toInstance(engine.connect(), name);
        const stops = new Map<string, (() => void) | undefined>();
        signal.addEventListener('abort', () => {
          for (const stop of stops.values()) stop?.();
        });
        return {
          subscribe: (channel) =>
            roundTrip(async () => {
              const deliver = (text: string) =>
                this.dropsMessages || clock.sleep(delayMs).then(() => onMessage(channel, text));
              if (!signal.aborted) stops.set(channel, await subscriber.subscribe?.(channel, deliver, onLost));
            }),
          unsubscribe: (channel) => roundTrip(() => stops.get(channel)?.()),
        };
      },
    });
    const evaluate: Instance['evaluate'] = async (...call) => {
      if (this.dropsRequests) await new Promise(() => {});
      const reply = await roundTrip(() => direct.evaluate(...call));
      if (this.dropsReplies) throw new Error('read ECONNRESET');
      return reply;
    };
    this.instance = { ...direct, ...subscriptions, evaluate };
  }
}
