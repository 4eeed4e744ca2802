/**
 * Warns if another client's quorum needn't overlap with this one's, or if a server is listed twice. No lock waits for this check
 * or depends on it.
 *
 * Host names don't identify a server, so each stores a random identity (identify.lua). While a quorum is in use, it *surveys* its
 * servers now and then: it reads their identities, and leaves the list from its previous survey for other clients to compare.
 * A server loses its identity with its data. So another list only counts if it was made while this client saw no change, which
 * also excludes the lists of past deployments.
 */

import type { World } from '../../../base/world.ts';
import type { Quorum } from '../core/quorum.ts';
import type { LeaseReply } from '../core/vote.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import { warnOfDuplicateServer, warnOfOtherServers } from '../instance/warning.ts';
import type { Failure } from '../message/answer.ts';
import { isSingleServerValue } from '../message/lock-value.ts';
import { isSimulation } from '../scheduling/async-context.ts';
import { type IdentityReply, identifyRequest, type ServerList } from '../script/identify.ts';

/** The interval doubles after each survey. A Redlock that only lives for one short request sends none. */
const FIRST_INTERVAL_MS = 500;
const MAX_INTERVAL_MS = 30_000;

interface Survey {
  readonly replies: readonly IdentityReply[];
  readonly tookMs: number;
}

export interface OverlapCheckParams {
  readonly batchers: readonly RequestBatcher[];
  readonly quorum: Quorum;
  readonly clientId: string;
  readonly prefix: string;
  readonly world: World;
  readonly maySendInBackground: () => boolean;
}

export class OverlapCheck {
  readonly #params: OverlapCheckParams;
  #intervalMs = FIRST_INTERVAL_MS;
  #dueAtMs: number | undefined;
  /** Changes with each survey and each reconnect, so that older replies are ignored. */
  #generation = 0;
  /** The first and the latest survey that have found the current identities. */
  #unchanged: { readonly first: Survey; readonly latest: Survey } | undefined;

  constructor(params: OverlapCheckParams) {
    this.#params = params;
  }

  /** Called with each reply in a round. @param askedAtMs the start of that round, on the monotonic clock */
  onReply(reply: LeaseReply | Failure, instance: number, askedAtMs: number): void {
    const { batchers, quorum, prefix, world } = this.#params;
    // A survey would change the schedules that replay codes refer to.
    if (isSimulation(world)) return;
    // A single server's client may share the prefix with a quorum, so it only matters if both want the same lock.
    const holder = reply.kind === 'held' ? reply.holder : undefined;
    if (holder !== undefined && quorum.mayBeSilent > 0 && isSingleServerValue(holder))
      warnOfOtherServers(prefix, `locks the same names on ${batchers[instance]!.instance.name} alone`);
    this.#dueAtMs ??= askedAtMs + this.#intervalMs;
    if (askedAtMs < this.#dueAtMs) return;
    this.#dueAtMs = askedAtMs + this.#intervalMs;
    this.#intervalMs = Math.min(2 * this.#intervalMs, MAX_INTERVAL_MS);
    if (this.#params.maySendInBackground() && batchers.every(canBeSurveyed)) void this.#survey();
  }

  /** Starts over, because a backup may have restored an identity that the server had lost in between. */
  onReconnect(): void {
    this.#generation++;
    this.#unchanged = undefined;
  }

  async #survey(): Promise<void> {
    const { batchers, clientId, world } = this.#params;
    const generation = ++this.#generation;
    const startMs = world.monotonicMs();
    const requestNames = batchers.map((_, index) => `${clientId}.${generation}.${index}`);
    const replies = await Promise.all(
      batchers.map((batcher, index) => {
        const request = identifyRequest(requestNames[index]!, this.#ownListFor(index));
        const replied = new Promise<IdentityReply | Failure | { kind: 'paused' }>((resolve) =>
          batcher.send(request, resolve),
        );
        return replied.then((reply) => (reply.kind === 'identified' ? reply : undefined));
      }),
    );
    // Equal identities wouldn't prove a duplicate, because a server may have been cloned from another.
    for (const [index, reply] of replies.entries()) {
      const twin = requestNames.indexOf(reply?.previousRequestName ?? '');
      if (twin >= 0 && twin !== index)
        warnOfDuplicateServer([twin, index].map((each) => batchers[each]!.instance.name));
    }
    if (generation !== this.#generation) return;
    if (replies.every((reply) => reply !== undefined))
      this.#record({ replies, tookMs: Math.ceil(world.monotonicMs() - startMs) });
    else this.#unchanged = undefined;
  }

  #ownListFor(instance: number): ServerList | undefined {
    if (this.#unchanged === undefined) return undefined;
    const { replies, tookMs } = this.#unchanged.latest;
    return {
      readAtMs: replies[instance]!.serverTimeMs - tookMs,
      mayBeSilent: this.#params.quorum.mayBeSilent,
      identities: replies.map(({ identity }) => identity),
    };
  }

  #record(latest: Survey): void {
    const earlier = this.#unchanged?.first;
    const first = earlier?.replies.every(
      ({ identity }, index) => identity === latest.replies[index]!.identity,
    )
      ? earlier
      : latest;
    this.#unchanged = { first, latest };
    for (const [index, { list }] of latest.replies.entries())
      if (list !== undefined && list.readAtMs > first.replies[index]!.serverTimeMs + first.tookMs)
        this.#compare(latest, list);
  }

  /** Two quorums always overlap if they share more servers than both together can do without. */
  #compare({ replies }: Survey, { identities, mayBeSilent }: ServerList): void {
    const { batchers, quorum, prefix } = this.#params;
    const shared = batchers.filter((_, index) => identities.includes(replies[index]!.identity));
    if (shared.length > quorum.mayBeSilent + mayBeSilent) return;
    const names = shared.map(({ instance }) => instance.name).join(', ');
    warnOfOtherServers(prefix, `uses ${identities.length} servers, and shares only ${names} with this one`);
  }
}

/** A sharded server has no single record, and a request to one that is down would wait in its client's queue, and delay `quit`. */
function canBeSurveyed({ isSharded, health, instance }: RequestBatcher): boolean {
  return !(isSharded || health.isStalled || health.isReconnecting || instance.isClosed?.() === true);
}
