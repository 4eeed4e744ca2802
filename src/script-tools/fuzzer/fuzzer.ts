/**
 * Replays recorded calls, each with one change. It first replays them unchanged to learn what is normal, so a fault
 * only counts if the change causes it, or if the script crashed in the test. It keeps one case for each way in which a
 * line fails, and shrinks that.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { RecordedCall, ReplayableCall, StoredKey } from '../recorder/call-recorder.ts';
import { argumentChanges, type Candidate, changesToFollow, stateChanges } from './candidates.ts';
import { describeKey, describeLastUse } from './describe-run.ts';
import { type Growth, GrowthMeter, type GrowthTrial } from './growth.ts';
import { estimateMsAt, REFERENCE_SIZE } from './growth-curve.ts';
import { IMPORTANCES, type Importance, rateImportance } from './importance.ts';
import { type Expectations, type Fault, faultIdOf, findFaults } from './oracle.ts';
import { Baseline, keyRoleOf, writtenKeys } from './replay/baseline.ts';
import { applyChange, type Change, stepLimit } from './replay/change.ts';
import { sizeOfCollection } from './replay/enlarge.ts';
import { type Run, ScratchEngine, scriptIdOf } from './replay/scratch-engine.ts';
import { SequenceReplayer } from './sequence.ts';
import { findSlowness } from './slow-at-scale.ts';

/** A recorded call, and its run without a change. */
export interface Seed {
  readonly script: string;
  readonly call: RecordedCall;
  /** The call with only the keys that it uses, which is much faster to load. */
  readonly minimalCall: RecordedCall;
  readonly run: Run;
  readonly faults: readonly Fault[];
}

export interface Trial {
  readonly seed: Seed;
  readonly change: Change;
}

/** A change to the first of some consecutive calls. */
export interface SequenceTrial {
  readonly calls: readonly RecordedCall[];
  readonly change: Change;
}

export interface FailingCase extends Trial {
  readonly fault: Fault;
  readonly importance: Importance;
}

/** A shrunk case. */
export interface Reproduction extends FailingCase {
  /** The call that shows the fault, with the change applied. */
  readonly changedCall: ReplayableCall;
  readonly leftBehind: readonly string[];
  /** The command whose reply most likely led to the fault, unless the fault names a command itself. */
  readonly after: string | undefined;
}

export interface FuzzerOptions {
  readonly seed: number;
  /** A further check of each run that has just ended. */
  readonly check?: (call: ReplayableCall, run: Run, scratch: ScratchEngine) => Fault | undefined;
}

/** The number of calls of one script on which the same change is tried. Large data and many repeats take longer. */
const TRIALS_PER_CHANGE = 8;
const TRIALS_PER_SLOW_CHANGE = 2;
/** A fault that this many added members already cause is due to their made-up contents, not to the collection's size. */
const SMALL_COLLECTION_SIZE = 20;
const MAX_LEFT_BEHIND_KEYS = 5;
/** The step limit on large data is worth at least this much time on redis-server. */
const STEP_LIMIT_MS = 50;

/** Of the changes that cause the same fault, these are the easiest to understand, in this order. Others come between. */
const SIMPLICITY: Partial<Record<Change['kind'], number>> = {
  recorded: -1,
  'missing-keys': 1,
  'stored-number': 2,
  'json-value': 2,
  earlier: 3,
};

function trialLimitOf(change: Change): number {
  const isSlow = change.kind === 'large' || (change.kind === 'repeated' && change.repeatCount > 1);
  // The words "null" and "undefined" rarely do anything that an empty string doesn't.
  const isRedundant = change.kind === 'argument' && change.isNull === true && change.value !== '';
  return isSlow || isRedundant ? TRIALS_PER_SLOW_CHANGE : TRIALS_PER_CHANGE;
}

/** Sorts the case that is best to report first. */
export function compareCases(a: FailingCase, b: FailingCase): number {
  return (
    IMPORTANCES.indexOf(a.importance) - IMPORTANCES.indexOf(b.importance) ||
    (SIMPLICITY[a.change.kind] ?? 0) - (SIMPLICITY[b.change.kind] ?? 0)
  );
}

/** Sorts the failure that production is likelier to meet first. Most applications never reach a huge size or count. */
export function compareLikelihood(a: FailingCase, b: FailingCase): number {
  const needsScale = ({ change }: FailingCase): number =>
    Number('size' in change || (change.kind === 'repeated' && change.repeatCount > 1));
  return (
    IMPORTANCES.indexOf(a.importance) - IMPORTANCES.indexOf(b.importance) ||
    needsScale(a) - needsScale(b) ||
    compareCases(a, b)
  );
}

export class Fuzzer {
  readonly #options: FuzzerOptions;
  readonly #engines = new Map<ReplayableCall['compat'], ScratchEngine>();
  readonly #baseline = new Baseline();
  readonly #failingCases = new Map<string, FailingCase>();
  readonly #sequenceReplayer = new SequenceReplayer();
  readonly #growthMeter: GrowthMeter;
  readonly seeds: Seed[] = [];
  readonly growths: Growth[] = [];

  constructor(options: FuzzerOptions) {
    this.#options = options;
    this.#growthMeter = new GrowthMeter(options.seed);
  }

  /** Replays a call unchanged. Returns false if it doesn't end, or ends differently from the recorded call. */
  addSeed(call: RecordedCall): boolean {
    const scratch = this.#scratchFor(call);
    const script = scriptIdOf(call);
    scratch.load(call);
    const run = scratch.run(call, stepLimit({ kind: 'none' }, call));
    const { kind } = run.outcome;
    const errorLine = kind === 'returned' ? undefined : run.line;
    if (kind === 'stopped' || kind === 'refused' || errorLine !== call.errorLine) return false;
    const faults = this.#findFaults(call, run, { mustExpire: () => false, mayRoundIntegers: false });
    const minimalCall = { ...call, data: usedKeys(call.data, run, scratch) };
    const seed = { script, call, minimalCall, run, faults };
    if (kind === 'failed') {
      this.#recordCase({ seed, change: { kind: 'recorded' } }, faults[0]!, run);
      return true;
    }
    this.seeds.push(seed);
    this.#baseline.addRun(script, call, run, scratch);
    // A test sees its own reply, but rarely notices a spoiled number.
    for (const fault of faults)
      if (fault.rule === 'bad-number' || fault.rule === 'invariant')
        this.#recordCase({ seed, change: { kind: 'none' } }, fault, run);
    // Learn which fields the script gives a hash that it creates, even if no test has made it create one.
    for (const key of [...writtenKeys(run).keys()]
      .filter((key) => scratch.typeOf(key) === 'hash')
      .slice(0, 2)) {
      if (!call.data.some(({ name }) => name === key)) continue;
      const change = { kind: 'missing-key', key } as const;
      if (
        scratch.run(applyChange(scratch, minimalCall, change), stepLimit(change, call)).outcome.kind ===
        'returned'
      )
        this.#baseline.addCreatedKey(key, scratch);
    }
    return true;
  }

  /** Lists the trials for all added calls. Each change is tried once on every script before any is tried again. */
  planTrials(): readonly Trial[] {
    const tries = new Map<string, Map<string, number>>();
    const ranked: (readonly [rank: number, trial: Trial])[] = [];
    for (const seed of [...this.seeds, ...this.#createFollowUpSeeds()]) {
      const { script, minimalCall: call, run } = seed;
      const scratch = this.#scratchFor(call);
      scratch.load(call);
      const counts = tries.get(script) ?? new Map<string, number>();
      tries.set(script, counts);
      const candidates: readonly Candidate[] = [
        ...stateChanges(call, run, scratch, this.#baseline),
        ...argumentChanges(call),
      ];
      for (const [site, change] of candidates) {
        const rank = counts.get(site) ?? 0;
        counts.set(site, rank + 1);
        if (rank < trialLimitOf(change)) ranked.push([rank, { seed, change }]);
      }
    }
    return ranked.sort(([a], [b]) => a - b).map(([, trial]) => trial);
  }

  /** Lists the trials that measure how the work of the added calls, and of any others, grows. */
  planGrowthTrials(others: readonly RecordedCall[] = []): readonly GrowthTrial[] {
    return this.#growthMeter.planTrials([...this.seeds.map(({ call }) => call), ...others]);
  }

  runGrowthTrial(trial: GrowthTrial): void {
    const growth = this.#growthMeter.measure(trial);
    if (growth !== undefined) this.growths.push(growth);
  }

  /** Counts the scripts for which the growth trials have left something unmeasured. */
  countUnmeasuredScripts(): number {
    const calls = new Map(this.seeds.map(({ script, call }) => [script, call]));
    return [...calls.values()].filter((call) => this.#growthMeter.listGaps(call).length > 0).length;
  }

  /** Lists the trials that follow a change through consecutive calls. Each is tried on a few sequences for each pair of scripts. */
  planSequenceTrials(sequences: readonly (readonly RecordedCall[])[]): readonly SequenceTrial[] {
    const numbers = new Map<string, number>();
    const numberOf = (call: RecordedCall): number => {
      const script = scriptIdOf(call);
      if (!numbers.has(script)) numbers.set(script, numbers.size);
      return numbers.get(script) as number;
    };
    const counts = new Map<string, number>();
    const ranked: (readonly [rank: number, trial: SequenceTrial])[] = [];
    for (const sequence of sequences)
      for (const [i, first] of sequence.slice(0, -1).entries()) {
        const pair = `${numberOf(first)} ${numberOf(sequence.at(-1) as RecordedCall)}`;
        for (const [site, change] of changesToFollow(first)) {
          const rank = counts.get(`${pair} ${site}`) ?? 0;
          counts.set(`${pair} ${site}`, rank + 1);
          if (rank < TRIALS_PER_SLOW_CHANGE) ranked.push([rank, { calls: sequence.slice(i), change }]);
        }
      }
    return ranked.sort(([a], [b]) => a - b).map(([, trial]) => trial);
  }

  runSequenceTrial({ calls, change }: SequenceTrial): void {
    const first = calls[0]!;
    const failure = this.#sequenceReplayer.follow(this.#scratchFor(first), calls, change);
    if (failure === undefined) return;
    const { call, run, faults } = failure;
    const seed = { script: scriptIdOf(call), call, minimalCall: call, run, faults: [] };
    for (const fault of faults)
      this.#recordCase({ seed, change: { kind: 'earlier', call: first, change } }, fault, run);
  }

  /** If tests only call a script on missing keys, there is nothing to change. So also start from what it leaves behind. */
  #createFollowUpSeeds(): readonly Seed[] {
    const done = new Set(
      this.seeds.filter(({ minimalCall }) => minimalCall.data.length > 0).map(({ script }) => script),
    );
    return this.seeds.flatMap(({ script, call: first }) => {
      if (done.has(script)) return [];
      const scratch = this.#scratchFor(first);
      const change = { kind: 'repeated', repeatCount: 1 } as const;
      applyChange(scratch, first, change);
      const call = { ...first, data: scratch.copyAllKeys() };
      const run = scratch.run(call, stepLimit(change, call));
      const minimalCall = { ...call, data: usedKeys(call.data, run, scratch) };
      // A fault in the second call is found by repeating the first, and would hide those of other changes.
      const mustExpire = (key: ByteString): boolean =>
        this.#baseline.alwaysExpires(script, key, keyRoleOf(key, call, run));
      if (
        minimalCall.data.length === 0 ||
        this.#findFaults(call, run, { mustExpire, mayRoundIntegers: false }).length > 0
      )
        return [];
      done.add(script);
      return [{ script, call, minimalCall, run, faults: [] }];
    });
  }

  /** Runs a trial, and keeps the cases that it finds. Returns false if it had to be skipped. */
  runTrial(trial: Trial): boolean {
    const { seed, change } = trial;
    const replayed = this.#replay(trial);
    if (replayed === undefined) return false;
    const { run } = replayed;
    const faults = run.outcome.kind === 'stopped' && this.#isOnlySlow(trial) ? [] : replayed.faults;
    if (faults.length === 0) return true;
    const baselineFaults =
      change.kind === 'large'
        ? this.faultsOf({
            seed,
            change: { ...change, size: this.#sizeOf(seed.minimalCall, change.key) + SMALL_COLLECTION_SIZE },
          })
        : [];
    for (const fault of faults)
      if (!baselineFaults?.some((each) => faultIdOf(each) === faultIdOf(fault)))
        this.#recordCase(trial, fault, run);
    return true;
  }

  /** Whether the growth at smaller sizes explains why a run on a large collection has reached its step limit. */
  #isOnlySlow({ seed: { call }, change }: Trial): boolean {
    if (change.kind !== 'large') return false;
    const input = { ...change, kind: 'collection', site: '', size: this.#sizeOf(call, change.key) } as const;
    const growth = this.#growthMeter.measure({ call, inputs: [input] });
    return growth !== undefined && estimateMsAt(growth.curve, change.size) > STEP_LIMIT_MS;
  }

  /** Returns the faults that a change causes, or undefined if the changed call uses a key that wasn't recorded. */
  faultsOf(trial: Trial): readonly Fault[] | undefined {
    return this.#replay(trial)?.faults;
  }

  #replay({ seed, change }: Trial): { readonly run: Run; readonly faults: readonly Fault[] } | undefined {
    const scratch = this.#scratchFor(seed.call);
    // The members of a collection may have keys that the unchanged call doesn't use.
    const start = change.kind === 'large' ? seed.call : seed.minimalCall;
    let call = applyChange(scratch, start, change);
    let run = scratch.run(call, stepLimit(change, call));
    if (usedKeys(seed.call.data, run, scratch).some((key) => !start.data.includes(key))) {
      call = applyChange(scratch, seed.call, change);
      run = scratch.run(call, stepLimit(change, call));
    }
    const { completelyRecordedKeys } = seed.call;
    // A key that wasn't recorded would look missing, which would be a second change.
    if (
      completelyRecordedKeys !== undefined &&
      change.kind !== 'large' &&
      [...scratch.touchedKeys].some((key) => !completelyRecordedKeys.includes(key))
    )
      return undefined;
    const mustExpire = (key: ByteString): boolean =>
      this.#baseline.alwaysExpires(seed.script, key, keyRoleOf(key, call, run));
    const mayRoundIntegers = ['argument', 'stored-number', 'json-value'].includes(change.kind);
    const faults = this.#findFaults(call, run, { mustExpire, mayRoundIntegers }).filter(
      (fault) => !seed.faults.some((known) => faultIdOf(known) === faultIdOf(fault)),
    );
    return { run, faults };
  }

  get failingCases(): readonly FailingCase[] {
    return [...this.#failingCases.values(), ...this.#listSlowCases()];
  }

  /** Returns the most expensive case for each slow line. */
  #listSlowCases(): readonly FailingCase[] {
    const limitedSites = new Set(this.growths.filter((each) => each.isSelfLimiting).map(({ site }) => site));
    const cases = this.growths.flatMap((growth): FailingCase | [] => {
      const fault = findSlowness(growth);
      const script = scriptIdOf(growth.call);
      const recorded = this.seeds.find((each) => each.script === script);
      if (fault === undefined || recorded === undefined) return [];
      const seed = { ...recorded, call: { ...recorded.call, ...growth.call } };
      const change = {
        kind: 'grown',
        inputs: growth.causes,
        variant: growth.variant,
        size: REFERENCE_SIZE,
      } as const;
      return { seed, change, fault, importance: limitedSites.has(growth.site) ? 'unlikely' : 'warning' };
    });
    const msOf = ({ fault }: FailingCase): number => fault.scale?.estimatedMs ?? 0;
    cases.sort((a, b) => compareCases(b, a) || msOf(a) - msOf(b));
    return [...new Map(cases.map((each) => [`${each.fault.line} ${each.seed.script}`, each])).values()];
  }

  /** Finds the smallest change of the same kind that causes a fault, and drops the keys that the call doesn't use. */
  shrink(found: FailingCase): Reproduction {
    if (found.fault.rule === 'slow-at-scale') return this.#reproduceSlowness(found);
    const { seed } = found;
    const faultWith = (change: Change): Fault | undefined =>
      this.faultsOf({ seed, change })?.find((each) => faultIdOf(each) === faultIdOf(found.fault));
    let { change } = found;
    if (found.fault.rule !== 'endless-loop')
      change = shrinkChange(change, (each) => faultWith(each) !== undefined);
    const fault = (change === found.change ? undefined : faultWith(change)) ?? found.fault;
    const scratch = this.#scratchFor(seed.call);
    const call = applyChange(scratch, seed.call, change);
    const before = scratch.copyAllKeys();
    const run = scratch.run(call, stepLimit(change, call));
    const beforeByName = new Map(before.map((key) => [key.name, key]));
    const left = [...writtenKeys(run).keys()].filter(
      (key) => JSON.stringify(scratch.copyKey(key)) !== JSON.stringify(beforeByName.get(key)),
    );
    const leftBehind = left.slice(0, MAX_LEFT_BEHIND_KEYS).map((key) => describeKey(key, scratch));
    if (left.length > MAX_LEFT_BEHIND_KEYS) leftBehind.push(`and ${left.length - MAX_LEFT_BEHIND_KEYS} more`);
    const data = usedKeys(before, run, scratch);
    const after = fault.namesCommand === true ? undefined : describeLastUse(run, change);
    return { ...found, change, fault, leftBehind, after, changedCall: { ...call, data } };
  }

  /** A few more members are enough to watch a slow loop in the debugger. */
  #reproduceSlowness(found: FailingCase): Reproduction {
    const { seed, change } = found;
    const scratch = this.#scratchFor(seed.call);
    const call = applyChange(
      scratch,
      seed.call,
      'size' in change ? { ...change, size: SMALL_COLLECTION_SIZE } : change,
    );
    return {
      ...found,
      leftBehind: [],
      after: undefined,
      changedCall: { ...call, data: scratch.copyAllKeys() },
    };
  }

  close(): void {
    this.#growthMeter.close();
    for (const scratch of this.#engines.values()) scratch.close();
  }

  #findFaults(call: ReplayableCall, run: Run, expected: Expectations): readonly Fault[] {
    const scratch = this.#scratchFor(call);
    const faults = findFaults(call, run, { scratch, ...expected });
    const own = this.#options.check?.(call, run, scratch);
    return own === undefined ? faults : [...faults, own];
  }

  /** Keeps the best case for each fault. */
  #recordCase({ seed, change }: Trial, fault: Fault, run: Run): void {
    const recordedCalls = this.seeds.map(({ call }) => call);
    const importance = rateImportance(change, fault, { call: seed.call, run, recordedCalls });
    const found = { seed, change, fault, importance };
    const id = `${faultIdOf(fault)} ${seed.script}`;
    const known = this.#failingCases.get(id);
    if (known === undefined || compareCases(found, known) < 0) this.#failingCases.set(id, found);
  }

  #sizeOf(call: ReplayableCall, key: ByteString): number {
    const scratch = this.#scratchFor(call);
    scratch.load(call);
    return sizeOfCollection(scratch, key);
  }

  #scratchFor({ compat }: ReplayableCall): ScratchEngine {
    const scratch = this.#engines.get(compat) ?? new ScratchEngine(compat, this.#options.seed);
    this.#engines.set(compat, scratch);
    return scratch;
  }
}

/** Returns the keys that the scripts on `scratch` have used: all of them, if a run has searched the keyspace. */
function usedKeys(
  data: readonly StoredKey[],
  { commands }: Run,
  { touchedKeys }: ScratchEngine,
): readonly StoredKey[] {
  const searches = commands.some(({ name }) => /^(?:keys|scan|sort|randomkey|dbsize)/.test(name));
  return searches ? data : data.filter(({ name }) => touchedKeys.has(name));
}

/** Bisects the count, duration or number of keys of a change, or its size in thousands. */
function shrinkChange(change: Change, fails: (change: Change) => boolean): Change {
  const bisect = (max: number, make: (amount: number) => Change): Change => {
    let [passing, failing] = [0, max];
    while (failing - passing > 1) {
      const middle = Math.floor((passing + failing) / 2);
      if (fails(make(middle))) failing = middle;
      else passing = middle;
    }
    return make(failing);
  };
  if (change.kind === 'large')
    return bisect(change.size / 1000, (thousands) => ({ ...change, size: thousands * 1000 }));
  if (change.kind === 'repeated')
    return bisect(change.repeatCount, (repeatCount) => ({ ...change, repeatCount }));
  if (change.kind === 'missing-keys')
    return bisect(change.keys.length, (count) =>
      count === 1
        ? { kind: 'missing-key', key: change.keys[0]! }
        : { ...change, keys: change.keys.slice(0, count) },
    );
  if (change.kind !== 'clock') return change;
  return bisect(Math.abs(change.ms), (ms) => ({ ...change, ms: ms * Math.sign(change.ms) }));
}
