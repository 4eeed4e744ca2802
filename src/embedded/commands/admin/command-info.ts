/** Formats a command's metadata for COMMAND INFO. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { EMPTY_ARRAY, MapReply, type Reply, SetReply, Status } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import { type Command, FLAGS } from '../../core/command/command.ts';
import type { KeySpec } from '../../core/command/key-spec.ts';

/** Flags that COMMAND INFO does not show. */
const HIDDEN_FLAGS = new Set(['may_replicate']);

const status = (text: string): Status => new Status(bytes(text));

/**
 * Builds the ten-element reply of COMMAND INFO. For a command without subcommands, Redis returns an empty set as the
 * last element.
 */
export function commandInfoReply(command: Command, compat: Pick<Differences, 'listsNoSubcommands'>): Reply {
  const { first, last, step } = legacyKeyRange(command.keys);
  return [
    displayName(command),
    command.arity,
    new SetReply(flagNames(command).map(status)),
    first,
    last,
    step,
    new SetReply((command.acl.match(/\S+/g) ?? []).map((category) => status(`@${category}`))),
    new SetReply((command.tips ?? []).map((tip) => bytes(tip))),
    new SetReply((command.keys ?? []).map(keySpecMap)),
    command.subcommands?.map((each) => commandInfoReply(each, compat)) ??
      (compat.listsNoSubcommands ? EMPTY_ARRAY : new SetReply([])),
  ];
}

function flagNames(command: Command): readonly string[] {
  const given = new Set(command.flags.split(' '));
  return Object.keys(FLAGS).filter((flag) => given.has(flag) && !HIDDEN_FLAGS.has(flag));
}

/** First key, last key and step, as COMMAND INFO showed them before key specifications existed. */
function legacyKeyRange(specs: readonly KeySpec[] | undefined): {
  first: number;
  last: number;
  step: number;
} {
  const spec = specs?.[0];
  if (spec === undefined || spec.begin.kind !== 'index' || spec.find.kind !== 'range')
    return { first: 0, last: 0, step: 0 };
  const { index } = spec.begin;
  let { step } = spec.find;
  let last = spec.find.lastKey >= 0 ? index + spec.find.lastKey : spec.find.lastKey;
  for (const next of specs?.slice(1) ?? []) {
    if (next.begin.kind !== 'index' || next.find.kind !== 'range' || next.begin.index !== last + 1) break;
    last = next.find.lastKey >= 0 ? next.begin.index + next.find.lastKey : next.find.lastKey;
    step = 1;
  }
  return { first: index, last, step };
}

/** The flags of a key specification, such as `RW` and `access`. */
export function keyFlags(flags: string): readonly Status[] {
  const names = flags.split(' ').filter((flagName) => flagName !== '');
  return names.map((flagName) =>
    status(/^(RO|RW|OW|RM)$/.test(flagName) ? flagName : flagName.toLowerCase()),
  );
}

function keySpecMap(spec: KeySpec): Reply {
  const notes: Reply[] = spec.notes === undefined ? [] : [bytes('notes'), bytes(spec.notes)];
  return new MapReply([
    ...notes,
    bytes('flags'),
    new SetReply(keyFlags(spec.flags)),
    bytes('begin_search'),
    typedSpecMap(spec.begin.kind, beginSearchFields(spec)),
    bytes('find_keys'),
    typedSpecMap(spec.find.kind, findKeysFields(spec)),
  ]);
}

function typedSpecMap(type: string, fields: readonly Reply[]): Reply {
  return new MapReply([bytes('type'), bytes(type), bytes('spec'), new MapReply(fields)]);
}

function beginSearchFields({ begin }: KeySpec): readonly Reply[] {
  if (begin.kind === 'index') return [bytes('index'), begin.index];
  if (begin.kind === 'unknown') return [];
  return [bytes('keyword'), bytes(begin.keyword), bytes('startfrom'), begin.startFrom];
}

function findKeysFields({ find }: KeySpec): readonly Reply[] {
  if (find.kind === 'range')
    return [bytes('lastkey'), find.lastKey, bytes('keystep'), find.step, bytes('limit'), find.limit];
  if (find.kind === 'unknown') return [];
  return [
    bytes('keynumidx'),
    find.keyNumIndex,
    bytes('firstkey'),
    find.firstKey,
    bytes('keystep'),
    find.step,
  ];
}

/** Returns a command's name as Redis displays it. Module commands are in uppercase. */
export function displayName({ fullName, mask }: Command): ByteString {
  return bytes((mask & FLAGS.module) === 0 ? fullName : fullName.toUpperCase());
}
