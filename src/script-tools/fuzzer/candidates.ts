/** Lists the changes that are worth trying on a call, from the commands that it ran. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';
import { elementsIn } from '../profiler/command-work.ts';
import type { ReplayableCall } from '../recorder/call-recorder.ts';
import { stringsIn } from './oracle.ts';
import { appearsInSource, type Baseline, fieldsOf, keyRoleOf } from './replay/baseline.ts';
import { type Change, DAY_MS, type JsonEdit, timestampUnitMsOf } from './replay/change.ts';
import { COMMANDS_BY_COLLECTION_TYPE } from './replay/enlarge.ts';
import { type JsonValue, listJsonValues, replaceJsonValue } from './replay/json-value.ts';
import type { ExecutedCommand, Run, ScratchEngine } from './replay/scratch-engine.ts';

/** A change, and a name for it that is the same for the equivalent change of another call of the script. */
export type Candidate = readonly [site: string, change: Change];

/** Above the 7,999 values that `unpack` can return. */
export const LARGE_COLLECTION_SIZE = 10_000;
const CALL_REPEAT_COUNT = 100;
/** The short steps refill a fast token bucket only in part. They are primes, so that few rates give a whole number. */
const CLOCK_STEPS_MS = [1500, DAY_MS, -5000, 3, 37];
/** A call may have thousands of keys, fields or arguments. The first few stand for the rest. */
const MAX_CANDIDATE_KEYS = 20;
const MAX_CANDIDATE_FIELDS = 12;
const MAX_CANDIDATE_ARGS = 48;
const MAX_CANDIDATE_VALUES = 4;

/** A number of 16 digits. A double holds it exactly, but `tostring` and `cjson` only print 14. */
const HUGE_NUMBER = '1000000000000001';
const EDGE_CASE_NUMBERS = ['0', '-1', String(LARGE_COLLECTION_SIZE), HUGE_NUMBER];
const EDGE_CASE_STRINGS = ['', fromText('é😀')];
/** For `null` and `undefined`, ioredis sends an empty string. `String()` and template literals produce the others. */
const NULL_ARGUMENTS = ['', 'null', 'undefined'];

/** JSON.stringify writes this for the half of an emoji that `slice()` leaves. `cjson.decode` rejects it. */
const LONE_SURROGATE = '\\ud83d';

/** Commands whose reply grows with a collection, although it is a number. */
const COUNTING_COMMANDS = /^(?:llen|[sz]card|[hx]len|zcount)$/;
/** Commands whose reply is an array that doesn't grow with the collection. */
const FIXED_SIZE_COMMANDS = /^(?:hmget|smismember|zmscore)$/;

const MEMBER_LOOKUP_COMMANDS: Readonly<Record<string, string>> = {
  list: 'LPOS',
  set: 'SISMEMBER',
  zset: 'ZSCORE',
};

/** Lists the changes of the situation. `scratch` must hold the call's data. */
export function* stateChanges(
  call: ReplayableCall,
  run: Run,
  scratch: ScratchEngine,
  baseline: Baseline,
): Iterable<Candidate> {
  const touched = new Set(run.commands.flatMap(({ keys }) => keys));
  const present = call.data.filter(({ name }) => touched.has(name)).slice(0, MAX_CANDIDATE_KEYS);
  for (const { name: key, expiresAtMs } of present) {
    const role = keyRoleOf(key, call, run);
    const type = scratch.typeOf(key);
    if (type === 'none') continue;
    if (expiresAtMs !== undefined) {
      const ms = expiresAtMs - call.nowMs;
      yield [`expired ${role}`, { kind: 'expired', key, ms: ms + 1 }];
      yield [`expiring ${role}`, { kind: 'expiring', key, ms }];
    }
    yield [`missing ${role}`, { kind: 'missing-key', key }];
    const reads = run.commands.filter(({ keys }) => keys[0] === key);
    const fields = type === 'hash' ? fieldsOf(key, scratch) : [];
    for (const [field, line] of [...fieldsRead(reads, fields)].slice(0, MAX_CANDIDATE_FIELDS))
      if (type === 'zset' || baseline.mayLackField(field, fields, call.source))
        yield [`missing ${line} ${field}`, { kind: 'missing-field', key, field }];
    const whole = reads.find(
      ({ name, reply }) =>
        COUNTING_COMMANDS.test(name) || (elementsIn(reply) !== undefined && !FIXED_SIZE_COMMANDS.test(name)),
    );
    const canGrow =
      type in COMMANDS_BY_COLLECTION_TYPE || (type === 'stream' && scratch.send('XLEN', key) !== 0);
    // A hash with fields that the script names is a record, which doesn't grow.
    if (whole !== undefined && canGrow && !fields.some((field) => appearsInSource(field, call.source)))
      yield [
        `large ${role} ${whole.line}`,
        { kind: 'large', key, size: LARGE_COLLECTION_SIZE, usedKeys: [...touched], templateCount: 1 },
      ];
    for (const [site, change] of storedValueChanges(key, { call, reads, scratch }, baseline))
      yield [`${site} ${role}`, change];
  }
  yield* missingGroupChanges(call, run, scratch);
  const readsClock =
    run.commands.some(({ name }) => name === 'time') ||
    call.args.some((argument) => timestampUnitMsOf(argument, call.nowMs) !== undefined);
  if (readsClock) for (const ms of CLOCK_STEPS_MS) yield [`clock ${ms}`, { kind: 'clock', ms }];
  if (run.commands.some(({ isWrite }) => isWrite))
    for (const repeatCount of [1, CALL_REPEAT_COUNT])
      yield [`repeated ${repeatCount}`, { kind: 'repeated', repeatCount }];
}

/**
 * Removes several keys of one kind, as eviction or a cleanup job does. Keys are of one kind if they have the same type,
 * and either the same line first uses them or their names differ only in numbers.
 */
function* missingGroupChanges(
  call: ReplayableCall,
  { commands }: Run,
  scratch: ScratchEngine,
): Iterable<Candidate> {
  const existing = new Set(call.data.map(({ name }) => name));
  const groups = new Map<string, { readonly line: number; readonly keys: ByteString[] }>();
  for (const { line, keys } of commands)
    for (const key of keys.filter((each) => existing.delete(each)))
      for (const kind of [`line ${line}`, `name ${key.replace(/\d+/g, '0')}`]) {
        const id = `${scratch.typeOf(key)} ${kind}`;
        const group = groups.get(id) ?? { line, keys: [] };
        groups.set(id, group);
        group.keys.push(key);
      }
  // A script may handle the case that all are missing, so also leave one.
  for (const { line, keys: all } of new Map(
    [...groups.values()].map((each) => [each.keys.join(), each]),
  ).values())
    for (const [i, keys] of [all, all.slice(1), all.slice(0, -1)].entries())
      if (keys.length > 1) yield [`missing group ${line} ${i}`, { kind: 'missing-keys', keys }];
}

interface KeyUse {
  readonly call: ReplayableCall;
  /** The commands that the call ran on the key. */
  readonly reads: readonly ExecutedCommand[];
  readonly scratch: ScratchEngine;
}

/** Enlarges an integer that the script reads, or changes a value inside stored JSON. */
function* storedValueChanges(
  key: ByteString,
  { call, reads, scratch }: KeyUse,
  baseline: Baseline,
): Iterable<Candidate> {
  const type = scratch.typeOf(key);
  for (const { field, from } of valuesRead(key, { call, reads, scratch })) {
    const change = { kind: 'stored-number', key, from, ...(field !== undefined && { field }) } as const;
    const site = `number ${field !== undefined && appearsInSource(field, call.source) ? field : ''}`;
    // An integer in a collection is the ID of something else, and a timestamp is never huge.
    const isCounter =
      (type === 'string' || type === 'hash') && timestampUnitMsOf(from, call.nowMs) === undefined;
    if (isCounter && /^\d+$/.test(from))
      yield [site, { ...change, to: bytes(HUGE_NUMBER), isUserData: false }];
    const values = listJsonValues(from);
    const integers = values
      .filter(({ name, text }) => name !== '' && /^\d+$/.test(text))
      .slice(0, MAX_CANDIDATE_VALUES);
    for (const value of integers) {
      const isUserData = !isPropertyNamed(value, call);
      const property = { name: value.name, from: value.text, to: HUGE_NUMBER };
      const to = replaceJsonValue(from, value, HUGE_NUMBER);
      yield [`${site} ${isUserData || value.name}`, { ...change, to, property, isUserData }];
    }
    // The changes imitate JSON.stringify, so they don't apply to what the scripts have encoded themselves.
    if (!baseline.isEncodedByScripts(from))
      for (const [jsonSite, edit] of jsonEdits(from, call))
        if (edit.to !== HUGE_NUMBER)
          yield [`${site} ${jsonSite}`, { kind: 'json-value', place: { key, from, field }, ...edit }];
  }
}

function isPropertyNamed({ name }: JsonValue, { source }: ReplayableCall): boolean {
  return name !== '' && (source.includes(`.${name}`) || appearsInSource(bytes(name), source));
}

/** Replaces one value with another that JSON.stringify produces. The properties that the script names come first. */
function* jsonEdits(
  json: ByteString,
  call: ReplayableCall,
): Iterable<readonly [site: string, edit: JsonEdit]> {
  const values = listJsonValues(json);
  const named = values.filter((value) => isPropertyNamed(value, call));
  const others = values.filter((value) => !isPropertyNamed(value, call));
  const edit = (value: JsonValue, to: string, site = value.path) =>
    [
      `json ${site} ${to.slice(-LONE_SURROGATE.length)}`,
      {
        path: value.path,
        from: value.text,
        to,
        json: replaceJsonValue(json, value, to),
        isUserData: !named.includes(value),
      },
    ] as const;
  // Decoding fails whichever string it is, so pick one that is likely to be free text.
  const text = [...named, ...others].findLast(({ kind }) => kind === 'string');
  if (text !== undefined) yield edit(text, `${text.text.slice(0, -1)}${LONE_SURROGATE}"`, '');
  const vary = (all: readonly JsonValue[], limit: number) => [
    ...all
      .filter(({ path, text }) => path !== '' && text !== 'null')
      .slice(0, limit)
      .map((value) => edit(value, 'null')),
    ...all
      .filter(({ kind, text }) => kind === 'array' && text !== '[]')
      .slice(0, limit)
      .map((value) => edit(value, '[]')),
    ...all
      .filter(({ text }) => /^\d+$/.test(text) && !isTimestamp(text, call.nowMs))
      .slice(0, limit)
      .map((value) => edit(value, HUGE_NUMBER)),
  ];
  yield* vary(named, MAX_CANDIDATE_FIELDS);
  yield* vary(others, MAX_CANDIDATE_VALUES);
}

/** The present time is never 0 or huge. Under fake timers, it may be any date in milliseconds. */
function isTimestamp(text: string, nowMs: number): boolean {
  return timestampUnitMsOf(bytes(text), nowMs) !== undefined || /^1\d{12}$/.test(text);
}

/** Returns the stored values of a key that a call has read or incremented. */
function valuesRead(
  key: ByteString,
  { reads, scratch }: KeyUse,
): readonly { readonly field?: ByteString; readonly from: ByteString }[] {
  const type = scratch.typeOf(key);
  if (type === 'string') return [{ from: scratch.send('GET', key) as ByteString }];
  if (type === 'hash') {
    const fields = fieldsOf(key, scratch);
    const incremented = fields.filter((field) =>
      reads.some(({ name, argv }) => name === 'hincrby' && argv[2] === field),
    );
    return [...new Set([...fieldsRead(reads, fields).keys(), ...incremented])]
      .slice(0, MAX_CANDIDATE_FIELDS)
      .map((field) => ({ field, from: scratch.send('HGET', key, field) as ByteString }));
  }
  const find = MEMBER_LOOKUP_COMMANDS[type];
  if (find === undefined) return [];
  const replies = reads.flatMap(({ reply }) => stringsIn(reply)).slice(0, MAX_CANDIDATE_VALUES);
  const isMember = (member: string): boolean => {
    const reply = scratch.send(find, key, member);
    return type === 'set' ? reply === 1 : reply !== null;
  };
  return replies.filter(isMember).map((member) => ({ from: bytes(member) }));
}

/** Returns the hash fields and sorted set members that a script has read, each with the line that did so. */
function fieldsRead(
  reads: readonly ExecutedCommand[],
  fields: readonly ByteString[],
): ReadonlyMap<ByteString, number> {
  return new Map(
    reads.flatMap(({ name, argv, reply, line }) => {
      const isScore = name === 'zscore' && reply !== null;
      const named =
        name === 'hget' || name === 'hmget' ? fields.filter((field) => argv.includes(field, 2)) : [];
      const read = isScore ? argv.slice(2) : name === 'hgetall' ? fields : named;
      return read.map((field) => [field, line] as const);
    }),
  );
}

export function isNumeric(argument: string): boolean {
  return /^-?\d+(?:\.\d+)?$/.test(argument);
}

/** Whether an argument is plain text. JSON and binary data come from an encoder, which never produces arbitrary text. */
export function isPlainText(argument: string): boolean {
  return /^[ -~]+$/.test(argument) && !/^[[{"]/.test(argument);
}

export function* argumentChanges(call: ReplayableCall): Iterable<Candidate> {
  const { args, nowMs } = call;
  for (const [index, argument] of args.slice(0, MAX_CANDIDATE_ARGS).entries()) {
    if (isTimestamp(argument, nowMs)) continue;
    for (const [site, edit] of jsonEdits(argument, call))
      yield [`argument ${index} ${site}`, { kind: 'json-value', place: { index }, ...edit }];
    const values = isNumeric(argument)
      ? [...EDGE_CASE_NUMBERS, `${Math.trunc(Number(argument))}.5`]
      : isPlainText(argument)
        ? EDGE_CASE_STRINGS
        : [];
    for (const [i, value] of values.entries())
      if (value !== argument)
        yield [`argument ${index} ${i}`, { kind: 'argument', index, value: bytes(value) }];
    for (const value of NULL_ARGUMENTS)
      if (value !== argument && argument !== '' && !values.includes(value))
        yield [
          `argument ${index} null ${value}`,
          { kind: 'argument', index, value: bytes(value), isNull: true },
        ];
  }
}

/** Lists the changes that a script may survive while it stores something that breaks a later call. */
export function* changesToFollow(call: ReplayableCall): Iterable<Candidate> {
  for (const [site, change] of argumentChanges(call))
    if (
      change.kind === 'argument' &&
      isNumeric(call.args[change.index] ?? '') &&
      /^0?$|\.5$/.test(change.value)
    )
      yield [site, change];
  for (const [i, { name: key }] of call.data.slice(0, MAX_CANDIDATE_KEYS).entries())
    yield [
      `missing ${call.keys.includes(key) ? call.keys.indexOf(key) : `other ${i}`}`,
      { kind: 'missing-key', key },
    ];
}
