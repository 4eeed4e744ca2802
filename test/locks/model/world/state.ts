/** A state of the model: servers, clients, the connections between them, and what the properties must remember. */
import type { ClientState } from '../machine/client.ts';
import type { Input, Request } from '../machine/protocol.ts';
import type { Dataset } from '../machine/server.ts';
import type { Deployment } from './setting.ts';

/** One process of a Redis server. */
export interface ServerProcess {
  readonly data: Dataset;
  /** 0 for the primary's machine, and 1 for the replica's. */
  readonly machine: number;
  /** The run ID. */
  readonly run: number;
  readonly startedAtMs: number;
  readonly loadedKeys: number;
  /** The previous replication ID, which a promotion sets; otherwise 0. */
  readonly term: number;
  /** The cluster's epoch, which every promotion raises. */
  readonly epoch: number;
  readonly wasReplica: boolean;
  /** Whether it was already running beside the previous master, at another address. */
  readonly hasTakenOver?: true | undefined;
  /** Whether it had its own record before it took over. If that is older than the old server's, it looks like a failback. */
  readonly wasUsed?: boolean | undefined;
  /** The number of keys that it has evicted. */
  readonly evictions?: number | undefined;
  /** Its `maxmemory-policy`, if an operator has changed the deployment's. */
  readonly policy?: Deployment['eviction'] | undefined;
  /** The offset of its clock. */
  readonly clockMs: number;
}

/** The processes behind one address. */
export interface Server {
  master: ServerProcess;
  /** When the master crashed; undefined while it is up. */
  downAtMs: number | undefined;
  /** The data of the last snapshot, which is also all that a lagging replica has. */
  saved: Dataset;
  /** The data that survives a crash: that snapshot, or what a later WAITAOF has confirmed. */
  onDisk: Dataset;
  /** In a random walk, the data before each write that isn't known to be on disk. */
  unsynced: readonly Dataset[];
  hasLostData: boolean;
  /** The master that the last failover replaced. */
  old: ServerProcess | undefined;
  /** When that master closes its connections; undefined once it has. */
  oldStopsAtMs: number | undefined;
  /** Another server, which is running and will take over the address. */
  successor: ServerProcess | undefined;
  /** The clients that haven't used the server, as a bit set, while none of the others has seen that it lost its record. */
  strangers: number;
  /** The locks that earlier masters stored, which this one must protect. */
  owed: readonly OwedLock[];
  /** The records that have been checked on this master by a client that must find its loss, each followed by that client. */
  checked: readonly string[];
}

export interface OwedLock {
  readonly key: string;
  readonly value: string;
  /** The true time at which it would have expired. */
  readonly untilMs: number;
  /** When the master that stored it stopped doing so. Only set for a lock that outlasts a grace period. */
  readonly lostAtMs?: number;
}

export interface Reply {
  readonly input: Input;
  readonly key: string;
  /** The request that it answers, unless it is a published message. */
  readonly request: Request | undefined;
}

/** The connection of one client to one server. */
export interface Link {
  to: 'master' | 'old' | 'nothing';
  /** The direction in which nothing arrives. A client whose requests are stalled can't reconnect either. */
  stalled: 'requests' | 'replies' | undefined;
  requests: readonly Request[];
  replies: readonly Reply[];
  /** Requests that were on their way when the connection was reset, and may still arrive. */
  strays: readonly Request[];
  channels: readonly string[];
  hasAnswered: boolean;
  /** Whether the client has received the result of a check, and so would notice a loss. */
  hasChecked: boolean;
  /** Whether it has received one from the current master since the last failover, and so would notice a failback. */
  knowsNewMaster: boolean;
  /** Whether the client has followed Sentinel to this connection, and so must pause the old master. */
  hasFollowed: boolean;
  /** When the server came back after a restart or failover, if the client hasn't reached it since. */
  awayAtMs: number | undefined;
}

export interface Client {
  state: ClientState;
  status: 'running' | 'paused' | 'killed';
  /** Whether it was paused between checking its lock and writing. */
  isWriting: boolean;
  calledAtMs: number;
}

/** The history that the properties depend on. */
export interface Ledger {
  /** By name, the largest token of any holder and of any writer. */
  readonly tokens: Readonly<Record<string, { readonly any: number; readonly writer: number }>>;
  /** The tokens that `forceRelease` was called for, and those for which it has returned true. */
  readonly targeted: readonly number[];
  readonly revoked: readonly number[];
  readonly ticket:
    | { readonly text: string; readonly untilMs: number; readonly isAdopted: boolean }
    | undefined;
  /** The clients that have asked for a fair lock or for both names, in the order of their latest calls. */
  readonly line: readonly number[];
  /** The times of the calls that ran the job. */
  readonly runs: readonly number[];
  /** The last time at which a call of `runOnce` may have used up a period. */
  readonly jobAtMs: number | undefined;
  /** Whether data or a client's requests have been lost. */
  readonly hasLoss: boolean;
  /** Whether a request has been dropped without an error, or has arrived after its connection was reset. */
  readonly hasLostRequest: boolean;
  /** The values of the locks that older data has brought back. */
  readonly restored: readonly string[];
  /** The worst data loss so far: a server has come back empty, or with data that is out of date. */
  readonly loss: 'none' | 'empty' | 'stale';
  /** The kinds of loss that a caller has chosen not to wait for, each with the name that it asked for. */
  readonly trusted: readonly `${'empty' | 'stale'} ${string}`[];
  /** Whether a server that lost data came back with a token clock that was behind the tokens. */
  readonly isClockBehind: boolean;
}

/** How many more moves of each kind a run may make. */
export interface Budget {
  calls: number;
  faults: number;
  /** Connections that stall at a particular message. */
  delays: number;
  waits: number;
  saves: number;
}

export interface State {
  nowMs: number;
  readonly servers: readonly Server[];
  readonly clients: readonly Client[];
  /** By client, then by server. */
  readonly links: readonly (readonly Link[])[];
  ledger: Ledger;
  readonly left: Budget;
  /** The last run ID or replication ID that was drawn. */
  ids: number;
}

export function copyState({ nowMs, servers, clients, links, ledger, left, ids }: State): State {
  return {
    nowMs,
    servers: servers.map((server) => ({ ...server })),
    clients: clients.map((client) => ({ ...client })),
    links: links.map((row) => row.map((link) => ({ ...link }))),
    ledger,
    left: { ...left },
    ids,
  };
}

/** Returns a string that is equal for two states only if they have the same futures, whatever their budgets. */
export function keyOf({ nowMs, servers, clients, links, ledger, ids }: State): string {
  const parts: unknown[] = [nowMs, ids, JSON.stringify(ledger)];
  for (const {
    master,
    downAtMs,
    saved,
    onDisk,
    hasLostData,
    old,
    oldStopsAtMs,
    successor,
    strangers,
    owed,
    checked,
  } of servers)
    parts.push(
      processKey(master),
      downAtMs,
      saved.id,
      onDisk.id,
      hasLostData,
      old && processKey(old),
      oldStopsAtMs,
      successor && processKey(successor),
      strangers,
      JSON.stringify(owed),
      checked,
    );
  for (const { state, status, isWriting, calledAtMs } of clients)
    parts.push(status === 'killed' ? status : [state.id, status, isWriting, calledAtMs]);
  for (const {
    to,
    stalled,
    requests,
    replies,
    strays,
    channels,
    hasAnswered,
    hasChecked,
    knowsNewMaster,
    hasFollowed,
    awayAtMs,
  } of links.flat())
    parts.push(
      to,
      stalled,
      requests.map(requestKey),
      replies.map(({ key }) => key),
      strays.map(requestKey),
      channels,
      hasAnswered,
      hasChecked,
      knowsNewMaster,
      hasFollowed,
      awayAtMs,
    );
  return parts.join(';');
}

export function processKey({
  data,
  machine,
  run,
  startedAtMs,
  loadedKeys,
  epoch,
  term,
  wasReplica,
  hasTakenOver,
  wasUsed,
  evictions,
  policy,
  clockMs,
}: ServerProcess): string {
  return `${data.id} ${machine} ${run} ${startedAtMs} ${loadedKeys} ${epoch} ${term} ${wasReplica} ${hasTakenOver} ${wasUsed} ${evictions} ${policy} ${clockMs}`;
}

function requestKey(request: Request): string {
  return request.kind === 'script'
    ? `${request.number} ${request.script.name} ${request.call.id}${request.isForOldMaster ? ' old' : ''}`
    : JSON.stringify(request);
}

/** Whether a schedule, an adoption or a forced release has left a record that no holder would write again. */
export function dependsOnRecords({ ledger, clients }: State): boolean {
  const isAdopting = clients.some(({ state }) => state.output.pending.includes('adopt'));
  return (
    ledger.jobAtMs !== undefined ||
    ledger.ticket?.isAdopted === true ||
    isAdopting ||
    ledger.targeted.length > 0
  );
}
