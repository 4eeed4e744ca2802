/**
 * Creates lock values. A server takes a request with a known value for a repeated one, and answers it without renewing
 * the TTL. So every attempt needs a value of its own, and the requests for a new lock only accept a `NewValue`.
 */
import type { World } from '../../../base/world.ts';

const CLIENT_ID_BYTES = 12;

declare const NEW_VALUE: unique symbol;

/** A unique name, `@`, and the holder's label. */
export type NewValue = string & { readonly [NEW_VALUE]: true };

export class LockValues {
  /** A random name for this client. */
  readonly clientId: string;
  #count = 0;

  constructor(world: World) {
    this.clientId = world.randomName(CLIENT_ID_BYTES);
  }

  /** Returns a name that no client has used before. */
  nextName(): string {
    return `${this.clientId}-${++this.#count}`;
  }

  next(label: string): NewValue {
    return `${this.nextName()}@${label}` as NewValue;
  }
}

/** Returns a lock value without its label. */
export function nameOf(value: string): string {
  const labelAt = value.indexOf('@');
  return labelAt < 0 ? value : value.slice(0, labelAt);
}
