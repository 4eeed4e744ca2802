/** The fixed circumstances of a search: the deployment, the clocks, and the code under test. */
import type { Script } from '../../../../src/client/instance.ts';
import type { Scripts } from '../../../../src/locks/redlock/core/script.ts';
import { type Rules, rulesOf } from '../../invariant/rules.ts';
import type { Clients } from '../machine/client.ts';
import type { Library, ProcessSetup } from '../machine/process.ts';
import type { ScriptRunner } from '../machine/server.ts';
import type { Assumption } from './assumption.ts';

export interface Deployment {
  readonly servers: number;
  readonly clients: number;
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
   * only OBJECT; only INFO, as on Dragonfly; or none.
   */
  readonly identity: 'all' | 'outside' | 'witness' | 'info' | 'none';
  /** Whether the servers have `appendfsync always`. */
  readonly isSynced: boolean;
  readonly options: ProcessSetup['options'];
  /** Further options of each client. */
  readonly clientOptions: readonly ProcessSetup['options'][];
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

export function rateOf({ fast, options }: Deployment, side: Deployment['fast']): number {
  const bound = options.clockRateBound ?? RATE_BOUND;
  return fast === side ? 1 + bound : 1 - bound;
}

export function optionsOf({ options, clientOptions }: Deployment, client: number): ProcessSetup['options'] {
  return { ...options, ...clientOptions[client] };
}

/** Returns the rules that follow from each client's options. */
export function allRulesOf(deployment: Deployment): readonly Rules[] {
  return Array.from({ length: deployment.clients }, (_, client) =>
    rulesOf(deployment.servers, { options: optionsOf(deployment, client) }),
  );
}

export function hasAof({ isSynced, options, clientOptions }: Deployment): boolean {
  return isSynced || [options, ...clientOptions].some(({ waitForDisk }) => waitForDisk === true);
}
