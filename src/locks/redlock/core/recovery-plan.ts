/**
 * Decides when a new quorum starts, and when an instance that has lost its data rejoins an existing one. Each instance stores a
 * restart record, so an instance without one is either new or has lost its data. A record only counts here once admit.lua
 * has admitted the instance, because clients that skip this protocol write records too. (check.lua handles what a single
 * instance can decide alone: it starts grace periods, and initialises a quorum of one.) There are four cases:
 *
 * - All instances reply, and none has a record. The quorum is new, and can vote immediately. (A quorum whose instances
 *   have all lost their data looks the same. Its locks are gone, and fencing tokens continue from the servers' clocks.)
 *   One read doesn't prove that the quorum is new: the replies come from different moments, and an instance may have
 *   been initialised, voted and lost its data in between. So each read leaves a marker on every instance without a
 *   record, and a second read must find all markers of the first. That proves that there was a moment when no instance
 *   had a record. An instance is only initialised while its marker is still there, and it stores the markers of all
 *   instances in its record.
 * - Other instances have records, and one of those records contains this instance's marker. This instance hasn't
 *   changed since the marker was left, and the client that initialised the others failed before reaching it. So it is
 *   initialised too.
 * - Other instances have records, and none contains this instance's marker. This instance has lost its data, and waits
 *   for a grace period. Then it takes the largest token counter of n − q + 1 other instances (for n instances and a
 *   quorum of q), because every earlier quorum included at least one of them. The counters are read after the wait,
 *   because until then a lock may still be confirmed on the other instances.
 * - An instance has waited, but too few others can vote, because they are down or have restarted too. If a quorum has
 *   finished waiting, they continue from the largest of their counters and the token clock. Tokens then only increase
 *   if the clock isn't behind (see token-clock.ts).
 */

import type { Failure } from '../message/answer.ts';
import type { Admission } from '../script/admit.ts';
import type { InspectReply } from '../script/inspect.ts';
import { isQuorum, type Quorum, recoveryReadCountOf } from './quorum.ts';
import { tokenFromClock } from './token-clock.ts';

/** The state of an instance's record. It is `silent` if the instance didn't reply, or replied with `error`. */
export type RecordState = InspectReply | { readonly kind: 'silent'; readonly error?: string };

export type RecoveryStep = Admission & { readonly instance: number };

/** The inputs of `planRecovery`, other than the current states. */
export interface RecoveryInputs {
  readonly quorum: Quorum;
  /** The states from the previous read. */
  readonly earlier: readonly RecordState[];
  readonly quarantineMs: number;
  /**
   * Returns the time at which an instance's grace period ended, provided that the client knew this before it read the
   * states. Otherwise returns undefined.
   */
  readonly graceEndedAtMs: (instance: number) => number | undefined;
}

/** Decides the recovery steps from the states of all instances. */
export function planRecovery(states: readonly RecordState[], view: RecoveryInputs): readonly RecoveryStep[] {
  if (states.every(hasNoRecord)) return planBootstrap(states, view.earlier);
  const hasRecord = states.some(({ kind }) => kind !== 'amnesiac' && kind !== 'silent');
  return states.flatMap((state, instance): readonly RecoveryStep[] => {
    if (state.kind === 'amnesiac') {
      if (!hasRecord) return [];
      const missed = planMissedBootstrap(states, instance, state.marker);
      return [missed ?? { instance, step: 'quarantine', durationMs: view.quarantineMs }];
    }
    if (state.kind !== 'unrecovered' || view.graceEndedAtMs(instance) !== state.untilMs) return [];
    const reach = highestRecoveredToken(states, view);
    const { untilMs } = state;
    if (reach === undefined) return [];
    return [{ instance, step: 'recover', initialCounter: Math.max(reach, tokenFromClock(untilMs)), untilMs }];
  });
}

type MissingRecordState = Extract<RecordState, { readonly kind: 'amnesiac' }>;

export function hasNoRecord(state: RecordState): state is MissingRecordState {
  return state.kind === 'amnesiac';
}

/**
 * Plans the initialisation of a new quorum. All instances start their fencing counter at the same value, so that their
 * first tokens agree. That value comes from the latest of their clocks. A larger value would be unsafe: if the
 * quorum soon lost all its data, its counters would restart from the clock, below tokens that it had already granted.
 */
function planBootstrap(
  states: readonly MissingRecordState[],
  earlier: readonly RecordState[],
): readonly RecoveryStep[] {
  if (!hasUnchangedMarkers(states, earlier)) return [];
  const markers = states.map(({ marker }) => marker);
  const initialCounter = tokenFromClock(Math.max(...states.map(({ nowMs }) => nowMs)));
  return markers.map((_, instance) => ({ instance, step: 'bootstrap', initialCounter, markers }));
}

/**
 * Whether every instance still has the marker that the previous read left, which shows that none has been initialised
 * in between.
 */
export function hasUnchangedMarkers(
  states: readonly MissingRecordState[],
  earlier: readonly RecordState[],
): boolean {
  return states.every(({ marker }, instance) => {
    const before = earlier[instance];
    return before !== undefined && hasNoRecord(before) && before.marker === marker;
  });
}

/**
 * Plans the initialisation of an instance that was missed when the quorum was first initialised. This is safe if
 * another instance's record lists this instance's marker, which proves that this instance hasn't changed since then.
 */
function planMissedBootstrap(
  states: readonly RecordState[],
  instance: number,
  mark: string,
): RecoveryStep | undefined {
  for (const one of states)
    if (one.kind === 'voting' && one.bootstrapMarkers.includes(mark))
      return { instance, step: 'bootstrap', initialCounter: one.high, markers: one.bootstrapMarkers };
  return undefined;
}

function highestRecoveredToken(states: readonly RecordState[], view: RecoveryInputs): number | undefined {
  const count = (kind: RecordState['kind']) => states.filter((state) => state.kind === kind).length;
  const isEnough =
    count('voting') >= recoveryReadCountOf(view.quorum) ||
    isQuorum(view.quorum, count('voting') + count('unrecovered'));
  return isEnough ? Math.max(...states.map((state) => ('high' in state ? state.high : 0))) : undefined;
}

/** @param reply undefined if the instance hasn't replied in time */
export function toRecordState(reply: InspectReply | Failure | undefined): RecordState {
  if (reply === undefined) return { kind: 'silent' };
  return reply.kind === 'down' ? { kind: 'silent', error: reply.cause.message } : reply;
}
