/**
 * Recorder: writes the history of a run while it happens, with the true time of each event. Values in lock keys are
 * random, so the recorder also replaces them by the name of the operation that created them.
 */

import type { Timeline } from '../world/timeline.ts';
import type { LabEvent, RunHeader } from './event.ts';
import type { History } from './history.ts';

type Unstamped<Event> = Event extends LabEvent ? Omit<Event, 'at'> : never;
/** An event before its time is added. */
export type NewEvent = Unstamped<LabEvent>;
type WithoutClient<Event> = Event extends { readonly client: string } ? Omit<Event, 'client'> : never;
/** An event of a client before its time and client are added. */
export type NewClientEvent = WithoutClient<NewEvent>;

/** The client and the operation on whose behalf something is sent. */
export interface Sender {
  readonly client: string;
  /**
   * Undefined if several callers of one process could be meant; it becomes known when one of them is granted the
   * lock.
   */
  readonly op: number | undefined;
}

/** The parts of an event that may contain a value. */
interface Renamed {
  owner?: string;
  text?: string;
}

/** The most events of one run; with more, a run has probably no end. */
const MAX_EVENTS = 1_000_000;

export class Recorder {
  readonly #timeline: Timeline;
  readonly #events: LabEvent[] = [];
  readonly #owners = new Map<string, string>();
  /** Values that clients have written to keys, and nobody has created at random: they need not be unique. */
  readonly #plainValues = new Set<string>();
  /** Replaces names that were given before the operation was known. */
  readonly #realNames = new Map<string, string>();
  /** Whether messages are recorded, too. They are most of the data, and no checker needs them. */
  readonly writesMessages: boolean;
  #messages = 0;

  constructor(timeline: Timeline, options: { readonly writesMessages: boolean }) {
    this.#timeline = timeline;
    this.writesMessages = options.writesMessages;
  }

  get nowUs(): number {
    return this.#timeline.nowUs;
  }

  get events(): readonly LabEvent[] {
    return this.#events;
  }

  get size(): number {
    return this.#events.length;
  }

  /** Uses the given object as the event, because copying each took a tenth of the time of a run. */
  write(newEvent: NewEvent): void {
    if (this.#events.length >= MAX_EVENTS) throw new RangeError(`a run of more than ${MAX_EVENTS} events`);
    const event = newEvent as { at?: number };
    event.at = this.#timeline.nowUs;
    this.#events.push(event as LabEvent);
  }

  writeOf(client: string, newEvent: NewClientEvent): void {
    const event = newEvent as { client?: string };
    event.client = client;
    this.write(event as NewEvent);
  }

  nextMessage(): number {
    return ++this.#messages;
  }

  /** The name for a value: the operation that first used it. */
  ownerOf(value: string, sender: Sender): string {
    let owner = this.#owners.get(value);
    if (owner === undefined) {
      owner = `${sender.client}/${sender.op ?? `~${this.#owners.size}`}`;
      this.#owners.set(value, owner);
    }
    return owner;
  }

  /**
   * The name for a value that a client writes to a lock key, which had the owner `before`. Where all clients write the same
   * value, such as 1, it belongs to the one that wrote it last.
   */
  setterOf(value: string, sender: Sender, before: string | undefined): string {
    const isPlain = !this.#owners.has(value) || this.#plainValues.has(value);
    // Without an operation, it is the instance that restores the key, or one of several callers.
    if (!isPlain || !sender.op) return this.ownerOf(value, sender);
    if (before?.startsWith(`${sender.client}/`)) return before;
    const owner = `${sender.client}/${sender.op}`;
    this.#plainValues.add(value);
    this.#owners.set(value, owner);
    return owner;
  }

  /** Sets the operation of a value; earlier events are corrected. */
  nameOwner(value: string, owner: string): void {
    const before = this.#owners.get(value);
    if (before === owner) return;
    if (before !== undefined) this.#realNames.set(before, owner);
    this.#owners.set(value, owner);
  }

  historyOf(header: RunHeader): History {
    if (this.#realNames.size > 0) for (const event of this.#events) this.#rename(event as Renamed);
    return { header, events: this.#events };
  }

  #rename(event: Renamed): void {
    const realName = (name: string) => this.#realNames.get(name) ?? name;
    if (event.owner !== undefined) event.owner = realName(event.owner);
    if (event.text !== undefined) event.text = event.text.replace(/c\d+\/~\d+/g, realName);
  }
}
