/**
 * Records the events of a run as they happen, each with the current simulated time. Lock values are random, so the
 * recorder replaces each with the name of the call that created it, such as `c1/3`.
 */

import type { Timeline } from '../world/timeline.ts';
import type { LabEvent, RunHeader } from './event.ts';
import type { History } from './history.ts';

type Unstamped<Event> = Event extends LabEvent ? Omit<Event, 'at'> : never;
/** An event without its timestamp (`at`), which the recorder adds. */
export type NewEvent = Unstamped<LabEvent>;
type WithoutClient<Event> = Event extends { readonly client: string } ? Omit<Event, 'client'> : never;
/** A client's event without its `at` and `client` fields, which are added when it is recorded. */
export type NewClientEvent = WithoutClient<NewEvent>;

/** The client and the operation on whose behalf something is sent. */
export interface SendingCall {
  readonly client: string;
  /**
   * The number of the call. Undefined if the process has several concurrent callers, because the lab then only learns
   * which call sent a lock value when that call is granted the lock.
   */
  readonly op: number | undefined;
}

/** The fields of an event that may contain a provisional owner name, which `buildHistory` replaces. */
interface OwnerFields {
  owner?: string;
  text?: string;
}

/** The maximum number of events in a run. A run with more is probably stuck in a loop. */
const MAX_EVENTS = 1_000_000;

export class Recorder {
  readonly #timeline: Timeline;
  readonly #events: LabEvent[] = [];
  readonly #ownerByValue = new Map<string, string>();
  /** Lock values that weren't randomly generated, such as `1`. Several clients may use the same one. */
  readonly #nonRandomValues = new Set<string>();
  /**
   * Maps provisional owner names such as `c1/~4`, used while it was unknown which call generated a lock value, to final
   * ones such as `c1/3`.
   */
  readonly #ownerByProvisionalName = new Map<string, string>();
  /** Whether to record network messages. They make up most of a history, and no checker needs them. */
  readonly recordsMessages: boolean;
  #messageCount = 0;

  constructor(timeline: Timeline, options: { readonly recordsMessages: boolean }) {
    this.#timeline = timeline;
    this.recordsMessages = options.recordsMessages;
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

  /** Records an event. The object is mutated instead of copied, because copying took a tenth of a run's time. */
  write(newEvent: NewEvent): void {
    if (this.#events.length >= MAX_EVENTS)
      throw new RangeError(`The run exceeded ${MAX_EVENTS} events. Use fewer clients or rounds.`);
    const event = newEvent as { at?: number };
    event.at = this.#timeline.nowUs;
    this.#events.push(event as LabEvent);
  }

  writeForClient(client: string, newEvent: NewClientEvent): void {
    const event = newEvent as { client?: string };
    event.client = client;
    this.write(event as NewEvent);
  }

  nextMessageNumber(): number {
    return ++this.#messageCount;
  }

  /** Returns the owner of a lock value: the call that first used it. */
  ownerOf(value: string, sender: SendingCall): string {
    let owner = this.#ownerByValue.get(value);
    if (owner === undefined) {
      owner = `${sender.client}/${sender.op ?? `~${this.#ownerByValue.size}`}`;
      this.#ownerByValue.set(value, owner);
    }
    return owner;
  }

  /**
   * Returns the owner of a value that is being written to a lock key. `before` is the key's previous owner. If all
   * clients write the same value, such as `1`, the latest writer owns that value.
   */
  ownerOfWrite(value: string, sender: SendingCall, before: string | undefined): string {
    const isPlain = !this.#ownerByValue.has(value) || this.#nonRandomValues.has(value);
    // `op` is 0 or undefined in two cases: when no client made the write (after a restart, for example), and when the
    // process has several concurrent callers.
    if (!isPlain || !sender.op) return this.ownerOf(value, sender);
    if (before?.startsWith(`${sender.client}/`)) return before;
    const owner = `${sender.client}/${sender.op}`;
    this.#nonRandomValues.add(value);
    this.#ownerByValue.set(value, owner);
    return owner;
  }

  /**
   * Sets the owner of a lock value, once it is known which call generated it. `buildHistory` updates the events that were
   * recorded earlier.
   */
  setOwner(value: string, owner: string): void {
    const before = this.#ownerByValue.get(value);
    if (before === owner) return;
    if (before !== undefined) this.#ownerByProvisionalName.set(before, owner);
    this.#ownerByValue.set(value, owner);
  }

  buildHistory(header: RunHeader): History {
    if (this.#ownerByProvisionalName.size > 0)
      for (const event of this.#events) this.#replaceProvisionalOwnerNames(event as OwnerFields);
    return { header, events: this.#events };
  }

  #replaceProvisionalOwnerNames(event: OwnerFields): void {
    const realName = (name: string) => this.#ownerByProvisionalName.get(name) ?? name;
    if (event.owner !== undefined) event.owner = realName(event.owner);
    if (event.text !== undefined) event.text = event.text.replace(/c\d+\/~\d+/g, realName);
  }
}
