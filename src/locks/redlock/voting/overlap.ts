/**
 * Decides whether this client's quorums overlap those of the other lists on its servers. If another list can do without m of
 * its servers, this client may only win a lock with more than m of them. Of two lists, the later one must ensure that.
 *
 * A server that has lost its data has a new identity, and so looks like another server. Until the other client has read it
 * again, it is therefore *unproven*: it can't get this client refused, but its votes don't count either.
 *
 * A *gap* is a server that hasn't answered a list's client. It wins that client no lock, so it is assumed to be shared, and lists
 * of the same servers overlap whatever their gaps. A client that fills a gap, or returns after its lease has expired, keeps its
 * rank, but must wait for the later lists that were admitted meanwhile.
 */

import type {
  IdentifyReply,
  IdentityReply,
  ListedServer,
  ServerList,
  StoredList,
} from '../script/identify.ts';

/** A client's first list has only gaps, but can be admitted at once. Other clients wait this long for its identities. */
export const MAX_STARTING_MS = 1_000;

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

/**
 * Compares this client's list with those that came before it.
 * @param isRunning whether this client was admitted under its current lease, so that any client that is starting will see it
 */
export function findOverlap(survey: Survey, isRunning: boolean): Overlap {
  const overlaps = listRivals(survey).map(({ other, source, isEarlier }): Overlap => {
    if (!isEarlier) return { kind: 'certain' };
    const overlap = compareList(survey, other, source);
    // Two lists that start at once can each seem to be the later one, until both have reached all their servers.
    const mustWait =
      overlap.kind === 'missing' ? !other.wasAdmitted : !isRunning && isStarting(survey, other, source);
    return mustWait ? { kind: 'unproven', instances: [...survey.replies.keys()] } : overlap;
  });
  const missing = overlaps.find(({ kind }) => kind === 'missing');
  const instances = overlaps.flatMap((each) => (each.kind === 'unproven' ? each.instances : []));
  return (
    missing ??
    (instances.length > 0 ? { kind: 'unproven', instances: [...new Set(instances)] } : { kind: 'certain' })
  );
}

/** A list that ranks behind this client's, as one server has last shown it. */
export interface LaterList {
  readonly other: StoredList;
  readonly source: IdentityReply;
  readonly instance: number;
  /** On the monotonic clock. */
  readonly seenAtMs: number;
}

/** Returns the later lists in a survey, and those from `previous` whose server is silent now. */
export function updateLaterLists(survey: Survey, previous: readonly LaterList[], nowMs: number): LaterList[] {
  const ids = new Set(listRivals(survey).flatMap(({ other, isEarlier }) => (isEarlier ? [] : other.id)));
  const shown = survey.replies.flatMap((source, instance) =>
    source?.kind === 'identified'
      ? source.lists
          .filter(({ id }) => ids.has(id))
          .map((other) => ({ other, source, instance, seenAtMs: nowMs }))
      : [],
  );
  return [...shown, ...previous.filter(({ instance }) => survey.replies[instance] === undefined)];
}

/**
 * Whether the client of a later, conflicting list may hold locks, because it didn't see this client's list.
 * @param wasHidden whether this client's list has only just become visible, so that a client that is starting may have missed it
 */
export function isOvertaken(survey: Survey, later: LaterList, wasHidden: boolean, nowMs: number): boolean {
  const { other, seenAtMs } = later;
  const source = { ...later.source, serverTimeMs: later.source.serverTimeMs + nowMs - seenAtMs };
  if (compareList(survey, other, source).kind === 'missing') return other.wasAdmitted || wasHidden;
  return wasHidden && isStarting(survey, other, source);
}

/** Whether this client could win a lock on these instances that a later list's client holds. */
export function canBypass(
  survey: Survey,
  { other, source }: LaterList,
  instances: readonly number[],
): boolean {
  const overlap = compareList(survey, other, source);
  if (overlap.kind !== 'missing' || !other.wasAdmitted) return false;
  const votes = survey.list.servers.length - survey.list.mayBeSilent;
  const unsharedCount = instances.filter((each) => !overlap.shared.includes(each)).length;
  return instances.length >= votes && votes - unsharedCount <= other.mayBeSilent;
}

/** Whether a client is about to replace its first list, whose names don't show that it has this client's servers. */
function isStarting({ list, names }: Survey, other: StoredList, source: IdentityReply): boolean {
  const sharedCount = other.servers.filter(({ name }) => names.includes(name)).length;
  return (
    countGaps(other) === other.servers.length &&
    source.serverTimeMs - other.rank < MAX_STARTING_MS &&
    sharedCount <= list.mayBeSilent + other.mayBeSilent
  );
}

/** Whether a list's client can win a lock. Other clients ignore a list that has too many gaps, unless it is a first list. */
export function canWin(list: ServerList): boolean {
  return countGaps(list) <= list.mayBeSilent || countGaps(list) === list.servers.length;
}

function countGaps({ servers }: ServerList): number {
  return servers.filter(({ identity }) => identity === undefined).length;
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
  // A list was admitted without the servers in its gaps.
  const coversIdentities = ({ servers }: ServerList) =>
    list.servers.every(({ identity }) => !identity || servers.some((each) => each.identity === identity));
  return reply.lists.some(
    (each) =>
      each.isAdmitted &&
      each.mayBeSilent >= list.mayBeSilent &&
      hasSameServers(list, each) &&
      coversIdentities(each),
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

interface Rival {
  readonly other: StoredList;
  /** A reply that contains the list. */
  readonly source: IdentityReply;
  readonly isEarlier: boolean;
}

/**
 * Returns the other lists that can win a lock. Two lists can reach their servers in different orders, so the server with the
 * smallest identity decides which is earlier. The list that was later there always sees the other.
 */
function listRivals(survey: Survey): readonly Rival[] {
  const replies = survey.replies.filter((reply) => reply?.kind === 'identified');
  const seenIds = new Set([survey.list.id, ...survey.earlierIds]);
  const rivals: Rival[] = [];
  for (const source of replies.toSorted((a, b) => (a.identity < b.identity ? -1 : 1))) {
    const ownRank = findOwnRank(survey, source);
    for (const other of source.lists) {
      const isEarlier = other.rank < ownRank || (other.rank === ownRank && other.id < survey.list.id);
      if (canWin(other) && !seenIds.has(other.id)) rivals.push({ other, source, isEarlier });
      seenIds.add(other.id);
    }
  }
  return rivals;
}

/** @param source a reply that contains the other list */
function compareList(survey: Survey, other: StoredList, source: IdentityReply): Overlap {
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
  // Each server that hasn't answered the other client may be any of this client's.
  const gapCount = other.servers.filter(
    ({ identity, name }) => identity === undefined && !shared.some((each) => survey.names[each] === name),
  ).length;
  const possibleCount = shared.length + unidentified.length + Math.min(unlisted.length, gapCount);
  if (shared.length >= neededCount) return { kind: 'certain' };
  if (Math.min(possibleCount, other.servers.length) < neededCount) return { kind: 'missing', other, shared };
  if (shared.length + gapCount >= neededCount) return { kind: 'certain' };
  // This client's own gaps win it no lock either, for as long as their votes don't count.
  const silent = unidentified.filter((instance) => survey.replies[instance] === undefined);
  const isEnough = shared.length + gapCount + silent.length >= neededCount;
  return { kind: 'unproven', instances: isEnough ? silent : unidentified };
}
