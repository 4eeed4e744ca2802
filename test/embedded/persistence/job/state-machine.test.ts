/** Explores every state that any sequence of events can reach, with up to three jobs, and checks each transition. */
import assert from 'node:assert/strict';
import { expect, it } from 'vitest';
import {
  type Circumstances,
  INITIAL_STATE,
  type JobKind,
  listJobs,
  nextDispatchAtMs,
  type PersistenceEvent,
  type PersistenceState,
  transition,
} from '../../../../src/embedded/persistence/job/state-machine.ts';
import { quickOrFull } from '../../../support/effort.ts';

const KINDS: readonly JobKind[] = ['snapshot', 'export', 'transfer', 'base', 'final'];
const MAX_JOBS = quickOrFull(3, 4);
const NOW_MS = 1_000_000;
const HOUR_MS = 3_600_000;
const CALM: Circumstances = {
  nowMs: NOW_MS,
  isScriptRunning: false,
  ownsDirectory: true,
  savePointAtMs: undefined,
  aof: 'off',
  hasAofGrown: false,
};

const CIRCUMSTANCES: readonly Circumstances[] = (['off', 'starting', 'complete', 'broken'] as const)
  .flatMap((aof) =>
    [undefined, NOW_MS].map((savePointAtMs) => ({ ...CALM, aof, savePointAtMs, hasAofGrown: true })),
  )
  .flatMap((each) => [
    each,
    { ...each, isScriptRunning: true },
    { ...each, ownsDirectory: false },
    { ...each, nowMs: NOW_MS + HOUR_MS },
  ]);

function listEvents(state: PersistenceState): readonly PersistenceEvent[] {
  const jobs = listJobs(state);
  const finished = [state.running ?? [], { kind: 'snapshot' }, { kind: 'base' }].flat() as {
    kind: JobKind;
  }[];
  return [
    ...(['closing', 'closed'] as const).map((phase) => ({ kind: 'enter', phase }) as const),
    { kind: 'enter', phase: 'running', hasData: true },
    ...[true, false].map((hasData) => ({ kind: 'enter', phase: 'loading', hasData }) as const),
    ...(jobs.length < MAX_JOBS ? KINDS : []).flatMap((kind) =>
      [true, false].map((isUrgent) => ({ kind: 'request', job: { kind }, isUrgent }) as const),
    ),
    ...CIRCUMSTANCES.map((circumstances) => ({ kind: 'dispatch', circumstances }) as const),
    ...jobs.map((job) => ({ kind: 'cancel', jobs: [job] }) as const),
    ...finished.flatMap((job) =>
      [true, false].map((hasSucceeded) => ({ kind: 'finish', job, hasSucceeded, nowMs: NOW_MS }) as const),
    ),
  ];
}

function checkTransition(before: PersistenceState, event: PersistenceEvent, after: PersistenceState): void {
  const jobs = listJobs(after);
  const started = after.running === before.running ? undefined : after.running;
  assert(after.hasData || jobs.length === 0, 'no job exists without the whole dataset');
  assert(
    after.phase !== 'closed' || jobs.every(({ kind }) => kind === 'export'),
    'a closed engine only exports',
  );
  assert(before.phase !== 'closed' || after.phase === 'closed', 'a closed engine stays closed');
  assert(
    before.phase !== 'closing' || after.phase.startsWith('clos'),
    'a closing engine never accepts writes again',
  );
  assert(before.phase !== 'loading' || after.phase !== 'closing', 'a loading engine skips the final save');
  assert(
    after.phase === 'closing' || !jobs.some(({ kind }) => kind === 'final'),
    'the final save needs writes to be rejected',
  );
  const isOwnSnapshot = event.kind === 'finish' && event.job.kind === 'snapshot';
  const failedAtMs = isOwnSnapshot ? (event.hasSucceeded ? undefined : NOW_MS) : before.snapshotFailedAtMs;
  assert(
    after.snapshotFailedAtMs === failedAtMs,
    "only the directory's own snapshot affects the save status",
  );
  const lost = listJobs(before).filter((job) => !jobs.includes(job));
  if (event.kind === 'enter')
    assert(
      !after.hasData || lost.every(({ kind }) => kind !== 'export'),
      'an export survives any change of phase',
    );
  else {
    const named = event.kind === 'cancel' ? event.jobs : event.kind === 'finish' ? [event.job] : [];
    assert(
      lost.every((job) => named.includes(job)),
      'no job disappears',
    );
  }
  assert(event.kind === 'dispatch' || started === undefined, 'only a dispatch starts a job');
  if (event.kind !== 'dispatch') return;
  const { circumstances } = event;
  if (!circumstances.isScriptRunning) {
    const isDue = (nextDispatchAtMs(before, circumstances) ?? Infinity) <= circumstances.nowMs;
    assert(isDue === (started !== undefined), 'a job starts exactly when the cron expects one');
    assert(
      started === undefined || started === (before.queue[0] ?? started),
      'waiting jobs go first, in order',
    );
  }
  if (started === undefined) return;
  assert(
    before.running === undefined && before.phase !== 'loading',
    'one job runs at a time, and none during a load',
  );
  assert(!circumstances.isScriptRunning || started.kind === 'final', 'no job sees half of a script');
  assert(circumstances.ownsDirectory || before.queue.includes(started), 'nothing is due without a directory');
}

/** Checks that once jobs succeed, the queue empties and the AOF gets the base that it needs. */
function checkRecovery(start: PersistenceState): void {
  let state = start;
  let circumstances: Circumstances = { ...CALM, aof: 'broken', nowMs: NOW_MS + 1_000 };
  for (let step = 0; step < MAX_JOBS + 4; step++) {
    state = transition(state, { kind: 'dispatch', circumstances });
    if (state.running === undefined) break;
    if (state.running.kind === 'base') circumstances = { ...circumstances, aof: 'complete' };
    state = transition(state, { kind: 'finish', job: state.running, hasSucceeded: true, nowMs: NOW_MS });
  }
  assert(state.phase === 'loading' || listJobs(state).length === 0, 'every job gets its turn');
  assert(
    state.phase !== 'running' || circumstances.aof === 'complete',
    'a broken AOF is rewritten within a second',
  );
}

it('every sequence of requests, completions, failures and changes of phase keeps the invariants', () => {
  const keyOf = (state: PersistenceState): string =>
    JSON.stringify({ ...state, baseFailures: Math.min(state.baseFailures.count, 1) });
  const states = new Map([[keyOf(INITIAL_STATE), INITIAL_STATE]]);
  for (const state of states.values())
    for (const [index, event] of listEvents(state).entries()) {
      const next = transition(state, event);
      try {
        if (index === 0) checkRecovery(state);
        checkTransition(state, event, next);
      } catch (cause) {
        throw new Error(`${JSON.stringify(event)} in ${JSON.stringify(state)}`, { cause });
      }
      if (next !== state && !states.has(keyOf(next))) states.set(keyOf(next), next);
    }
  expect(states.size).toBeGreaterThan(1_000);
});

it.each([
  ['complete', [1_000, 1_000, 60_000, 120_000, 240_000, 480_000, 960_000, 1_920_000, HOUR_MS, HOUR_MS]],
  ['broken', Array(10).fill(1_000)],
] as const)('failed rewrites of a %s AOF are retried after %j ms', (aof, delaysMs) => {
  let state = INITIAL_STATE;
  for (const delayMs of delaysMs) {
    state = transition(state, { kind: 'finish', job: { kind: 'base' }, hasSucceeded: false, nowMs: NOW_MS });
    expect(nextDispatchAtMs(state, { ...CALM, aof, hasAofGrown: true })).toBe(NOW_MS + delayMs);
  }
});

it("a retry doesn't wait for a clock that has been set back", () => {
  const state = transition(INITIAL_STATE, {
    kind: 'finish',
    job: { kind: 'base' },
    hasSucceeded: false,
    nowMs: NOW_MS,
  });
  expect(nextDispatchAtMs(state, { ...CALM, aof: 'broken', nowMs: 5 })).toBe(5);
});
