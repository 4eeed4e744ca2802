/** Tracks how long each lock key existed on each instance, and when a majority of a lock's keys existed at once. */
import { type EventOf, NO_EXPIRY_US } from '../../history/event.ts';
import type { GrantedLock } from './claim.ts';
import type { Span } from './span.ts';

/** The lifetime of one key; `untilUs` is Infinity if it existed until the end of the history. */
export interface KeyLifetime extends Span {
  /** Set if another client has extended the TTL that the owner last set: that client, and when the key was due to expire. */
  readonly foreignRenewal?: { readonly by: string; readonly dueAtUs: number } | undefined;
  /** Set if a data loss has undone a renewal: when the key would have expired otherwise. */
  readonly lostRenewalUntilUs?: number;
  readonly instance: string;
  readonly key: string;
  readonly owner: string;
  /** Why the key disappeared, or `open` if it never did. */
  readonly endReason: 'key-released' | 'key-expired' | 'key-evicted' | 'back' | 'flush' | 'failover' | 'open';
}

interface MutableKeyLifetime extends KeyLifetime {
  untilUs: number;
  endReason: KeyLifetime['endReason'];
  foreignRenewal?: KeyLifetime['foreignRenewal'];
  lostRenewalUntilUs?: number;
  /** When the key last survived a data loss. The history then repeats its grant, with the TTL that has survived. */
  survivedLossAtUs?: number;
  lastWrittenAtUs: number;
  /** When the key is due to expire, or did. Undefined if it has no TTL. */
  expiresAtUs: number | undefined;
  /** The owner in the key's events. It differs from `owner` once a later call has taken the key over. */
  readonly recordedOwner: string;
}

export class KeyTracker {
  readonly #lifetimesByOwner = new Map<string, MutableKeyLifetime[]>();
  readonly #openByInstance = new Map<string, Set<MutableKeyLifetime>>();

  /**
   * Records a grant or an extension. It starts a new lifetime if the owner's key doesn't exist at that moment, which
   * also happens when an extension recreates an expired key. Returns the key's owner.
   */
  onKeyGranted({
    at,
    instance,
    key,
    owner,
    untilUs = NO_EXPIRY_US,
    by,
  }: EventOf<'key-granted' | 'key-extended'>): string {
    const lifetime =
      this.#findOpenLifetime(instance, key, owner) ??
      this.#startLifetime({
        instance,
        key,
        owner,
        recordedOwner: owner,
        fromUs: at,
        untilUs: Number.POSITIVE_INFINITY,
        endReason: 'open',
        lastWrittenAtUs: at,
        expiresAtUs: undefined,
      });
    const dueAtUs = lifetime.expiresAtUs;
    if (at === lifetime.survivedLossAtUs && dueAtUs !== undefined && untilUs < dueAtUs)
      lifetime.lostRenewalUntilUs = Math.max(dueAtUs, lifetime.lostRenewalUntilUs ?? 0);
    // A key that has survived a data loss is granted again, but its owner hasn't renewed it.
    if (by === undefined && at !== lifetime.survivedLossAtUs) lifetime.foreignRenewal = undefined;
    else if (by !== undefined && dueAtUs !== undefined && untilUs > dueAtUs)
      lifetime.foreignRenewal ??= { by, dueAtUs };
    lifetime.expiresAtUs = untilUs < NO_EXPIRY_US ? untilUs : undefined;
    if (by === undefined) lifetime.lastWrittenAtUs = at;
    return lifetime.owner;
  }

  /**
   * Handles a granted call that created no key, but renewed one that an earlier call of its process left behind. Locks
   * with one value per process acquire that way. Returns the lifetimes that this has ended.
   */
  takeOverKeys(
    { client, op, resource, at }: EventOf<'acquire'>,
    isInUse: (owner: string) => boolean,
  ): readonly KeyLifetime[] {
    const owner = `${client}/${op}`;
    if (this.#lifetimesByOwner.has(owner)) return [];
    const renewed = [...this.#openByInstance.values()]
      .flatMap((open) => [...open])
      .filter(
        (life) => life.key === resource && life.owner.startsWith(`${client}/`) && life.lastWrittenAtUs > at,
      );
    const taken = renewed.filter((life) => !isInUse(life.owner));
    for (const life of taken) {
      this.#startLifetime({ ...life, owner, fromUs: life.lastWrittenAtUs });
      this.#endLifetime(life, life.lastWrittenAtUs, 'key-released');
    }
    return taken;
  }

  /**
   * Returns when a lock's keys stop being on `quorum` instances by their TTLs alone, or undefined if they never were.
   * A key without a TTL is given the one that the client asked for.
   */
  findExpiryUs({ client, op, resource, ttlUs }: EventOf<'acquire'>, quorum: number): number | undefined {
    const expiries = new Map<string, number>();
    for (const life of this.#lifetimesByOwner.get(`${client}/${op}`) ?? [])
      if (life.key === resource)
        expiries.set(life.instance, life.expiresAtUs ?? life.lastWrittenAtUs + ttlUs);
    return [...expiries.values()].sort((a, b) => b - a)[quorum - 1];
  }

  /** Counts the instances on which a call's process has had a key for its resource since the call began. */
  countInstancesWithKey({ client, resource, at }: EventOf<'acquire'>): number {
    const lifetimes = [...this.#lifetimesByOwner.values()]
      .flat()
      .filter(
        ({ owner, key, untilUs }) => owner.startsWith(`${client}/`) && key === resource && untilUs > at,
      );
    return new Set(lifetimes.map(({ instance }) => instance)).size;
  }

  /** Returns the key's owner. */
  onKeyRemoved({
    at,
    kind,
    instance,
    key,
    owner,
  }: EventOf<'key-released' | 'key-expired' | 'key-evicted'>): string {
    const lifetime = this.#findOpenLifetime(instance, key, owner);
    if (lifetime === undefined) return owner;
    this.#endLifetime(lifetime, at, kind);
    if (kind === 'key-expired') lifetime.expiresAtUs = at;
    return lifetime.owner;
  }

  onDataLoss({ at, kind, instance, lost }: EventOf<'back' | 'flush' | 'failover'>): void {
    const gone = new Set(lost);
    for (const lifetime of this.#openLifetimesOf(instance))
      if (gone.has(lifetime.key)) this.#endLifetime(lifetime, at, kind);
      else lifetime.survivedLossAtUs = at;
  }

  finish(): ReadonlyMap<string, readonly KeyLifetime[]> {
    return this.#lifetimesByOwner;
  }

  #startLifetime(lifetime: MutableKeyLifetime): MutableKeyLifetime {
    this.#lifetimesByOwner.getOrInsert(lifetime.owner, []).push(lifetime);
    this.#openLifetimesOf(lifetime.instance).add(lifetime);
    return lifetime;
  }

  #endLifetime(lifetime: MutableKeyLifetime, at: number, end: KeyLifetime['endReason']): void {
    lifetime.untilUs = at;
    lifetime.endReason = end;
    this.#openLifetimesOf(lifetime.instance).delete(lifetime);
  }

  #findOpenLifetime(instance: string, key: string, owner: string): MutableKeyLifetime | undefined {
    for (const lifetime of this.#openLifetimesOf(instance))
      if (lifetime.recordedOwner === owner && lifetime.key === key) return lifetime;
    return undefined;
  }

  #openLifetimesOf(instance: string): Set<MutableKeyLifetime> {
    return this.#openByInstance.getOrInsertComputed(instance, () => new Set());
  }
}

/**
 * Returns the lifetimes of a lock's keys. For a multi-resource lock, returns only the keys of the resource in
 * `asked.resource`.
 */
export function keyLifetimesOf(
  keys: ReadonlyMap<string, readonly KeyLifetime[]>,
  { name, acquireEvent }: GrantedLock,
): readonly KeyLifetime[] {
  const lifetimes = keys.get(name) ?? [];
  return acquireEvent.resources === undefined
    ? lifetimes
    : lifetimes.filter(({ key }) => key === acquireEvent.resource);
}

/** Returns the periods during which at least `count` instances had one of the keys, in order and without overlaps. */
export function findQuorumSpans(lifetimes: readonly KeyLifetime[], count: number): readonly Span[] {
  const turns = lifetimes
    .flatMap(({ instance, fromUs, untilUs }) => [
      { instance, at: fromUs, by: 1 },
      { instance, at: untilUs, by: -1 },
    ])
    .sort((a, b) => a.at - b.at || b.by - a.by);
  const spans: Span[] = [];
  // Lifetimes on one instance overlap if a lost key still counts, and its holder has stored it again.
  const keyCounts = new Map<string, number>();
  let since: number | undefined;
  for (const { instance, at, by } of turns) {
    const keyCount = (keyCounts.get(instance) ?? 0) + by;
    if (keyCount > 0) keyCounts.set(instance, keyCount);
    else keyCounts.delete(instance);
    if (since === undefined && keyCounts.size >= count) since = at;
    else if (since !== undefined && keyCounts.size < count) {
      if (at > since) spans.push({ fromUs: since, untilUs: at });
      since = undefined;
    }
  }
  return spans;
}

/** Returns the first time in a span that `standing` doesn't cover, or undefined if the whole span is covered. */
export function findFirstUncoveredUs(
  { fromUs, untilUs }: Span,
  standing: readonly Span[],
): number | undefined {
  let at = fromUs;
  for (const span of standing) {
    if (span.fromUs > at) break;
    at = Math.max(at, span.untilUs);
  }
  return at < untilUs ? at : undefined;
}
