/** Turns the fuzzer's cases and the linter's diagnostics into findings in the user's files. */
import { resolve } from 'node:path';
import type { ByteString } from '../../base/bytes.ts';
import { compareCases, compareLikelihood, type Fuzzer } from '../../script-tools/fuzzer/fuzzer.ts';
import { IMPORTANCES } from '../../script-tools/fuzzer/importance.ts';
import { causesOf, toFinding, withConfiguredSeverity } from '../../script-tools/fuzzer/locate.ts';
import { faultKindOf } from '../../script-tools/fuzzer/oracle.ts';
import {
  checkSentScript,
  isSilenced,
  type SentScriptContext,
} from '../../script-tools/project/check/check-sent-script.ts';
import type { LocatedScript } from '../../script-tools/project/origin/script-locator.ts';
import type { ReplayableCall } from '../../script-tools/recorder/call-recorder.ts';
import type { ReportedDiagnostic, ReportedFinding } from './report.ts';
import type { SavedFinding } from './saved-finding.ts';

export interface FindingContext extends SentScriptContext {
  locate(source: ByteString): LocatedScript;
  /** The rules that `--ignore` names. */
  readonly ignore: readonly string[];
}

/** Shrinks one case for each way in which a line fails, because several scripts may contain the same line. Errors come first. */
export function collectFindings(
  fuzzer: Fuzzer,
  context: FindingContext,
): readonly (SavedFinding & { readonly finding: ReportedFinding })[] {
  const { locate, ignore } = context;
  const fileOf = ({ source }: ReplayableCall): string => locate(source).origins.at(-1)?.file ?? '';
  const seen = new Set<string>();
  const cases = fuzzer.failingCases.toSorted(compareCases).flatMap((found) => {
    const script = locate(found.seed.call.source);
    const origin = script.originOf(found.fault.line);
    const id = `${origin.file}:${origin.line} ${faultKindOf(found.fault)}`;
    if (seen.has(id) || ignore.includes(found.fault.rule) || isSilenced(script, found.fault, context))
      return [];
    seen.add(id);
    return [{ ...origin, script, shrunk: fuzzer.shrink(found) }];
  });
  cases.sort(
    (a, b) =>
      IMPORTANCES.indexOf(a.shrunk.importance) - IMPORTANCES.indexOf(b.shrunk.importance) ||
      a.file.localeCompare(b.file, 'en') ||
      a.line - b.line ||
      compareLikelihood(a.shrunk, b.shrunk),
  );
  const firstByCause = new Map<string, number>();
  return cases.map(({ file, line, script, shrunk }, i) => {
    const causes = causesOf(shrunk).map((cause) => `${shrunk.importance} ${cause}`);
    const first = causes.reduce((min, cause) => Math.min(min, firstByCause.get(cause) ?? i), i);
    for (const cause of causes) if (!firstByCause.has(cause)) firstByCause.set(cause, first);
    const isUnlikely = shrunk.importance === 'unlikely';
    const configured = isUnlikely
      ? undefined
      : context.linters.severityOf(resolve(context.root, file), shrunk.fault.rule);
    const finding = {
      id: i + 1,
      ...withConfiguredSeverity(toFinding(shrunk, { file, line }, fileOf), configured),
      isUnlikely,
      ...(shrunk.fault.cause !== undefined && { cause: shrunk.fault.cause }),
      ...(first < i && { sameCauseAs: first + 1 }),
    };
    return { finding, call: shrunk.changedCall, scriptLine: shrunk.fault.line, origins: script.origins };
  });
}

/** Lints the project's scripts as the tests sent them. A line that several scripts contain is reported once. */
export function collectDiagnostics(
  calls: readonly ReplayableCall[],
  context: FindingContext,
): readonly ReportedDiagnostic[] {
  // A call that was rejected before it ran doesn't name its server.
  const servers = new Map(calls.filter(({ compat }) => compat).map(({ source, compat }) => [source, compat]));
  const all = [...new Set(calls.map(({ source }) => source))]
    .flatMap((source) => checkSentScript(context.locate(source), context, servers.get(source)))
    .filter(({ rule }) => !context.ignore.includes(rule));
  return [...new Map(all.map((each) => [`${each.file}:${each.line} ${each.rule}`, each])).values()]
    .map((each) => ({
      ...each,
      isRemark: context.linters.isStyleDiagnostic({ ...each, file: resolve(context.root, each.file) }),
    }))
    .sort(
      (a, b) => a.severity.localeCompare(b.severity) || a.file.localeCompare(b.file, 'en') || a.line - b.line,
    );
}
