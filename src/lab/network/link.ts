/**
 * Link: the network between one client and one instance, with the behaviour of TCP. The bytes of a connection arrive
 * in order or not at all, and lost packets only delay them. A partition holds everything back. After a reset,
 * messages on their way to the client are lost, but those on their way to the instance still arrive, although nobody
 * waits for an answer. A link transports any kind of message, and knows neither scripts nor sockets.
 */
import type { Recorder } from '../history/recorder.ts';
import type { Chance } from '../world/chance.ts';
import type { Machine } from '../world/machine.ts';
import { removeItem } from '../world/remove-item.ts';

/** To the instance, or from it. */
export type Way = 'to' | 'from';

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
/** How often one message can be lost at most. */
const MAX_LOSSES = 4;
/** How many one-way delays a handshake takes. */
const HANDSHAKE = 2;

const NEVER_LATE = () => 0;

export interface Message {
  readonly way: Way;
  /** Its description in the history. */
  readonly text: () => string;
  readonly deliver: () => void;
}

export interface LinkEnds {
  readonly client: Machine;
  readonly instance: Machine;
}

export class Link {
  readonly recorder: Recorder;
  #ends: LinkEnds;
  readonly #chance: Chance;
  readonly #quality: LinkQuality;
  readonly #connections = new Set<Connection>();
  readonly #blocked: Record<Way, boolean> = { to: false, from: false };
  readonly #lateUs: () => number;
  /** The shortest and longest delay of a message. */
  readonly #range: readonly [number, number];
  readonly #subscriptions = new Set<() => void>();
  /** Whether the instance refuses new subscriptions. */
  refusesSubscriptions = false;
  #slowerUs = 0;
  #lossShare: number;

  /** @param tools `lateUs` is called for each message, and returns an additional delay for it */
  constructor(
    ends: LinkEnds,
    quality: LinkQuality,
    tools: { recorder: Recorder; chance: Chance; lateUs?: () => number },
  ) {
    this.#lateUs = tools.lateUs ?? NEVER_LATE;
    this.#ends = ends;
    this.recorder = tools.recorder;
    this.#chance = tools.chance;
    this.#quality = quality;
    this.#lossShare = quality.lossShare;
    this.#range = rangeOf(quality, tools.chance);
  }

  get ends(): LinkEnds {
    return this.#ends;
  }

  /** Connects the link to a new process of the client; the connections of the old one are cut. */
  rebind(client: Machine): void {
    this.cut();
    this.#ends = { ...this.#ends, client };
  }

  /**
   * Opens a connection.
   * @param onClose called once when the other side or the link closes it, in the turn of the fault
   * @param handshake how many one-way delays pass before the first message is sent; 0 if the caller simulates the
   * handshake
   */
  open(onClose: () => void, handshake = HANDSHAKE): Connection {
    const connection = new Connection(this, onClose, handshake);
    this.#connections.add(connection);
    return connection;
  }

  isBlocked(way: Way): boolean {
    return this.#blocked[way];
  }

  /** Blocks one direction, or both, until `heal`. */
  block(way: Way | 'both'): void {
    if (way !== 'from') this.#blocked.to = true;
    if (way !== 'to') this.#blocked.from = true;
    this.#write({ kind: 'partition', way });
  }

  /** Ends every fault of the link; messages that were held back are sent again. */
  heal(): void {
    const wasSlow = this.#slowerUs > 0;
    const isFaulty = this.#blocked.to || this.#blocked.from || wasSlow;
    this.#lossShare = this.#quality.lossShare;
    if (!isFaulty) return;
    this.#blocked.to = false;
    this.#blocked.from = false;
    this.#slowerUs = 0;
    this.#write({ kind: 'heal' });
    for (const connection of this.#connections) {
      if (wasSlow) connection.hurry();
      connection.sendAgain();
    }
  }

  /** Resets all connections, as seen by the client. */
  reset(): void {
    this.#write({ kind: 'reset' });
    this.cut();
  }

  /** As `reset`, without an event in the history. */
  cut(): void {
    for (const connection of [...this.#connections]) connection.cut();
  }

  /** The instance is down: closes all connections, and drops all messages on their way. */
  drop(): void {
    for (const connection of [...this.#connections]) connection.end();
  }

  /**
   * @param forget ends the subscription at the instance, without notifying the client
   * @returns a function that removes the subscription from the list
   */
  addSubscription(forget: () => void): () => void {
    this.#subscriptions.add(forget);
    return () => void this.#subscriptions.delete(forget);
  }

  /** The instance ends all subscriptions of the client, whose connections stay open. */
  unsubscribe(): void {
    this.refusesSubscriptions = true;
    for (const forget of this.#subscriptions) forget();
    this.#subscriptions.clear();
  }

  slow(byUs: number): void {
    this.#slowerUs = byUs;
    this.#write({ kind: 'delay', byUs });
  }

  lose(share: number): void {
    this.#lossShare = share;
  }

  /** Draws the delay of a message. */
  drawUs(): number {
    const [leastUs, mostUs] = this.#range;
    let underWayUs = this.#chance.whole(leastUs, mostUs) + this.#slowerUs;
    for (let i = 0; i < MAX_LOSSES && this.#chance.happens(this.#lossShare); i++)
      underWayUs += RETRANSMIT_US << i;
    return underWayUs;
  }

  /** The additional delay of the message that is being sent; it is recorded as a slow link. */
  lateUs(): number {
    const byUs = this.#lateUs();
    if (byUs > 0) {
      this.#write({ kind: 'delay', byUs });
      this.#write({ kind: 'heal' });
    }
    return byUs;
  }

  forget(connection: Connection): void {
    this.#connections.delete(connection);
  }

  #write(
    newEvent:
      | { kind: 'heal' | 'reset' }
      | { kind: 'partition'; way: Way | 'both' }
      | { kind: 'delay'; byUs: number },
  ) {
    this.recorder.write({ client: this.ends.client.name, instance: this.ends.instance.name, ...newEvent });
  }
}

/** One connection: messages arrive in order in each direction, until it ends. */
export class Connection {
  readonly #link: Link;
  readonly #onClose: () => void;
  readonly #lastAtUs: Record<Way, number>;
  readonly #heldBack: Message[] = [];
  /** In the order in which they were sent. */
  #underWay: Message[] = [];
  #afterArrival: (() => void) | undefined;
  #isOpen = true;

  constructor(link: Link, onClose: () => void, handshake: number) {
    this.#link = link;
    this.#onClose = onClose;
    const readyAtUs = link.recorder.nowUs + (handshake > 0 ? handshake * link.drawUs() : 0);
    this.#lastAtUs = { to: readyAtUs, from: readyAtUs };
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  send(message: Message): void {
    const { recorder } = this.#link;
    const lateUs = this.#link.lateUs();
    if (!recorder.writesMessages) {
      this.#pass(message, lateUs);
      return;
    }
    const number = recorder.nextMessage();
    const text = message.text();
    this.#write('sent', { number, text, way: message.way });
    const deliver = () => {
      this.#write('delivered', { number, text, way: message.way });
      message.deliver();
    };
    this.#pass({ ...message, deliver }, lateUs);
  }

  sendAgain(): void {
    for (const message of this.#heldBack.splice(0)) this.#pass(message, RETRANSMIT_US);
  }

  /** Called when a slow link becomes fast again: messages on their way arrive as if they were sent now. */
  hurry(): void {
    if (!this.#isOpen) return;
    const messages = this.#underWay.splice(0);
    const { nowUs } = this.#link.recorder;
    this.#lastAtUs.to = Math.min(this.#lastAtUs.to, nowUs);
    this.#lastAtUs.from = Math.min(this.#lastAtUs.from, nowUs);
    for (const message of messages) this.#plan({ ...message }, this.#link.drawUs());
  }

  /** Closes the connection from this side: messages on their way are lost, and `onClose` is not called. */
  close(): void {
    this.#isOpen = false;
    this.#heldBack.length = 0;
    this.#underWay.length = 0;
    this.#link.forget(this);
    const action = this.#afterArrival;
    this.#afterArrival = undefined;
    action?.();
  }

  /** Closes the connection from outside. */
  end(): void {
    const wasOpen = this.#isOpen;
    this.close();
    if (wasOpen) this.#onClose();
  }

  /** Closes the connection for the client; messages that it has sent still arrive. */
  cut(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#heldBack.length = 0;
    this.#underWay = this.#underWay.filter(({ way }) => way === 'to');
    if (this.#underWay.length === 0) this.close();
    this.#onClose();
  }

  /** Runs an action after all messages to the instance that were sent before a cut have arrived, or were lost. */
  afterArrival(action: () => void): void {
    if (this.#underWay.length === 0) action();
    else this.#afterArrival = action;
  }

  #pass(message: Message, laterUs = 0): void {
    const { way } = message;
    if (!this.#isOpen) return;
    if (this.#link.isBlocked(way)) {
      this.#heldBack.push(message);
      return;
    }
    this.#plan(message, laterUs + this.#link.drawUs());
  }

  #plan(message: Message, afterUs: number): void {
    const { way } = message;
    const nowUs = this.#link.recorder.nowUs;
    // At least one microsecond later: events at the same time happen in random order.
    const atUs = Math.max(nowUs + afterUs, this.#lastAtUs[way] + 1);
    this.#lastAtUs[way] = atUs;
    const { client, instance } = this.#link.ends;
    this.#underWay.push(message);
    (way === 'to' ? instance : client).after(atUs - nowUs, () => {
      if (!removeItem(this.#underWay, message)) return;
      message.deliver();
      if (!this.#isOpen && this.#underWay.length === 0) this.close();
    });
  }

  #write(
    kind: 'sent' | 'delivered',
    { number, text, way }: { number: number; text: string; way: Way },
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

/** For a steady link, the range is narrow, so that near instances stay near. */
function rangeOf({ leastUs, mostUs, jitterShare }: LinkQuality, chance: Chance): readonly [number, number] {
  if (jitterShare === 1) return [leastUs, mostUs];
  const ownUs = chance.whole(leastUs, mostUs);
  return [
    Math.round(ownUs - jitterShare * (ownUs - leastUs)),
    Math.round(ownUs + jitterShare * (mostUs - ownUs)),
  ];
}
