/**
 * Decides whether this client's quorums overlap those of the other lists on its servers. If another list can do without m of
 * its servers, this client may only win a lock with more than m of them. Of two lists, the later one must ensure that.
 *
 * A server that has lost its data has a new identity, and so looks like another server. Until the other client has read it
 * again, it is therefore *unproven*: it can't get this client refused, but its votes don't count either.
 */

import type {
  IdentifyReply,
  IdentityReply,
  ListedServer,
  ServerList,
  StoredList,
} from '../script/identify.ts';

/** The replies to one exchange of lists. */
export interface Survey {
  /** This client's names for its servers, percent-encoded. */
  readonly names: readonly string[];
  /** Undefined for a server that hasn't answered. */
  readonly replies: readonly (IdentifyReply | undefined)[];
  readonly tookMs: number;
  /** This client's list, according to these replies. */
  readonly list: ServerList;
  /** The IDs under which it has been stored before. */
  readonly earlierIds: readonly string[];
}

export type Overlap =
  | { readonly kind: 'certain' }
  /** The quorums only overlap if this client does without these instances. */
  | { readonly kind: 'unproven'; readonly instances: readonly number[] }
  | { readonly kind: 'missing'; readonly other: ServerList; readonly shared: readonly number[] };

export function findOverlap(survey: Survey): Overlap {
  const overlaps = listEarlierLists(survey).map(([other, reply]): Overlap => {
    const overlap = compareList(survey, other, reply);
    // Two lists that start at once can each seem to be the later one, until both have reached all their servers.
    const mustWait =
      overlap.kind === 'missing'
        ? !other.isAdmitted
        : overlap.kind === 'unproven' && !showsAdmitted(reply, other);
    return mustWait ? { kind: 'unproven', instances: [...survey.replies.keys()] } : overlap;
  });
  const missing = overlaps.find(({ kind }) => kind === 'missing');
  const instances = overlaps.flatMap((each) => (each.kind === 'unproven' ? each.instances : []));
  return (
    missing ??
    (instances.length > 0 ? { kind: 'unproven', instances: [...new Set(instances)] } : { kind: 'certain' })
  );
}

/** Returns this client's rank on a server, or Infinity if its list isn't stored there. */
export function findOwnRank({ list, earlierIds }: Survey, { lists }: IdentityReply): number {
  const isOwn = (each: ServerList) =>
    earlierIds.includes(each.id) || (each.mayBeSilent === list.mayBeSilent && hasSameServers(list, each));
  return Math.min(...lists.filter(isOwn).map(({ rank }) => rank));
}

/** Whether a client with these servers, and no larger a quorum, is already admitted. Any list in their way then has to yield. */
export function showsAdmitted(reply: IdentifyReply | undefined, list: ServerList): boolean {
  if (reply?.kind !== 'identified') return false;
  return reply.lists.some(
    (each) => each.isAdmitted && each.mayBeSilent >= list.mayBeSilent && hasSameServers(list, each),
  );
}

/** Compares the servers by their identities, or by their names if one side hasn't got an answer. */
function hasSameServers(own: ServerList, other: ServerList): boolean {
  const isListed = ({ identity, name }: ListedServer) =>
    other.servers.some((each) =>
      identity && each.identity ? identity === each.identity : name === each.name,
    );
  return own.servers.length === other.servers.length && own.servers.every(isListed);
}

/** Returns two instances that are the same server. Equal identities don't prove that, because a server may have been cloned. */
export function findDuplicates(
  { replies }: Survey,
  requestNames: readonly (string | undefined)[],
): readonly number[] | undefined {
  for (const [index, reply] of replies.entries()) {
    if (reply?.kind !== 'identified') continue;
    const twin = replies.findIndex((other, at) => {
      if (at === index || other?.kind !== 'identified' || other.identity !== reply.identity) return false;
      return (
        reply.previousRequestName === requestNames[at] ||
        (reply.processId !== undefined && reply.processId === other.processId)
      );
    });
    if (twin >= 0) return [twin, index];
  }
  return undefined;
}

/**
 * Returns the lists that came before this client's, each with a reply that contains it. Two lists can reach their servers in
 * different orders, so the server with the smallest identity decides. The list that was later there always sees the other.
 */
function listEarlierLists(survey: Survey): readonly (readonly [StoredList, IdentityReply])[] {
  const replies = survey.replies.filter((reply) => reply?.kind === 'identified');
  const seenIds = new Set([survey.list.id, ...survey.earlierIds]);
  const earlier: (readonly [StoredList, IdentityReply])[] = [];
  for (const reply of replies.toSorted((a, b) => (a.identity < b.identity ? -1 : 1))) {
    const ownRank = findOwnRank(survey, reply);
    for (const other of reply.lists) {
      const isEarlier = other.rank < ownRank || (other.rank === ownRank && other.id < survey.list.id);
      if (isEarlier && !seenIds.has(other.id)) earlier.push([other, reply]);
      seenIds.add(other.id);
    }
  }
  return earlier;
}

/** @param source a reply that contains the other list */
export function compareList(survey: Survey, other: StoredList, source: IdentityReply): Overlap {
  const listAgeMs = source.serverTimeMs - other.readAtMs + survey.tookMs;
  const shared: number[] = [];
  const unidentified: number[] = [];
  const unlisted: number[] = [];
  for (const [instance, reply] of survey.replies.entries()) {
    if (reply?.kind === 'paused') continue;
    const mayHaveChanged = reply === undefined || reply.ageMs <= listAgeMs;
    // Equal names only count for want of identities, because `localhost` is a different server on each host.
    const isListed = other.servers.some(({ identity, name }) =>
      identity !== undefined && identity === reply?.identity
        ? true
        : name === survey.names[instance] && (identity === undefined || mayHaveChanged),
    );
    if (isListed || reply?.lists.some(({ id }) => id === other.id)) shared.push(instance);
    else (mayHaveChanged ? unidentified : unlisted).push(instance);
  }
  const neededCount = survey.list.mayBeSilent + other.mayBeSilent + 1;
  if (shared.length >= neededCount) return { kind: 'certain' };
  // Each server that hasn't answered the other client may be any of this client's.
  const gapCount = other.servers.filter(({ identity }) => identity === undefined).length;
  const possibleCount = shared.length + unidentified.length + Math.min(unlisted.length, gapCount);
  if (Math.min(possibleCount, other.servers.length) < neededCount) return { kind: 'missing', other, shared };
  return { kind: 'unproven', instances: gapCount > 0 ? [...unidentified, ...unlisted] : unidentified };
}
