/** Runs a published sample on two pods under `explore`, with one kind of fault at a time. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { expect, vi } from 'vitest';
import { type Exploration, type ExploreOptions, explore } from '../../../src/race.ts';
import * as redlock from '../../../src/redlock.ts';
import { IS_SOAK } from '../../support/effort.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { compileSample } from './pod.ts';

export const FAULTS = ['lost reply', 'crash', 'lost lock'] as const;
export type Fault = (typeof FAULTS)[number];

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

/** Returns the part of a file that begins with `start`, up to the next `end`. */
export function readSample(path: string, start: string, end: string): string {
  const text = readProjectFile(path);
  expect(text).toContain(start);
  const rest = text.slice(text.indexOf(start));
  expect(rest).toContain(end);
  return rest.slice(0, rest.indexOf(end));
}

/** Compiles a sample once. The result runs it with the given names, and resolves to its `call`. */
export function prepareSample(source: string) {
  const body = compileSample(source);
  let run: ((...values: unknown[]) => Promise<(...args: unknown[]) => Promise<unknown>>) | undefined;
  return (names: object) => {
    run ??= new AsyncFunction(...Object.keys(names), body) as NonNullable<typeof run>;
    return run(...Object.values(names));
  };
}

export interface Outcome {
  readonly fault: Fault;
  readonly redis: Redis;
  /** Each pod's result or error, or undefined if it has crashed. */
  readonly results: readonly unknown[];
  /** How many runs of the user's work have started, and how many have finished. */
  readonly started: number;
  readonly finished: number;
  /** Whether two runs that both finished were in progress at once. */
  readonly overlaps: boolean;
  /** Runs the sample in a new pod, as a retry would. */
  callAgain(): Promise<unknown>;
}

export interface Recipe {
  /** Defines `call`. It can use `redis`, `locks`, `work`, `sleep`, `pod` and the exports of tidelock/redlock. */
  readonly code: string;
  readonly names?: object;
  /** The faults that apply, if not all do. */
  readonly faults?: readonly Fault[];
  setup?(redis: Redis): unknown;
  /** Asserts what the page promises. */
  check(outcome: Outcome): unknown;
  /** A replacement in the code, and the fault with which `check` must then fail. */
  readonly mistake: readonly [string | RegExp, string, Fault];
}

/** Numbers the events in their order. A client that resends it changes nothing. */
const RECORD = "return redis.call('HSETNX', 'events', ARGV[1], redis.call('HLEN', 'events'))";

/** A fault counts as one preemption, so a search that covers one has tried the fault at each step. */
export function hasTriedEachStep({ isConclusive, summary }: Exploration): boolean {
  return isConclusive || /which cover all interleavings with up to [1-9]/.test(summary);
}

/** Raises the budget until the fault has been tried at each step. The soak spends the default budget. */
export async function exploreRecipe(recipe: Recipe, fault: Fault): Promise<void> {
  // Each search that ends at its budget prints a warning.
  using _ = vi.spyOn(console, 'warn').mockReturnValue();
  let summary = '';
  for (const schedules of IS_SOAK || fault === 'lost lock' ? [undefined] : [40, 120, 360]) {
    const result = await search(recipe, { faults: [fault], schedules, stopAfterSweep: !IS_SOAK }, fault);
    if (hasTriedEachStep(result)) return;
    summary = result.summary;
  }
  throw new Error(`the search hasn't tried a ${fault} at each step: ${summary}`);
}

function search({ code, names, setup, check }: Recipe, options: Partial<ExploreOptions>, fault: Fault) {
  let pods: string[] = [];
  const start = prepareSample(code);
  const runPod = async (redis: Redis, pod: string) => {
    let runs = 0;
    const work = async (_?: string, signal?: AbortSignal) => {
      const id = `${pod}${++runs}`;
      await redis.eval(RECORD, 0, `start ${id}`);
      signal?.throwIfAborted?.();
      await redis.eval(RECORD, 0, `end ${id}`);
      return id;
    };
    const locks = new redlock.Redlock([redis]);
    return (await start({ ...redlock, redis, locks, work, sleep, pod, ...names }))();
  };
  return explore({
    async setup(redis: Redis) {
      pods = ['a', 'b'];
      // The first lock on a new server takes more steps than later ones.
      await new redlock.Redlock([redis]).using('first', () => {});
      await setup?.(redis);
    },
    clients: Array(2).fill((redis: Redis) => runPod(redis, pods.shift()!).catch((error) => error)),
    ...options,
    sharesMemory: false,
    async finally(redis: Redis, results) {
      for (const result of results) if (isUnexpected(result)) throw result;
      const events = countRuns(await redis.hgetall('events'));
      await check({ fault, redis, results, ...events, callAgain: () => runPod(redis, 'retry') });
    },
  });
}

/** These errors guarantee that a fenced call has written nothing. */
export function isLockError(result: unknown): boolean {
  return [redlock.LockLost, redlock.LockUnavailable, redlock.StaleToken].some(
    (type) => result instanceof type,
  );
}

/** A mistake in a test's own code must not pass for a fault. */
function isUnexpected(result: unknown): boolean {
  if (!(result instanceof Error) || isLockError(result) || redlock.LockLost.from(result)) return false;
  return !(result instanceof redlock.OutcomeUnknown) && Object(result).code !== 'ECONNRESET';
}

function countRuns(events: Readonly<Record<string, string>>) {
  const ids = Object.keys(events).flatMap((event) => /^start (.*)/.exec(event)?.[1] ?? []);
  const runs = ids
    .map((id) => ({ start: Number(events[`start ${id}`]), end: Number(events[`end ${id}`]) }))
    .filter(({ end }) => !Number.isNaN(end));
  const overlaps = runs.some((one) => runs.some(({ start }) => start > one.start && start < one.end));
  return { started: ids.length, finished: runs.length, overlaps };
}
