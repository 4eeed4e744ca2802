/**
 * The Lua fuzzer. It runs programs with EVAL on our engine and on redis-server. The reply, the error message, the
 * digest of the data and the replicated commands must match byte for byte. Programs run in batches, and one that
 * differs is then shrunk on its own.
 */
import * as fc from 'fast-check';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { sentToReplicas } from '../../support/commands/side-by-side-effects.ts';
import { checkProperty, sampleOf } from '../../support/property.ts';
import { type Oracle, requireOracle } from '../../support/redis/oracle.ts';
import { ReplicationStream } from '../../support/redis/replication.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';
import { parseFrame } from '../../support/wire/resp-frame.ts';
import { type LuaProgram, luaProgram } from './lua/program.ts';

export interface LuaFuzzOptions {
  readonly seed: number;
  /** Stop after this many programs … */
  readonly programs: number;
  /** … or after this long, ms, whichever comes first. */
  readonly budgetMs: number;
}

export interface LuaFuzzResult {
  readonly programs: number;
  /** The numbers of programs that raised an error, and that crashed redis-server. */
  readonly failed: number;
  readonly crashes: number;
  /** A report with the seed and the shrunk program, or undefined when all agreed. */
  readonly difference: string | undefined;
}

const BATCH = 100;
const ORACLE_OPTIONS = [
  '--repl-diskless-sync',
  'no',
  '--enable-debug-command',
  'yes',
  '--crash-log-enabled',
  'no',
  '--crash-memcheck-enabled',
  'no',
];
const REPLY_TIMEOUT_MS = 10_000;
/** After this time, shrinking stops and the best result so far is reported. */
const SHRINK_LIMIT_MS = 10_000;

const KEYS = ['str', 'num', 'list', 'hash', 'set', 'zset', 'stream', 'new'];
const ARGUMENTS = ['arg', '12', ''];

/** The commands that set up the keyspace before each program. */
const SETUP_COMMANDS: readonly (readonly string[])[] = [
  ['DEL', ...KEYS],
  ['SET', 'str', 'value'],
  ['SET', 'num', '10'],
  ['RPUSH', 'list', 'a', '2', 'c'],
  ['HSET', 'hash', 'f1', 'v1', 'n', '5'],
  ['SADD', 'set', '3', '1', '2'],
  ['ZADD', 'zset', '1', 'a', '2.5', 'b', '3', 'c'],
  ['XADD', 'stream', '1-1', 'f', 'v'],
];

interface Observation {
  /** The program's reply and the digest. */
  readonly replies: readonly string[];
  /** The commands that are sent to a replica. */
  readonly effects: readonly string[];
}

/** The result to compare, or undefined if the program crashed the server. */
type Outcome = Observation | undefined;

export async function fuzzLua(options: LuaFuzzOptions): Promise<LuaFuzzResult> {
  const theirs = new ReferenceServer();
  const sum = { programs: 0, failed: 0, crashes: 0, difference: undefined as string | undefined };
  const untilMs = performance.now() + options.budgetMs;
  try {
    for (let seed = options.seed; sum.programs < options.programs && performance.now() < untilMs; seed++) {
      const batch = sampleOf(luaProgram, { seed, numRuns: BATCH });
      const expected = await theirs.run(batch);
      const actual = await runOurs(batch, expected);
      const different = batch.findIndex((_, i) => !agree(actual[i], expected[i]));
      if (different >= 0)
        return { ...sum, difference: await explain(theirs, { seed, different, batch, actual, expected }) };
      sum.programs += batch.length;
      sum.failed += expected.filter((outcome) => outcome?.replies[0]?.startsWith('-')).length;
      sum.crashes += expected.filter((outcome) => outcome === undefined).length;
    }
    return sum;
  } finally {
    await theirs.stop();
  }
}

function requestsOf({ source, isCorrupted, resp }: LuaProgram): readonly (readonly string[])[] {
  if (isCorrupted) return [['SCRIPT', 'LOAD', source]];
  const call = ['EVAL', source, String(KEYS.length), ...KEYS, ...ARGUMENTS];
  return [...SETUP_COMMANDS, ['HELLO', String(resp)], call, ['DEBUG', 'DIGEST']];
}

/** Returns the last two replies. */
const comparedOf = (replies: readonly string[]): readonly string[] => replies.slice(-2);

/** Skips the programs that crashed the server, since there is nothing to compare. */
async function runOurs(batch: readonly LuaProgram[], expected: readonly Outcome[]): Promise<Outcome[]> {
  const engine = new Engine({ compat: 'redis-7.0' });
  const connection = new EngineConnection(engine);
  let effects: string[] = [];
  engine.core.effects.listen((group) => {
    effects.push(...sentToReplicas(group));
  });
  const outcomes: Outcome[] = [];
  for (const [i, program] of batch.entries()) {
    if (expected[i] === undefined) {
      outcomes.push(undefined);
      continue;
    }
    effects = [];
    const replies: string[] = [];
    for (const argv of requestsOf(program)) replies.push(await replyTo(connection, argv));
    outcomes.push({ replies: comparedOf(replies), effects: ownEffects(effects) });
  }
  return outcomes;
}

/** A slow script, as any script may be on a busy machine, yields to the event loop and replies asynchronously. */
async function replyTo(connection: EngineConnection, argv: readonly string[]): Promise<string> {
  const { received } = connection;
  const reply = connection.call(argv);
  if (reply !== '') return reply;
  await until('the reply of a script', () => received.length > 0, REPLY_TIMEOUT_MS);
  return received.shift() ?? '';
}

/** Returns the effects after the setup commands, whose own effects depend on the previous data. */
function ownEffects(effects: readonly string[]): readonly string[] {
  return effects.slice(effects.indexOf((SETUP_COMMANDS.at(-1) ?? []).join(' ')) + 1);
}

/** The channel that marks where a program's effects end. */
const MARK = 'end of program';

/** redis-server with a replica. It is restarted when a program crashes it. */
class ReferenceServer {
  #oracle: Oracle | undefined;
  #connection: RawConnection | undefined;
  #replica: ReplicationStream | undefined;

  /** Runs the batch in one pipeline, or one by one if the server crashes or stops responding. */
  async run(batch: readonly LuaProgram[]): Promise<Outcome[]> {
    try {
      return await this.#runAll(batch);
    } catch (error) {
      if (this.#connection?.isClosed !== true && !isTimeout(error)) throw error;
      await this.stop();
      if (batch.length === 1) return [undefined];
      const outcomes: Outcome[] = [];
      for (const program of batch) outcomes.push(...(await this.run([program])));
      return outcomes;
    }
  }

  async #runAll(batch: readonly LuaProgram[]): Promise<Outcome[]> {
    const { connection, replica } = await this.#open();
    const requests = batch.map((program, i) => [...requestsOf(program), ['PUBLISH', `${MARK} ${i}`, '']]);
    const replies = await connection.pipeline([['SCRIPT', 'FLUSH'], ...requests.flat()]);
    const outcomes: Outcome[] = [];
    let at = 1;
    for (const [i, { length }] of requests.entries()) {
      const own = replies.slice(at, at + length - 1);
      at += length;
      outcomes.push({
        replies: comparedOf(own),
        effects: ownEffects(await replica.commandsUntil(`${MARK} ${i}`)),
      });
    }
    return outcomes;
  }

  async stop(): Promise<void> {
    this.#replica?.close();
    this.#connection?.close();
    await this.#oracle?.stop();
    this.#replica = undefined;
    this.#connection = undefined;
    this.#oracle = undefined;
  }

  async #open(): Promise<{ connection: RawConnection; replica: ReplicationStream }> {
    this.#oracle ??= await requireOracle(ORACLE_OPTIONS);
    this.#connection ??= await RawConnection.connect(this.#oracle.port, REPLY_TIMEOUT_MS);
    this.#replica ??= await ReplicationStream.open(this.#oracle.port);
    return { connection: this.#connection, replica: this.#replica };
  }
}

/** A string that doubles in every iteration takes the server minutes and all of its memory. */
function isTimeout(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith(`waited ${REPLY_TIMEOUT_MS} ms`);
}

const ADDRESS = /0x[0-9a-f]{8,}/g;
const NAN_WITH_SIGN = /-nan/g;

function agree(actual: Outcome, expected: Outcome): boolean {
  if (actual === undefined || expected === undefined) return true;
  return (
    actual.replies.every((reply, i) => repliesMatch(reply, expected.replies[i] ?? '')) &&
    sameEffects(actual, expected)
  );
}

function repliesMatch(reply: string, wanted: string): boolean {
  return reply === wanted || normalize(reply) === normalize(wanted);
}

/** Timestamps and stream IDs differ between the two servers. */
const TIMESTAMP = /\b1\d{12}\b|(?<=PXAT |PEXPIREAT \S+ )-?\d+/g;

function sameEffects(actual: Observation, expected: Observation): boolean {
  const [ours, theirs] = [actual, expected].map(({ effects }) =>
    effects.join('\n').replace(ADDRESS, '0x').replace(NAN_WITH_SIGN, 'nan').replace(TIMESTAMP, 'instant'),
  );
  return ours === theirs;
}

/** Addresses differ between servers, and we don't preserve the sign of a NaN. Both also affect lengths. */
function normalize(reply: string): string {
  return JSON.stringify(parseFrame(reply), (key, value) => {
    if (typeof value !== 'string') return value;
    return key === 'head' && value.startsWith('$')
      ? '$'
      : value.replace(ADDRESS, '0x').replace(NAN_WITH_SIGN, 'nan');
  });
}

interface Difference {
  readonly seed: number;
  readonly different: number;
  readonly batch: readonly LuaProgram[];
  readonly actual: readonly Outcome[];
  readonly expected: readonly Outcome[];
}

/** Shrinks the program on its own. If it only differs within its batch, it is reported unshrunk. */
async function explain(theirs: ReferenceServer, found: Difference): Promise<string> {
  const { seed, different } = found;
  const property = fc.property(luaProgram, async (program) => {
    const [expected] = await theirs.run([program]);
    const [actual] = await runOurs([program], [expected]);
    if (!agree(actual, expected)) throw new Error(describe(program, actual, expected));
  });
  const details = await checkProperty(property, {
    seed,
    path: String(different),
    numRuns: 1,
    plugins: [fc.interruptAfterTimeLimit(SHRINK_LIMIT_MS, { failOnInterrupt: true })],
  });
  const head = `seed ${seed}, program ${different}`;
  if (details.failed)
    return `${head}\n${details.errorInstance instanceof Error ? details.errorInstance.message : ''}`;
  const program = found.batch[different]!;
  return `${head}, only after those before it\n${describe(program, found.actual[different], found.expected[different])}`;
}

function describe({ source, isCorrupted, resp }: LuaProgram, actual: Outcome, expected: Outcome): string {
  const way = isCorrupted ? 'SCRIPT LOAD' : `EVAL, RESP${resp}`;
  return `${way}:\n${source}\n  redis-server ${JSON.stringify(expected)}\n  tidelock     ${JSON.stringify(actual)}`;
}
