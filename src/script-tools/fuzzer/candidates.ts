/** Lists the changes that are worth trying on a call, from the commands that it ran. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';
import type { ReplayableCall } from '../../embedded/engine/script/call-recorder.ts';
import { appearsInSource, type Baseline, fieldsOf, keyRoleOf } from './baseline.ts';
import {
  type Change,
  COMMANDS_BY_COLLECTION_TYPE,
  DAY_MS,
  elementsIn,
  timestampUnitMsOf,
  typeOfKey,
} from './change.ts';
import type { ExecutedCommand, Run, ScratchEngine } from './scratch-engine.ts';

/** A change, and a name for it that is the same for the equivalent change of another call of the script. */
export type Candidate = readonly [site: string, change: Change];

/** Above the 7,999 values that `unpack` can return. */
export const LARGE_COLLECTION_SIZE = 10_000;
const CALL_REPEAT_COUNT = 100;
/** A call may have thousands of keys, fields or arguments. The first few stand for the rest. */
const MAX_CANDIDATE_KEYS = 20;
const MAX_CANDIDATE_FIELDS = 12;
const MAX_CANDIDATE_ARGS = 16;

/** The last of these has 16 digits. A double holds it exactly, but `tostring` and `cjson` only print 14. */
const EDGE_CASE_NUMBERS = ['0', '-1', String(LARGE_COLLECTION_SIZE), '1000000000000001'];
const EDGE_CASE_STRINGS = ['', fromText('é😀')];

/** Commands whose reply grows with a collection, although it is a number. */
const COUNTING_COMMANDS = /^(?:llen|[sz]card|[hx]len|zcount)$/;
/** Commands whose reply is an array that doesn't grow with the collection. */
const FIXED_SIZE_COMMANDS = /^(?:hmget|smismember|zmscore)$/;

/** Lists the changes of the situation. `scratch` must hold the call's data. */
export function* stateChanges(
  call: ReplayableCall,
  run: Run,
  scratch: ScratchEngine,
  norms: Baseline,
): Iterable<Candidate> {
  const touched = new Set(run.commands.flatMap(({ keys }) => keys));
  const present = call.data.filter(({ name }) => touched.has(name)).slice(0, MAX_CANDIDATE_KEYS);
  for (const { name: key, expiresAtMs } of present) {
    const role = keyRoleOf(key, call, run);
    const type = typeOfKey(scratch, key);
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
      if (type === 'zset' || norms.mayLackField(field, fields, call.source))
        yield [`missing ${line} ${field}`, { kind: 'missing-field', key, field }];
    const whole = reads.find(
      ({ name, reply }) =>
        COUNTING_COMMANDS.test(name) || (elementsIn(reply) !== undefined && !FIXED_SIZE_COMMANDS.test(name)),
    );
    const canGrow =
      type in COMMANDS_BY_COLLECTION_TYPE || (type === 'stream' && scratch.send('XLEN', key) !== 0);
    // A hash with fields that the script names is a record, which doesn't grow.
    if (whole !== undefined && canGrow && !fields.some((field) => appearsInSource(field, call.source)))
      yield [`large ${role} ${whole.line}`, { kind: 'large', key, size: LARGE_COLLECTION_SIZE }];
  }
  const readsClock =
    run.commands.some(({ name }) => name === 'time') ||
    call.args.some((argument) => timestampUnitMsOf(argument, call.nowMs) !== undefined);
  if (readsClock) for (const ms of [1500, DAY_MS, -5000]) yield [`clock ${ms}`, { kind: 'clock', ms }];
  if (run.commands.some(({ isWrite }) => isWrite))
    for (const repeatCount of [1, CALL_REPEAT_COUNT])
      yield [`repeated ${repeatCount}`, { kind: 'repeated', repeatCount }];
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

export function* argumentChanges({ args, nowMs }: ReplayableCall): Iterable<Candidate> {
  for (const [index, argument] of args.slice(0, MAX_CANDIDATE_ARGS).entries()) {
    // The present time is never 0 or huge. Under fake timers, it may be any date in milliseconds.
    if (timestampUnitMsOf(argument, nowMs) !== undefined || /^1\d{12}$/.test(argument)) continue;
    const values = isNumeric(argument)
      ? [...EDGE_CASE_NUMBERS, `${Math.trunc(Number(argument))}.5`]
      : isPlainText(argument)
        ? EDGE_CASE_STRINGS
        : [];
    for (const [i, value] of values.entries())
      if (value !== argument)
        yield [`argument ${index} ${i}`, { kind: 'argument', index, value: bytes(value) }];
  }
}
