/**
 * Checks the race explorer against brute force on programs that sleep, poll and retry a lock. The model has no clock: a
 * sleep may end at any step of another caller, and a loop may run any number of times. So timeouts and TTLs that no
 * caller looks at must make no difference.
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import type { Redis } from 'ioredis';
import type { ExploreOptions } from '../../../src/race.ts';
import { exploreWith } from './brute-force.ts';
import { type Form, sleep as sleepInForm } from './rewrites.ts';

type Key = 'x' | 'y' | 'done' | 'lock';
type Verb = 'get' | 'set' | 'incr' | 'del' | 'setnx';

type Instruction =
  | { readonly sleepMs: number }
  | { readonly unusedTimeoutMs: number }
  | {
      readonly verb: Verb;
      readonly key: Key;
      /** How far to jump if the reply is 0 or missing, and if it isn't. A reply is only remembered by a jump forward. */
      readonly jumps?: readonly [ifZero: number, otherwise: number];
    };

/** The instructions of each caller. */
export type TimerProgram = readonly (readonly Instruction[])[];

const key = fc.constantFrom<Key>('x', 'y');
const command = fc.record({ verb: fc.constantFrom<Verb>('get', 'set', 'incr', 'del'), key });
const sleep = fc.record({ sleepMs: fc.constantFrom(1, 10, 100, 250) });
const plain = fc.oneof(
  command.map((each): Instruction[] => [each]),
  fc.tuple(sleep, command),
);
/** Waits for a key, and gives up once the first caller has finished. */
const poll = fc
  .tuple(sleep, key)
  .map(([pause, key]): Instruction[] => [
    pause,
    { verb: 'get', key, jumps: [1, 2] },
    { verb: 'get', key: 'done', jumps: [-2, 1] },
  ]);
const locked = fc
  .tuple(sleep, plain)
  .map(([pause, work]): Instruction[] => [
    { verb: 'setnx', key: 'lock', jumps: [1, 3] },
    pause,
    { verb: 'setnx', key: 'lock', jumps: [-1, 1] },
    ...work,
    { verb: 'del', key: 'lock' },
  ]);

/** Generates programs with two or three callers, and up to `maxLength` instructions in all. */
export function timerPrograms(maxLength: number): fc.Arbitrary<TimerProgram> {
  const timeout = fc.array(fc.record({ unusedTimeoutMs: fc.constantFrom(5, 50, 300) }), { maxLength: 1 });
  const caller = (...blocks: readonly fc.Arbitrary<readonly Instruction[]>[]) =>
    fc
      .tuple(timeout, fc.array(fc.oneof(...blocks), { minLength: 1, maxLength: 3 }))
      .map(([first, all]): Instruction[] => [...first, ...all.flat()]);
  const first = caller(plain, plain, locked).map((own): Instruction[] => [
    ...own,
    { verb: 'incr', key: 'done' },
  ]);
  const other = caller(plain, poll, locked);
  return fc
    .oneof(fc.tuple(first, other), fc.tuple(first, other, other))
    .filter((callers) => callers.flat().filter((each) => !('unusedTimeoutMs' in each)).length <= maxLength);
}

interface Thread {
  at: number;
  readonly seen: number[];
}

const valueToWrite = ({ seen }: Thread, index: number) => (seen.at(-1) ?? 0) + 10 * (index + 1);

function advance(thread: Thread, instruction: Instruction, reply: number): void {
  const jumps = 'verb' in instruction ? instruction.jumps : undefined;
  if ('verb' in instruction && (jumps === undefined || reply !== 0)) thread.seen.push(reply);
  thread.at += jumps?.[Number(reply !== 0)] ?? 1;
}

function applyCommand(
  data: Record<Key, number>,
  { verb, key }: { verb: Verb; key: Key },
  value: number,
): number {
  const old = data[key];
  data[key] = { get: old, set: value, incr: old + 1, del: 0, setnx: old || value }[verb];
  return { get: old, set: 0, incr: old + 1, del: Number(old !== 0), setnx: Number(old === 0) }[verb];
}

function findAllOutcomes(program: TimerProgram): ReadonlySet<string> {
  const start = {
    data: { x: 0, y: 0, done: 0, lock: 0 },
    threads: program.map((): Thread => ({ at: 0, seen: [] })),
  };
  const [outcomes, states] = [new Set<string>(), new Set([JSON.stringify(start)])];
  for (const text of states) {
    const { data, threads }: typeof start = JSON.parse(text);
    const next = threads.map(({ at }, index) => program[index]?.[at]);
    if (next.every((each) => each === undefined))
      outcomes.add(JSON.stringify([threads.map(({ seen }) => seen), data.x, data.y]));
    for (const [index, instruction] of next.entries()) {
      if (instruction === undefined) continue;
      const state: typeof start = JSON.parse(text);
      const thread = state.threads[index]!;
      const reply =
        'verb' in instruction ? applyCommand(state.data, instruction, valueToWrite(thread, index)) : 0;
      advance(thread, instruction, reply);
      states.add(JSON.stringify(state));
    }
  }
  return outcomes;
}

function runInstruction(redis: Redis, own: Instruction, thread: Thread, index: number): Promise<unknown> {
  if ('sleepMs' in own) return sleepInForm(own.sleepMs);
  if ('verb' in own)
    return redis.call(
      own.verb,
      own.key,
      ...(own.verb.startsWith('set') ? [valueToWrite(thread, index)] : []),
    );
  AbortSignal.timeout(own.unusedTimeoutMs);
  return redis.set(`unused ${index}`, 1, 'PX', own.unusedTimeoutMs);
}

const toCaller = (instructions: readonly Instruction[], index: number) => async (redis: Redis) => {
  const thread: Thread = { at: 0, seen: [] };
  for (let next = instructions[0]; next !== undefined; next = instructions[thread.at]) {
    advance(thread, next, Number(await runInstruction(redis, next, thread, index)) || 0);
  }
  return thread.seen;
};

/** Whether a caller sends one command twice with only a sleep in between, which the explorer takes for a loop. */
function resemblesLoop(program: TimerProgram): boolean {
  return program.some((own) =>
    own.some((each, at) => {
      const [pause, again] = [own[at + 1], own[at + 2]];
      if (!(pause && again && 'verb' in each && 'sleepMs' in pause && 'verb' in again)) return false;
      return again.jumps === undefined && each.verb === again.verb && each.key === again.key;
    }),
  );
}

/** A complete search must see exactly the outcomes of the model, and an incomplete one only those. */
export async function compareTimersWithBruteForce(
  program: TimerProgram,
  clients: readonly Redis[] | Form,
  schedules: number,
) {
  const seen = new Set<string>();
  const { isComplete } = await exploreWith(
    clients,
    (connections): ExploreOptions => ({
      schedules,
      sharesMemory: false,
      clients: program.map((own, index) => () => toCaller(own, index)(connections[index]!)),
      finally: async (redis, results) =>
        void seen.add(JSON.stringify([results, ...(await redis.mget('x', 'y')).map(Number)])),
    }),
  );
  const possible = findAllOutcomes(program);
  const missing =
    isComplete && !resemblesLoop(program) ? [...possible].filter((each) => !seen.has(each)) : [];
  const impossible = [...seen].filter((each) => !possible.has(each));
  assert.deepStrictEqual({ missing, impossible }, { missing: [], impossible: [] });
  return isComplete ? 'complete' : 'incomplete';
}
