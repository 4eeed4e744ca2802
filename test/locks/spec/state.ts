/**
 * The specification of the lock scripts, part 1 of 5: what a server stores. Read lock.ts next, then restart.ts,
 * queue.ts and backup.ts. lua/locks/README.md gives the reasons, and conformance.test.ts compares the scripts with it.
 *
 * A request is a function that changes a `Server` and returns a reply. `run` applies one to a copy of the state.
 */
import type { Job } from './job.ts';

/** A key exists until the end of its last millisecond. */
export interface Expiring {
  expiresAtMs: number;
}

export type Lock = Expiring &
  /** The token of a reservation is 0. A lock of the `redlock` package has none. */
  (
    | { kind: 'exclusive'; value: string; token: number | undefined }
    /** Each reader holds the lock before its deadline. `WRITER` is no reader, but a writer that is waiting. */
    | { kind: 'shared'; deadlines: Map<string, number> }
  );

export const WRITER = '!';

export interface Resource {
  name: string;
  lock?: Lock | undefined;
  /** The lock's backup copy, which is a field of the record. That of a read lock names no holder, but says whether all readers are listed. */
  backup?: { holder?: { value: string; token: number }; endsAtMs: number; isListed?: boolean } | undefined;
  /** The deadlines of the readers that the record lists. */
  listedReaders?: Map<string, number> | undefined;
  counter?: (Expiring & { token: number }) | undefined;
  /** The largest token that a holder has confirmed in this grace period. */
  confirmed?: (Expiring & { token: number }) | undefined;
  /** By value. The tombstone of an adopted ticket names the adopter. */
  tombstones: Map<string, Expiring & { adopter?: { value: string; token: number } }>;
  queue?: (Expiring & { waiters: Waiter[] }) | undefined;
  /** The queue of a fair lock, by client. */
  line?: (Expiring & { places: Map<string, { ticket: number; aliveUntilMs: number }> }) | undefined;
  /** Only a client up to 0.16 lets it expire. */
  schedule?: (Partial<Expiring> & { dueAtMs: number }) | undefined;
  job?: Job | undefined;
}

export interface Waiter {
  client: string;
  ticket: number;
  value: string;
  ttlMs: number;
  queuedAtMs: number;
}

/** The record. A server that has `until` is in a grace period. check/record.lua explains each field. */
export type RecordFields = Partial<Expiring> & {
  [Field in 'high' | 'floor' | 'since' | 'until' | 'grace' | 'ended' | 'doubt']?: number | undefined;
} & {
  [Field in
    | 'why'
    | 'id'
    | 'term'
    | 'node'
    | 'tokenId'
    | 'tokenTerm'
    | 'run'
    | 'synced'
    | 'mark'
    | 'begun'
    | 'created'
    | 'replaces'
    | 'former'
    | 'setup'
    | 'unevicted'
    | 'identity'
    | 'identified'
    | 'asker'
    | 'lists'
    | `checked:${string}`]?: string | undefined;
};

/** A witness is fresh in the process that wrote it. After a restart, it holds what was written to the AOF. */
export type Witness = Partial<Expiring> & { isFresh: boolean; aofId: string | undefined };

export interface State {
  nowMs: number;
  record: RecordFields;
  /** Clients that trust the data have their own witness. */
  witnesses: { memory?: Witness | undefined; tokens?: Witness | undefined };
  resources: Resource[];
  /** The first sighting of each node's eviction stamp. */
  sightings: Record<string, string>;
}

/** What a script can find out about the process that it runs in. */
export interface Host {
  id: string;
  /** Whether scripts can read INFO, whether that has a run ID, and whether witnesses work. */
  offers: { info: boolean; runId: boolean; witness: boolean };
  /** Whether it is an ACL that refuses INFO in scripts, and not the service. */
  hasAcl: boolean;
  uptimeS: number;
  /** The replication ID before the last promotion, or an empty string. */
  secondId: string;
  /** Whether it has been a replica, if it says so. */
  wasPromoted: boolean | undefined;
  /** Whether it has received replication data, or has a backlog. */
  hasReplicated: boolean;
  /** An upper bound on the time that it took to load its data, if it says how much that was. */
  loadMs: number | undefined;
  hasAof: boolean;
  /** Its `maxmemory-policy`, if it says. */
  evictionPolicy: string | undefined;
  evictionCount: number;
  /** Whether CONFIG RESETSTAT has cleared that count. */
  wasReset: boolean;
  wasFlushed: boolean;
  cluster: { node: string; nodeEpoch: number | undefined; epoch: number } | undefined;
  /** The clients that listen for their turn, and the number that listen for any release. Unknown without PUBSUB. */
  listeners: { clients: readonly string[]; others: number; areVisible: boolean };
}

/** The options of the client that sends a request. */
export interface Client {
  restart: 'record' | 'disk' | 'nothing';
  /** How its requests detect a restart. With `record` they can't, nor with `doubt`, which is for a new connection. */
  sign: 'witness' | 'id' | 'record' | 'doubt';
  graceMs: number;
  /** Whether its quorum has no other server. */
  isAlone: boolean;
  quarantinesNewServers: boolean;
  counterIdleMs: number;
  tombstoneMs: number;
}

export interface Server extends State {
  readonly host: Host;
  readonly client: Client;
  /** The messages that the request has published, each for one client or for all. */
  readonly messages: { resource: string; to: string | undefined; text: string }[];
}

export type Reply = readonly (string | number)[];

/** Applies a request to a copy of the state. */
export function run(state: State, host: Host, client: Client, request: (server: Server) => Reply) {
  const server: Server = { ...structuredClone(state), host, client, messages: [] };
  const reply = request(server);
  return { state: pass(server, 0), reply, messages: server.messages };
}

/** Lets time pass, and removes what has expired or is empty. */
export function pass({ nowMs: before, record, witnesses, resources, sightings }: State, ms: number): State {
  const nowMs = before + ms;
  const live = <T extends Partial<Expiring>>(key: T | undefined, size = 1) =>
    size > 0 && (key?.expiresAtMs ?? nowMs) >= nowMs ? key : undefined;
  return {
    nowMs,
    sightings,
    record: live(record) ?? {},
    witnesses: { memory: live(witnesses.memory), tokens: live(witnesses.tokens) },
    resources: resources.map(
      ({
        name,
        lock,
        backup,
        listedReaders,
        counter,
        confirmed,
        tombstones,
        queue,
        line,
        schedule,
        job,
      }) => ({
        name,
        lock: live(lock, lock?.kind === 'shared' ? lock.deadlines.size : 1),
        backup: live(record) && backup,
        listedReaders: live(record) && listedReaders,
        counter: live(counter),
        confirmed: live(confirmed),
        tombstones: new Map([...tombstones].filter(([, tombstone]) => live(tombstone))),
        queue: live(queue, queue?.waiters.length),
        line: live(line, line?.places.size),
        schedule: live(schedule),
        job,
      }),
    ),
  };
}

/** Returns the end of the grace period. It stays set until the counters are recovered. */
export function graceEndOf(server: Server): number | undefined {
  if (isInDoubt(server)) return server.record.doubt;
  return server.client.restart === 'nothing' ? undefined : server.record.until;
}

/** Whether the client has to wait because it has a new connection to a server without an identity. */
export function isInDoubt({ record, client, nowMs }: Server): boolean {
  const hasGrace = client.restart !== 'nothing' && record.until !== undefined;
  return client.sign === 'doubt' && !hasGrace && (record.doubt ?? 0) > nowMs;
}

export function witnessNameOf({ client }: Server): keyof State['witnesses'] {
  return client.restart === 'record' ? 'memory' : 'tokens';
}

/** Returns the field in which clients with these options note the `since` and the `grace` that they have checked. */
export function policyFieldOf({ graceMs, restart, quarantinesNewServers, isAlone }: Client) {
  const options = `${restart === 'disk' ? ':disk' : ''}${quarantinesNewServers ? ':new' : ''}`;
  return `checked:${graceMs}${options}${isAlone ? '' : ':quorum'}` as const;
}

/**
 * Returns whether the server belongs to the client's quorum, or will after its grace period. Any client can write `high`,
 * so only `begun` proves that. It is `unproven` if a check has yet to decide.
 */
export function membershipOf({ record, client }: Server): 'joined' | 'outside' | 'unproven' {
  if (record.high === undefined) return 'outside';
  if (client.isAlone || record.begun !== undefined || record.until !== undefined) return 'joined';
  return record.mark === undefined ? 'unproven' : 'outside';
}

/** Whether the data is still the data that a check has seen, for a client with these options. */
export function isChecked(server: Server): boolean {
  const { record, host, client } = server;
  const witness = host.offers.witness ? server.witnesses[witnessNameOf(server)] : undefined;
  const checkedId = client.restart === 'record' ? record.id : record.tokenId;
  const isSameData = {
    witness: witness?.isFresh === true,
    id: host.offers.info && host.id === checkedId && witness?.isFresh !== false,
    record: true,
    doubt: true,
  }[client.sign];
  if (client.restart === 'nothing') return isSameData && record.high !== undefined && Boolean(record.floor);
  const isCheckedByEqual = record[policyFieldOf(client)] === `${record.since} ${record.grace}`;
  return isSameData && isCheckedByEqual && membershipOf(server) !== 'unproven';
}

/** Returns the reply to every request for a new lock while the server must not grant any. */
export function refusal(server: Server): Reply | undefined {
  const { record, nowMs } = server;
  const untilMs = graceEndOf(server);
  if (!isChecked(server)) return ['unchecked'];
  if (server.client.restart !== 'nothing' && membershipOf(server) === 'outside') return ['amnesiac'];
  if (untilMs === undefined) return undefined;
  if (untilMs <= nowMs) return answer('unrecovered', { until_ms: untilMs });
  const why = isInDoubt(server)
    ? 'reconnected'
    : (record.why ?? (record.high === 0 ? 'emptied' : 'restarted'));
  return answer('quarantined', { left_ms: untilMs - nowMs, why });
}

/** Returns a keyword, followed by each field that has a value, as `name=value`. */
export function answer(
  keyword: string,
  fields: Readonly<Record<string, string | number | false | undefined>>,
): Reply {
  const given = Object.entries(fields).filter(
    ([, value]) => value !== undefined && value !== false && value !== '',
  );
  return [keyword, ...given.map((field) => field.join('='))];
}

/** Returns the largest token that a resource may have had. */
export function counterOf({ record }: Server, { counter }: Resource): number {
  return Math.max(counter?.token ?? record.high ?? 0, record.floor ?? 0);
}

export function raiseHigh({ record }: Server, token: number): void {
  record.high = Math.max(record.high ?? 0, token);
}

export function setCounter({ nowMs, client }: Server, resource: Resource, token: number): void {
  resource.counter = { token, expiresAtMs: nowMs + client.counterIdleMs };
}

/** Raises `high` and the counters to a token. A resource without a counter only gets one with `creates`. */
export function raiseCounters(
  server: Server,
  resources: readonly Resource[],
  token: number,
  creates = false,
): void {
  for (const resource of resources)
    if (token > counterOf(server, resource) && (creates || resource.counter !== undefined))
      setCounter(server, resource, token);
  raiseHigh(server, token);
}

/** Draws the next token for resources that are locked together. */
export function nextToken(
  server: Server,
  resources: readonly Resource[],
  least: number,
  creates: boolean,
): number {
  const token = Math.max(least, ...resources.map((resource) => counterOf(server, resource) + 1));
  raiseCounters(server, resources, token, creates);
  return token;
}
