/**
 * Measures how the work of a call grows: replays it with one collection, or the keyspace, at several sizes, and counts
 * the work. Most calls are flat, which two small sizes show.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import type { ReplayableCall } from '../../embedded/engine/script/call-recorder.ts';
import { elementsIn } from '../../embedded/engine/script/command-work.ts';
import { BYTES_PER_ELEMENT } from '../../embedded/keyspace/value/value.ts';
import { appearsInSource, fieldsOf, keyRoleOf } from './baseline.ts';
import { applyChange, type GrowthChange, stepLimit } from './change.ts';
import { Enlarger, sizeOfCollection } from './enlarge.ts';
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
import { type Run, ScratchEngine, scriptIdOf } from './scratch-engine.ts';

export interface GrowthTrial {
  readonly call: ReplayableCall;
  /** The data to enlarge, with its recorded size. */
  readonly change: GrowthChange;
  /** Identifies the same data in other calls of the script. */
  readonly site: string;
}

export interface Growth extends GrowthTrial {
  readonly curve: Curve;
  /** The collection that causes the work, which may be one that shares its members. Undefined for the keyspace. */
  readonly key: ByteString | undefined;
  /** The line that reads most of that collection in one command. */
  readonly readLine: number | undefined;
  /** Whether the reply or the writes grow too. */
  readonly outputGrows: boolean;
  /** Whether the script keeps the collection small: once it is large, it adds nothing, as a rate limiter does, or trims it. */
  readonly isSelfLimiting: boolean;
  /** The size at which the script failed, for example in `unpack`. */
  readonly failsAtSize: number | undefined;
}

interface Replay extends Sample {
  readonly run: Run;
  /** The size of the reply and the writes, in elements. */
  readonly outputSize: number;
  readonly addsMembers: boolean;
  /** The number of members that the call leaves in the collection. */
  readonly sizeAfter: number;
}

/** The larger sizes show a batch limit of up to 10,000, and the one before them is below the limit of `unpack`. */
const SIZES = [50, 250, 1000, 6000, 24_000];
/** No call is judged by smaller sizes, unless it is too slow for them. */
const MIN_CONCLUSIVE_SIZE = 1000;
/** A replay is kept small enough for its estimate to stay below this. */
const MAX_REPLAY_MS = 500;
/** Work that stays below this at `REFERENCE_SIZE` members is cheap. It is the default threshold of the slow log. */
export const CHEAP_MS = 10;
/** Copying several members makes the data as varied as that of the test. */
const TEMPLATE_COUNT = 8;
const TRIALS_PER_SITE = 6;
const MAX_COLLECTIONS_PER_CALL = 20;

export class GrowthMeter {
  readonly #engines = new Map<ReplayableCall['compat'], ScratchEngine>();
  readonly #seed: number;
  /** The heaviest lines of calls whose work was proportional to their output up to the largest size. */
  readonly #proportionalLines = new Set<string>();

  constructor(seed = 1) {
    this.#seed = seed;
  }

  /** Lists the trials for some calls. Each collection of each script is tried once before any is tried again. */
  planTrials(calls: readonly ReplayableCall[]): readonly GrowthTrial[] {
    const sources = [...new Set(calls.map(({ source }) => source))];
    const counts = new Map<string, number>();
    const ranked: (readonly [rank: number, trial: GrowthTrial])[] = [];
    for (const call of calls) {
      let trials = this.#listTrials(call, sources);
      // If the call found no collection, it may have created one for the next call.
      if (trials.length === 0)
        trials = this.#listTrials({ ...call, data: this.#scratchFor(call).copyTouchedKeys() }, sources);
      for (const trial of trials) {
        const rank = counts.get(trial.site) ?? 0;
        counts.set(trial.site, rank + 1);
        if (rank < TRIALS_PER_SITE) ranked.push([rank, trial]);
      }
    }
    return ranked.sort(([a], [b]) => a - b).map(([, trial]) => trial);
  }

  /** Returns undefined if the script fails or doesn't end with even a few copies of its members. */
  measure(trial: GrowthTrial): Growth | undefined {
    const { call, change } = trial;
    const scratch = this.#scratchFor(call);
    scratch.load(call);
    const enlarger = change.kind === 'large' ? new Enlarger(scratch, change) : undefined;
    const collections = enlarger?.collections ?? [];
    const replays: Replay[] = [];
    let failsAtSize: number | undefined;
    let size: number | undefined = Math.max(1, change.size);
    for (; size !== undefined && size <= (enlarger?.maxSize ?? Infinity); size = nextSize(replays)) {
      const replay = this.#replay(call, { ...change, size }, collections);
      const { kind } = replay.run.outcome;
      if (kind === 'failed') failsAtSize = size;
      if (kind !== 'returned' && kind !== 'raised') break;
      replays.push(replay);
      if (this.#repeatsProportionalWork(call, replays)) break;
    }
    const [first, last] = [replays[0], replays.at(-1)];
    if (first === undefined || last === undefined || first === last) return undefined;
    const curve = fitCurve(replays);
    return {
      ...trial,
      curve,
      ...findCause(last, curve, collections),
      outputGrows: doesOutputGrow(replays),
      isSelfLimiting: first.addsMembers && limitsSize(replays),
      failsAtSize,
    };
  }

  /** Replays a call on its own data. */
  run(call: ReplayableCall): Run {
    const scratch = this.#scratchFor(call);
    scratch.load(call);
    return scratch.run(call, stepLimit({ kind: 'many-keys', size: 0 }, call));
  }

  close(): void {
    for (const scratch of this.#engines.values()) scratch.close();
  }

  /** The largest size takes most of the time, so it only confirms once for each line that no batch limit applies. */
  #repeatsProportionalWork(call: ReplayableCall, replays: readonly Replay[]): boolean {
    const { size } = replays.at(-1) as Replay;
    if (replays.length < 3 || size < SIZES[SIZES.length - 2]! || !doesOutputGrow(replays)) return false;
    const curve = fitCurve(replays);
    if (degreeOf(curve) !== 1) return false;
    const id = `${estimateLines(curve, REFERENCE_SIZE)[0]?.line} ${scriptIdOf(call)}`;
    if (size >= SIZES[SIZES.length - 1]!) this.#proportionalLines.add(id);
    return this.#proportionalLines.has(id);
  }

  /** Leaves the scratch engine as the call leaves it, if there are no trials. */
  #listTrials(call: ReplayableCall, sources: readonly ByteString[]): readonly GrowthTrial[] {
    const scratch = this.#scratchFor(call);
    const run = this.run(call);
    if (run.outcome.kind !== 'returned') return [];
    const usedKeys = [...scratch.touchedKeys];
    scratch.load(call);
    const script = scriptIdOf(call);
    const trials = new Map<string, GrowthTrial>();
    for (const key of usedKeys) {
      if (trials.size >= MAX_COLLECTIONS_PER_CALL) break;
      const size = sizeOfCollection(scratch, key);
      if (size === 0 || isRecord(scratch, key, sources)) continue;
      const site = `${keyRoleOf(key, call, run)} ${scratch.typeOf(key)} ${script}`;
      if (!trials.has(site))
        trials.set(site, {
          call,
          change: { kind: 'large', key, size, usedKeys, templateCount: TEMPLATE_COUNT },
          site,
        });
    }
    const site = `keyspace ${script}`;
    if (run.commands.some(({ name }) => name === 'keys' || name === 'scan'))
      trials.set(site, { call, change: { kind: 'many-keys', size: scratch.db.size }, site });
    if (trials.size === 0) this.run(call);
    return [...trials.values()];
  }

  #replay(call: ReplayableCall, change: GrowthChange, collections: readonly ByteString[]): Replay {
    const scratch = this.#scratchFor(call);
    applyChange(scratch, call, change);
    const before = collections.map((key) => sizeOfCollection(scratch, key));
    const run = scratch.run(call, stepLimit(change, call));
    const added = collections.map((key, i) => sizeOfCollection(scratch, key) - before[i]!);
    const outputSize = [
      sizeOfReply(run.reply),
      run.writtenBytes / BYTES_PER_ELEMENT,
      ...added.map(Math.abs),
      ...run.work.map(({ work }) => work.changedMembers),
    ].reduce((a, b) => a + b);
    const [[sizeBefore = 0], [addedCount = 0]] = [before, added];
    const sizeAfter = sizeBefore + addedCount;
    return { size: change.size, lines: run.work, run, outputSize, addsMembers: addedCount > 0, sizeAfter };
  }

  #scratchFor({ compat }: ReplayableCall): ScratchEngine {
    const scratch = this.#engines.get(compat) ?? new ScratchEngine(compat, this.#seed, { countsWork: true });
    this.#engines.set(compat, scratch);
    return scratch;
  }
}

/** Returns the next size to measure, or undefined if the growth is clear or a larger replay would take too long. */
function nextSize(replays: readonly Replay[]): number | undefined {
  const { size } = replays.at(-1) as Replay;
  // Data that is already large is only doubled.
  const next = SIZES.find((each) => each >= 2 * size) ?? (replays.length < 2 ? 2 * size : undefined);
  if (next === undefined || replays.length < 2) return next;
  const curve = fitCurve(replays);
  const degree = degreeOf(curve);
  const isCheap = degree === 0 || estimateMsAt(curve, REFERENCE_SIZE) < CHEAP_MS / 2;
  if (size >= MIN_CONCLUSIVE_SIZE && replays.length > 2 && isCheap) return undefined;
  const affordable = Math.min(next, findSizeAt(curve, MAX_REPLAY_MS) ?? next);
  return affordable >= 2 * size ? affordable : undefined;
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

/** A hash with fields that a script names is a record, which doesn't grow. */
function isRecord(scratch: ScratchEngine, key: ByteString, sources: readonly ByteString[]): boolean {
  if (scratch.typeOf(key) !== 'hash') return false;
  const names = fieldsOf(key, scratch)
    .slice(0, MAX_COLLECTIONS_PER_CALL)
    .filter((field) => /^[a-z_]/i.test(field));
  return names.some((field) => sources.some((source) => appearsInSource(field, source)));
}

function sizeOfReply(reply: Reply): number {
  if (typeof reply === 'string') return 1 + reply.length / BYTES_PER_ELEMENT;
  return (elementsIn(reply) ?? []).reduce((size: number, each) => size + sizeOfReply(each), 1);
}

/** Finds the collection that one command returns much of, or else the one that the most expensive line uses. */
function findCause(
  { run, size }: Replay,
  curve: Curve,
  collections: readonly ByteString[],
): Pick<Growth, 'key' | 'readLine'> {
  const uses = run.commands.flatMap(({ line, keys, reply }) => {
    const key = keys.find((each) => collections.includes(each));
    return key === undefined ? [] : { line, key, length: elementsIn(reply)?.length ?? 0 };
  });
  const read = uses.find(({ length }) => length >= size / 10);
  const heaviest = estimateLines(curve, REFERENCE_SIZE)[0]?.line;
  return {
    key: (read ?? uses.find(({ line }) => line === heaviest))?.key ?? collections[0],
    readLine: read?.line,
  };
}

/** Returns the most expensive growth for each collection of each script, the most expensive first. */
export function rankGrowths(growths: readonly Growth[]): readonly Growth[] {
  const ranked = growths
    .map((growth) => ({ growth, ms: estimateMsAt(growth.curve, LARGEST_SIZE) }))
    .sort((a, b) => b.ms - a.ms)
    .map(({ growth }) => growth);
  const seen = new Set<string>();
  return ranked.filter(({ site, key, call }) => {
    const ids = [site, `${key} ${scriptIdOf(call)}`];
    const isNew = !ids.some((id) => seen.has(id));
    for (const id of ids) seen.add(id);
    return isNew;
  });
}
