/** The changes that production makes to a call: how to describe each, and how to apply it. */
import { type ByteString, bytes, toText } from '../../../base/bytes.ts';
import type { ReplayableCall } from '../../recorder/call-recorder.ts';
import { type EnlargedCollection, Enlarger, readValue } from './enlarge.ts';
import { describeInput, type Enlargement, enlargeCall } from './growth-input.ts';
import type { ScratchEngine } from './scratch-engine.ts';
import { formatDuration, listValues, quote, shorten } from './text.ts';

export type Change =
  | { readonly kind: 'none' }
  /** No change either: the call already failed in the test. */
  | { readonly kind: 'recorded' }
  | { readonly kind: 'missing-key'; readonly key: ByteString }
  | { readonly kind: 'missing-keys'; readonly keys: readonly ByteString[] }
  | { readonly kind: 'missing-field'; readonly key: ByteString; readonly field: ByteString }
  /** The clock moves to the key's last millisecond, or to the one after it. */
  | { readonly kind: 'expiring' | 'expired'; readonly key: ByteString; readonly ms: number }
  | { readonly kind: 'clock'; readonly ms: number }
  | (EnlargedCollection & { readonly kind: 'large'; readonly size: number })
  | (Enlargement & { readonly kind: 'grown' })
  /** The call has already run `repeatCount` times. */
  | { readonly kind: 'repeated'; readonly repeatCount: number }
  | {
      readonly kind: 'argument';
      readonly index: number;
      readonly value: ByteString;
      readonly isNull?: boolean;
    }
  | StoredNumberChange
  | JsonValueChange
  /** The change was made to an earlier call, and its effect is already in this call's data. */
  | { readonly kind: 'earlier'; readonly call: ReplayableCall; readonly change: Change };

/** A string, a hash value or a member. */
interface StoredValue {
  readonly key: ByteString;
  /** The field, if the key is a hash. */
  readonly field?: ByteString | undefined;
  readonly from: ByteString;
}

/** Replaces the value at `path` in a JSON text. */
export interface JsonEdit {
  readonly path: string;
  readonly from: string;
  readonly to: string;
  /** The whole text after the edit. */
  readonly json: ByteString;
  /** Whether the script doesn't mention the property. */
  readonly isUserData: boolean;
}

interface JsonValueChange extends JsonEdit {
  readonly kind: 'json-value';
  readonly place: StoredValue | { readonly index: number };
}

/** Replaces a stored value with one that contains a large number. */
interface StoredNumberChange extends StoredValue {
  readonly kind: 'stored-number';
  readonly to: ByteString;
  /** The JSON property that holds the number, and the number before the change. */
  readonly property?: { readonly name: string; readonly from: string; readonly to: string };
  /** Whether the number is a JSON property that the script doesn't mention, and so merely carries along. */
  readonly isUserData: boolean;
}

export const DAY_MS = 86_400_000;

/** The limits of a run in the VM's steps. A command costs about 20, and a loop iteration 1. */
const MAX_STEPS = 2_000_000;
export const MAX_STEPS_ON_LARGE_DATA = 30_000_000;
const STEPS_PER_BYTE = 20;

export function stepLimit({ kind }: Change, { data }: ReplayableCall): number {
  if (kind === 'large' || kind === 'grown') return MAX_STEPS_ON_LARGE_DATA;
  return data.reduce((steps, { payload }) => steps + STEPS_PER_BYTE * payload.length, MAX_STEPS);
}

export interface ScriptNames {
  /** Returns the names that a script gives its arguments. */
  argumentsOf(call: ReplayableCall): readonly string[];
  fileOf(call: ReplayableCall): string;
}

export function describeChange(change: Change, call: ReplayableCall, names: ScriptNames): string {
  const { keys, args } = call;
  switch (change.kind) {
    case 'none':
      return 'the call is replayed unchanged';
    case 'recorded':
      return `your tests call it with KEYS [${listValues(keys.map(quote))}] and ARGV [${listValues(args.map(quote))}]`;
    case 'missing-key':
      return `${quote(change.key)} is missing`;
    case 'missing-keys':
      return `the keys ${listValues(change.keys.map(quote))} are all missing`;
    case 'stored-number':
      return describeStoredNumber(change);
    case 'json-value':
      return describeJsonEdit(change);
    case 'earlier':
      return `${describeChange(change.change, change.call, names)} in an earlier call of ${names.fileOf(change.call)}`;
    case 'missing-field':
      return `${quote(change.field)} is missing from ${quote(change.key)}`;
    case 'expiring':
      return `${quote(change.key)} is in its last millisecond`;
    case 'expired':
      return `${quote(change.key)} has just expired`;
    case 'clock':
      return `the clock has moved ${formatDuration(Math.abs(change.ms))} ${change.ms < 0 ? 'back' : 'forward'}`;
    case 'large':
      return `${quote(change.key)} has ${change.size.toLocaleString('en')} members`;
    case 'grown':
      return describeEnlargement(change);
    case 'repeated':
      return change.repeatCount === 1
        ? 'the call is repeated'
        : `the call is repeated ${change.repeatCount} times`;
    case 'argument': {
      const { index, value } = change;
      const name = names.argumentsOf(call)[index] ?? '';
      const label = name === '' ? describePosition(index, args) : ` (${name})`;
      const origin = change.isNull === true && value === '' ? ' (null or undefined)' : '';
      return `ARGV[${index + 1}]${label} is ${quote(value)}${origin} instead of ${quote(args[index] ?? '')}`;
    }
  }
}

function describeEnlargement({ inputs, size }: Enlargement): string {
  const count = size.toLocaleString('en');
  const describe = (input: Enlargement['inputs'][number]): string =>
    input.kind === 'keyspace'
      ? `the database has ${count} keys`
      : `${describeInput(input)} has ${count} members`;
  return inputs.map(describe).join(' and ');
}

function describeStoredValue({ key, field }: StoredValue): string {
  return `${field === undefined ? '' : `${quote(field)} in `}${quote(key)}`;
}

function describeJsonEdit({ place, path, from, to }: JsonValueChange): string {
  const owner = 'index' in place ? `ARGV[${place.index + 1}]` : describeStoredValue(place);
  const subject = path === '' ? `the JSON in ${owner}` : `the JSON field ${quote(path)} of ${owner}`;
  return to.startsWith('"')
    ? `${subject} ends in half an emoji (a lone surrogate), as slice() can leave it`
    : `${subject} is ${to} instead of ${shorten(toText(bytes(from)))}`;
}

function describeStoredNumber(change: StoredNumberChange): string {
  const { from, to, property } = change;
  const place = describeStoredValue(change);
  return property === undefined
    ? `${place} contains ${quote(to)} instead of ${quote(from)}`
    : `the JSON field ${quote(property.name)} of ${place} is ${property.to} instead of ${property.from}`;
}

/** In a longer list, an argument is hard to find by its position. */
const MAX_COUNTABLE_ARGUMENTS = 6;

/** In a list of names and values, the previous argument says what this one is. */
function describePosition(index: number, args: readonly ByteString[]): string {
  const previous = args[index - 1] ?? '';
  return args.length > MAX_COUNTABLE_ARGUMENTS && /^[a-z][a-z_]+$/i.test(previous)
    ? ` (after ${quote(previous)})`
    : '';
}

/** Returns the keys that a change is about. */
export function changedKeys(change: Change): readonly ByteString[] {
  if (change.kind === 'json-value') return 'key' in change.place ? [change.place.key] : [];
  return 'keys' in change ? change.keys : 'key' in change ? [change.key] : [];
}

/** Loads a call's data into the engine and applies a change. Returns the call to run. */
export function applyChange(
  scratch: ScratchEngine,
  recorded: ReplayableCall,
  change: Change,
): ReplayableCall {
  const call = 'ms' in change ? advanceTime(recorded, change.ms) : recorded;
  scratch.load(call);
  switch (change.kind) {
    case 'missing-key':
    case 'missing-keys':
      scratch.send('DEL', ...changedKeys(change));
      break;
    case 'stored-number':
      replaceValue(scratch, change, change.to);
      break;
    case 'json-value':
      if ('index' in change.place) return { ...call, args: call.args.with(change.place.index, change.json) };
      replaceValue(scratch, change.place, change.json);
      break;
    case 'missing-field':
      scratch.send(scratch.typeOf(change.key) === 'hash' ? 'HDEL' : 'ZREM', change.key, change.field);
      break;
    case 'large':
      new Enlarger(scratch, change).growTo(change.size);
      break;
    case 'grown':
      return enlargeCall(scratch, call, change).call;
    case 'repeated':
      for (let i = 0; i < change.repeatCount; i++)
        if (scratch.run(call, stepLimit(change, call)).outcome.kind === 'stopped') break;
      break;
    case 'argument':
      return { ...call, args: call.args.with(change.index, change.value) };
  }
  return call;
}

function replaceValue(
  scratch: ScratchEngine,
  { key, from, field = from }: StoredValue,
  to: ByteString,
): void {
  const type = scratch.typeOf(key);
  if (type === 'string') scratch.send('SET', key, to, 'KEEPTTL');
  if (type === 'list') scratch.send('LSET', key, scratch.send('LPOS', key, from) as number, to);
  if (type === 'hash') scratch.send('HSET', key, field, to);
  if (type === 'set' && scratch.send('SADD', key, to) === 1) scratch.send('SREM', key, from);
  if (type === 'zset' && scratch.send('ZADD', key, readValue(scratch, key, from), to) === 1)
    scratch.send('ZREM', key, from);
}

/** The units in which clients pass the time, in milliseconds: seconds, milliseconds and microseconds. */
const TIME_UNITS_MS = [1000, 1, 0.001];

/** Returns the unit of an argument that is a Unix time near the call, such as `Date.now()`. */
export function timestampUnitMsOf(argument: ByteString, nowMs: number): number | undefined {
  if (!/^\d{10,}(?:\.\d+)?$/.test(argument)) return undefined;
  return TIME_UNITS_MS.find((unitMs) => Math.abs(Number(argument) * unitMs - nowMs) < DAY_MS);
}

/** Moves the server's clock, and with it the times that the client passes. */
function advanceTime(call: ReplayableCall, ms: number): ReplayableCall {
  const args = call.args.map((argument) => {
    const unitMs = timestampUnitMsOf(argument, call.nowMs);
    return unitMs === undefined ? argument : bytes(String(Number(argument) + Math.round(ms / unitMs)));
  });
  return { ...call, args, nowMs: call.nowMs + ms };
}
