/** Tracks how long each lock key existed on each instance, and when a majority of a lock's keys existed at once. */
import type { EventOf } from '../../history/event.ts';
import type { GrantedLock } from './claim.ts';
import type { Span } from './span.ts';

/** The lifetime of one key; `untilUs` is Infinity if it existed until the end of the history. */
export interface KeyLifetime extends Span {
  readonly instance: string;
  readonly key: string;
  readonly owner: string;
  /** Why the key disappeared, or `open` if it never did. */
  readonly endReason: 'key-released' | 'key-expired' | 'key-evicted' | 'back' | 'flush' | 'failover' | 'open';
}

interface MutableKeyLifetime extends KeyLifetime {
  untilUs: number;
  endReason: KeyLifetime['endReason'];
}

export class KeyTracker {
  readonly #lifetimesByOwner = new Map<string, MutableKeyLifetime[]>();
  readonly #openByInstance = new Map<string, Set<MutableKeyLifetime>>();

  /**
   * Records a grant or an extension. It starts a new lifetime if the owner's key doesn't exist at that moment, which
   * also happens when an extension recreates an expired key.
   */
  onKeyGranted({ at, instance, key, owner }: EventOf<'key-granted' | 'key-extended'>): void {
    if (this.#findOpenLifetime(instance, key, owner) !== undefined) return;
    const untilUs = Number.POSITIVE_INFINITY;
    const lifetime: MutableKeyLifetime = { instance, key, owner, fromUs: at, untilUs, endReason: 'open' };
    const lifetimes = this.#lifetimesByOwner.get(owner) ?? [];
    this.#lifetimesByOwner.set(owner, lifetimes);
    lifetimes.push(lifetime);
    this.#openLifetimesOf(instance).add(lifetime);
  }

  onKeyRemoved({
    at,
    kind,
    instance,
    key,
    owner,
  }: EventOf<'key-released' | 'key-expired' | 'key-evicted'>): void {
    const lifetime = this.#findOpenLifetime(instance, key, owner);
    if (lifetime !== undefined) this.#endLifetime(lifetime, at, kind);
  }

  onDataLoss({ at, kind, instance, lost }: EventOf<'back' | 'flush' | 'failover'>): void {
    if (lost.length === 0) return;
    const gone = new Set(lost);
    for (const lifetime of this.#openLifetimesOf(instance))
      if (gone.has(lifetime.key)) this.#endLifetime(lifetime, at, kind);
  }

  finish(): ReadonlyMap<string, readonly KeyLifetime[]> {
    return this.#lifetimesByOwner;
  }

  #endLifetime(lifetime: MutableKeyLifetime, at: number, end: KeyLifetime['endReason']): void {
    lifetime.untilUs = at;
    lifetime.endReason = end;
    this.#openLifetimesOf(lifetime.instance).delete(lifetime);
  }

  #findOpenLifetime(instance: string, key: string, owner: string): MutableKeyLifetime | undefined {
    return this.#lifetimesByOwner
      .get(owner)
      ?.findLast(
        (lifetime) => lifetime.endReason === 'open' && lifetime.instance === instance && lifetime.key === key,
      );
  }

  #openLifetimesOf(instance: string): Set<MutableKeyLifetime> {
    let lifetimes = this.#openByInstance.get(instance);
    if (lifetimes === undefined) this.#openByInstance.set(instance, (lifetimes = new Set()));
    return lifetimes;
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

/** Returns the periods during which at least `count` of the keys existed, in order and without overlaps. */
export function findQuorumSpans(lifetimes: readonly KeyLifetime[], count: number): readonly Span[] {
  const turns = lifetimes
    .flatMap(({ fromUs, untilUs }) => [
      { at: fromUs, by: 1 },
      { at: untilUs, by: -1 },
    ])
    .sort((a, b) => a.at - b.at || b.by - a.by);
  const spans: Span[] = [];
  let standing = 0;
  let since: number | undefined;
  for (const { at, by } of turns) {
    standing += by;
    if (since === undefined && standing >= count) since = at;
    else if (since !== undefined && standing < count) {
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
