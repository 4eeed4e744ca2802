/**
 * Simulates the network between one client and one instance, with TCP semantics:
 *
 * - A connection's messages arrive in order or not at all. Packet loss only delays them.
 * - A partition holds messages back until it heals.
 * - After a reset, messages in flight to the client are lost. Those in flight to the instance still arrive, although
 *   nobody waits for the reply.
 *
 * A link carries opaque messages, and knows nothing about scripts or sockets.
 */
import type { Recorder } from '../history/recorder.ts';
import type { Machine } from '../world/machine.ts';
import type { SeededRandom } from '../world/random.ts';
import { removeItem } from '../world/remove-item.ts';

/** The direction of a message: `to` the instance, or `from` it. */
export type Direction = 'to' | 'from';

/** The behaviour of a network link when no fault affects it. */
export interface LinkQuality {
  /** The minimum one-way delay, in microseconds. */
  readonly leastUs: number;
  /** The maximum one-way delay, in microseconds. */
  readonly mostUs: number;
  /** The fraction of messages that are lost and retransmitted by TCP. */
  readonly lossShare: number;
  /**
   * How much delays vary, from 0 to 1. With 1, each message gets a random delay between the limits. With less, each
   * link has its own typical delay, and messages vary around it by this fraction of the range.
   */
  readonly jitterShare: number;
}

/** How long TCP waits before it retransmits. */
const RETRANSMIT_US = 200_000;
/** The maximum number of times that one message is lost and retransmitted. */
const MAX_RETRANSMISSIONS = 4;
/** How many one-way delays a handshake takes. */
const HANDSHAKE_ONE_WAY_TRIPS = 2;

const NO_EXTRA_DELAY = () => 0;

export interface Message {
  readonly direction: Direction;
  /** Describes the message for the history. */
  readonly describe: () => string;
  readonly deliver: () => void;
}

export interface LinkEnds {
  readonly client: Machine;
  readonly instance: Machine;
}

export class Link {
  readonly recorder: Recorder;
  #ends: LinkEnds;
  readonly #random: SeededRandom;
  readonly #quality: LinkQuality;
  readonly #connections = new Set<Connection>();
  readonly #isBlockedByDirection: Record<Direction, boolean> = { to: false, from: false };
  readonly #nextPlannedDelayUs: () => number;
  /** The shortest and longest delay of a message. */
  readonly #delayRangeUs: readonly [number, number];
  readonly #subscriptionDroppers = new Set<() => void>();
  /** Whether the instance refuses new subscriptions. */
  refusesSubscriptions = false;
  #extraDelayUs = 0;
  #lossRate: number;

  /** @param tools `nextPlannedDelayUs` is called once per message, and returns an extra delay for that message */
  constructor(
    ends: LinkEnds,
    quality: LinkQuality,
    tools: { recorder: Recorder; chance: SeededRandom; lateUs?: () => number },
  ) {
    this.#nextPlannedDelayUs = tools.lateUs ?? NO_EXTRA_DELAY;
    this.#ends = ends;
    this.recorder = tools.recorder;
    this.#random = tools.chance;
    this.#quality = quality;
    this.#lossRate = quality.lossShare;
    this.#delayRangeUs = pickDelayRange(quality, tools.chance);
  }

  get ends(): LinkEnds {
    return this.#ends;
  }

  /** Attaches the link to the client's restarted process, and cuts the old process's connections. */
  rebindClient(client: Machine): void {
    this.resetWithoutRecording();
    this.#ends = { ...this.#ends, client };
  }

  /**
   * Opens a connection.
   * @param onClose called once, synchronously, when the instance or a fault closes the connection
   * @param handshake how many one-way delays pass before the first message is sent; 0 if the caller simulates the
   * handshake
   */
  open(onClose: () => void, handshake = HANDSHAKE_ONE_WAY_TRIPS): Connection {
    const connection = new Connection(this, onClose, handshake);
    this.#connections.add(connection);
    return connection;
  }

  isBlocked(direction: Direction): boolean {
    return this.#isBlockedByDirection[direction];
  }

  /** Blocks one direction, or both, until `heal`. */
  block(way: Direction | 'both'): void {
    if (way !== 'from') this.#isBlockedByDirection.to = true;
    if (way !== 'to') this.#isBlockedByDirection.from = true;
    this.#recordEvent({ kind: 'partition', way });
  }

  /** Ends all faults on the link, and resends the messages that were held back. */
  heal(): void {
    const wasSlow = this.#extraDelayUs > 0;
    const isFaulty = this.#isBlockedByDirection.to || this.#isBlockedByDirection.from || wasSlow;
    this.#lossRate = this.#quality.lossShare;
    if (!isFaulty) return;
    this.#isBlockedByDirection.to = false;
    this.#isBlockedByDirection.from = false;
    this.#extraDelayUs = 0;
    this.#recordEvent({ kind: 'heal' });
    for (const connection of this.#connections) {
      if (wasSlow) connection.rescheduleInFlight();
      connection.resendHeldMessages();
    }
  }

  /** Resets all connections, so that the client sees them close immediately. */
  resetConnections(): void {
    this.#recordEvent({ kind: 'reset' });
    this.resetWithoutRecording();
  }

  /** Like `resetConnections`, but records no event in the history. */
  resetWithoutRecording(): void {
    for (const connection of [...this.#connections]) connection.reset();
  }

  /** Closes all connections and discards the messages in flight, because the instance has gone down. */
  dropConnections(): void {
    for (const connection of [...this.#connections]) connection.closeFromServer();
  }

  /**
   * Registers a subscription, so that the `unsubscribe` fault can drop it.
   * @param forget cancels the subscription on the instance, without notifying the client
   * @returns a function that unregisters the subscription
   */
  addSubscription(forget: () => void): () => void {
    this.#subscriptionDroppers.add(forget);
    return () => void this.#subscriptionDroppers.delete(forget);
  }

  /** Drops all the client's subscriptions and starts refusing new ones. The connections stay open. */
  dropSubscriptions(): void {
    this.refusesSubscriptions = true;
    for (const forget of this.#subscriptionDroppers) forget();
    this.#subscriptionDroppers.clear();
  }

  setExtraDelay(byUs: number): void {
    this.#extraDelayUs = byUs;
    this.#recordEvent({ kind: 'delay', byUs });
  }

  setLossRate(share: number): void {
    this.#lossRate = share;
  }

  /** Returns a random delay for one message, including any retransmissions. */
  randomDelayUs(): number {
    const [leastUs, mostUs] = this.#delayRangeUs;
    let underWayUs = this.#random.nextInt(leastUs, mostUs) + this.#extraDelayUs;
    for (let i = 0; i < MAX_RETRANSMISSIONS && this.#random.chance(this.#lossRate); i++)
      underWayUs += RETRANSMIT_US << i;
    return underWayUs;
  }

  /**
   * Returns the extra delay that the run's plan specifies for the message being sent. The history records it as a
   * `delay` event followed at once by `heal`.
   */
  nextPlannedDelayUs(): number {
    const byUs = this.#nextPlannedDelayUs();
    if (byUs > 0) {
      this.#recordEvent({ kind: 'delay', byUs });
      this.#recordEvent({ kind: 'heal' });
    }
    return byUs;
  }

  removeConnection(connection: Connection): void {
    this.#connections.delete(connection);
  }

  #recordEvent(
    newEvent:
      | { kind: 'heal' | 'reset' }
      | { kind: 'partition'; way: Direction | 'both' }
      | { kind: 'delay'; byUs: number },
  ) {
    this.recorder.write({ client: this.ends.client.name, instance: this.ends.instance.name, ...newEvent });
  }
}

/** One connection on a link. Messages arrive in order in each direction. */
export class Connection {
  readonly #link: Link;
  readonly #onClose: () => void;
  readonly #lastDeliveryAtUs: Record<Direction, number>;
  readonly #heldMessages: Message[] = [];
  /** The messages in flight, in the order they were sent. */
  #inFlight: Message[] = [];
  #onInFlightDrained: (() => void) | undefined;
  #isOpen = true;

  constructor(link: Link, onClose: () => void, handshake: number) {
    this.#link = link;
    this.#onClose = onClose;
    const readyAtUs = link.recorder.nowUs + (handshake > 0 ? handshake * link.randomDelayUs() : 0);
    this.#lastDeliveryAtUs = { to: readyAtUs, from: readyAtUs };
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  send(message: Message): void {
    const { recorder } = this.#link;
    const lateUs = this.#link.nextPlannedDelayUs();
    if (!recorder.recordsMessages) {
      this.#transmit(message, lateUs);
      return;
    }
    const number = recorder.nextMessageNumber();
    const text = message.describe();
    this.#recordMessage('sent', { number, text, way: message.direction });
    const deliver = () => {
      this.#recordMessage('delivered', { number, text, way: message.direction });
      message.deliver();
    };
    this.#transmit({ ...message, deliver }, lateUs);
  }

  resendHeldMessages(): void {
    for (const message of this.#heldMessages.splice(0)) this.#transmit(message, RETRANSMIT_US);
  }

  /** Reschedules the messages in flight as if they were sent now. Called when a slow link recovers. */
  rescheduleInFlight(): void {
    if (!this.#isOpen) return;
    const messages = this.#inFlight.splice(0);
    const { nowUs } = this.#link.recorder;
    this.#lastDeliveryAtUs.to = Math.min(this.#lastDeliveryAtUs.to, nowUs);
    this.#lastDeliveryAtUs.from = Math.min(this.#lastDeliveryAtUs.from, nowUs);
    for (const message of messages) this.#scheduleDelivery({ ...message }, this.#link.randomDelayUs());
  }

  /** Closes the connection locally. Messages in flight are lost, and `onClose` is not called. */
  close(): void {
    this.#isOpen = false;
    this.#heldMessages.length = 0;
    this.#inFlight.length = 0;
    this.#link.removeConnection(this);
    const action = this.#onInFlightDrained;
    this.#onInFlightDrained = undefined;
    action?.();
  }

  /** Closes the connection from the instance's side, and calls `onClose`. */
  closeFromServer(): void {
    const wasOpen = this.#isOpen;
    this.close();
    if (wasOpen) this.#onClose();
  }

  /**
   * Resets the connection, so that the client sees it close immediately. Messages that the client has already sent
   * still reach the instance.
   */
  reset(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#heldMessages.length = 0;
    this.#inFlight = this.#inFlight.filter(({ direction }) => direction === 'to');
    if (this.#inFlight.length === 0) this.close();
    this.#onClose();
  }

  /**
   * After `resetWithoutRecording`, runs `action` once all messages that were still in flight to the instance have arrived or been lost.
   */
  onInFlightDrained(action: () => void): void {
    if (this.#inFlight.length === 0) action();
    else this.#onInFlightDrained = action;
  }

  #transmit(message: Message, laterUs = 0): void {
    const { direction } = message;
    if (!this.#isOpen) return;
    if (this.#link.isBlocked(direction)) {
      this.#heldMessages.push(message);
      return;
    }
    this.#scheduleDelivery(message, laterUs + this.#link.randomDelayUs());
  }

  #scheduleDelivery(message: Message, afterUs: number): void {
    const { direction } = message;
    const nowUs = this.#link.recorder.nowUs;
    // Deliver at least 1 µs after the previous message, because simultaneous events run in random order.
    const atUs = Math.max(nowUs + afterUs, this.#lastDeliveryAtUs[direction] + 1);
    this.#lastDeliveryAtUs[direction] = atUs;
    const { client, instance } = this.#link.ends;
    this.#inFlight.push(message);
    (direction === 'to' ? instance : client).scheduleAfter(atUs - nowUs, () => {
      if (!removeItem(this.#inFlight, message)) return;
      message.deliver();
      if (!this.#isOpen && this.#inFlight.length === 0) this.close();
    });
  }

  #recordMessage(
    kind: 'sent' | 'delivered',
    { number, text, way }: { number: number; text: string; way: Direction },
  ): void {
    const { recorder, ends } = this.#link;
    recorder.write({
      kind,
      client: ends.client.name,
      instance: ends.instance.name,
      message: number,
      way,
      text,
    });
  }
}

/**
 * Returns a link's delay range. With low jitter the range is narrow, so that a nearby instance is consistently fast.
 */
function pickDelayRange(
  { leastUs, mostUs, jitterShare }: LinkQuality,
  random: SeededRandom,
): readonly [number, number] {
  if (jitterShare === 1) return [leastUs, mostUs];
  const ownUs = random.nextInt(leastUs, mostUs);
  return [
    Math.round(ownUs - jitterShare * (ownUs - leastUs)),
    Math.round(ownUs + jitterShare * (mostUs - ownUs)),
  ];
}
