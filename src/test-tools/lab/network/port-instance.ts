/**
 * Implements the `Instance` interface over a simulated network link. tidelock's own locks use it when the lab runs with
 * `level: 'port'`, which simulates the network without sockets or real Redis clients.
 */
import { engineInstance } from '../../../client/engine/adapter.ts';
import type { Unsubscribe } from '../../../client/instance.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import type { Script } from '../../../client/transport/script.ts';
import { findTag, removeTag } from '../../../locks/redlock/message/reply-tag.ts';
import { recordOwners, replaceValuesWithOwners } from '../history/lock-value.ts';
import type { SendingCall } from '../history/recorder.ts';
import type { Link } from './link.ts';
import { PortConnection, type PortServer } from './port-connection.ts';

/** The error that Redis returns to a user who isn't allowed to subscribe. */
const SUBSCRIBE_DENIED_ERROR = 'NOPERM No permissions to access a channel';
/** How long a client waits before it connects or subscribes again. */
const RECONNECT_DELAY_US = 20_000;

interface Subscription {
  readonly channel: string;
  readonly onMessage: (message: string) => void;
  stop: Unsubscribe | undefined;
  isCancelled: boolean;
}

export class PortInstance implements InternalInstance {
  readonly name: string;
  readonly showsResends = () => true;
  readonly #connection: PortConnection;
  readonly #server: PortServer;
  readonly #getSender: () => SendingCall;
  readonly #subscriptions = new Set<Subscription>();
  readonly #reconnectListeners: (() => void)[] = [];
  /** Whether the connection was lost and the server hasn't replied since. */
  #isDisconnected = false;
  #isPinging = false;
  #isClosed = false;

  /** @param getSender returns the client and call that the process is currently acting for */
  constructor(link: Link, server: PortServer, getSender: () => SendingCall) {
    this.name = server.name;
    this.#connection = new PortConnection(link, server, () => this.#onConnectionLost());
    this.#server = server;
    this.#getSender = getSender;
  }

  evaluate(script: Script, keys: readonly string[], args: readonly string[]): Promise<unknown> {
    const sender = this.#getSender();
    recordOwners(this.#connection.link.recorder, args, sender);
    const tag = findTag(args);
    const text = () =>
      `${script.name} ${this.#formatForHistory(tag === undefined ? args : args.slice(0, -1))}`;
    const work = () =>
      this.#server.runOnMaster(sender, (engine) =>
        engineInstance(engine, this.name).evaluate(script, keys, args, NEVER_ABORTED),
      );
    return this.#send(text, work, true, tag);
  }

  async info(): Promise<string> {
    return String(await this.#sendCommand('INFO'));
  }

  /**
   * Registers a listener for reconnects. As with real clients, it is called before any reply from the new connection is
   * delivered.
   */
  onReconnect(listener: () => void): void {
    this.#reconnectListeners.push(listener);
  }

  close(): void {
    this.#isClosed = true;
  }

  async subscribe(channel: string, onMessage: (message: string) => void): Promise<Unsubscribe> {
    const subscription: Subscription = { channel, onMessage, stop: undefined, isCancelled: false };
    this.#subscriptions.add(subscription);
    try {
      await this.#sendSubscribe(subscription);
    } catch (error) {
      this.#subscriptions.delete(subscription);
      throw error;
    }
    return () => {
      subscription.isCancelled = true;
      this.#subscriptions.delete(subscription);
      subscription.stop?.();
    };
  }

  #sendSubscribe(subscription: Subscription): Promise<unknown> {
    const { channel, onMessage } = subscription;
    const connection = this.#connection.connect();
    return this.#send(
      () => `subscribe ${channel}`,
      () =>
        this.#server.runOnMaster(this.#getSender(), (engine) => {
          const { link } = this.#connection;
          if (link.refusesSubscriptions) throw new Error(SUBSCRIBE_DENIED_ERROR);
          const deliver = (message: string) =>
            connection.send({
              direction: 'from',
              describe: () => 'message',
              deliver: () => onMessage(message),
            });
          void engineInstance(engine, this.name)
            .subscribe?.(channel, deliver)
            .then((stop) => {
              if (subscription.isCancelled || !connection.isOpen) return stop();
              const forget = link.addSubscription(stop);
              subscription.stop = () => {
                forget();
                stop();
              };
            });
        }),
    );
  }

  /** @param tag the tag of a lock script's call, which the history leaves out */
  #send(
    describeRequest: () => string,
    execute: () => unknown,
    isSynchronous = false,
    tag?: number,
  ): Promise<unknown> {
    const describeReply = (result: unknown) =>
      this.#formatForHistory(tag === undefined ? result : (removeTag(result, tag) ?? result));
    return this.#connection.sendCall({
      describeRequest,
      execute,
      isSynchronous,
      describeReply,
      onReply: this.#onReply,
    });
  }

  #sendCommand(command: string): Promise<unknown> {
    const work = () => this.#server.runOnMaster(this.#getSender(), (engine) => engine.call(command));
    return this.#send(() => command.toLowerCase(), work, true);
  }

  readonly #onReply = (): void => {
    if (!this.#isDisconnected) return;
    this.#isDisconnected = false;
    for (const listener of this.#reconnectListeners) listener();
  };

  /** Pings after a lost connection, because real clients reconnect on their own even when they have nothing to send. */
  #pingUntilAnswered(): void {
    if (this.#isPinging || !this.#isDisconnected || this.#isClosed || this.#reconnectListeners.length === 0)
      return;
    this.#isPinging = true;
    const again = () => {
      this.#isPinging = false;
      this.#pingUntilAnswered();
    };
    this.#connection.link.ends.client.scheduleAfter(
      RECONNECT_DELAY_US,
      () => void this.#sendCommand('PING').then(again, again),
    );
  }

  #onConnectionLost(): void {
    this.#isDisconnected = true;
    this.#pingUntilAnswered();
    for (const { stop } of this.#subscriptions) stop?.();
    if (this.#subscriptions.size === 0) return;
    this.#connection.link.ends.client.scheduleAfter(RECONNECT_DELAY_US, () => this.#resubscribe());
  }

  #resubscribe(): void {
    for (const subscription of this.#subscriptions)
      this.#sendSubscribe(subscription).catch(() => {
        this.#connection.link.ends.client.scheduleAfter(RECONNECT_DELAY_US, () => {
          if (!subscription.isCancelled) void this.#sendSubscribe(subscription).catch(() => {});
        });
      });
  }

  /**
   * Formats a value as JSON, replacing each random lock value with the name of its owner, so that the same seed always
   * gives the same text.
   */
  #formatForHistory(value: unknown): string {
    return replaceValuesWithOwners(
      this.#connection.link.recorder,
      JSON.stringify(value ?? null),
      this.#getSender(),
    );
  }
}

const NEVER_ABORTED = new AbortController().signal;
