/**
 * Creates lock values. A server takes a request with a known value for a repeated one, and answers it without renewing
 * the TTL. So every attempt needs a value of its own, and the requests for a new lock only accept a `NewValue`.
 */
import type { World } from '../../../base/world.ts';

const CLIENT_ID_BYTES = 12;
/** Taking a memory snapshot and restoring it takes longer than this. A new ID costs a waiting caller a new subscription. */
const MIN_PAUSE_MS = 1_000;

declare const NEW_VALUE: unique symbol;

/** A unique name, `@`, and the holder's label. With a label of the user's own, the name ends in `~hostname:pid`. */
export type NewValue = string & { readonly [NEW_VALUE]: true };

export class LockValues {
  /** A random name for this client, which also identifies it in the queues. */
  clientId: string;
  readonly #world: World;
  /** When a call last found this client idle, on the wall clock. */
  #wokenAtMs = Number.NEGATIVE_INFINITY;
  readonly #processLabel: string;
  /** A leading zero in a value's number tells a quorum that the holder uses only one server. */
  readonly #numberPrefix: string;
  #count = 0;

  /** @param processLabel the default label, which names the host and the process */
  constructor(world: World, processLabel: string, { hasSingleServer = false } = {}) {
    this.#numberPrefix = hasSingleServer ? '0' : '';
    this.#processLabel = processLabel;
    this.#world = world;
    this.clientId = world.randomName(CLIENT_ID_BYTES);
  }

  /**
   * Draws a new ID for the first call, and for the first after a pause. The process may have been restored from a memory
   * snapshot since, and its copies would take each other's locks for their own. Only call it while no lock or call uses the ID.
   */
  renewIdAfterPause(): void {
    const nowMs = this.#world.nowMs();
    if (Math.abs(nowMs - this.#wokenAtMs) >= MIN_PAUSE_MS)
      this.clientId = this.#world.randomName(CLIENT_ID_BYTES);
    this.#wokenAtMs = nowMs;
  }

  /** Returns a name that no client has used before. */
  nextName(): string {
    return `${this.clientId}-${this.#numberPrefix}${++this.#count}`;
  }

  next(label: string): NewValue {
    const origin = label === this.#processLabel || label === '' ? '' : `~${this.#processLabel}`;
    return `${this.nextName()}${origin}@${label}` as NewValue;
  }
}

/**
 * Returns a global pattern that finds lock values in a script's arguments, or in their JSON. It cuts a label off at
 * whitespace and at the characters that delimit a value there.
 */
export function createValuePattern(): RegExp {
  return new RegExp(String.raw`[0-9a-f]{${2 * CLIENT_ID_BYTES}}-\d+(?:[~@][^\s|"\\]*)?`, 'g');
}

/** Returns the number in one of this client's values. A later attempt has a larger one. */
export function sequenceNumberOf(value: string): number {
  return Number(/(?<!\d)(\d+)[~@]/.exec(value)?.[1]);
}

const SINGLE_SERVER_VALUE_PATTERN = new RegExp(String.raw`^r?[0-9a-f]{${2 * CLIENT_ID_BYTES}}-0\d+[~@]`);

/** Whether a value comes from a client with only one server. */
export function isSingleServerValue(value: string): boolean {
  return SINGLE_SERVER_VALUE_PATTERN.test(value);
}

/** Returns a lock value without its label. */
export function nameOf(value: string): string {
  const labelAt = value.indexOf('@');
  return labelAt < 0 ? value : value.slice(0, labelAt);
}

/**
 * Derives the value of a caller's reservations (see wait.lua) from that of an attempt. No script reads the prefix. It only keeps
 * the values distinct, so that releasing one doesn't release the other or block it with a tombstone.
 */
export function toReservationValue(value: NewValue): NewValue {
  return `r${value}` as NewValue;
}
