/** Fuzzes one call of a typed script: first with the fixed changes, and then with random ones from fast-check. */

import { bytes, fromText, toText } from '../../base/bytes.ts';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import { type FastCheck, loadFastCheck } from '../../base/peer/fast-check.ts';
import { toPlainText } from '../../base/plain/plain-reply.ts';
import { ErrorReply } from '../../base/reply.ts';
import { RealWorld } from '../../base/world.ts';
import type { BunClient, GlideClient } from '../../client/native-client.ts';
import { bigintsToNumbers, type ScriptClient } from '../../client/script/call.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { setScriptObserver } from '../../embedded/engine/script/lua-script-runner.ts';
import { Linters } from '../project/check/config-file.ts';
import { isIgnoredInText } from '../project/check/source-comment.ts';
import { CallRecorder, type RecordedCall } from '../recorder/call-recorder.ts';
import { type FilePart, locateLine } from '../typed-script/error-location.ts';
import { isNumeric, isPlainText } from './candidates.ts';
import { type FuzzFinding, formatFinding } from './finding.ts';
import { compareLikelihood, Fuzzer, type FuzzerOptions, type Seed } from './fuzzer.ts';
import { isFailure, toFinding, withConfiguredSeverity } from './locate.ts';
import type { FuzzScriptOptions } from './option.ts';
import { type Change, DAY_MS, timestampUnitMsOf } from './replay/change.ts';

type Script<Args extends readonly unknown[]> = ((
  client: Exclude<ScriptClient, BunClient | GlideClient>,
  ...args: Args
) => Promise<unknown>) & {
  readonly files?: readonly FilePart[];
};

const OPTION_NAMES = optionNames<FuzzScriptOptions<[], unknown>>({
  args: true,
  setup: true,
  invariant: true,
  strict: true,
  ignore: true,
  runs: true,
  seed: true,
});

export async function fuzzInTest<Args extends readonly unknown[], Reply>(
  script: Script<Args>,
  options: FuzzScriptOptions<Args, Reply>,
): Promise<readonly FuzzFinding[]> {
  checkOptions(options, OPTION_NAMES, { ownerName: 'fuzzScript' });
  if (typeof script !== 'function' || !Array.isArray(options?.args))
    throw new TypeError(
      "fuzzScript takes a typed script and a call of it, as in fuzzScript(buy, { args: ['stock', 2] })",
    );
  const { invariant, strict = false, ignore = [], runs = 100, seed = 1 } = options;
  const fast = runs > 0 ? await loadFastCheck('fuzzScript') : undefined;
  const settings = new Linters({}, '.');
  const calls = await recordCall(script, options);
  const fuzzer = new Fuzzer({
    seed,
    ...(invariant !== undefined && { check: createInvariantCheck(invariant) }),
  });
  try {
    if (!calls.every((call) => fuzzer.addSeed(call)) || calls.length === 0)
      throw new Error(
        'fuzzScript could not replay the call: pass a typed script, and a call of it that succeeds',
      );
    for (const trial of fuzzer.planTrials()) if (appliesToTypedCall(trial.change)) fuzzer.runTrial(trial);
    if (!ignore.includes('slow-at-scale'))
      for (const trial of fuzzer.planGrowthTrials()) fuzzer.runGrowthTrial(trial);
    if (fast !== undefined)
      for (const each of fuzzer.seeds) await searchRandomly(fuzzer, each, { fast, runs, seed });
    const findings = fuzzer.failingCases
      .filter(
        ({ seed, fault: { rule, line } }) =>
          !ignore.includes(rule) && !isIgnoredInText(toText(seed.call.source), rule, line),
      )
      .map((found) => fuzzer.shrink(found))
      .sort((a, b) => a.fault.line - b.fault.line || compareLikelihood(a, b))
      .map((found) => toFinding(found, locateLine(found.fault.line, script.files ?? [])))
      .filter(({ file, rule }) => !settings.isRuleOff(file, rule))
      .map((each) => withConfiguredSeverity(each, settings.severityOf(each.file, each.rule)));
    const failing = findings.filter((each) => isFailure(each, strict));
    if (failing.length === 0) return findings;
    throw Object.assign(new Error(`${failing.map(formatFinding).join('\n\n')}\n\nSeed: ${seed}`), {
      findings,
    });
  } finally {
    fuzzer.close();
  }
}

/** A typed function never sends `null` for a number, and a made-up stored or JSON value would break any invariant. */
function appliesToTypedCall(change: Change): boolean {
  if (change.kind === 'stored-number' || change.kind === 'json-value') return false;
  return !(change.kind === 'argument' && change.isNull === true);
}

async function recordCall<Args extends readonly unknown[]>(
  script: Script<Args>,
  { setup, args }: Pick<FuzzScriptOptions<Args, unknown>, 'setup' | 'args'>,
): Promise<readonly RecordedCall[]> {
  const calls: RecordedCall[] = [];
  const prepared = new Engine({ clock: 'manual', startMs: new RealWorld().nowMs() });
  try {
    await setup?.(prepared);
    const engine = prepared.fork();
    // There is only one call, so record the whole database. Then no replay has to be skipped for a lack of data.
    const recorder = new CallRecorder((call) => calls.push(call), Number.POSITIVE_INFINITY);
    setScriptObserver(engine.core, recorder.observe(engine.core));
    await script(engine, ...args).finally(() => engine.close());
    return calls;
  } finally {
    await prepared.close();
  }
}

function createInvariantCheck<Reply>(
  invariant: NonNullable<FuzzScriptOptions<[], Reply>['invariant']>,
): NonNullable<FuzzerOptions['check']> {
  return ({ args }, { reply, line, outcome }, { engine }) => {
    if (outcome.kind !== 'returned' || reply instanceof ErrorReply) return undefined;
    let verdict: unknown;
    try {
      verdict = invariant({
        redis: engine,
        reply: bigintsToNumbers(toPlainText(reply)) as Reply,
        argv: args.map(toText),
      });
    } catch (error) {
      return {
        rule: 'invariant',
        line,
        message: `the invariant doesn't hold: ${(error as Error)?.message ?? error}`,
      };
    }
    if (typeof (verdict as Promise<unknown> | undefined)?.then === 'function')
      throw new TypeError('the invariant of fuzzScript must be synchronous: read the data with redis.call()');
    return verdict === false ? { rule: 'invariant', line, message: "the invariant doesn't hold" } : undefined;
  };
}

/** Looks for a fault that the fixed changes have missed. fast-check shrinks the value that causes it. */
async function searchRandomly(
  fuzzer: Fuzzer,
  recorded: Seed,
  { fast, runs, seed }: { readonly fast: FastCheck; readonly runs: number; readonly seed: number },
): Promise<void> {
  const { args, nowMs } = recorded.call;
  const numbers = fast.oneof(
    fast.integer({ min: -100, max: 100 }),
    fast.integer(),
    fast.integer().map((n) => n / 1000),
  );
  const changes = fast.oneof(
    fast.integer({ min: 1, max: DAY_MS }).map((ms): Change => ({ kind: 'clock', ms })),
    ...args.flatMap((arg, index) => {
      if (!isPlainText(arg) || timestampUnitMsOf(arg, nowMs) !== undefined) return [];
      const values = isNumeric(arg)
        ? numbers.map((n) => bytes(String(n)))
        : fast.string({ unit: 'grapheme' }).map(fromText);
      return values.map((value): Change => ({ kind: 'argument', index, value }));
    }),
  );
  const known = fuzzer.failingCases.map(({ fault }) => fault);
  const findsNothingNew = (change: Change): boolean =>
    fuzzer
      .faultsOf({ seed: recorded, change })
      ?.every(({ rule, line }) => known.some((each) => each.rule === rule && each.line === line)) ?? true;
  // fast-check 5 has no `check`, so remember the last failure, which is the one that shrinking ends with.
  let smallest: Change | undefined;
  const property = fast.property(changes, (change) => {
    const previous = smallest;
    // Set it first, because a change that throws is a failure too.
    smallest = change;
    if (!findsNothingNew(change)) return false;
    smallest = previous;
    return true;
  });
  try {
    // `assert` is asynchronous in fast-check 5.
    await fast.assert(property, { numRuns: runs, seed });
  } catch (error) {
    if (smallest === undefined) throw error;
  }
  if (smallest !== undefined) fuzzer.runTrial({ seed: recorded, change: smallest });
}
