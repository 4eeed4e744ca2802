/**
 * Records the events of a run as they happen, each with the current simulated time. Lock values are random, so the
 * recorder replaces each with the name of the call that owns it, such as `c1/3`.
 */

import type { Timeline } from '../world/timeline.ts';
import { AcquireCalls } from './acquire-calls.ts';
import type { LabEvent, RunHeader } from './event.ts';
import { type History, MAX_EVENTS } from './history.ts';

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
   * The number of the call, or 0 outside a call. Undefined if the process has several concurrent callers, because the lab then only learns
   * which call sent a lock value when that call is granted the lock.
   */
  readonly op: number | undefined;
}

/** The fields of an event that may contain a provisional owner name, which `buildHistory` replaces. */
interface OwnerFields {
  owner?: string;
  text?: string;
}

/** A shorter random value could be part of another value by chance. */
const MIN_RANDOM_ID_LENGTH = 8;

export class Recorder {
  readonly acquireCalls = new AcquireCalls();
  readonly #timeline: Timeline;
  readonly #events: LabEvent[] = [];
  readonly #ownerByValue = new Map<string, string>();
  /** Lock values that aren't tied to one call, such as `1` or an ID made at start-up. */
  readonly #reusableValues = new Set<string>();
  /** The random values that processes have generated, and the calls that generated them. */
  readonly #randomValues = new Set<string>();
  readonly #callsWithRandomValue = new Set<string>();
  /** The random values that are long enough to be recognised inside another value, the oldest first. */
  readonly #randomIds: { readonly id: string; readonly client: string }[] = [];
  #renamedValueCount = 0;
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
    this.acquireCalls.onClientEvent(client, event as LabEvent);
  }

  nextMessageNumber(): number {
    return ++this.#messageCount;
  }

  /** Records that a process has generated a random value, which it may send much later as the value of a lock. */
  onRandomValue(value: string, sender: SendingCall): void {
    this.#randomValues.add(value);
    if (value.length >= MIN_RANDOM_ID_LENGTH) this.#randomIds.push({ id: value, client: sender.client });
    this.#callsWithRandomValue.add(this.ownerOf(value, sender));
    if (sender.op === 0) this.#reusableValues.add(value);
  }

  /** Returns the owner of a lock value: the call that first used it. */
  ownerOf(value: string, sender: SendingCall): string {
    return this.#ownerByValue.getOrInsertComputed(
      value,
      () => this.#findWaiter(value, sender) ?? this.#nameOf(sender),
    );
  }

  /**
   * Returns the owner of a value that is being written to a lock key. `before` is the key's previous owner. A value
   * belongs to the call that writes it, unless that write is late or made on behalf of another call.
   */
  ownerOfWrite(value: string, sender: SendingCall, before: string | undefined): string {
    // `op` is 0 if no client made the write, as after a restart of the server.
    if (sender.op === 0 || this.#isTiedToCall(value, sender)) return this.ownerOf(value, sender);
    const waiter = this.#findWaiter(value, sender);
    if (waiter !== undefined) return waiter;
    if (before?.startsWith(`${sender.client}/`)) return before;
    const known = this.#ownerByValue.get(value);
    // With concurrent callers, one call's writes to several instances must share their provisional name.
    if (sender.op === undefined && known?.startsWith(`${sender.client}/~`)) return known;
    if (known !== undefined) this.#renamedValueCount++;
    const owner = this.#nameOf(sender);
    if (sender.op !== undefined) this.#reusableValues.add(value);
    this.#ownerByValue.set(value, owner);
    return owner;
  }

  /**
   * Whether a value stays with the call that generated it. A later call that has generated no value of its own is
   * reusing this one, so it isn't just the sender of a late write.
   */
  #isTiedToCall(value: string, sender: SendingCall): boolean {
    if (!this.#ownerByValue.has(value) || this.#reusableValues.has(value)) return false;
    if (sender.op === undefined || !this.#randomValues.has(value)) return true;
    return this.#callsWithRandomValue.has(this.#nameOf(sender));
  }

  /**
   * Returns the call of another process for which `sender` writes a value, as when a release hands the lock to a waiter.
   * The newest random ID in the value shows whose it is. If a process reuses its ID, that is its latest call.
   *
   * A sender that is acquiring writes for itself, unless the ID is that of one waiting call. It has then only borrowed the
   * ID, as with an epoch that all processes share, so that identifies nobody from then on.
   */
  #findWaiter(value: string, sender: SendingCall): string | undefined {
    const origin = this.#randomIds.findLast(({ id }) => value.includes(id));
    if (origin === undefined || origin.client === sender.client) return undefined;
    const { id, client } = origin;
    const { acquireCalls } = this;
    const owner = this.#reusableValues.has(id) ? undefined : this.#ownerByValue.get(id);
    if (!acquireCalls.isPending(`${sender.client}/${sender.op}`))
      return owner ?? acquireCalls.latestOf(client);
    if (owner !== undefined && acquireCalls.mayBeWaiting(owner)) return owner;
    this.#randomIds.splice(this.#randomIds.indexOf(origin), 1);
    return undefined;
  }

  /** Returns the name of a call, or a new provisional name if the call is unknown. */
  #nameOf({ client, op }: SendingCall): string {
    return `${client}/${op ?? `~${this.#ownerByValue.size + this.#renamedValueCount}`}`;
  }

  /**
   * Sets the owner of a lock value, once it is known which call generated it. `buildHistory` updates the events that were
   * recorded earlier.
   */
  setOwner(value: string, owner: string): void {
    const before = this.#ownerByValue.get(value);
    if (before === owner) return;
    if (before?.includes('/~')) this.#ownerByProvisionalName.set(before, owner);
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
