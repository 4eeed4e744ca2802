/**
 * Finds the inputs that a call's work could depend on. Every collection is one. A string, a record or the list of arguments
 * is one if a replay with more items shows that the script goes through them.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import { FLAGS } from '../../embedded/core/command/command.ts';
import { elementsIn } from '../profiler/command-work.ts';
import { WORK_UNITS, type WorkUnit } from '../profiler/work.ts';
import type { ReplayableCall, StoredKey } from '../recorder/call-recorder.ts';
import { appearsInSource, fieldsOf } from './replay/baseline.ts';
import { applyChange, MAX_STEPS_ON_LARGE_DATA } from './replay/change.ts';
import { COMMANDS_BY_COLLECTION_TYPE, sizeOfCollection } from './replay/enlarge.ts';
import { countItems, listReadings } from './replay/enlarge-text.ts';
import { type GrowthInput, measureInput, readText } from './replay/growth-input.ts';
import { PLAIN_COPIES } from './replay/member-copy.ts';
import type { ExecutedCommand, Run, ScratchEngine } from './replay/scratch-engine.ts';

export interface FoundInputs {
  readonly inputs: readonly GrowthInput[];
  /** The sites of the hashes that are records, which don't grow. */
  readonly recordSites: readonly string[];
  /** The missing keys that the call only deletes or copies, by site. */
  readonly untypedKeys: ReadonlyMap<string, ByteString>;
  /** The sites of the keys that exist. */
  readonly existingSites: readonly string[];
  readonly isComplete: boolean;
}

/** An input that only counts if the script parses it, or loops over it. */
interface Candidate {
  readonly input: GrowthInput;
  readonly looksLikeList: boolean;
}

/** Copying several members makes the data as varied as that of the test. */
const TEMPLATE_COUNT = 8;
const MAX_KEY_SITES = 40;
const MAX_RECORD_FIELDS = 40;
const MAX_PROBED_ARGUMENTS = 40;
/** The number of items that a probe adds. */
const PROBE_ITEMS = 24;
const LOOP_UNITS: readonly WorkUnit[] = ['calls', 'lookups', 'shifts'];
/** The sizes of the groups of keys and arguments that scripts commonly repeat. */
const ARGUMENT_GROUPS = [
  [0, 1],
  [0, 2],
  [0, 3],
  [0, 4],
  [0, 5],
  [0, 6],
  [1, 0],
  [1, 1],
  [1, 2],
  [1, 3],
  [2, 0],
  [2, 1],
  [2, 2],
] as const;

/** The command that creates a collection with one member, for each group of commands. */
const INVENTING_COMMANDS: Readonly<Record<string, readonly [name: string, ...args: string[]]>> = {
  list: ['RPUSH', '1'],
  set: ['SADD', '1'],
  'sorted-set': ['ZADD', '1', '1'],
  geo: ['ZADD', '1', '1'],
  hash: ['HSET', '1', '1'],
  stream: ['XADD', '1-1', 'field', '1'],
};

export class InputFinder {
  readonly #scratch: ScratchEngine;
  readonly #call: ReplayableCall;
  readonly #run: Run;
  readonly #sources: readonly ByteString[];
  readonly #inputs: GrowthInput[] = [];
  readonly #candidates: Candidate[] = [];
  readonly #recordSites: string[] = [];
  readonly #untypedKeys = new Map<string, ByteString>();
  readonly #existingSites: string[] = [];
  readonly #usedKeys: readonly ByteString[];

  /**
   * @param scratch must be as the run has left it
   * @param sources all scripts of the project, which name the fields of its records
   */
  constructor(scratch: ScratchEngine, call: ReplayableCall, run: Run, sources: readonly ByteString[]) {
    this.#scratch = scratch;
    this.#call = call;
    this.#run = run;
    this.#sources = sources;
    this.#usedKeys = [...scratch.touchedKeys];
  }

  find(): FoundInputs {
    const [scratch, call] = [this.#scratch, this.#call];
    const sites = [...this.#groupKeysBySite()];
    const leftBehind = sites.slice(0, MAX_KEY_SITES).map(([, key]) => scratch.copyKey(key));
    scratch.load(call);
    if (this.#run.commands.some(readsKeyspace))
      this.#inputs.push({ kind: 'keyspace', site: 'keyspace', size: scratch.db.size });
    for (const [i, created] of leftBehind.entries()) this.#addKey(...sites[i]!, created);
    for (const [index, text] of call.args.slice(0, MAX_PROBED_ARGUMENTS).entries())
      for (const { form } of listReadings(text, scratch)) {
        const site = `ARGV[${index + 1}] ${JSON.stringify(form)}`;
        const input = {
          kind: 'argument-text',
          site,
          index,
          form,
          size: countItems(text, form, scratch),
        } as const;
        if (Number.isNaN(Number(text))) this.#candidates.push({ input, looksLikeList: false });
      }
    const probed = this.#candidates.filter((each) => this.#goesThrough(each)).map(({ input }) => input);
    const inputs = [...this.#inputs, ...probed, ...this.#findRepeatedArguments()];
    const isComplete = sites.length <= MAX_KEY_SITES;
    return {
      inputs,
      recordSites: this.#recordSites,
      untypedKeys: this.#untypedKeys,
      existingSites: this.#existingSites,
      isComplete,
    };
  }

  /** Returns one key for each site. Keys that one line uses in turn share a site, unless the source tells them apart. */
  #groupKeysBySite(): ReadonlyMap<string, ByteString> {
    const call = this.#call;
    const existing = new Set(call.data.map(({ name }) => name));
    const firstLines = new Map(
      this.#run.commands.toReversed().flatMap(({ keys, line }) => keys.map((key) => [key, line])),
    );
    const positions = new Map(call.keys.slice(0, MAX_KEY_SITES / 2).map((key, i) => [key, `KEYS[${i + 1}]`]));
    const keyBySite = new Map<string, ByteString>();
    for (const key of this.#usedKeys) {
      const word = /(?<![a-z])[a-z]{3,}$/i.exec(key.slice(-40))?.[0] ?? '';
      const site =
        positions.get(key) ?? `line ${firstLines.get(key)} ${call.source.includes(word) ? word : ''}`;
      const known = keyBySite.get(site);
      if (known === undefined || (!existing.has(known) && existing.has(key))) keyBySite.set(site, key);
    }
    return keyBySite;
  }

  #addKey(role: string, key: ByteString, created: StoredKey | undefined): void {
    const scratch = this.#scratch;
    const uses = this.#run.commands.filter(({ keys }) => keys.includes(key));
    const isMissing = scratch.typeOf(key) === 'none';
    if (isMissing && created !== undefined) scratch.send('RESTORE', key, 0, created.payload);
    const isInvented = isMissing && created === undefined && this.#invent(key, uses);
    const type = scratch.typeOf(key);
    if (type !== 'none') this.#existingSites.push(role);
    else if (isOnlyDeletedOrCopied(uses)) this.#untypedKeys.set(role, key);
    const site = `${role} ${type}`;
    const common = { site, key, isInvented, seed: isMissing ? scratch.copyKey(key) : undefined };
    if (type === 'string') this.#addText(common);
    if (!(type in COMMANDS_BY_COLLECTION_TYPE) && type !== 'stream') return;
    const size = sizeOfCollection(scratch, key);
    const input = {
      ...common,
      kind: 'collection',
      size,
      usedKeys: this.#usedKeys,
      templateCount: TEMPLATE_COUNT,
    } as const;
    const fields = type === 'hash' ? fieldsOf(key, scratch).slice(0, MAX_RECORD_FIELDS) : [];
    const namedFields = fields.filter(
      (field) => /^[a-z_]/i.test(field) && this.#sources.some((source) => appearsInSource(field, source)),
    );
    // A hash with fields that a script names is a record. It may hold a map beside them.
    if (namedFields.length === 0) this.#inputs.push(input);
    else this.#recordSites.push(site);
    if (namedFields.length > 0 && namedFields.length < size)
      this.#candidates.push({ input: { ...input, namedFields }, looksLikeList: false });
    const replies = new Set(uses.flatMap(({ reply }) => elementsIn(reply) ?? [reply]));
    const asked = new Set(uses.flatMap(({ argv }) => argv));
    const read = fields.filter((field) =>
      isMissing ? asked.has(field) : replies.has(readText(scratch, { key, field })),
    );
    // One field of a map stands for the others.
    for (const [i, field] of read.filter((each, at) => at === 0 || namedFields.includes(each)).entries())
      this.#addText({ ...common, site: `${site} ${namedFields.includes(field) ? field : i}`, field });
  }

  /** Gives a missing key one member, unless it is a temporary key, or a hash of which the call only reads single fields. */
  #invent(key: ByteString, uses: readonly ExecutedCommand[]): boolean {
    const isTemporary = uses.some(
      ({ isWrite, keys, reply }) => isWrite && keys[0] === key && hasEffect(reply),
    );
    const group = uses.find(({ command }) => (command?.group ?? '') in INVENTING_COMMANDS)?.command?.group;
    const [name, ...args] = INVENTING_COMMANDS[group ?? ''] ?? [];
    if (
      name === undefined ||
      isTemporary ||
      (group === 'hash' && uses.every(({ command }) => isFast(command)))
    )
      return false;
    this.#scratch.send(name, key, ...args);
    return true;
  }

  #addText(
    place: Pick<GrowthInput, 'site' | 'seed'> & { readonly key: ByteString; readonly field?: ByteString },
  ): void {
    const text = readText(this.#scratch, place);
    for (const { form, looksLikeList } of listReadings(text, this.#scratch)) {
      const site = `${place.site} ${JSON.stringify(form)}`;
      const size = countItems(text, form, this.#scratch);
      this.#candidates.push({ input: { ...place, kind: 'text', site, form, size }, looksLikeList });
    }
  }

  /** A list on which the script fails counts too, so that it is reported as unmeasured. */
  #goesThrough({ input, looksLikeList }: Candidate): boolean {
    const run = this.#probe(input, PROBE_ITEMS);
    if (!this.#endsAlike(run)) return looksLikeList;
    // A tuple, such as a token count and a time, is written back with as many items as before.
    const isTuple =
      input.size > 1 && input.kind === 'text' && measureInput(this.#scratch, input) === input.size;
    if (isTuple) return false;
    const units = looksLikeList ? WORK_UNITS.filter((unit) => unit !== 'transferredValues') : LOOP_UNITS;
    return this.#growsFurther(input, run, units);
  }

  /** Compares two enlarged runs, because the first may do more than the recorded call only by taking another branch. */
  #growsFurther(input: GrowthInput, enlarged: Run, units: readonly WorkUnit[]): boolean {
    const count = countLuaWork(enlarged, units);
    if (count === countLuaWork(this.#run, units)) return false;
    return countLuaWork(this.#probe(input, 2 * PROBE_ITEMS), units) - count >= PROBE_ITEMS / 4;
  }

  #findRepeatedArguments(): readonly GrowthInput[] {
    const { keys, args } = this.#call;
    if (keys.length + args.length === 0) return [];
    const inputOf = (keyCount: number, argCount: number): GrowthInput => {
      const size = keyCount > 0 ? keys.length : args.length;
      return { kind: 'arguments', site: 'arguments', size, keyCount, argCount };
    };
    const tryRepeating = (input: GrowthInput) => {
      const run = this.#probe(input, PROBE_ITEMS);
      if (!this.#endsAlike(run)) return 'fails';
      return this.#growsFurther(input, run, LOOP_UNITS) && !this.#onlyScansCopies(input, run)
        ? 'grows'
        : 'ignored';
    };
    // Most scripts ignore further keys and arguments, which one replay shows.
    const both = inputOf(Math.min(1, keys.length), Math.min(1, args.length));
    if (tryRepeating(both) === 'ignored') return [];
    const groups = ARGUMENT_GROUPS.filter(
      ([keyCount, argCount]) => keyCount <= keys.length && argCount <= args.length,
    );
    // Two single arguments also pass for one pair. Only the right size still works with one more group.
    const found = groups.find(
      ([keyCount, argCount]) =>
        tryRepeating(inputOf(keyCount, argCount)) === 'grows' &&
        this.#endsAlike(this.#probe(inputOf(keyCount, argCount), PROBE_ITEMS + (keyCount || argCount))),
    );
    return [found === undefined ? both : inputOf(found[0], found[1])];
  }

  /** Repeated keys are added to the database too. If the recorded arguments cause as much work there, SCAN or KEYS found them. */
  #onlyScansCopies(input: GrowthInput, enlarged: Run): boolean {
    if (!this.#run.commands.some(readsKeyspace)) return false;
    this.#enlarge(input, PROBE_ITEMS);
    const control = this.#scratch.run(this.#call, MAX_STEPS_ON_LARGE_DATA);
    return countLuaWork(control, LOOP_UNITS) === countLuaWork(enlarged, LOOP_UNITS);
  }

  #endsAlike({ outcome }: Run): boolean {
    return outcome.kind === 'returned' || outcome.kind === this.#run.outcome.kind;
  }

  #probe(input: GrowthInput, addedCount: number): Run {
    return this.#scratch.run(this.#enlarge(input, addedCount), MAX_STEPS_ON_LARGE_DATA);
  }

  #enlarge(input: GrowthInput, addedCount: number): ReplayableCall {
    const change = {
      kind: 'grown',
      inputs: [input],
      variant: PLAIN_COPIES,
      size: input.size + addedCount,
    } as const;
    return applyChange(this.#scratch, this.#call, change);
  }
}

/** Whether Redis flags a command as taking constant or logarithmic time. */
export const isFast = (command: ExecutedCommand['command']): boolean =>
  ((command?.mask ?? 0) & FLAGS.fast) !== 0;

const readsKeyspace = ({ command, keys }: ExecutedCommand): boolean =>
  command?.cost === 'keyspace' || (command?.cost === 'cursor' && keys.length === 0);

const isOnlyDeletedOrCopied = (uses: readonly ExecutedCommand[]): boolean =>
  uses.every(({ command }) => command?.group === 'generic') &&
  uses.some(({ name }) => name === 'del' || name === 'copy');

const hasEffect = (reply: Reply): boolean => typeof reply === 'number' && reply > 0;

/** Counts the work of Lua code, without the bytes that the script merely returns. */
function countLuaWork({ work: lines, reply }: Run, units: readonly WorkUnit[]): number {
  const counts = lines.flatMap(({ command, work }) =>
    command === '' ? units.map((unit) => work[unit]) : [],
  );
  return counts.reduce((a, b) => a + b, 0) - (units.includes('bytes') ? countBytes(reply) : 0);
}

function countBytes(reply: Reply): number {
  if (typeof reply === 'string') return reply.length;
  return (elementsIn(reply) ?? []).reduce((sum: number, each) => sum + countBytes(each), 0);
}
