/**
 * Measures how the work of a call grows: replays it with larger inputs, and counts the work. Each input is enlarged alone,
 * and all of them together, with each variant of added members. Two small sizes show most of these to be flat.
 */
import { type ByteString, bytes, toText } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import { BYTES_PER_ELEMENT } from '../../embedded/keyspace/value/value.ts';
import { elementsIn } from '../profiler/command-work.ts';
import { hasKnownCost } from '../profiler/cost-coverage.ts';
import type { LineWork } from '../profiler/work.ts';
import type { ReplayableCall } from '../recorder/call-recorder.ts';
import { InputFinder, isFast } from './find-inputs.ts';
import {
  type Curve,
  degreeOf,
  estimateLines,
  estimateMsAt,
  findSizeAt,
  fitCurve,
  fitDegree,
  LARGEST_SIZE,
  REFERENCE_SIZE,
  type Sample,
} from './growth-curve.ts';
import { type Gap, GapLedger } from './growth-gap.ts';
import { findOpenLoops, hasGrown, hasRun, type LoopEvidence, type OpenLoop } from './loop/open-loop.ts';
import { LoopSearches } from './loop-search.ts';
import { MAX_STEPS_ON_LARGE_DATA } from './replay/change.ts';
import { sizeOfCollection } from './replay/enlarge.ts';
import {
  describeInput,
  describeInputs,
  type EnlargedCall,
  type Enlargement,
  enlargeCall,
  type GrowthInput,
  isArgumentInput,
  measureInput,
} from './replay/growth-input.ts';
import { MIXED_VARIANTS, PLAIN_COPIES, VARIANTS, type Variant } from './replay/member-copy.ts';
import { type ExecutedCommand, type Run, ScratchEngine, scriptIdOf } from './replay/scratch-engine.ts';
import { quote } from './replay/text.ts';

/** Enlarges one input of a call, or several together. */
export interface GrowthTrial {
  readonly call: ReplayableCall;
  readonly inputs: readonly GrowthInput[];
  /** The run of the unchanged call. Without it, the trial shows nothing about loops. */
  readonly recorded?: LoopEvidence;
}

export interface Growth extends Omit<Enlargement, 'size'> {
  readonly call: ReplayableCall;
  /** Identifies the same inputs in other calls of the script. */
  readonly site: string;
  /** The inputs that cause the work. A collection may be replaced by one that shares its members. */
  readonly causes: readonly GrowthInput[];
  readonly curve: Curve;
  /** The line that reads most of that collection in one command. */
  readonly readLine: number | undefined;
  /** Whether the reply or the writes grow too, or may do so on real members. */
  readonly outputGrows: boolean;
  /** Whether the script keeps the collection small: once it is large, it adds nothing, as a rate limiter does, or trims it. */
  readonly isSelfLimiting: boolean;
  /** The error at the first size at which the script failed, for example in `unpack`. */
  readonly failure: { readonly size: number; readonly line: number; readonly message: string } | undefined;
}

interface Replay extends Sample, Pick<EnlargedCall, 'keys' | 'maxSize'> {
  readonly run: Run;
  /** The size of the reply and the writes, in elements. */
  readonly outputSize: number;
  readonly addsMembers: boolean;
  /** The number of members that the call leaves in the collection. */
  readonly sizeAfter: number;
}

/** The results so far for one script. */
interface ScriptState {
  readonly ledger: GapLedger;
  readonly loops: readonly OpenLoop[];
  readonly searches: LoopSearches;
  /** The terms that were still growing at the last size that was measured. */
  readonly unlimitedTerms: Set<string>;
  /** The terms whose inputs have been found, each with its variant. */
  readonly tracedTerms: Set<string>;
  /** The highest degree that each input has shown alone. */
  readonly degreeBySite: Map<string, number>;
}

/** The larger sizes show a batch limit of up to 10,000, and the one before them is below the limit of `unpack`. */
const SIZES = [50, 250, 1000, 6000, 24_000];
/** No call is judged by smaller sizes, unless it is too slow for them. */
const MIN_CONCLUSIVE_SIZE = 1000;
/** A replay is kept small enough for its estimate to stay below this. */
const MAX_REPLAY_MS = 500;
/** Work that stays below this at `REFERENCE_SIZE` members is cheap. It is the default threshold of the slow log. */
export const CHEAP_MS = 10;
/** A variant is only measured further if its work grows from this size to four times as much. */
const SCREENING_SIZE = 25;
/** A smaller count may double by chance. */
const MIN_GROWING_COUNT = 10;
/** Work that grows by less than this share of the data's growth may have reached a limit. */
const MIN_LINEAR_SHARE = 0.95;
const TRIALS_PER_SITE = 4;

export class GrowthMeter {
  readonly #engines = new Map<ReplayableCall['compat'], ScratchEngine>();
  readonly #scripts = new Map<string, ScriptState>();
  readonly #seed: number;

  constructor(seed = 1) {
    this.#seed = seed;
  }

  /** Lists the trials for some calls. Each input of each script is tried once before any is tried again. */
  planTrials(calls: readonly ReplayableCall[]): readonly GrowthTrial[] {
    const sources = [...new Set(calls.map(({ source }) => source))];
    const found = calls.flatMap((call) => this.#findInputs(call, sources) ?? []);
    const records = new Set(
      found.flatMap(({ call, recordSites }) => recordSites.map((site) => siteIdOf(call, site))),
    );
    const counts = new Map<string, number>();
    const countOnce = (id: string): number => {
      counts.set(id, (counts.get(id) ?? 0) + 1);
      return (counts.get(id) as number) - 1;
    };
    const ranked: (readonly [rank: number, trial: GrowthTrial])[] = [];
    for (const { call, run, inputs } of found) {
      const { ledger, loops } = this.#stateOf(call);
      const plan = (rank: number, chosen: readonly GrowthInput[]): void => {
        const trial = { call, inputs: chosen, recorded: { work: run.work, loops: run.loops } };
        ledger.open(trial, { kind: 'no-time' });
        ranked.push([rank, trial]);
      };
      for (const input of inputs) {
        const site = siteIdOf(call, input.site);
        if (input.isInvented && records.has(site)) continue;
        const evidence = [
          ...this.#openInputGaps(input, call, run),
          ...loops.filter((loop) => hasRun(loop, run)).map(({ firstLine }) => firstLine),
        ];
        // A further call is only worth a trial if it is one of the first, or uses the input in a new way.
        const isNew =
          evidence.filter((id) => countOnce(`${id} ${input.seed === undefined} ${site}`) === 0).length > 0;
        const rank = countOnce(`${input.seed === undefined} ${site}`);
        if (isNew || rank < (input.seed === undefined ? TRIALS_PER_SITE : 1)) plan(rank, [input]);
      }
      const real = inputs.filter(({ isInvented }) => !isInvented);
      if (real.length > 1) plan(countOnce(siteIdOf(call, 'together')) + 0.5, real);
    }
    return ranked.sort(([a], [b]) => a - b).map(([, trial]) => trial);
  }

  /** Returns the worst growth of a trial. Returns undefined if it couldn't be measured, or shows nothing new. */
  measure(trial: GrowthTrial): Growth | undefined {
    const growths = trial.inputs.length === 1 ? this.#measureAlone(trial) : this.#measureTogether(trial);
    this.#stateOf(trial.call).ledger.close(trial);
    const [worst] = sortByCost(growths);
    // Work on members that don't satisfy the call is no surprise if the script handles all that do.
    const plainest = worst && growths.find(({ curve }) => degreeOf(curve) === degreeOf(worst.curve));
    const isSelfLimiting = growths.some((each) => each.isSelfLimiting);
    // Made-up members have no data of their own, so a script may skip the writes that it would make for real ones.
    const outputGrows = plainest?.outputGrows === true || trial.inputs.some(({ isInvented }) => isInvented);
    return worst && { ...worst, isSelfLimiting, outputGrows, failure: findFailure(worst, growths) };
  }

  /**
   * Returns what hasn't been measured for a script. Without any gap, it is flat unless a trial has shown growth.
   * @param testedLines the lines that the tests have run
   */
  listGaps(
    script: Pick<ReplayableCall, 'source' | 'functionName'>,
    testedLines: readonly Pick<LineWork, 'line' | 'command'>[] = [],
  ): readonly Gap[] {
    const { ledger, searches } = this.#stateOf(script);
    const tested = testedLines.map(
      ({ line, command }) => [`ran ${line} ${command}`, { kind: 'not-replayed', line }] as const,
    );
    return [...ledger.listOpenGaps(tested), ...searches.listGaps(script.source)];
  }

  close(): void {
    for (const scratch of this.#engines.values()) scratch.close();
  }

  /** Replays a call on its own data, and opens the gaps that don't concern a single input. */
  #findInputs(call: ReplayableCall, sources: readonly ByteString[]) {
    const scratch = this.#scratchFor(call);
    const { ledger, loops, searches } = this.#stateOf(call);
    scratch.load(call);
    const run = scratch.run(call, MAX_STEPS_ON_LARGE_DATA);
    if (!hasEnded(run)) return undefined;
    searches.addRun(run.work);
    for (const { line, command } of run.work) ledger.close(`ran ${line} ${command}`);
    for (const { command, line } of run.commands)
      if (command !== undefined && !hasKnownCost(command))
        ledger.open(command, {
          kind: 'no-model',
          command: command.fullName.replace('|', ' ').toUpperCase(),
          line,
        });
    for (const loop of loops)
      if (hasRun(loop, run)) ledger.open(loop, { kind: 'short-loop', line: loop.firstLine });
    const found = new InputFinder(scratch, call, run, sources).find();
    if (!found.isComplete) ledger.open(call, { kind: 'too-many-inputs' });
    for (const [site, key] of found.untypedKeys)
      ledger.open(`exists ${site}`, { kind: 'missing-key', data: quote(key) });
    for (const site of found.existingSites) ledger.close(`exists ${site}`);
    return { call, run, ...found };
  }

  /** Requires the input to be enlarged, and each slow command that uses it to run on the larger data. Returns their IDs. */
  #openInputGaps(input: GrowthInput, call: ReplayableCall, run: Run): readonly string[] {
    const { ledger } = this.#stateOf(call);
    const data = describeInput(input);
    ledger.open(input.site, { kind: 'not-enlarged', data, isInvented: input.isInvented === true });
    const uses = listSlowUses(input, run);
    for (const [id, use] of uses) {
      const place = { command: use.name.toUpperCase(), line: use.line };
      ledger.open(id, { kind: 'other-path', data, ...place });
      if (isUnlimitedRange(use)) ledger.open(`range ${id}`, { kind: 'empty-range', ...place });
    }
    return [...uses.keys()];
  }

  #measureAlone(trial: GrowthTrial): readonly Growth[] {
    const { site, kind } = trial.inputs[0]!;
    const { degreeBySite, tracedTerms } = this.#stateOf(trial.call);
    const growths: Growth[] = [];
    const isWorse = (variant: Variant): boolean => {
      const curve = this.#screen(trial, variant);
      const [steepest] = curve === undefined ? [] : listGrowingTerms(curve);
      if (curve === undefined || steepest === undefined) return false;
      // Measuring it here spares the trial of all inputs together from doing so.
      for (const { id } of listGrowingTerms(curve)) tracedTerms.add(`${id} ${VARIANTS.indexOf(variant)}`);
      if (steepest.degree > (degreeBySite.get(site) ?? 0)) return true;
      const size = curve.sizes.at(-1) as number;
      return growths.every((each) => estimateMsAt(curve, size) > 2 * estimateMsAt(each.curve, size));
    };
    for (const variant of kind === 'keyspace' || kind === 'arguments' ? [PLAIN_COPIES] : VARIANTS) {
      const growth =
        isWorse(variant) || variant === PLAIN_COPIES ? this.#measureCurve(trial, variant) : undefined;
      if (growth !== undefined) growths.push(growth);
    }
    return kind === 'collection' && degreeBySite.get(site) === 1
      ? [...growths, ...this.#measureMixed(trial)]
      : growths;
  }

  /** Looks for work that is only quadratic if the members take different branches. */
  #measureMixed(trial: GrowthTrial): readonly Growth[] {
    const listSteepTerms = (curve: Curve | undefined): readonly string[] =>
      (curve === undefined ? [] : listGrowingTerms(curve)).flatMap(({ id, degree }) =>
        degree > 1 ? id : [],
      );
    const known = new Set(listSteepTerms(this.#screen(trial, PLAIN_COPIES)));
    return MIXED_VARIANTS.flatMap((variant) => {
      const ids = listSteepTerms(this.#screen(trial, variant)).filter((id) => !known.has(id));
      for (const id of ids) known.add(id);
      const growth = ids.length > 0 ? this.#measureCurve(trial, variant) : undefined;
      return growth !== undefined && degreeOf(growth.curve) > 1 ? growth : [];
    });
  }

  /** Looks for growth that no input shows alone, and drops inputs one at a time to find those that cause it. */
  #measureTogether(trial: GrowthTrial): readonly Growth[] {
    const { unlimitedTerms, tracedTerms, degreeBySite } = this.#stateOf(trial.call);
    const degreeAlone = (inputs: readonly GrowthInput[]): number =>
      Math.max(...inputs.map(({ site }) => degreeBySite.get(site) ?? 0));
    return VARIANTS.flatMap((variant, i) => {
      const termsOf = (inputs: readonly GrowthInput[]) => {
        const curve = this.#screen({ ...trial, inputs }, variant);
        return curve === undefined ? [] : listGrowingTerms(curve);
      };
      const term = termsOf(trial.inputs).find(
        ({ id }) => !unlimitedTerms.has(id) && !tracedTerms.has(`${id} ${i}`),
      );
      if (term === undefined) return [];
      tracedTerms.add(`${term.id} ${i}`);
      let { inputs } = trial;
      for (const dropped of trial.inputs) {
        const others = inputs.filter((each) => each !== dropped);
        if (others.length > 0 && termsOf(others).some(({ id }) => id === term.id)) inputs = others;
      }
      const knownDegree = degreeAlone(inputs);
      const growth =
        term.degree > knownDegree ? this.#measureCurve({ ...trial, inputs }, variant) : undefined;
      return growth !== undefined && degreeOf(growth.curve) > knownDegree ? growth : [];
    });
  }

  /** Measures two small sizes. Returns undefined if the script fails or doesn't end. */
  #screen(trial: GrowthTrial, variant: Variant): Curve | undefined {
    const size = Math.max(SCREENING_SIZE, ...trial.inputs.map((each) => each.size));
    const replays = [size, (size < MIN_CONCLUSIVE_SIZE ? 4 : 2) * size].map((each) =>
      this.#replay(trial, variant, each),
    );
    return replays.every(({ run }) => hasEnded(run)) ? fitCurve(replays) : undefined;
  }

  /** Returns undefined if the script fails or doesn't end with even a few added members. */
  #measureCurve(trial: GrowthTrial, variant: Variant): Growth | undefined {
    const { call, inputs } = trial;
    const { ledger, searches, unlimitedTerms, degreeBySite } = this.#stateOf(call);
    const replays: Replay[] = [];
    let failure: Growth['failure'];
    let size: number | undefined = Math.max(1, ...inputs.map((each) => each.size));
    for (; size !== undefined && size <= (replays[0]?.maxSize ?? Infinity); size = nextSize(replays)) {
      const replay = this.#replay(trial, variant, size);
      const { outcome, line, reply } = replay.run;
      if (outcome.kind === 'failed') failure = { size, line, message: describeFailure(reply) };
      if (!hasEnded(replay.run)) break;
      replays.push(replay);
      if (repeatsKnownGrowth(replays, unlimitedTerms)) {
        size = undefined;
        break;
      }
    }
    const [first, last] = [replays[0], replays.at(-1)];
    if (first === undefined || last === undefined || first === last) return undefined;
    const curve = fitCurve(replays);
    searches.addRun(last.run.work);
    searches.addCurve(curve);
    const site = inputs.map((each) => each.site).join();
    degreeBySite.set(site, Math.max(degreeOf(curve), degreeBySite.get(site) ?? 0));
    // Measurements that were cut short can show growth, but not its absence.
    if (size === undefined || degreeOf(curve) > 0) ledger.close(site);
    for (const term of listGrowingTerms(curve)) unlimitedTerms.add(term.id);
    return {
      call,
      inputs,
      variant,
      site: siteIdOf(call, site),
      curve,
      ...findCause(last, curve, inputs),
      outputGrows: doesOutputGrow(replays),
      isSelfLimiting: variant === PLAIN_COPIES && first.addsMembers && limitsSize(replays),
      failure,
    };
  }

  #replay(trial: GrowthTrial, variant: Variant, size: number): Replay {
    const { inputs } = trial;
    const scratch = this.#scratchFor(trial.call);
    scratch.load(trial.call);
    const { call, keys, maxSize } = enlargeCall(scratch, trial.call, { inputs, variant, size });
    const measureSizes = (): readonly number[] => [
      measureInput(scratch, inputs[0]!),
      ...keys.slice(1).map((key) => sizeOfCollection(scratch, key)),
    ];
    const before = measureSizes();
    const run = scratch.run(call, MAX_STEPS_ON_LARGE_DATA);
    const added = measureSizes().map((after, i) => after - before[i]!);
    if (hasEnded(run) && inputs.every((each) => size >= 2 * each.size && size >= SCREENING_SIZE))
      this.#closeGaps(trial, run);
    const outputSize = [
      sizeOfReply(run.reply),
      run.writtenBytes / BYTES_PER_ELEMENT,
      ...added.map(Math.abs),
      ...run.work.map(({ work }) => work.changedMembers),
    ].reduce((a, b) => a + b);
    const [[sizeBefore = 0], [addedCount = 0]] = [before, added];
    const sizeAfter = sizeBefore + addedCount;
    return { size, lines: run.work, run, keys, maxSize, outputSize, addsMembers: addedCount > 0, sizeAfter };
  }

  /** Notes the commands that have run on the larger data, and the loops that it has made longer. */
  #closeGaps({ call, inputs, recorded }: GrowthTrial, run: Run): void {
    const { ledger, loops } = this.#stateOf(call);
    for (const [id, { reply }] of inputs.flatMap((input) => [...listSlowUses(input, run)])) {
      ledger.close(id);
      if (Number(elementsIn(reply)?.length ?? reply) >= MIN_GROWING_COUNT) ledger.close(`range ${id}`);
    }
    for (const loop of loops) if (recorded !== undefined && hasGrown(loop, recorded, run)) ledger.close(loop);
  }

  #stateOf(script: Pick<ReplayableCall, 'source' | 'functionName'>): ScriptState {
    const id = scriptIdOf(script);
    const state = this.#scripts.get(id) ?? {
      ledger: new GapLedger(),
      loops: findOpenLoops(script.source),
      searches: new LoopSearches(),
      unlimitedTerms: new Set(),
      tracedTerms: new Set(),
      degreeBySite: new Map(),
    };
    this.#scripts.set(id, state);
    return state;
  }

  #scratchFor({ compat }: ReplayableCall): ScratchEngine {
    const scratch = this.#engines.get(compat) ?? new ScratchEngine(compat, this.#seed, { countsWork: true });
    this.#engines.set(compat, scratch);
    return scratch;
  }
}

const siteIdOf = (call: ReplayableCall, site: string): string => `${site} ${scriptIdOf(call)}`;

/** Removes the script's SHA1 and line numbers from an error reply, because reports show the file and line instead. */
function describeFailure(reply: Reply): string {
  const text = reply instanceof ErrorReply ? toText(bytes(reply.text)) : '';
  return text.replace(/^ERR (?:user_\w+:\d+: )?| script: \w+, on @.*/g, '');
}

const hasEnded = ({ outcome: { kind } }: Run): boolean => kind === 'returned' || kind === 'raised';

/** Returns the commands whose time may depend on the size of a collection, each with an ID. */
function listSlowUses(input: GrowthInput, { commands }: Run): ReadonlyMap<string, ExecutedCommand> {
  if (input.kind !== 'collection') return new Map();
  const uses = commands
    .filter(({ keys, command }) => keys.includes(input.key) && !isFast(command))
    .filter(
      // A script often deletes a collection that it has just emptied, and rightly skips that if members remain.
      ({ isWrite, reply, command }) => !(isWrite && reply === 0 && command?.cost === undefined),
    );
  return new Map(uses.map((use) => [`${use.line} ${use.name} ${input.site}`, use]));
}

/** Whether a command handles all members between two scores, names or IDs, however many there are. */
function isUnlimitedRange({ name, argv }: ExecutedCommand): boolean {
  const options = argv.slice(4).map((each) => each.toUpperCase());
  if (options.includes('LIMIT') || options.includes('COUNT')) return false;
  if (name === 'xrange' || name === 'xrevrange') return argv[2] !== argv[3];
  return (
    /^z\w*rangeby(score|lex)$/.test(name) ||
    (name.startsWith('zrange') && (options.includes('BYSCORE') || options.includes('BYLEX')))
  );
}

/** Returns the terms that grow, the steepest first. */
function listGrowingTerms({ terms }: Curve): readonly { readonly id: string; readonly degree: number }[] {
  return terms
    .filter(({ degree, counts }) => degree > 0 && (counts.at(-1) as number) >= MIN_GROWING_COUNT)
    .sort((a, b) => b.degree - a.degree)
    .map(({ line, command, unit, degree }) => ({ id: `${line} ${command} ${unit} ${degree}`, degree }));
}

/** The largest sizes take most of the time, so they only confirm once for each term that no batch limit applies. */
function repeatsKnownGrowth(replays: readonly Replay[], unlimitedTerms: ReadonlySet<string>): boolean {
  if (replays.length < 3 || (replays.at(-1) as Replay).size < MIN_CONCLUSIVE_SIZE) return false;
  const terms = listGrowingTerms(fitCurve(replays));
  return terms.length > 0 && terms.every(({ id }) => unlimitedTerms.has(id));
}

/** Returns the next size to measure, or undefined if the growth is clear or a larger replay would take too long. */
function nextSize(replays: readonly Replay[]): number | undefined {
  const { size } = replays.at(-1) as Replay;
  // Data that is already large is only doubled.
  const next = SIZES.find((each) => each >= 2 * size) ?? (replays.length < 2 ? 2 * size : undefined);
  if (next === undefined || replays.length < 2) return next;
  const curve = fitCurve(replays);
  const degree = degreeOf(curve);
  const isCheap =
    degree === 0 || (estimateMsAt(curve, REFERENCE_SIZE) < CHEAP_MS / 2 && !isLevellingOff(curve));
  if (size >= MIN_CONCLUSIVE_SIZE && replays.length > 2 && isCheap) return undefined;
  const affordable = Math.min(next, findSizeAt(curve, MAX_REPLAY_MS) ?? next);
  return affordable >= 2 * size ? affordable : undefined;
}

/** Whether some growth has slowed since the previous size, as it does if a batch limit or SCAN's COUNT lies in between. */
function isLevellingOff({ sizes, terms }: Curve): boolean {
  const ratioOf = (values: readonly number[]): number => values.at(-1)! / values.at(-2)!;
  return terms.some(
    ({ degree, counts }) => degree > 0 && ratioOf(counts) < MIN_LINEAR_SHARE * ratioOf(sizes),
  );
}

function doesOutputGrow(replays: readonly Replay[]): boolean {
  return (
    fitDegree(
      replays.map(({ size }) => size),
      replays.map(({ outputSize }) => outputSize),
    ) > 0
  );
}

/** Whether the largest replay adds nothing, or trims the collection to the same size as the one before. */
function limitsSize(replays: readonly Replay[]): boolean {
  const [previous, last] = replays.slice(-2) as [Replay, Replay];
  const trims = last.sizeAfter > 0 && last.sizeAfter === previous.sizeAfter;
  return trims || (!last.addsMembers && last.outputSize < last.size / 2);
}

function sizeOfReply(reply: Reply): number {
  if (typeof reply === 'string') return 1 + reply.length / BYTES_PER_ELEMENT;
  return (elementsIn(reply) ?? []).reduce((size: number, each) => size + sizeOfReply(each), 1);
}

/** Finds the collection that one command returns much of, or else the one that the most expensive line uses. */
function findCause(
  { run, size, keys: grownKeys }: Replay,
  curve: Curve,
  inputs: readonly GrowthInput[],
): Pick<Growth, 'causes' | 'readLine'> {
  const uses = run.commands.flatMap(({ line, keys, reply }) => {
    const key = keys.find((each) => grownKeys.includes(each));
    return key === undefined ? [] : { line, key, length: elementsIn(reply)?.length ?? 0 };
  });
  const read = uses.find(({ length }) => length >= size / 10);
  const heaviest = estimateLines(curve, REFERENCE_SIZE)[0]?.line;
  const key = (read ?? uses.find(({ line }) => line === heaviest))?.key;
  const [input] = inputs;
  const isShared = inputs.length === 1 && input?.kind === 'collection' && key !== undefined;
  return { causes: isShared ? [{ ...input, key }] : inputs, readLine: read?.line };
}

/** Growth with stored data matters most, because a caller decides how many arguments it sends. */
export function rankConcern({ curve, inputs }: Growth): number {
  if (degreeOf(curve) === 0) return 0;
  return inputs.some(isArgumentInput) ? 1 : 2;
}

function sortByCost(growths: readonly Growth[]): readonly Growth[] {
  return growths
    .map((growth) => ({ growth, ms: estimateMsAt(growth.curve, LARGEST_SIZE), concern: rankConcern(growth) }))
    .sort((a, b) => b.concern - a.concern || b.ms - a.ms)
    .map(({ growth }) => growth);
}

/** Returns the most expensive growth for each input of each script, the most expensive first. */
export function rankGrowths(growths: readonly Growth[]): readonly Growth[] {
  const seen = new Set<string>();
  const ranked = sortByCost(growths).filter((growth) => {
    const ids = listInputIds(growth);
    const isNew = !ids.some((id) => seen.has(id));
    for (const id of ids) seen.add(id);
    return isNew;
  });
  return ranked.map((growth) => ({ ...growth, failure: findFailure(growth, growths) }));
}

function listInputIds({ site, causes, call }: Growth): readonly string[] {
  return [site, siteIdOf(call, describeInputs(causes))];
}

/** Only the first measurement of an input goes on to the largest sizes, and it may not be the most expensive one. */
function findFailure(growth: Growth, growths: readonly Growth[]): Growth['failure'] {
  const ids = listInputIds(growth);
  const isSameInput = (other: Growth): boolean => listInputIds(other).some((id) => ids.includes(id));
  return [growth, ...growths].find((each) => each.failure !== undefined && isSameInput(each))?.failure;
}
