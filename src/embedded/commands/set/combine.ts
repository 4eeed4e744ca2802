/**
 * Commands that combine several sets: SINTER, SUNION, SDIFF, their STORE variants and SINTERCARD. They read their
 * inputs in the same order as Redis, so the result has the same encoding and, if it is an intset, the same order.
 */

import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { NUMKEYS_TOO_LARGE, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply, SetReply } from '../../../base/reply.ts';
import { boundedArg, isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt, keyRange, keysByNumkeys } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpSetForRead, type SetLimits, SetValue } from '../../keyspace/value/set.ts';

const NUMKEYS_NOT_POSITIVE = new ErrorReply('ERR numkeys should be greater than 0');
const LIMIT_NEGATIVE = new ErrorReply("ERR LIMIT can't be negative");

type InputSets = readonly (SetValue | undefined)[];
/** Computes the resulting set, or undefined if it is empty. */
type SetOperation = (inputs: InputSets, limits: SetLimits) => SetValue | undefined;

/** Computes the members of the result, for use in a reply. */
type MemberLister = (inputs: InputSets, limits: SetLimits) => readonly ByteString[];

type Complexity = Pick<CommandSpec, 'complexity' | 'cost'>;

function createReadCommand(name: string, verb: string, complexity: Complexity, listing: MemberLister) {
  return command(
    {
      name,
      summary: `Returns ${verb} of several sets.`,
      since: '1.0.0',
      group: 'set',
      ...complexity,
      arity: -2,
      flags: 'readonly',
      acl: 'read set slow',
      keys: [keyRange(1, -1, 1, 'RO ACCESS')],
      tips: ['nondeterministic_output_order'],
      syntax: 'key ...',
      reply: 'string[*]',
    },
    (ctx, argv) => {
      const inputs = lookUpInputs(ctx, argv, 1, argv.length);
      return new SetReply(listing(inputs, ctx.config));
    },
  );
}

interface StoreCommandSpec {
  readonly name: string;
  readonly operationName: string;
  readonly complexity: Complexity;
  /** The key specification flag of the destination key. */
  readonly destinationFlag: 'RW' | 'OW';
}

function createStoreCommand(
  { name, operationName, complexity, destinationFlag }: StoreCommandSpec,
  operation: SetOperation,
) {
  return command(
    {
      name,
      summary: `Stores ${operationName} of several sets at a key.`,
      since: '1.0.0',
      group: 'set',
      ...complexity,
      arity: -3,
      flags: 'write denyoom',
      acl: 'write set slow',
      keys: [keyAt(1, `${destinationFlag} UPDATE`), keyRange(2, -1, 1, 'RO ACCESS')],
      syntax: 'destination key@1 ...',
      reply: 'integer',
    },
    (ctx, argv) => {
      const inputs = lookUpInputs(ctx, argv, 2, argv.length);
      const result = operation(inputs, ctx.config);
      const key = argv[1];
      if (result !== undefined) {
        ctx.db.replace(key, result);
        ctx.recordWrite('s', name, key);
        return result.size;
      }
      if (ctx.db.delete(key)) ctx.recordWrite('g', 'del', key);
      return 0;
    },
  );
}

const INTERSECTION_COMPLEXITY: Complexity = {
  complexity: 'O(N*M) at worst, where N is the size of the smallest set and M the number of sets.',
  cost: 'smallest-input',
};
const UNION_COMPLEXITY: Complexity = {
  complexity: 'O(N) where N is the total number of members in all the sets.',
  cost: 'all-inputs',
};
const DIFFERENCE_COMPLEXITY: Complexity = { ...UNION_COMPLEXITY, cost: 'first-input' };

export const sinter = createReadCommand('sinter', 'the intersection', INTERSECTION_COMPLEXITY, commonMembers);
export const sunion = createReadCommand('sunion', 'the union', UNION_COMPLEXITY, toMemberLister(union));
export const sdiff = createReadCommand(
  'sdiff',
  'the difference',
  DIFFERENCE_COMPLEXITY,
  toMemberLister(difference),
);

export const sinterstore = createStoreCommand(
  {
    name: 'sinterstore',
    operationName: 'the intersection',
    complexity: INTERSECTION_COMPLEXITY,
    destinationFlag: 'RW',
  },
  intersection,
);
export const sunionstore = createStoreCommand(
  {
    name: 'sunionstore',
    operationName: 'the union',
    complexity: UNION_COMPLEXITY,
    destinationFlag: 'OW',
  },
  union,
);
export const sdiffstore = createStoreCommand(
  {
    name: 'sdiffstore',
    operationName: 'the difference',
    complexity: DIFFERENCE_COMPLEXITY,
    destinationFlag: 'OW',
  },
  difference,
);

export const sintercard = command(
  {
    name: 'sintercard',
    summary: 'Returns how many members the intersection of several sets has.',
    since: '7.0.0',
    group: 'set',
    ...INTERSECTION_COMPLEXITY,
    arity: -3,
    flags: 'readonly movablekeys',
    acl: 'read set slow',
    keys: [keysByNumkeys(1, 'RO ACCESS')],
    syntax: 'numkeys key ... [LIMIT limit]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const numkeys = boundedArg(argv[1], 1, Infinity, NUMKEYS_NOT_POSITIVE);
    if (numkeys > argv.length - 2) throw NUMKEYS_TOO_LARGE;
    const limit = limitArg(argv, 2 + numkeys);
    let cardinality = 0;
    forEachCommonMember(lookUpInputs(ctx, argv, 2, 2 + numkeys), () => ++cardinality !== limit);
    return cardinality;
  },
);

/** Parses the LIMIT option; 0 means no limit. */
function limitArg(argv: Argv, from: number): number {
  let limit = 0;
  for (let i = from; i < argv.length; i += 2) {
    if (!isKeyword(argv[i], 'LIMIT') || i + 1 === argv.length) throw SYNTAX_ERROR;
    limit = boundedArg(arg(argv, i + 1), 0, Infinity, LIMIT_NEGATIVE);
  }
  return limit;
}

/**
 * Looks up the input sets. The type of every key is checked, even after a missing key.
 * @throws ErrorReply WRONGTYPE
 */
function lookUpInputs(ctx: Context, argv: Argv, from: number, to: number): InputSets {
  const inputs: (SetValue | undefined)[] = [];
  for (let i = from; i < to; i++) inputs.push(lookUpSetForRead(ctx, arg(argv, i)));
  return inputs;
}

/** Calls `visit` for each member of the smallest set that is also in all the others. Stops if `visit` returns false. */
function forEachCommonMember(inputs: InputSets, visit: (member: ByteString) => boolean): void {
  const sets: SetValue[] = [];
  for (const input of inputs) {
    if (input === undefined) return;
    sets.push(input);
  }
  sets.sort((a, b) => a.size - b.size);
  const [smallest, ...others] = sets;
  for (const member of smallest?.members() ?? [])
    if (others.every((other) => other.has(member)) && !visit(member)) return;
}

function commonMembers(inputs: InputSets): ByteString[] {
  const members: ByteString[] = [];
  forEachCommonMember(inputs, (member) => {
    allocationMeter.reserveOrThrow(ESTIMATED_BYTES.pushed);
    members.push(member);
    return true;
  });
  return members;
}

function intersection(inputs: InputSets, limits: SetLimits): SetValue | undefined {
  const members = commonMembers(inputs);
  const result = limits['set-max-listpack-entries'] === 0 ? new SetValue() : createSetFor(members, limits);
  for (const member of members) addToResult(result, member, limits);
  return undefinedIfEmpty(result);
}

/**
 * Creates an empty set with the right encoding for `members`. A small set that is not all integers keeps insertion
 * order.
 */
function createSetFor(members: readonly ByteString[], limits: SetLimits): SetValue {
  const first = members.find((member) => parseInt64(member) === undefined) ?? members[0] ?? EMPTY;
  return SetValue.forExpectedSize(members.length, first, limits);
}

function union(inputs: InputSets, limits: SetLimits): SetValue | undefined {
  const result = new SetValue();
  for (const input of inputs)
    if (input !== undefined) for (const member of input.members()) addToResult(result, member, limits);
  return undefinedIfEmpty(result);
}

/**
 * Redis picks the cheaper of two algorithms: look up each member of the first set in the others, or copy the first set
 * and remove the members of the others. We make the same choice, because it determines the encoding of a stored result.
 */
function difference(inputs: InputSets, limits: SetLimits): SetValue | undefined {
  const [first, ...rest] = inputs;
  if (first === undefined) return undefined;
  const others = rest.filter((input) => input !== undefined);
  const asking = Math.floor((first.size * (others.length + 1)) / 2);
  const copying = others.reduce((sum, other) => sum + other.size, first.size);
  const result = new SetValue();
  if (asking <= copying) {
    for (const member of first.members())
      if (!others.some((other) => other.has(member))) addToResult(result, member, limits);
  } else {
    for (const member of first.members()) addToResult(result, member, limits);
    for (const other of others) for (const member of other.members()) result.delete(member);
  }
  return undefinedIfEmpty(result);
}

function toMemberLister(operation: SetOperation): MemberLister {
  return (inputs, limits) => operation(inputs, limits)?.members() ?? [];
}

function addToResult(result: SetValue, member: ByteString, limits: SetLimits): void {
  allocationMeter.reserveOrThrow(ESTIMATED_BYTES.member);
  result.add(member, limits);
}

function undefinedIfEmpty(result: SetValue): SetValue | undefined {
  return result.size === 0 ? undefined : result;
}
