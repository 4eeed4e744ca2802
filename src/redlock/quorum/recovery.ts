/**
 * Recovery: how an instance that has lost its data comes to vote again, and how a new quorum starts. (check.lua handles
 * what one instance can know by itself: it starts grace periods, and starts a quorum of one.)
 *
 * - All instances answer, and none has a record: the quorum is new, and votes at once. (If all instances have lost
 *   their data, it looks the same: their locks are gone without a trace. Tokens then continue from the servers'
 *   clocks.) Answers from different times are not enough to know this, because an instance may have started, voted
 *   and lost its data in between. So each reading leaves a mark where there is no record, and a second reading must
 *   find all marks of the first: then there was a time at which no instance had a record. An instance only starts
 *   while its mark is there, and stores the marks of all instances in its record.
 * - Other instances have a record, and one of those contains the mark of this one: it has not changed since that
 *   time, and the client that started the others died or failed before it reached this one. So it starts, too.
 * - Other instances have a record, and none contains its mark: it has lost its data. It waits for a grace
 *   period. Then it takes the largest counter of n − q + 1 others, at least one of which was in any
 *   earlier quorum. The counters are read after the wait, because until then a lock may still be confirmed at the
 *   others.
 * - All have restarted at once and none votes: after all waits, the largest counter of all instances and the clock
 *   are used. This is a fallback, which the proof does not cover.
 */
import { isError } from '../../base/error.ts';
import type { Timer } from '../../base/world.ts';
import { numberOf, textOf } from '../../client/reply-word.ts';
import type { Request } from '../instance/request.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { Verdict } from '../round/error.ts';
import { type Quorum, readersOf } from '../round/quorum.ts';
import { instanceTimeoutOf, patienceOf } from './option.ts';
import type { QuorumContext } from './quorum-context.ts';

/** How long to wait, on average, before the instances are read again if the last reading changed nothing. */
const CHECK_EVERY_MS = 250;
/** Makes the marks of each reading unique. */
const NONCE_BYTES = 9;

/** The state of an instance's record. */
export type RecordState =
  | { readonly kind: 'voting'; readonly high: number; readonly begunWith: readonly string[] }
  | { readonly kind: 'amnesiac'; readonly nowMs: number; readonly mark: string }
  | { readonly kind: 'quarantined'; readonly high: number }
  | { readonly kind: 'unrecovered'; readonly untilMs: number; readonly high: number }
  /** It has not answered, or with this error. */
  | { readonly kind: 'silent'; readonly error?: string };

/** One step of one instance's record. */
export type RecoveryStep = { readonly instance: number } & (
  | { readonly step: 'bootstrap'; readonly reach: number; readonly marks: readonly string[] }
  | { readonly step: 'quarantine'; readonly ms: number }
  | { readonly step: 'recover'; readonly reach: number; readonly untilMs: number }
);

/** What is known besides the states. */
export interface RecoveryView {
  readonly quorum: Quorum;
  /** The last answers before this reading. */
  readonly earlier?: readonly RecordState[];
  readonly quarantineMs: number;
  /** When the quarantine of an instance ended, if that was known before the states were read. */
  readonly endedMs: (instance: number) => number | undefined;
}

/** The steps that follow from the states of all instances. */
export function planRecovery(states: readonly RecordState[], view: RecoveryView): readonly RecoveryStep[] {
  if (states.every(isAmnesiac)) return bootstrap(states, view.earlier ?? []);
  const hasRecord = states.some(({ kind }) => kind !== 'amnesiac' && kind !== 'silent');
  return states.flatMap((state, instance): readonly RecoveryStep[] => {
    if (state.kind === 'amnesiac') {
      if (!hasRecord) return [];
      return [bootstrapWith(states, instance, state.mark) ?? quarantine(instance, view.quarantineMs)];
    }
    if (state.kind !== 'unrecovered' || view.endedMs(instance) !== state.untilMs) return [];
    const reach = recoveredHigh(states, view);
    return reach === undefined ? [] : [{ instance, step: 'recover', reach, untilMs: state.untilMs }];
  });
}

type Amnesiac = Extract<RecordState, { readonly kind: 'amnesiac' }>;

function isAmnesiac(state: RecordState): state is Amnesiac {
  return state.kind === 'amnesiac';
}

/**
 * All instances start with the same counter, so that their first tokens agree: the latest time of their clocks. It
 * must not be later, or a quorum that loses all its data soon afterwards would start again below tokens that it has
 * granted.
 */
function bootstrap(states: readonly Amnesiac[], earlier: readonly RecordState[]): readonly RecoveryStep[] {
  if (!isSteady(states, earlier)) return [];
  const marks = states.map(({ mark }) => mark);
  const reach = Math.max(...states.map(({ nowMs }) => nowMs));
  return marks.map((_, instance) => ({ instance, step: 'bootstrap', reach, marks }));
}

/** Whether each instance still has the mark of the earlier reading. */
function isSteady(states: readonly Amnesiac[], earlier: readonly RecordState[]): boolean {
  return states.every(({ mark }, instance) => {
    const before = earlier[instance];
    return before !== undefined && isAmnesiac(before) && before.mark === mark;
  });
}

/** Starts an instance together with the others, because their start included its mark. */
function bootstrapWith(
  states: readonly RecordState[],
  instance: number,
  mark: string,
): RecoveryStep | undefined {
  for (const one of states)
    if (one.kind === 'voting' && one.begunWith.includes(mark))
      return { instance, step: 'bootstrap', reach: one.high, marks: one.begunWith };
  return undefined;
}

function quarantine(instance: number, ms: number): RecoveryStep {
  return { instance, step: 'quarantine', ms };
}

function recoveredHigh(states: readonly RecordState[], view: RecoveryView): number | undefined {
  const voting = states.flatMap((one) => (one.kind === 'voting' ? [one.high] : []));
  if (voting.length >= readersOf(view.quorum)) return Math.max(...voting);
  const known = states.flatMap((one) =>
    one.kind === 'voting' || one.kind === 'unrecovered' ? [one.high] : [],
  );
  return known.length === states.length ? Math.max(...known) : undefined;
}

/** What is known about one record: an instance has one, a cluster one for each slot. */
interface KnownRecord {
  /** The last answer of each instance. */
  seen: readonly RecordState[];
  running: Promise<boolean> | undefined;
  /** The instances are not read again before this time. */
  notBeforeMs: number;
}

export class Recovery {
  readonly #context: QuorumContext;
  readonly #records = new Map<string, KnownRecord>();

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /**
   * Handles the instances that do not vote. Resolves to true if some of them vote now, so that another round should
   * follow. Never rejects.
   * @param key the key of a lock: on a cluster it selects the record of its slot
   */
  recover(votes: readonly Verdict[], key: string): Promise<boolean> {
    const { settings, batchers } = this.#context;
    if (settings.restart === 'nothing' || !votes.some(needsHelp)) return NOTHING_DONE;
    const known = this.#knownOf(batchers.map((batcher) => batcher.recordBeside(key)).join(' '));
    if (known.running !== undefined) return known.running;
    if (settings.world.monotonicMs() < known.notBeforeMs) return NOTHING_DONE;
    known.running = this.#recoverNow(known, votes, key).finally(() => {
      known.running = undefined;
    });
    return known.running;
  }

  /**
   * The instances that a new quorum waits for, with the error of each; none if the quorum has begun.
   * @param key as for `recover`
   */
  missing(key: string): readonly string[] {
    const { batchers, settings } = this.#context;
    const record = batchers.map((batcher) => batcher.recordBeside(key)).join(' ');
    const seen = this.#records.get(record)?.seen ?? [];
    const silence = `no answer within ${patienceOf(settings, 0)} ms`;
    const isNew =
      seen.some(isAmnesiac) && seen.every((state) => isAmnesiac(state) || state.kind === 'silent');
    const silent = seen.flatMap((state, index) => {
      if (state.kind !== 'silent') return [];
      const { instance } = batchers[index] as RequestBatcher;
      return [`${instance.name}: ${instance.connectionError?.()?.message ?? state.error ?? silence}`];
    });
    return isNew ? silent : [];
  }

  #knownOf(record: string): KnownRecord {
    let known = this.#records.get(record);
    if (known === undefined) {
      known = { seen: [], running: undefined, notBeforeMs: 0 };
      this.#records.set(record, known);
    }
    return known;
  }

  async #recoverNow(known: KnownRecord, votes: readonly Verdict[], key: string): Promise<boolean> {
    const { quorum, quarantineMs, settings } = this.#context;
    let earlier = known.seen;
    let states = await this.#inspect(known, key);
    if (states.every(isAmnesiac) && !isSteady(states, earlier)) {
      earlier = states;
      states = await this.#inspect(known, key);
    }
    const steps = planRecovery(states, {
      quorum,
      earlier,
      quarantineMs,
      endedMs: (instance) => {
        const vote = votes[instance];
        return vote?.kind === 'unrecovered' ? vote.untilMs : undefined;
      },
    });
    await Promise.all(steps.map((step) => this.#ask(step.instance, key, 'admit', wordsOf(step))));
    // Another client may have started the instance since.
    const hasBegun = states.some(
      ({ kind }, instance) => kind === 'voting' && earlier[instance]?.kind === 'amnesiac',
    );
    const helps = hasBegun || steps.some(({ step }) => step !== 'quarantine');
    // A random pause: with a fixed one, an instance that is down periodically could be down at every reading.
    const pauseMs = CHECK_EVERY_MS * (0.5 + settings.world.random());
    known.notBeforeMs = helps ? 0 : settings.world.monotonicMs() + pauseMs;
    return helps;
  }

  /** Reads the state of each instance; the answers come from slightly different times. */
  async #inspect(known: KnownRecord, key: string): Promise<readonly RecordState[]> {
    const { batchers, settings } = this.#context;
    const nonce = settings.world.randomName(NONCE_BYTES);
    const states = new Array<RecordState>(batchers.length).fill({ kind: 'silent' });
    let onRecord = () => {};
    const readings = batchers.map(async (_, i) => {
      const state = readState(await this.#ask(i, key, 'inspect', [`${nonce}.${i}`]));
      states[i] = state;
      if (state.kind === 'voting') onRecord();
    });
    // A new quorum needs every answer. Once an instance is known to vote, slow ones are no longer waited for.
    let timer: Timer | undefined;
    await new Promise<unknown>((resolve) => {
      const afterMs = instanceTimeoutOf(settings, settings.maxTtlMs);
      onRecord = () => {
        timer ??= settings.world.setTimer(() => resolve(undefined), afterMs, { keepsAlive: true });
      };
      void Promise.all(readings).then(resolve);
    });
    onRecord = () => {};
    timer?.cancel();
    known.seen = states.map((one, i) => {
      const before = known.seen[i];
      return one.kind === 'silent' && before !== undefined && before.kind !== 'silent' ? before : one;
    });
    return [...states];
  }

  /** Sends one request; resolves to undefined if there is no answer in time. */
  #ask(
    instance: number,
    key: string,
    script: 'inspect' | 'admit',
    args: readonly string[],
  ): Promise<unknown> {
    const { batchers, settings } = this.#context;
    const batcher = batchers[instance];
    if (batcher === undefined) return Promise.resolve(undefined);
    const request: Request = { script, keys: [batcher.recordBeside(key)], args };
    return new Promise((resolve) => {
      const isDown = batcher.instance.connectionError?.() !== undefined;
      const afterMs = isDown ? instanceTimeoutOf(settings, settings.maxTtlMs) : patienceOf(settings, 0);
      const timer = settings.world.setTimer(() => resolve(undefined), afterMs, { keepsAlive: true });
      batcher.send(request, (answer) => {
        timer.cancel();
        resolve(answer);
      });
    });
  }
}

function needsHelp({ kind }: Verdict): boolean {
  return kind === 'amnesiac' || kind === 'unrecovered';
}

const NOTHING_DONE = Promise.resolve(false);

/** The arguments of admit.lua for a step. */
function wordsOf(step: RecoveryStep): readonly string[] {
  switch (step.step) {
    case 'bootstrap':
      return [step.step, String(step.reach), step.marks.join(' ')];
    case 'quarantine':
      return [step.step, '0', String(step.ms)];
    case 'recover':
      return [step.step, String(step.reach), String(step.untilMs)];
  }
}

function readState(answer: unknown): RecordState {
  if (isError(answer)) return { kind: 'silent', error: answer.message };
  if (!Array.isArray(answer)) return { kind: 'silent' };
  const [first, second] = [numberOf(answer[1]), numberOf(answer[2])];
  switch (textOf(answer[0])) {
    case 'voting':
      return Number.isFinite(first)
        ? { kind: 'voting', high: first, begunWith: answer.slice(2).map((mark) => textOf(mark) ?? '') }
        : { kind: 'silent' };
    case 'amnesiac':
      return Number.isFinite(first)
        ? { kind: 'amnesiac', nowMs: first, mark: textOf(answer[2]) ?? '' }
        : { kind: 'silent' };
    case 'quarantined':
      return { kind: 'quarantined', high: second };
    case 'unrecovered':
      return Number.isFinite(first + second)
        ? { kind: 'unrecovered', untilMs: first, high: second }
        : { kind: 'silent' };
    default:
      return { kind: 'silent' };
  }
}
