/**
 * The compiler fuzzer. It checks invariants on adversarial sources, and compares the error messages for a sample of
 * them with redis-server's.
 */
import { ManualWorld } from '../../../src/base/world.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';
import { SourceChecker } from './compile/check-source.ts';
import { type HostileSource, hostileSources } from './compile/hostile-source.ts';

export interface CompileFuzzOptions {
  readonly seed: number;
  /** Stop after this many inputs … */
  readonly inputs: number;
  /** … or after this long, ms, whichever comes first. */
  readonly budgetMs: number;
  /** The programs to mutate. */
  readonly programs: readonly string[];
  /** The port of redis-server, if it is available. */
  readonly port: number | undefined;
}

export interface CompileFuzzResult {
  readonly inputs: number;
  /** The number of inputs that were also compared with redis-server. */
  readonly compared: number;
  /** A report with the seed and the shrunk source, or undefined. */
  readonly fault: string | undefined;
}

/** The number of inputs per batch, and how many of them are compared. */
const BATCH = 1000;
const COMPARED = 60;
/** Larger sources aren't sent, because they would keep the server busy. */
const MAX_COMPARED_BYTES = 5000;
const REPLY_TIMEOUT_MS = 20_000;
/** After this time, shrinking stops and the best result so far is reported. */
const SHRINK_LIMIT_MS = 20_000;

export async function fuzzCompiler(options: CompileFuzzOptions): Promise<CompileFuzzResult> {
  const world = new ManualWorld({ seed: options.seed });
  const next = hostileSources(options.programs, (count) => Math.floor(world.random() * count));
  const theirs =
    options.port === undefined ? undefined : await RawConnection.connect(options.port, REPLY_TIMEOUT_MS);
  const checker = new SourceChecker();
  const untilMs = performance.now() + options.budgetMs;
  const sum = { inputs: 0, compared: 0, fault: undefined as string | undefined };
  try {
    while (sum.inputs < options.inputs && performance.now() < untilMs) {
      const batch = Array.from({ length: BATCH }, next);
      const faulty = batch.find((source) => checker.complaint(source) !== undefined);
      if (faulty !== undefined) return { ...sum, fault: report(options.seed, checker, faulty) };
      sum.inputs += batch.length;
      if (theirs === undefined) continue;
      const sample = batch
        .map(({ text }) => text)
        .filter(isComparable)
        .slice(0, COMPARED);
      const difference = await compare(theirs, sample);
      if (difference !== undefined) return { ...sum, fault: `seed ${options.seed}\n${difference}` };
      sum.compared += sample.length;
    }
    return sum;
  } finally {
    theirs?.close();
  }
}

/** Shebangs are handled by the engine, not by the compiler. */
function isComparable(text: string): boolean {
  return text.length <= MAX_COMPARED_BYTES && !text.startsWith('#!');
}

async function compare(theirs: RawConnection, sources: readonly string[]): Promise<string | undefined> {
  const ours = new EngineConnection(new Engine({ compat: 'redis-7.0' }));
  const requests = sources.map((source) => ['SCRIPT', 'LOAD', source]);
  const [, ...expected] = await theirs.pipeline([['SCRIPT', 'FLUSH'], ...requests]);
  for (const [i, argv] of requests.entries()) {
    const actual = ours.call(argv);
    if (actual !== expected[i])
      return `${JSON.stringify(sources[i])}\n  redis-server ${JSON.stringify(expected[i])}\n  tidelock     ${JSON.stringify(actual)}`;
  }
  return undefined;
}

function report(seed: number, checker: SourceChecker, source: HostileSource): string {
  const text = shrink(
    source.text,
    (shorter) => checker.complaint({ ...source, text: shorter }) !== undefined,
  );
  return `seed ${seed}: ${checker.complaint({ ...source, text })}\n${JSON.stringify(text)}`;
}

/** Removes ever smaller fragments as long as the failure persists. */
function shrink(text: string, isFaulty: (text: string) => boolean): string {
  let shortest = text;
  const untilMs = performance.now() + SHRINK_LIMIT_MS;
  for (let size = shortest.length >> 1; size > 0; size >>= 1)
    for (let at = 0; at + size <= shortest.length && performance.now() < untilMs;) {
      const shorter = shortest.slice(0, at) + shortest.slice(at + size);
      if (isFaulty(shorter)) shortest = shorter;
      else at += size;
    }
  return shortest;
}
