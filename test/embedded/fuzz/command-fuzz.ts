/**
 * The command fuzzer. Runs request sequences on tidelock and on redis-server, and compares every reply and the final
 * state (types, encodings, expiry and value digests). A failing sequence is shrunk to a few requests.
 */
import * as fc from 'fast-check';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { canonicalizeReply } from '../../support/commands/canonical.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { checkProperty } from '../../support/property.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';
import { FUZZ_KEYS, type FuzzRequest, fuzzRequest } from './grammar.ts';
import { RESET_REQUESTS } from './server-grammar.ts';

export interface CommandFuzzOptions {
  readonly port: number;
  readonly seed: number;
  /** Stop after this many requests … */
  readonly requests: number;
  /** … or after this long, ms, whichever comes first. */
  readonly budgetMs: number;
}

export interface CommandFuzzResult {
  readonly requests: number;
  /** A report with the seed and the shrunk sequence, or undefined when all agreed. */
  readonly difference: string | undefined;
}

const SEQUENCE_LENGTH = 40;
/** The number of sequences per seed. The next batch uses the next seed. */
const RUNS_PER_BATCH = 100;

/** Commands that inspect the final state of one key on both servers. */
const STATE: readonly (readonly string[])[] = [
  ['TYPE'],
  ['OBJECT', 'ENCODING'],
  ['PEXPIRETIME'],
  ['DEBUG', 'DIGEST-VALUE'],
];

export async function fuzzCommands(options: CommandFuzzOptions): Promise<CommandFuzzResult> {
  const theirs = await RawConnection.connect(options.port, 20_000);
  let requests = 0;
  const property = fc.property(
    fc.array(fuzzRequest, { minLength: 5, maxLength: SEQUENCE_LENGTH, size: 'max' }),
    fc.constantFrom(2 as const, 3 as const),
    async (sequence, resp) => {
      requests += sequence.length;
      await runSequence(theirs, sequence, resp);
    },
  );
  const untilMs = performance.now() + options.budgetMs;
  try {
    for (let seed = options.seed; requests < options.requests && performance.now() < untilMs; seed++) {
      const details = await checkProperty(property, { seed, numRuns: RUNS_PER_BATCH });
      if (details.failed) return { requests, difference: report(details) };
    }
    return { requests, difference: undefined };
  } finally {
    theirs.close();
  }
}

function report(details: fc.RunDetails<[FuzzRequest[], 2 | 3]>): string {
  const [sequence, resp] = details.counterexample ?? [[], 2];
  const lines = sequence.map(({ argv }) => `  ${argv.map((arg) => JSON.stringify(arg)).join(' ')}`);
  const problem =
    details.errorInstance instanceof Error ? details.errorInstance.message : String(details.errorInstance);
  return `seed ${details.seed}, path ${details.counterexamplePath}, RESP${resp}\n${lines.join('\n')}\n${problem}`;
}

async function runSequence(
  theirs: RawConnection,
  sequence: readonly FuzzRequest[],
  resp: 2 | 3,
): Promise<void> {
  const ours = new EngineConnection(new Engine({ compat: 'redis-7.0' }));
  const opening = [
    ...RESET_REQUESTS,
    ['FLUSHALL'],
    ['FUNCTION', 'FLUSH'],
    ['HELLO', String(resp)],
    ['SELECT', '0'],
  ];
  const closing = FUZZ_KEYS.flatMap((key) => STATE.map((question) => [...question, key]));
  for (const argv of opening) ours.call(argv);
  const answered: (readonly [FuzzRequest, string])[] = [];
  for (const request of [
    ...sequence,
    ...closing.map((argv): FuzzRequest => ({ argv, order: argv[0] === 'PEXPIRETIME' ? 'any' : 'exact' })),
  ])
    if (!isNondeterministic(ours, request))
      answered.push([withClockTolerance(ours, request), ours.call(request.argv)]);
  const expected = await theirs.pipeline([...opening, ...answered.map(([{ argv }]) => argv)]);
  answered.forEach(([request, actual], i) => {
    const wanted = expected[opening.length + i]!;
    if (!agree(actual, wanted, request))
      throw new Error(
        `${request.argv.join(' ')}\n  redis-server ${JSON.stringify(wanted)}\n  tidelock     ${JSON.stringify(actual)}`,
      );
  });
}

/**
 * Whether a request is nondeterministic, and so is sent to neither server. That applies to queries for slow commands,
 * which depend on machine load, and to lexicographic ranges in a skiplist with different scores, which depend on its
 * random node heights.
 */
function isNondeterministic(ours: EngineConnection, { argv }: FuzzRequest): boolean {
  if (argv[0] === 'SLOWLOG' && (argv[1] === 'GET' || argv[1] === 'LEN') && argv.length === 2) return true;
  if (!argv.some((arg) => /^Z?(?:REM|REV)?(?:RANGE)?(?:BYLEX|LEXCOUNT)$/.test(arg))) return false;
  return argv.slice(1, 3).some((key) => {
    if (!ours.call(['OBJECT', 'ENCODING', key]).includes('skiplist')) return false;
    const [lowest, highest] = ['0', '-1'].map((rank) => ours.call(['ZRANGE', key, rank, rank, 'WITHSCORES']));
    return scoreIn(lowest) !== scoreIn(highest);
  });
}

/** The last line of a reply that ends with a score. */
const scoreIn = (frame: string | undefined): string | undefined => frame?.trimEnd().split('\r\n').at(-1);

/** Relative expiries differ by the time between the two servers' clocks. */
const EXPIRY_TOLERANCE_MS = 5000;

/**
 * With GT or LT, either 0 or 1 is accepted if the two expiry times are closer than the clock tolerance, because either
 * may be later.
 */
function withClockTolerance(ours: EngineConnection, request: FuzzRequest): FuzzRequest {
  const [name = '', key = '', time, ...conditions] = request.argv;
  if (!/^P?EXPIRE$/.test(name) || !conditions.some((arg) => arg === 'GT' || arg === 'LT')) return request;
  const wantedMs = Number(time) * (name === 'EXPIRE' ? 1000 : 1);
  const leftMs = Number(ours.call(['PTTL', key]).slice(1));
  return Math.abs(wantedMs - leftMs) < EXPIRY_TOLERANCE_MS ? { ...request, order: 'any' } : request;
}

function agree(actual: string, wanted: string, { argv, order }: FuzzRequest): boolean {
  if (actual === wanted) return true;
  if (argv[0] === 'PEXPIRETIME' || argv[0] === 'EXPIRETIME')
    return Math.abs(Number(actual.slice(1)) - Number(wanted.slice(1))) < EXPIRY_TOLERANCE_MS;
  if (order === 'any') return actual[0] === wanted[0];
  if (actual.startsWith('-') || wanted.startsWith('-')) return false;
  return canonicalizeReply(actual, order) === canonicalizeReply(wanted, order);
}
