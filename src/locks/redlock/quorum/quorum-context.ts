/** The state that all locks of one Redlock share: settings, quorum size, instance connections and token hints. */

import type { Instance } from '../../../client/instance.ts';
import type { RoundSafeguards } from '../core/ballot.ts';
import { createCallPrefixes } from '../core/call-prefix.ts';
import type { KeyLayout } from '../core/key.ts';
import { type Quorum, quorumOf } from '../core/quorum.ts';
import { FAILOVER_OVERLAP_MS, policyOf, type RestartPolicy } from '../core/restart-check.ts';
import { loadScripts, type Scripts } from '../core/script.ts';
import { TokenHints } from '../fence/token-hint.ts';
import { EndOfTick } from '../instance/end-of-tick.ts';
import { type BatcherOptions, RequestBatcher } from '../instance/request-batcher.ts';
import { RequestMerger } from '../instance/request-merger.ts';
import { SharedTimer } from '../instance/shared-timer.ts';
import { EventReporter } from '../telemetry/event-reporter.ts';
import { Cancellations } from './cancellation.ts';
import { InstanceSelector } from './instance-selector.ts';
import { instanceTimeoutOf, type RedlockOptions, resolveSettings, type Settings } from './option.ts';

/** Internal settings. Tests turn the safety measures off, or scale them to short TTLs. */
export interface Safeguards extends RoundSafeguards {
  /** How long a replaced master may keep accepting writes. */
  readonly overlapMs: number;
  /** Whether holders confirm their locks in the background, and reclaim them during a grace period. */
  readonly reasserts: boolean;
  /**
   * Whether a request gives up at once if the client is known to be disconnected, and a release after a second. The drop-in
   * waits for up to ten seconds instead, because the redlock package never gives up a request that its client has queued.
   */
  readonly failsFast: boolean;
  /** The Lua scripts, which tests can replace with broken versions. */
  readonly scripts: Scripts;
  /** The hash slots that are checked after data loss in a cluster; by default, all. The model checker has two. */
  readonly slots?: readonly number[];
  /** The clients' own key prefix. It decides the hash slot of a key without a hash tag, which only the drop-in has. */
  readonly keyPrefix?: string;
}

export interface QuorumContext {
  readonly settings: Settings;
  readonly quorum: Quorum;
  readonly batchers: readonly RequestBatcher[];
  readonly hasCluster: boolean;
  /** The indexes of all instances. */
  readonly everyone: readonly number[];
  readonly firstAsked: InstanceSelector;
  readonly endOfTick: EndOfTick;
  readonly endOfTurn: EndOfTick;
  /** Cancels acquisitions. */
  readonly cancellations: Cancellations;
  /** Cancels extensions. It is separate because extensions continue while `close` waits for callbacks. */
  readonly renewals: Cancellations;
  readonly sharedTimer: SharedTimer;
  readonly hints: TokenHints;
  readonly reporter: EventReporter;
  readonly safeguards: Safeguards;
  readonly policy: RestartPolicy;
}

/** @throws RangeError, TypeError for options out of bounds and for duplicate instances */
export function buildContext(
  instances: readonly Instance[],
  options: RedlockOptions,
  without: Partial<Safeguards>,
  forBatchers: Required<Pick<BatcherOptions, 'onReconnect' | 'onGrace'>> & { readonly layout: KeyLayout },
): QuorumContext {
  const settings = resolveSettings(options);
  const quorum = quorumOf(instances.length, options.tolerate, options.quorum);
  assertDistinct(instances);
  if (settings.waitForDisk) assertSupportsWaitForDisk(instances);
  const safeguards = safeguardsOf(settings, without);
  const policy = policyOf(settings, { ...safeguards, isAlone: instances.length === 1 });
  const endOfTick = new EndOfTick();
  const joiner = new RequestMerger();
  const endOfTurn = new EndOfTick((callback) => settings.world.defer(callback));
  const onDiskWithinMs = settings.waitForDisk ? instanceTimeoutOf(settings, settings.maxTtlMs) : undefined;
  const { counterIdleMs, tombstoneMs } = settings;
  const forHeads = { layout: forBatchers.layout, policy, counterIdleMs, tombstoneMs, onDiskWithinMs };
  const [heads, clusterHeads] = [
    createCallPrefixes(forHeads, 'PUBLISH'),
    createCallPrefixes(forHeads, 'SPUBLISH'),
  ];
  const batchers = instances.map((instance, index) => {
    const { prefix, world } = settings;
    return new RequestBatcher(instance, {
      scripts: safeguards.scripts,
      slots: safeguards.slots,
      keyPrefix: safeguards.keyPrefix,
      policy,
      ...forBatchers,
      heads: instance.isCluster === true ? clusterHeads : heads,
      prefix,
      world,
      index,
      endOfTick,
      endOfTurn,
      joiner,
    });
  });
  return {
    settings,
    quorum,
    batchers,
    hasCluster: instances.some(({ isCluster }) => isCluster === true),
    everyone: [...batchers.keys()],
    firstAsked: new InstanceSelector(batchers, { quorum, endOfTurn, hasSpares: settings.spareAfterMs > 0 }),
    endOfTick,
    endOfTurn,
    cancellations: new Cancellations(),
    renewals: new Cancellations(),
    sharedTimer: new SharedTimer(settings.world),
    hints: new TokenHints(settings.world),
    reporter: new EventReporter(settings.telemetry),
    safeguards,
    policy,
  };
}

function safeguardsOf({ protectedTtlMs }: Settings, without: Partial<Safeguards>): Safeguards {
  const switches = { validity: true, drift: true, releaseOnAll: true, reasserts: true, failsFast: true };
  return { ...switches, overlapMs: FAILOVER_OVERLAP_MS, protectedTtlMs, scripts: loadScripts(), ...without };
}

/** Whether an instance's outstanding reply is worth waiting for. */
export function mayReply({ batchers, safeguards }: QuorumContext, instance: number): boolean {
  return !safeguards.failsFast || batchers[instance]?.instance.connectionError?.() === undefined;
}

/** @throws TypeError for an instance that cannot wait for its disk */
function assertSupportsWaitForDisk(instances: readonly Instance[]): void {
  for (const { name, evaluateOnDisk } of instances)
    if (evaluateOnDisk === undefined)
      throw new TypeError(
        `${name} does not support waitForDisk, which requires an Engine or a non-cluster ioredis or node-redis client`,
      );
}

/** Rejects a server that is listed twice. It would cast two votes, and lose both in a single failure. */
function assertDistinct(instances: readonly Instance[]): void {
  const names = new Set<string>();
  for (const { name } of instances) {
    if (typeof name !== 'string' || name === '') throw new TypeError('an instance needs a name');
    if (names.has(name))
      throw new RangeError(`the server ${name} is listed twice: pass one client for each Redis server`);
    names.add(name);
  }
}
