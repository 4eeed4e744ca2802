/** The options of `explore`, and their validation. */
import { checkOptions, optionNames } from '../base/option-name.ts';
import type { Engine } from '../engine/engine.ts';
import type { ClientChoice } from './redis/client.ts';
import { isPlainObject } from './runtime/value-text.ts';
import { FAULTS, type Fault } from './schedule/move.ts';
import type { StepTargets } from './step/instrument.ts';

// biome-ignore lint/suspicious/noExplicitAny: results, loaded modules and custom clients have types that only the user knows.
type Untyped = any;

/** Synchronous access to the data in the middle of a schedule, for `always`. */
export type RaceView = Pick<Engine, 'call' | 'callBuffer'>;

/** The options of `explore`. `Client` is what the callers, `setup` and `finally` are given. */
export interface ExploreOptions<Client = Untyped> {
  /**
   * One function for each concurrent caller, such as a request. Each is given its own client of an embedded Redis, and may use
   * your application's client instead.
   */
  readonly clients: readonly ((redis: Client, second: Untyped) => unknown)[];
  /** Callers that need not finish, such as a queue worker. They start first, and are stopped after each schedule. */
  readonly background?: readonly ((redis: Client, second: Untyped) => unknown)[];
  /**
   * Other shared resources whose async calls are interleaved too: a `pg` pool, PGlite, Prisma, Drizzle, `fetch`, or any object
   * with async methods. Pass a function if `setup` creates them.
   *
   * @example
   * explore({ steps: { db, mailer }, setup: resetDatabase, clients: [() => signUp('ada'), () => signUp('ada')] })
   */
  readonly steps?: StepTargets | (() => StepTargets);
  /** Runs before every schedule, when Redis is empty. Seed the data here, and reset your database and mocks. */
  readonly setup?: (redis: Client) => unknown;
  /**
   * An invariant for the end of every schedule, which fails if it throws or returns false. `results` contains what the callers
   * returned, or undefined for those that threw. Default: the outcome must equal that of some serial execution.
   */
  readonly finally?: (redis: Client, results: readonly Untyped[]) => unknown;
  /** A synchronous invariant that is checked after every step. It fails if it throws or returns false. */
  readonly always?: (view: RaceView) => unknown;
  /**
   * Recognises results that mean "I did nothing, try again", for the default check. Errors, `null`, `false` and HTTP 409, 423
   * and 429 always count as such refusals.
   */
  readonly refused?: (result: Untyped) => unknown;
  /**
   * A module that is loaded afresh for every call, as if each caller were a separate process. The callers are given its exports,
   * and a client as their second argument. A path from the working directory, or a URL.
   *
   * @example
   * explore({ load: './src/seats.ts', clients: [({ reserve }) => reserve('alice'), ({ reserve }) => reserve('bob')] })
   */
  readonly load?: string | URL;
  /** The library of the clients that are handed out, or a function that creates one. Default: `ioredis` if it is installed. */
  readonly client?: ClientChoice;
  /** The clients that are handed out share one connection, as the requests of one web server do. Default false. */
  readonly sharesClient?: boolean;
  /** The faults to inject, at most one in each schedule. Default none. */
  readonly faults?: readonly Fault[];
  /** Runs only the schedule with this replay code, such as `abba`. */
  readonly order?: string;
  /** The time limit of the search. Default 4, which fits the test timeout of Vitest and Jest, or none if `schedules` is set. */
  readonly seconds?: number;
  /** The most schedules to try. Unlike `seconds`, this checks the same on every machine. Default: no limit. */
  readonly schedules?: number;
}

const NAMES = optionNames<ExploreOptions>({
  clients: true,
  background: true,
  steps: true,
  setup: true,
  finally: true,
  always: true,
  refused: true,
  load: true,
  client: true,
  sharesClient: true,
  faults: true,
  order: true,
  seconds: true,
  schedules: true,
});

const ALIASES = {
  callers: 'clients',
  workers: 'background',
  module: 'load',
  before: 'setup',
  beforeEach: 'setup',
  invariant: 'always',
  check: 'finally',
  timeout: 'seconds',
  iterations: 'schedules',
  numRuns: 'schedules',
};

/** Each caller is named by a letter. */
const MAX_CALLERS = 26;

const isFunction = (value: unknown): boolean => typeof value === 'function';

/** @throws TypeError or RangeError that names the wrong option */
export function checkExploreOptions(options: ExploreOptions): void {
  checkOptions(options, NAMES, { what: 'explore', aliases: ALIASES });
  const {
    clients,
    background = [],
    client = 'ioredis',
    faults = [],
    order,
    load,
    steps = [],
  } = options ?? {};
  if (!Array.isArray(background) || !background.every(isFunction))
    throw new TypeError('background must be an array of functions');
  if (!Array.isArray(clients) || clients.length + background.length === 0 || !clients.every(isFunction))
    throw new TypeError(
      'explore needs the callers as functions: explore({ clients: [(redis) => reserve(redis), …] })',
    );
  if (clients.length + background.length > MAX_CALLERS)
    throw new RangeError(`explore takes up to ${MAX_CALLERS} callers`);
  for (const name of ['setup', 'finally', 'always', 'refused'] as const)
    if (options[name] !== undefined && !isFunction(options[name]))
      throw new TypeError(`${name} must be a function`);
  if (!isFunction(client) && client !== 'ioredis' && client !== 'redis')
    throw new TypeError("client must be 'ioredis', 'redis', or a function that returns a client");
  if (load !== undefined && typeof load !== 'string' && !(load instanceof URL))
    throw new TypeError('load must be the path or URL of a module');
  if (!Array.isArray(faults) || faults.some((each) => !FAULTS.includes(each)))
    throw new TypeError(`faults must be an array of ${FAULTS.map((each) => `'${each}'`).join(', ')}`);
  if (order !== undefined && typeof order !== 'string')
    throw new TypeError("order must be a replay code, such as 'abba'");
  if (!isFunction(steps) || steps === (globalThis.fetch as unknown)) checkStepTargets(steps);
  const { seconds = 1, schedules = 1 } = options;
  if (!(seconds > 0)) throw new RangeError(`seconds must be a number above 0, not ${seconds}`);
  if (!Number.isInteger(schedules) || schedules < 1)
    throw new RangeError(`schedules must be an integer above 0, not ${schedules}`);
}

/** @throws TypeError unless it is an array or a plain object that contains objects */
export function checkStepTargets(steps: unknown): asserts steps is StepTargets {
  if (!(Array.isArray(steps) || isPlainObject(steps)))
    throw new TypeError(
      'steps must list the shared objects, as in steps: { db, mailer } or steps: [db, mailer]',
    );
  for (const [name, value] of Object.entries(steps))
    if (Object(value) !== value)
      throw new TypeError(
        `steps: ${name} is ${value}. If \`setup\` creates it, pass a function: steps: () => ({ db })`,
      );
}
