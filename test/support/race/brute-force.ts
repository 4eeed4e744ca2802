/**
 * Checks the race explorer against brute force. Small programs use Redis, a table and a variable. A model, which shares
 * no code with the explorer, runs every interleaving of their events: a caller starts, a request runs, a reply arrives.
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { Engine } from '../../../src/index.ts';
import { type ExploreOptions, explore, NoVerdict, RaceFound } from '../../../src/race.ts';
import { type Form, runInForm } from './rewrites.ts';

const VERBS = ['get', 'set', 'incr'] as const;
const LOCATIONS = ['x', 'y', 'row'] as const;
const VARIABLE_ACTIONS = ['nothing', 'load', 'store', 'add'] as const;

type StorageLocation = (typeof LOCATIONS)[number];
/** The action that a caller takes on the variable when it starts or receives a reply. */
type VariableAction = (typeof VARIABLE_ACTIONS)[number];

interface Request {
  readonly verb: (typeof VERBS)[number];
  readonly location: StorageLocation;
  readonly variableAction: VariableAction;
}

interface Caller {
  readonly variableAction: VariableAction;
  /** The requests of one statement are sent together, with `Promise.all`. */
  readonly statements: readonly (readonly Request[])[];
}

export interface Program {
  readonly callers: readonly Caller[];
  /** If false, each caller has its own variable. */
  readonly sharesMemory: boolean;
  readonly hasOneConnection: boolean;
  readonly usesDefaultCheck: boolean;
}

const variableActionArbitrary = fc.constantFrom(...VARIABLE_ACTIONS);
const request = fc.record({
  verb: fc.constantFrom(...VERBS),
  location: fc.constantFrom('x', ...LOCATIONS),
  variableAction: variableActionArbitrary,
});
const statement = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(request) },
  { weight: 1, arbitrary: fc.tuple(request, request) },
);
const caller = fc.record({
  variableAction: variableActionArbitrary,
  statements: fc.array(statement, { minLength: 1, maxLength: 3 }),
});

/** Generates programs with two or three callers, and up to `maxRequests` requests in all. */
export function programs(maxRequests: number): fc.Arbitrary<Program> {
  const callers = fc.oneof(
    { weight: 30, arbitrary: fc.tuple(caller, caller) },
    { weight: 10, arbitrary: fc.tuple(caller, caller, caller) },
  );
  return fc.record({
    callers: callers.filter(
      (all) => all.flatMap(({ statements }) => statements.flat()).length <= maxRequests,
    ),
    sharesMemory: fc.boolean(),
    hasOneConnection: fc.boolean(),
    usesDefaultCheck: fc.boolean(),
  });
}

/** The callers' memory. The model and the real callers both use it. */
interface Memory {
  readonly variables: number[];
  /** Everything that each caller has seen. This is also its result. */
  readonly seenValuesByCaller: number[][];
}

const createMemory = ({ callers }: Program): Memory => ({
  variables: callers.map(() => 0),
  seenValuesByCaller: callers.map(() => []),
});
const valueToWrite = ({ seenValuesByCaller }: Memory, index: number) =>
  (seenValuesByCaller[index]?.at(-1) ?? 0) + 10 * (index + 1);

function runVariableAction(
  program: Program,
  memory: Memory,
  index: number,
  code: VariableAction,
  reply?: number,
): void {
  const [seen, slot] = [memory.seenValuesByCaller[index]!, program.sharesMemory ? 0 : index];
  if (reply !== undefined) seen.push(reply);
  if (code === 'load') seen.push(memory.variables[slot]!);
  if (code === 'store') memory.variables[slot] = valueToWrite(memory, index);
  if (code === 'add') memory.variables[slot] = memory.variables[slot]! + 1;
}

interface InFlight extends Request {
  readonly index: number;
  readonly value: number;
  readonly reply?: number;
}

interface State {
  readonly memory: Memory;
  readonly data: Record<StorageLocation, number>;
  readonly rowWrites: string[];
  /** For each caller, the number of statements that it has sent, or -1 before it starts. */
  readonly sentCountByCaller: number[];
  readonly waiting: InFlight[];
  readonly answered: InFlight[];
}

/** The default check sees the writes to a mock, but neither its contents nor any variable. */
function describeOutcome(
  program: Program,
  { memory, data, rowWrites }: Pick<State, 'memory' | 'data' | 'rowWrites'>,
): string {
  const rest = program.usesDefaultCheck ? rowWrites.toSorted() : [data.row, memory.variables];
  return JSON.stringify([memory.seenValuesByCaller, data.x, data.y, rest]);
}

/** A program, and whether one caller's request may overtake another's on their shared connection. */
interface Model extends Program {
  readonly mayOvertake: boolean;
}

function listEvents(
  program: Model,
  state: State,
): readonly (readonly [index: number, apply: (next: State) => void])[] {
  const continueCaller = (next: State, index: number) => {
    if ([...next.waiting, ...next.answered].some((each) => each.index === index)) return;
    const sent = Math.max(0, next.sentCountByCaller[index]!);
    const value = valueToWrite(next.memory, index);
    next.waiting.push(
      ...(program.callers[index]?.statements[sent] ?? []).map((each) => ({ ...each, index, value })),
    );
    next.sentCountByCaller[index] = sent + 1;
  };
  const start = (index: number) => (next: State) => {
    runVariableAction(program, next.memory, index, program.callers[index]?.variableAction as VariableAction);
    continueCaller(next, index);
  };
  const run = (at: number) => (next: State) => {
    const [own] = next.waiting.splice(at, 1) as [InFlight];
    if (own.verb !== 'get')
      next.data[own.location] = own.verb === 'set' ? own.value : next.data[own.location] + 1;
    if (own.verb !== 'get' && own.location === 'row')
      next.rowWrites.push(own.verb === 'set' ? `set ${own.value}` : 'incr');
    next.answered.push({ ...own, reply: own.verb === 'set' ? 0 : next.data[own.location] });
  };
  const deliver = (at: number) => (next: State) => {
    const [own] = next.answered.splice(at, 1) as [InFlight];
    runVariableAction(program, next.memory, own.index, own.variableAction, own.reply);
    continueCaller(next, own.index);
  };
  /** Redis requests wait for earlier ones on their connection. Requests to the table don't. */
  const isFirst = (queue: readonly InFlight[], at: number, isAcrossCallers: boolean) =>
    queue[at]?.location === 'row' ||
    !queue
      .slice(0, at)
      .some(({ location, index }) => location !== 'row' && (isAcrossCallers || index === queue[at]?.index));
  const { sentCountByCaller, waiting, answered } = state;
  return [
    ...sentCountByCaller.flatMap((count, index) => (count < 0 ? [[index, start(index)] as const] : [])),
    ...waiting.flatMap(({ index }, at) =>
      isFirst(waiting, at, program.hasOneConnection && !program.mayOvertake)
        ? [[index, run(at)] as const]
        : [],
    ),
    ...answered.flatMap(({ index }, at) =>
      isFirst(answered, at, program.hasOneConnection) ? [[index, deliver(at)] as const] : [],
    ),
  ];
}

/** Returns the outcomes of `callers`. In a `serial` execution, only the requests of one `Promise.all` can overlap. */
function findAllOutcomes(
  program: Model,
  kind: 'all' | 'serial',
  callers: readonly number[],
): ReadonlySet<string> {
  const [outcomes, visited] = [new Set<string>(), new Set<string>()];
  const visit = (text: string): void => {
    if (visited.has(text)) return;
    visited.add(text);
    const state: State = JSON.parse(text);
    const events = listEvents(program, state).filter(([index]) => callers.includes(index));
    if (events.length === 0) outcomes.add(describeOutcome(program, state));
    const busy = kind === 'serial' ? (state.waiting[0] ?? state.answered[0])?.index : undefined;
    for (const [, apply] of events.filter(([index]) => index === (busy ?? index))) {
      const next: State = JSON.parse(text);
      apply(next);
      visit(JSON.stringify(next));
    }
  };
  const sentCountByCaller = program.callers.map(() => -1);
  const first: State = {
    memory: createMemory(program),
    data: { x: 0, y: 0, row: 0 },
    rowWrites: [],
    sentCountByCaller,
    waiting: [],
    answered: [],
  };
  visit(JSON.stringify(first));
  return outcomes;
}

/** Turns a program into options for `explore`, whose `finally` adds each outcome to `outcomes`. */
function toOptions(program: Program, connections: readonly Redis[], outcomes: Set<string>): ExploreOptions {
  let [memory, row] = [createMemory(program), 0];
  const table = {
    get: async () => row,
    set: async (value: number) => void (row = value),
    incr: async () => ++row,
  };
  const [first] = connections as [Redis];
  const send = async (index: number, { verb, location, variableAction }: Request, value: number) => {
    const redis = connections[program.hasOneConnection ? 0 : index]!;
    const args = (verb === 'set' ? [value] : []) as [number];
    const reply = await (location === 'row' ? table[verb](...args) : redis.call(verb, location, ...args));
    runVariableAction(program, memory, index, variableAction, Number(reply) || 0);
  };
  const recordEnd = async () => {
    const [x, y] = (await first.mget('x', 'y')).map(Number) as [number, number];
    outcomes.add(describeOutcome(program, { memory, data: { x, y, row }, rowWrites: [] }));
  };
  return {
    steps: { table },
    sharesMemory: program.sharesMemory,
    setup: () => void ([memory, row] = [createMemory(program), 0]),
    clients: program.callers.map(({ variableAction, statements }, index) => async () => {
      runVariableAction(program, memory, index, variableAction);
      for (const requests of statements) {
        const value = valueToWrite(memory, index);
        await Promise.all(requests.map((each) => send(index, each, value)));
      }
      return memory.seenValuesByCaller[index];
    }),
    ...(!program.usesDefaultCheck && { finally: recordEnd }),
  };
}

/** Creates one client for each caller. */
export function createConnections(): readonly Redis[] {
  const options = new Engine().ioredis();
  return [0, 1, 2].map(() => new Redis({ ...options, lazyConnect: true }));
}

/** Explores a program with the given clients, or rewritten in a form that brings its own. */
export function exploreWith(
  clients: readonly Redis[] | Form,
  write: (connections: readonly Redis[]) => ExploreOptions,
) {
  if (Array.isArray(clients)) return explore(write(clients));
  return runInForm(clients as Form, (redis) => write([redis, redis, redis]), explore);
}

export type Verdict = 'race' | 'complete' | 'incomplete' | 'nothing to check';

/**
 * With the default check, the verdict must be the model's. A complete search passes only if every outcome is a serial
 * one. A race is reported only if the callers in the report have an outcome that isn't.
 * With `finally`, a complete search must see exactly the outcomes of the model, and an incomplete one only those.
 *
 * Callers that share both a connection and a variable have two models. In one process, their requests keep their order,
 * and the search must cover all of that. It may also let them overtake each other, as those of two processes do.
 */
export async function compareWithBruteForce(
  program: Program,
  clients: readonly Redis[] | Form,
  schedules: number,
): Promise<Verdict> {
  const seen = new Set<string>();
  let callers = program.callers.map((_, index) => index);
  const write = (connections: readonly Redis[]) => ({ ...toOptions(program, connections, seen), schedules });
  // The program says whether its callers share a connection.
  const own = Array.isArray(clients) ? clients : { ...clients, hasOwnClients: !program.hasOneConnection };
  const verdict = await exploreWith(own, write).then(
    ({ isComplete }): Verdict => (isComplete ? 'complete' : 'incomplete'),
    (error: Error) => {
      if (error.message.startsWith('Nothing was checked')) return 'nothing to check';
      if (error instanceof NoVerdict) return 'incomplete';
      if (!(error instanceof RaceFound && program.usesDefaultCheck)) throw error;
      const { schedule } = error;
      if (schedule.endsWith('.')) callers = callers.filter((index) => schedule.includes('abc'.charAt(index)));
      return 'race';
    },
  );
  const widest = { ...program, mayOvertake: true };
  const required = { ...program, mayOvertake: !program.sharesMemory };
  const hasRace = (model: Model) => {
    const serial = findAllOutcomes(model, 'serial', callers);
    return [...findAllOutcomes(model, 'all', callers)].some((end) => !serial.has(end));
  };
  if (!program.usesDefaultCheck) {
    const possible = findAllOutcomes(widest, 'all', callers);
    assert.deepStrictEqual(
      [...seen].filter((end) => !possible.has(end)),
      [],
    );
    const expected = verdict === 'complete' ? findAllOutcomes(required, 'all', callers) : [];
    assert.deepStrictEqual(
      [...expected].filter((end) => !seen.has(end)),
      [],
    );
  } else if (verdict === 'race') assert.ok(hasRace(widest), 'a false alarm');
  else if (verdict === 'complete')
    assert.ok(!hasRace(sharesDataViaVariable(program) ? required : widest), 'a missed race');
  return verdict;
}

/** Whether a caller can see what another has done to the variable. */
function sharesDataViaVariable({ callers }: Program): boolean {
  const codes = callers.flatMap(({ variableAction, statements }) => [
    variableAction,
    ...statements.flat().map((each) => each.variableAction),
  ]);
  return codes.includes('load') && (codes.includes('store') || codes.includes('add'));
}
