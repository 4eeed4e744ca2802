/** The observable result of a schedule, which the default check compares with that of serial executions. */

import { compareBytes } from '../../../base/bytes.ts';
import type { RowChange, RowTimes, SerialIds } from '../database/row-changes.ts';
import { type FinalData, type KeySnapshot, readFinalData } from '../redis/final-data.ts';
import {
  type Actor,
  isLastingWrite,
  nameOfWrite,
  type Reading,
  type Step,
  type Write,
} from '../runtime/actor.ts';
import type { GrantedLocks } from '../runtime/granted-locks.ts';
import type { Execution } from '../schedule/execution.ts';
import type { Move } from '../schedule/move.ts';
import type { Sandbox } from '../schedule/sandbox.ts';
import {
  type CallResult,
  classifyRefusal,
  describeThrown,
  ERROR_MESSAGE_KEY,
  findProgrammingError,
  type HeadersOrErrorMessage,
  isFailure,
  type RefusalKind,
} from './call-result.ts';

export interface Outcome {
  /**
   * Each caller's result as a string, or `'throws'`, with the error's name if it is a bug. Undefined if the caller
   * hasn't finished, has crashed, or runs in the background.
   */
  readonly results: readonly (string | undefined)[];
  readonly resultDetails: readonly HeadersOrErrorMessage[];
  readonly refusalKinds: readonly RefusalKind[];
  readonly data: FinalData;
  readonly rowChanges: readonly RowChange[];
  /** The timestamps that have been hidden in those rows. */
  readonly rowTimes?: RowTimes;
  readonly serialIds: SerialIds;
  /** If random IDs have been replaced by labels, the outcome as it was before. */
  readonly withRandomIds?: Outcome;
  /** The published messages, the calls to objects in the `steps` option, other requests, and what was written to files. */
  readonly writes: readonly Write[];
  /** See `Execution.finishedCountAtTimeout`. */
  readonly finishedCountAtTimeout: number | undefined;
  readonly hasCrash: boolean;
  /** The callers that failed after losing a lock. Each may have done all of its work, or none. */
  readonly uncertainCallers: readonly number[];
  /** One of those whose writes weren't rolled back, under another library's lock. Only its release may have failed. */
  readonly staleWriter: number | undefined;
  /** The key that the `expiry` fault has removed. */
  readonly expiredKey: string | undefined;
  /** Whether a call began while an earlier one still had a timer pending. */
  readonly startedDuringPendingTimer: boolean;
  readonly hasOverlappingJobs: boolean;
  /** The times at which the virtual clock has stood, in milliseconds since the start. */
  readonly clockTimesMs: readonly number[];
  /** How long each caller that has returned took, on the virtual clock. */
  readonly callDurationsMs: readonly number[];
  /** Each caller's clock and random numbers, step by step. Empty if it hasn't started. */
  readonly readings: readonly (readonly Reading[])[];
  /** The IDs that job queues have given to each caller's jobs. */
  readonly jobIds: readonly (readonly string[])[];
  /** The schedule that led to this outcome, and the names of its steps. */
  readonly moves: readonly Move[];
  readonly stepNames: readonly string[];
  /** Returns everything that `setup` (-1) and each caller sent, to work out who generated a random ID. */
  readonly listSentTexts: () => readonly (readonly [caller: number, text: string])[];
}

export interface OutcomeOptions {
  readonly refused: ((result: unknown) => unknown) | undefined;
  /** Whether the `mayRepeat` option lists a call. */
  readonly mayRepeat: (callName: string) => boolean;
}

export async function captureOutcome(
  execution: Execution,
  { host, databases, runtime, ignored, requests, files }: Sandbox,
  { refused, mayRepeat }: OutcomeOptions,
): Promise<Outcome> {
  const { actors, events } = execution;
  const steps = events.filter((event) => event.kind === 'step');
  const { rowChanges, serialIds } = await databases.readChanges();
  // Statements say less than rows do, so they only stand in for rows that couldn't be compared.
  const calls = actors
    .flatMap((actor) => actor.writes)
    .filter(({ kind }) => kind !== 'query' || !databases.rowsReflectAllWrites)
    .map((write) => ({ ...write, stepIndex: steps.findIndex((step) => step.write === write) }));
  const refusalKinds = actors.map((actor) => classifyResult(actor, runtime.locks, refused));
  // The reads of a caller that was certainly refused are taken to be only reads.
  const writesByActor = actors.map((actor, index) => [
    ...actor.possibleWrites,
    ...requests.listWrites(actor, { isRefused: refusalKinds[index] !== undefined }),
  ]);
  const possibleWrites = writesByActor.flatMap((own, index) =>
    own.filter(({ kind }) => kind !== 'presumed read' || (refusalKinds[index] ?? 'guessed') === 'guessed'),
  );
  for (const write of writesByActor.flat())
    if (!possibleWrites.includes(write)) runtime.noteIgnored(`the calls of ${nameOfWrite(write)}`);
  const { seeded } = runtime;
  const addsJob = ({ footprint }: Step) =>
    [...host.server.queues.keys()].some((name) => footprint.writes.has(`${name}id`));
  return {
    results: actors.map(formatActorResult),
    resultDetails: actors.map(readResultDetails),
    refusalKinds,
    data: new Map([...readFinalData(host)].filter(([name]) => !ignored.ignoresKey(name))),
    rowChanges,
    serialIds,
    writes: [...calls, ...possibleWrites, ...files.listWrites(), ...host.server.applicationMessages].map(
      (write: Write) =>
        write.callName !== undefined && mayRepeat(write.callName) ? { ...write, mayRepeat: true } : write,
    ),
    finishedCountAtTimeout: execution.finishedCountAtTimeout,
    hasCrash: actors.some(({ hasCrashed }) => hasCrashed),
    uncertainCallers: actors
      .filter((actor) => runtime.locks.hasLost(actor) && hasOrdinaryFailure(actor))
      .map(({ index }) => index),
    staleWriter: findStaleWriter(steps, runtime.locks),
    expiredKey: events.find((event) => event.kind === 'expiry')?.key,
    startedDuringPendingTimer: execution.startedDuringPendingTimer,
    hasOverlappingJobs: execution.hasOverlappingJobs,
    clockTimesMs: [...execution.clockTimesMs],
    callDurationsMs: actors.flatMap((each) =>
      formatActorResult(each) ? each.endedAtMs - each.startedAtMs : [],
    ),
    readings: actors.map(({ readings }) => [...readings]),
    jobIds: actors.map((actor) =>
      steps.flatMap((step) => (step.actor === actor && addsJob(step) && step.describeReply?.()) || []),
    ),
    moves: [...execution.moves],
    stepNames: steps.map(({ operations }) => operations.map(({ name }) => name).join()),
    listSentTexts: () => [
      ...seeded.map((describe) => [-1, describe()] as const),
      ...steps.flatMap(({ actor, operations }) =>
        operations.map((each) => [actor.index, each.describe({ isVerbatim: true })] as const),
      ),
    ],
  };
}

function hasOrdinaryFailure({ callOutcome }: Actor): boolean {
  return callOutcome !== undefined && isFailure(callOutcome) && !findProgrammingError(callOutcome);
}

function findStaleWriter(steps: readonly Step[], { losses }: GrantedLocks): number | undefined {
  const [loss] = losses;
  if (loss?.kind !== 'key' || !hasOrdinaryFailure(loss.actor)) return undefined;
  const lockKeys = losses.flatMap(({ keys }) => keys);
  const own = steps.filter(({ actor, isUnderLock }) => actor === loss.actor && isUnderLock);
  return own.some((step) => isLastingWrite(step, loss.actor.writes, lockKeys)) ? loss.actor.index : undefined;
}

function classifyResult(
  actor: Actor,
  locks: GrantedLocks,
  refused: ((result: unknown) => unknown) | undefined,
): RefusalKind {
  if (actor.callOutcome === undefined || !formatActorResult(actor)) return undefined;
  const kind = classifyRefusal(actor.callOutcome, refused);
  // No lock explains the failure of a caller that takes none, such as a reader that sees half-written data.
  if (kind === 'declared' || !locks.canBeLost || !locks.lockingCallers.has(actor.index)) return kind;
  const hasFailed = hasOrdinaryFailure(actor);
  if (locks.lockedOutActors.has(actor) && (hasFailed || kind === 'guessed')) return 'locked out';
  if (hasFailed && !locks.hasAcquired(actor)) return 'locked out';
  return hasFailed && locks.losses.length > 0 ? 'disturbed' : kind;
}

/** Hides the ID in a result if a queue has given it to one of the caller's own jobs, also at the end of a URL. */
export function maskJobIds(outcome: Outcome): Outcome {
  const mask = (text: string, caller: number) =>
    text.replace(/(?<=["/])\d+(?="|$)/g, (id) => (outcome.jobIds[caller]?.includes(id) ? '<job ID>' : id));
  return {
    ...outcome,
    results: outcome.results.map((text, caller) => text && mask(text, caller)),
    resultDetails: outcome.resultDetails.map((each, caller) => mapValues(each, (text) => mask(text, caller))),
  };
}

function mapValues(values: HeadersOrErrorMessage, map: (text: string, name: string) => string) {
  return Object.fromEntries(Object.entries(values).map(([name, text]) => [name, map(text, name)]));
}

function formatActorResult({ callOutcome, hasCrashed, role }: Actor): string | undefined {
  if (callOutcome === undefined || hasCrashed || role === 'background') return undefined;
  return callOutcome.kind === 'threw'
    ? `throws ${findProgrammingError(callOutcome) ?? ''}`.trim()
    : (callOutcome.value as CallResult).text;
}

function readResultDetails({ callOutcome }: Actor): HeadersOrErrorMessage {
  if (callOutcome === undefined) return {};
  return callOutcome.kind === 'threw'
    ? { [ERROR_MESSAGE_KEY]: describeThrown(callOutcome.error) }
    : (callOutcome.value as CallResult).headersOrErrorMessage;
}

/** Applies a function to every value in an outcome. `location` names the key, column or header that contains the value. */
export function mapOutcomeValues(outcome: Outcome, map: (text: string, location: string) => string): Outcome {
  const keys = [...outcome.data].map(([name, value]) => ({
    name: map(name, 'key'),
    value: mapKeySnapshot(value, (text) => map(text, name)),
  }));
  const data = new Map<string, KeySnapshot>();
  // Two keys may have the same name now. They are told apart by their values.
  for (const { name, value } of keys.sort((a, b) => compareBytes(a.value.text ?? '', b.value.text ?? ''))) {
    let unique = name;
    while (data.has(unique)) unique += "'";
    data.set(unique, value);
  }
  return {
    ...outcome,
    results: outcome.results.map((text) => text && map(text, 'result')),
    resultDetails: outcome.resultDetails.map((details) => mapValues(details, map)),
    writes: outcome.writes.map((write) => ({ ...write, text: map(write.text, 'write') })),
    data,
    rowChanges: outcome.rowChanges.map((row) => ({
      ...row,
      values: mapValues(row.values, (text, column) => map(text, `${row.table}.${column}`)),
    })),
  };
}

/** Sorts the members of a set or hash again if they have changed, because their order may depend on what was masked. */
function mapKeySnapshot(given: KeySnapshot, map: (text: string) => string): KeySnapshot {
  const value = given.metadata === undefined ? given : { ...given, metadata: given.metadata.map(map).sort() };
  if (value.members === undefined)
    return { ...value, text: value.text && map(value.text), items: value.items?.map(map) };
  const members = value.members.map(map);
  if (members.every((member, at) => member === value.members?.[at])) return value;
  return { ...value, members: members.sort(), text: `{${members.join(', ')}}` };
}

/** Lists the values in an outcome, each with its place. */
export function listOutcomeValues(outcome: Outcome): readonly (readonly [text: string, place: string])[] {
  const texts: [string, string][] = [];
  mapOutcomeValues(outcome, (text, location) => {
    texts.push([text, location]);
    return text;
  });
  return texts;
}
