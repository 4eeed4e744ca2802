/** Follows each `acquire` call during a run, until it fails or its lock is released. Calls have names such as `c1/3`. */
import type { LabEvent } from './event.ts';

interface AcquireCall {
  readonly resources: readonly string[];
  readonly startedAtUs: number;
  /** When Redis last ran one of its commands while another call held the lock. */
  waitedUntilUs: number | undefined;
}

export class AcquireCalls {
  readonly #pending = new Map<string, AcquireCall>();
  readonly #unreleasedTtlOnly = new Map<string, AcquireCall>();
  readonly #latestByClient = new Map<string, string>();
  #firstGrantAtUs = Number.POSITIVE_INFINITY;

  onClientEvent(client: string, event: LabEvent): void {
    if (event.kind === 'release') this.#unreleasedTtlOnly.delete(`${client}/${event.lock}`);
    if (event.kind === 'granted') this.#firstGrantAtUs = Math.min(this.#firstGrantAtUs, event.at);
    if (!('op' in event) || event.kind === 'abort') return;
    const name = `${client}/${event.op}`;
    const call = this.#pending.get(name);
    this.#pending.delete(name);
    if (event.kind === 'granted' && event.isTtlOnly && call) this.#unreleasedTtlOnly.set(name, call);
    if (event.kind !== 'acquire') return;
    const { resource, resources = [resource] } = event;
    this.#pending.set(name, { resources, startedAtUs: event.at, waitedUntilUs: undefined });
    this.#latestByClient.set(client, name);
  }

  /** @param isTaken whether a call other than the given one has a key for the resource on the command's server */
  onCommand(name: string, atUs: number, isTaken: (resource: string, call: string) => boolean): void {
    const call = this.#pending.get(name);
    if (call?.resources.some((resource) => isTaken(resource, name))) call.waitedUntilUs = atUs;
  }

  isPending(name: string): boolean {
    return this.#pending.has(name);
  }

  /** Whether a pending call has found the lock taken, or may be queued behind the waiters of an earlier holder. */
  mayBeWaiting(name: string): boolean {
    const call = this.#pending.get(name);
    return (
      call !== undefined && (call.waitedUntilUs !== undefined || call.startedAtUs > this.#firstGrantAtUs)
    );
  }

  latestOf(client: string): string | undefined {
    return this.#latestByClient.get(client);
  }

  /**
   * If `client` holds this unreleased lock with only a TTL, returns the earliest time from which it may
   * count that TTL. Time spent waiting for another holder doesn't count.
   */
  findOwnTtlStartUs(name: string, client: string): number | undefined {
    const call = name.startsWith(`${client}/`) ? this.#unreleasedTtlOnly.get(name) : undefined;
    return call?.waitedUntilUs ?? call?.startedAtUs;
  }
}
