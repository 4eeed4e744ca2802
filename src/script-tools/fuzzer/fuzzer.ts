/**
 * Replays recorded calls, each with one change. It first replays them unchanged to learn what is normal, so a fault
 * only counts if the change causes it. It keeps one case for each line and rule, and shrinks that.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { RecordedCall, ReplayableCall, StoredKey } from '../../embedded/engine/script/call-recorder.ts';
import { Baseline, keyRoleOf, writtenKeys } from './baseline.ts';
import { argumentChanges, type Candidate, stateChanges } from './candidates.ts';
import {
  applyChange,
  type Change,
  COMMANDS_BY_COLLECTION_TYPE,
  elementsIn,
  stepLimit,
  typeOfKey,
} from './change.ts';
import { type Expectations, type Fault, findFaults } from './oracle.ts';
import { type Run, ScratchEngine } from './scratch-engine.ts';
import { formatDuration, quote } from './text.ts';

/** Identifies the script of a call. Each function of a library is a script of its own. */
export function scriptIdOf({ functionName, source }: ReplayableCall): string {
  return `${functionName ?? ''} ${source}`;
}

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

export interface FailingCase extends Trial {
  readonly fault: Fault;
}

/** A shrunk case. */
export interface Reproduction extends FailingCase {
  /** The call that shows the fault, with the change applied. */
  readonly changedCall: ReplayableCall;
  readonly leftBehind: readonly string[];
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

const faultIdOf = ({ rule, line }: Fault): string => `${rule} ${rule === 'endless-loop' ? '' : line}`;

export const isWarning = ({ change, fault }: FailingCase): boolean =>
  change.kind === 'argument' && fault.rule !== 'invariant';

export class Fuzzer {
  readonly #options: FuzzerOptions;
  readonly #engines = new Map<ReplayableCall['compat'], ScratchEngine>();
  readonly #baseline = new Baseline();
  readonly #failingCases = new Map<string, FailingCase>();
  readonly seeds: Seed[] = [];

  constructor(options: FuzzerOptions) {
    this.#options = options;
  }

  /** Replays a call unchanged. Returns false if it fails even so, as in a test of error handling. */
  addSeed(call: RecordedCall): boolean {
    const scratch = this.#scratchFor(call);
    const script = scriptIdOf(call);
    scratch.load(call);
    const run = scratch.run(call, stepLimit({ kind: 'none' }, call));
    if (run.outcome.kind !== 'returned' && run.outcome.kind !== 'raised') return false;
    const faults = this.#findFaults(call, run, { mustExpire: () => false, mayRoundIntegers: false });
    const minimalCall = { ...call, data: usedKeys(call.data, run, scratch) };
    const seed = { script, call, minimalCall, run, faults };
    this.seeds.push(seed);
    this.#baseline.addRun(script, call, run, scratch);
    // A test sees its own reply, but rarely notices a spoiled number.
    for (const fault of faults)
      if (fault.rule === 'bad-number' || fault.rule === 'invariant')
        this.#recordCase({ seed, change: { kind: 'none' }, fault });
    // Learn which fields the script gives a hash that it creates, even if no test has made it create one.
    for (const key of [...writtenKeys(run).keys()]
      .filter((key) => typeOfKey(scratch, key) === 'hash')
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
        const isSlow = change.kind === 'large' || (change.kind === 'repeated' && change.repeatCount > 1);
        if (rank < (isSlow ? TRIALS_PER_SLOW_CHANGE : TRIALS_PER_CHANGE))
          ranked.push([rank, { seed, change }]);
      }
    }
    return ranked.sort(([a], [b]) => a - b).map(([, trial]) => trial);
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
    const faults = this.faultsOf(trial);
    if (faults === undefined) return false;
    if (faults.length === 0) return true;
    const excused =
      change.kind === 'large'
        ? this.faultsOf({
            seed,
            change: { ...change, size: this.#sizeOf(seed.minimalCall, change.key) + SMALL_COLLECTION_SIZE },
          })
        : [];
    for (const fault of faults)
      if (!excused?.some((each) => faultIdOf(each) === faultIdOf(fault)))
        this.#recordCase({ seed, change, fault });
    return true;
  }

  /** Returns the faults that a change causes, or undefined if the changed call uses a key that wasn't recorded. */
  faultsOf({ seed, change }: Trial): readonly Fault[] | undefined {
    const scratch = this.#scratchFor(seed.call);
    let call = applyChange(scratch, seed.minimalCall, change);
    let run = scratch.run(call, stepLimit(change, call));
    if (usedKeys(seed.call.data, run, scratch).some((key) => !seed.minimalCall.data.includes(key))) {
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
    return this.#findFaults(call, run, { mustExpire, mayRoundIntegers: change.kind === 'argument' }).filter(
      (fault) => !seed.faults.some((known) => faultIdOf(known) === faultIdOf(fault)),
    );
  }

  get failingCases(): readonly FailingCase[] {
    return [...this.#failingCases.values()];
  }

  /** Finds the smallest change of the same kind that causes a fault, and drops the keys that the call doesn't use. */
  shrink(found: FailingCase): Reproduction {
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
    const left = [...writtenKeys(run).keys()].filter(
      (key) =>
        JSON.stringify(scratch.copyKey(key)) !== JSON.stringify(before.find(({ name }) => name === key)),
    );
    const leftBehind = left.slice(0, MAX_LEFT_BEHIND_KEYS).map((key) => describeKey(key, scratch));
    if (left.length > MAX_LEFT_BEHIND_KEYS) leftBehind.push(`and ${left.length - MAX_LEFT_BEHIND_KEYS} more`);
    const data = usedKeys(before, run, scratch);
    return { seed, change, fault, leftBehind, changedCall: { ...call, data } };
  }

  close(): void {
    for (const scratch of this.#engines.values()) scratch.close();
  }

  #findFaults(call: ReplayableCall, run: Run, expected: Expectations): readonly Fault[] {
    const scratch = this.#scratchFor(call);
    const faults = findFaults(call, run, { scratch, ...expected });
    const own = this.#options.check?.(call, run, scratch);
    return own === undefined ? faults : [...faults, own];
  }

  /** Keeps the first case for a line and rule, unless a later one is an error and the first only a warning. */
  #recordCase(found: FailingCase): void {
    const id = `${faultIdOf(found.fault)} ${found.seed.script}`;
    const known = this.#failingCases.get(id);
    if (known === undefined || (isWarning(known) && !isWarning(found))) this.#failingCases.set(id, found);
  }

  #sizeOf(call: ReplayableCall, key: ByteString): number {
    const scratch = this.#scratchFor(call);
    scratch.load(call);
    return scratch.send(
      COMMANDS_BY_COLLECTION_TYPE[typeOfKey(scratch, key)]?.countCommand ?? 'XLEN',
      key,
    ) as number;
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

/** Bisects the count or duration of a change, or its size in thousands. */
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
  if (change.kind !== 'clock') return change;
  return bisect(Math.abs(change.ms), (ms) => ({ ...change, ms: ms * Math.sign(change.ms) }));
}

function describeKey(key: ByteString, scratch: ScratchEngine): string {
  const type = typeOfKey(scratch, key);
  if (type === 'none') return `${quote(key)} is deleted`;
  const ttlMs = Number(scratch.send('PTTL', key));
  return `${quote(key)} is ${describeValue(key, type, scratch)}, ${ttlMs < 0 ? 'without a TTL' : `with a TTL of ${formatDuration(ttlMs)}`}`;
}

function describeValue(key: ByteString, type: string, scratch: ScratchEngine): string {
  if (type === 'string') return quote(scratch.send('GET', key) as ByteString);
  const size = scratch.send(COMMANDS_BY_COLLECTION_TYPE[type]?.countCommand ?? 'XLEN', key);
  if (type !== 'hash' || (size as number) > 4)
    return typeof size === 'number' ? `a ${type} of ${size.toLocaleString('en')}` : `a ${type}`;
  const args = elementsIn(scratch.send('HGETALL', key)) as readonly ByteString[];
  return `{ ${args
    .map((arg, i) => `${quote(arg)}${i % 2 === 0 ? ':' : ','}`)
    .join(' ')
    .slice(0, -1)} }`;
}
