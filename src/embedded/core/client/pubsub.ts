/**
 * Pub/sub: which session is subscribed to which channel or pattern, and the delivery of messages.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { Push } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import type { Session } from './session.ts';

interface PatternSubscription {
  readonly matches: (channel: ByteString) => boolean;
  readonly sessions: Set<Session>;
}

const MESSAGE_PUSH_TYPE = bytes('message');
const PMESSAGE_PUSH_TYPE = bytes('pmessage');
const SMESSAGE_PUSH_TYPE = bytes('smessage');

export class PubSub {
  readonly #subscribersByChannel = new Map<ByteString, Set<Session>>();
  readonly #subscribersByShardChannel = new Map<ByteString, Set<Session>>();
  readonly #subscriptionsByPattern = new Map<ByteString, PatternSubscription>();

  /**
   * If this function is set, it is called instead of `peer.push` to deliver each message. That lets a client that
   * publishes get its reply before the message.
   */
  deliverMessage: ((session: Session, message: Push) => void) | undefined;

  get hasSubscribers(): boolean {
    return (
      this.#subscribersByChannel.size +
        this.#subscriptionsByPattern.size +
        this.#subscribersByShardChannel.size >
      0
    );
  }

  /**
   * Subscribes a session to a channel. Like the other subscribe and unsubscribe methods, it returns false if nothing
   * changed.
   */
  subscribe(session: Session, channel: ByteString): boolean {
    return addSubscriber(this.#subscribersByChannel, session.channels, session, channel);
  }

  unsubscribe(session: Session, channel: ByteString): boolean {
    return removeSubscriber(this.#subscribersByChannel, session.channels, session, channel);
  }

  subscribeShard(session: Session, channel: ByteString): boolean {
    return addSubscriber(this.#subscribersByShardChannel, session.shardChannels, session, channel);
  }

  unsubscribeShard(session: Session, channel: ByteString): boolean {
    return removeSubscriber(this.#subscribersByShardChannel, session.shardChannels, session, channel);
  }

  subscribePattern(session: Session, pattern: ByteString): boolean {
    if (session.patterns.has(pattern)) return false;
    session.patterns.add(pattern);
    session.refreshGuardFlags();
    const known = this.#subscriptionsByPattern.get(pattern);
    if (known !== undefined) known.sessions.add(session);
    else
      this.#subscriptionsByPattern.set(pattern, {
        matches: compileGlob(pattern),
        sessions: new Set([session]),
      });
    return true;
  }

  unsubscribePattern(session: Session, pattern: ByteString): boolean {
    if (!session.patterns.delete(pattern)) return false;
    session.refreshGuardFlags();
    const known = this.#subscriptionsByPattern.get(pattern);
    known?.sessions.delete(session);
    if (known?.sessions.size === 0) this.#subscriptionsByPattern.delete(pattern);
    return true;
  }

  /** Removes all subscriptions of a session that is closing. */
  unsubscribeAll(session: Session): void {
    for (const channel of [...session.channels]) this.unsubscribe(session, channel);
    for (const channel of [...session.shardChannels]) this.unsubscribeShard(session, channel);
    for (const pattern of [...session.patterns]) this.unsubscribePattern(session, pattern);
  }

  /** Delivers a message; returns how many deliveries were made. */
  publish(channel: ByteString, message: ByteString): number {
    let receivers = 0;
    for (const session of this.#subscribersByChannel.get(channel) ?? []) {
      this.#send(session, new Push([MESSAGE_PUSH_TYPE, channel, message]));
      receivers++;
    }
    for (const [pattern, { matches, sessions }] of this.#subscriptionsByPattern) {
      if (!matches(channel)) continue;
      for (const session of sessions) {
        this.#send(session, new Push([PMESSAGE_PUSH_TYPE, pattern, channel, message]));
        receivers++;
      }
    }
    return receivers;
  }

  publishShard(channel: ByteString, message: ByteString): number {
    const sessions = this.#subscribersByShardChannel.get(channel);
    for (const session of sessions ?? [])
      this.#send(session, new Push([SMESSAGE_PUSH_TYPE, channel, message]));
    return sessions?.size ?? 0;
  }

  #send(session: Session, message: Push): void {
    if (this.deliverMessage === undefined) session.peer.push(message);
    else this.deliverMessage(session, message);
  }

  channelNames(): readonly ByteString[] {
    return [...this.#subscribersByChannel.keys()];
  }

  shardChannelNames(): readonly ByteString[] {
    return [...this.#subscribersByShardChannel.keys()];
  }

  subscriberCount(channel: ByteString): number {
    return this.#subscribersByChannel.get(channel)?.size ?? 0;
  }

  shardSubscriberCount(channel: ByteString): number {
    return this.#subscribersByShardChannel.get(channel)?.size ?? 0;
  }

  get patternCount(): number {
    return this.#subscriptionsByPattern.size;
  }
}

function addSubscriber(
  channels: Map<ByteString, Set<Session>>,
  own: Set<ByteString>,
  session: Session,
  channel: ByteString,
): boolean {
  if (own.has(channel)) return false;
  own.add(channel);
  session.refreshGuardFlags();
  const sessions = channels.get(channel);
  if (sessions === undefined) channels.set(channel, new Set([session]));
  else sessions.add(session);
  return true;
}

function removeSubscriber(
  channels: Map<ByteString, Set<Session>>,
  own: Set<ByteString>,
  session: Session,
  channel: ByteString,
): boolean {
  if (!own.delete(channel)) return false;
  session.refreshGuardFlags();
  const sessions = channels.get(channel);
  sessions?.delete(session);
  if (sessions?.size === 0) channels.delete(channel);
  return true;
}
