/** The inputs of a call that can grow in production: how to name each, and how to enlarge it. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { cloneValue } from '../../../embedded/keyspace/value/value.ts';
import type { ReplayableCall, StoredKey } from '../../recorder/call-recorder.ts';
import { type EnlargedCollection, Enlarger, growKeyspace, sizeOfCollection } from './enlarge.ts';
import { countItems, growText, type ListForm } from './enlarge-text.ts';
import { type CopyOptions, FIRST_COPY_ID, fillTemplate, markUnique, type Variant } from './member-copy.ts';
import type { ScratchEngine } from './scratch-engine.ts';
import { quote } from './text.ts';

interface StoredText {
  readonly kind: 'text';
  readonly key: ByteString;
  /** The field, if the key is a hash. */
  readonly field?: ByteString | undefined;
  readonly form: ListForm;
}

/** The last keys and arguments are repeated, in groups of these sizes. */
interface RepeatedArguments {
  readonly kind: 'arguments';
  readonly keyCount: number;
  readonly argCount: number;
}

export type GrowthInput = {
  /** Identifies the same input in other calls of the script. */
  readonly site: string;
  /** Its size in the recorded call. */
  readonly size: number;
  /** The contents to start from, if the key was missing in the recorded call. */
  readonly seed?: StoredKey | undefined;
  /** Whether those contents are made up, because the call doesn't create the key either. */
  readonly isInvented?: boolean;
} & (
  | (EnlargedCollection & { readonly kind: 'collection' })
  | StoredText
  | { readonly kind: 'argument-text'; readonly index: number; readonly form: ListForm }
  | RepeatedArguments
  | { readonly kind: 'keyspace' }
);

/** Enlarges some inputs of a call to the same size. */
export interface Enlargement {
  readonly inputs: readonly GrowthInput[];
  readonly variant: Variant;
  readonly size: number;
}

export interface EnlargedCall {
  readonly call: ReplayableCall;
  /** The keys that have grown, including the collections that share members with an input. */
  readonly keys: readonly ByteString[];
  /** Beyond this size, the copies' own keys would take too much memory. */
  readonly maxSize: number;
}

/** The distance between the IDs of the copies in different inputs. */
const IDS_PER_INPUT = 10_000_000;

export const isArgumentInput = ({ kind }: GrowthInput): boolean =>
  kind === 'arguments' || kind === 'argument-text';

export function describeInput(input: GrowthInput): string {
  switch (input.kind) {
    case 'collection':
      return quote(input.key);
    case 'text':
      return `the list in ${input.field === undefined ? '' : `${quote(input.field)} of `}${quote(input.key)}`;
    case 'argument-text':
      return `the list in ARGV[${input.index + 1}]`;
    case 'arguments':
      return input.keyCount > 0 ? 'the length of KEYS' : 'the length of ARGV';
    case 'keyspace':
      return 'the number of keys';
  }
}

export const describeInputs = (inputs: readonly GrowthInput[]): string =>
  inputs.map(describeInput).join(' and ');

/** @param scratch must hold the call's data */
export function enlargeCall(
  scratch: ScratchEngine,
  recorded: ReplayableCall,
  { inputs, variant, size }: Enlargement,
): EnlargedCall {
  for (const { seed } of inputs) if (seed !== undefined) scratch.send('RESTORE', seed.name, 0, seed.payload);
  const optionsAt = (i: number): CopyOptions => ({
    variant,
    args: recorded.args,
    firstId: FIRST_COPY_ID + i * IDS_PER_INPUT,
  });
  // Choose all originals before any input grows, so that copies aren't copied.
  const enlargers = inputs.flatMap((input, i) =>
    input.kind === 'collection' ? new Enlarger(scratch, input, optionsAt(i)) : [],
  );
  let call = recorded;
  for (const [i, input] of inputs.entries()) {
    const options = { ...optionsAt(i), scratch, size };
    if (input.kind === 'keyspace') growKeyspace(scratch, size);
    else if (input.kind === 'arguments') call = repeatArguments(call, input, options);
    else if (size <= input.size) continue;
    else if (input.kind === 'text')
      writeText(scratch, input, growText(readText(scratch, input), input.form, options));
    else if (input.kind === 'argument-text')
      call = {
        ...call,
        args: call.args.with(input.index, growText(call.args[input.index]!, input.form, options)),
      };
  }
  for (const enlarger of enlargers) enlarger.growTo(size);
  const keys = [
    ...inputs.flatMap((each) => ('key' in each ? each.key : [])),
    ...enlargers.flatMap((each) => each.collections),
  ];
  return { call, keys: [...new Set(keys)], maxSize: Math.min(...enlargers.map(({ maxSize }) => maxSize)) };
}

/** Returns the present size of an input that is stored in a key, and 0 for any other. */
export function measureInput(scratch: ScratchEngine, input: GrowthInput): number {
  if (input.kind === 'collection') return sizeOfCollection(scratch, input.key);
  return input.kind === 'text' ? countItems(readText(scratch, input), input.form, scratch) : 0;
}

export function readText(
  scratch: ScratchEngine,
  { key, field }: Pick<StoredText, 'key' | 'field'>,
): ByteString {
  const text = field === undefined ? scratch.send('GET', key) : scratch.send('HGET', key, field);
  return bytes(typeof text === 'string' ? text : '');
}

function writeText(scratch: ScratchEngine, { key, field }: StoredText, text: ByteString): void {
  if (field === undefined) scratch.send('SET', key, text, 'KEEPTTL');
  else scratch.send('HSET', key, field, text);
}

/** A repeated key gets a copy of its value. Repeated arguments are unchanged, so they stay valid. */
function repeatArguments(
  call: ReplayableCall,
  { keyCount, argCount, size: start }: RepeatedArguments & GrowthInput,
  { scratch, size, firstId }: CopyOptions & { readonly scratch: ScratchEngine; readonly size: number },
): ReplayableCall {
  const [keys, args] = [[...call.keys], [...call.args]];
  const lastKeys = call.keys.slice(keys.length - keyCount);
  const lastArgs = call.args.slice(args.length - argCount);
  for (let length = start; length < size; length += keyCount || argCount) {
    for (const key of lastKeys) {
      const copy = fillTemplate(markUnique(key), firstId + keys.length);
      const value = scratch.db.peek(key);
      if (value !== undefined) scratch.db.replace(copy, cloneValue(value));
      keys.push(copy);
    }
    args.push(...lastArgs);
  }
  return { ...call, keys, args };
}
