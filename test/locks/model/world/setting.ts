/** The fixed circumstances of a search: the deployment, the clocks, and the code under test. */
import type { Script } from '../../../../src/client/transport/script.ts';
import type { Scripts } from '../../../../src/locks/redlock/script/scripts.ts';
import { type Rules, rulesOf } from '../../invariant/rules.ts';
import type { Clients } from '../machine/client.ts';
import type { Library, ProcessSetup } from '../machine/process.ts';
import type { ScriptRunner } from '../machine/server.ts';
import type { Release } from '../machine/tidelock-application.ts';
import type { Assumption } from './assumption.ts';

/**
 * A client that shares the servers and the key prefix, but only locks the second name, while the others only lock the
 * first. It may have any options and any version, and must not change what is guaranteed for the first name.
 */
export interface Neighbour {
  readonly library: 'tidelock' | Release;
  /** These replace the deployment's options. */
  readonly options: ProcessSetup['options'];
  /** Whether it only uses the first server of a quorum. */
  readonly isAlone?: boolean;
}

export interface Deployment {
  readonly servers: number;
  readonly clients: number;
  /** How many servers each client lists, beginning with the first; by default, all. */
  readonly listSizes: readonly number[];
  /** Whether quorums exchange their lists of servers (identify.lua), which multiplies the states. */
  readonly comparesLists: boolean;
  /** The library of each client; by default, tidelock. */
  readonly libraries: readonly Library[];
  readonly replies: ProcessSetup['replies'];
  readonly isCluster: boolean;
  /** The clocks that run fast, by `clockRateBound`. The others run as much too slow. */
  readonly fast: 'servers' | 'clients';
  /** The offset of the clock of each server, and then of a replica. */
  readonly clocksMs: readonly number[];
  /** What a client does with unanswered requests when its connection is lost. */
  readonly onLoss: 'resend' | 'reject' | 'drop';
  /**
   * The ways to identify a server: INFO and OBJECT in scripts; OBJECT in scripts and INFO outside, as on Redis Cloud;
   * only OBJECT; only INFO, as on Dragonfly; or none, as on Upstash.
   */
  readonly identity: 'all' | 'outside' | 'witness' | 'info' | 'none';
  /** The servers' `maxmemory-policy`. */
  readonly eviction: 'noeviction' | 'volatile-lru' | 'allkeys-lru';
  /** Whether the servers have `appendfsync always`. */
  readonly isSynced: boolean;
  /** Whether they have I/O threads, and so can reply before a write is in the AOF. */
  readonly hasIoThreads: boolean;
  /** Whether all clients were restored from one memory snapshot, and so have drawn the same random names. */
  readonly areClones: boolean;
  readonly options: ProcessSetup['options'];
  /** Further options of each client. */
  readonly clientOptions: readonly ProcessSetup['options'][];
  /** The last clients are neighbours. */
  readonly neighbours: readonly Neighbour[];
  /** If set, it replaces each limit on a client's batches, polls and confirmations. */
  readonly limit: number | undefined;
  /** The period of the job. */
  readonly periodMs: number;
}

/** The locks under test, if they differ from the shipped ones. */
export interface Subject {
  readonly scripts?: Scripts;
  readonly safeguards?: ProcessSetup['safeguards'];
}

export interface Setting extends Deployment {
  /** The scripts that run in place of shipped ones, by the SHA1 of those. */
  readonly replacements: ReadonlyMap<string, Script>;
  readonly rules: readonly Rules[];
  /** Whether only one run is followed, so that no client may run ahead of the others to fill the cache. */
  readonly isLinear: boolean;
  /** The number of delays that a run starts with. */
  readonly delays: number;
  /** False in a search for one property, because a broken invariant would end the run before it is violated. */
  readonly checksInvariants: boolean;
  readonly switchedOff: readonly Assumption[];
  /** The caches of the steps that clients and scripts have made. Searches can share them. */
  readonly tree: Clients;
  readonly runner: ScriptRunner;
}

const RATE_BOUND = 0.005;

export function rateBoundOf({ options }: Deployment): number {
  return options.clockRateBound ?? RATE_BOUND;
}

export function rateOf(deployment: Deployment, side: Deployment['fast']): number {
  const bound = rateBoundOf(deployment);
  return deployment.fast === side ? 1 + bound : 1 - bound;
}

export function neighbourOf({ clients, neighbours }: Deployment, client: number): Neighbour | undefined {
  return neighbours[client - clients + neighbours.length];
}

export function libraryOf(deployment: Deployment, client: number): Library {
  return neighbourOf(deployment, client)?.library ?? deployment.libraries[client] ?? 'tidelock';
}

export function serverCountOf(deployment: Deployment, client: number): number {
  return neighbourOf(deployment, client)?.isAlone === true
    ? 1
    : (deployment.listSizes[client] ?? deployment.servers);
}

export function optionsOf(deployment: Deployment, client: number): ProcessSetup['options'] {
  const { options, clientOptions } = deployment;
  const neighbour = neighbourOf(deployment, client);
  // All clients run on the same clocks.
  const { clockRateBound = RATE_BOUND } = options;
  return neighbour ? { ...neighbour.options, clockRateBound } : { ...options, ...clientOptions[client] };
}

/** Returns the rules of the clients other than neighbours. Only their options may decide what is assumed. */
export function ownRulesOf({ rules, neighbours }: Setting): readonly Rules[] {
  return rules.slice(0, rules.length - neighbours.length);
}

/** Returns the rules that follow from each client's options. */
export function allRulesOf(deployment: Deployment): readonly Rules[] {
  return Array.from({ length: deployment.clients }, (_, client) =>
    rulesOf(serverCountOf(deployment, client), { options: optionsOf(deployment, client) }),
  );
}

export function hasAof({ isSynced, options, clientOptions }: Deployment): boolean {
  return isSynced || [options, ...clientOptions].some(({ waitForDisk }) => waitForDisk === true);
}

/** Whether the server's replies imply that its AOF has the write. */
export function isDurable({ isSynced, hasIoThreads }: Deployment): boolean {
  return isSynced && !hasIoThreads;
}

/** Whether a client may send INFO itself, as opposed to calling it in a script. */
export function allowsClientInfo({ identity }: Deployment): boolean {
  return identity !== 'witness' && identity !== 'none';
}

/** Whether scripts can't see a server's uptime, so that even an old server makes its first lock wait. */
export function hidesUptime({ identity }: Pick<Deployment, 'identity'>): boolean {
  return identity !== 'all' && identity !== 'info';
}
