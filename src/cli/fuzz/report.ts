/** Formats the result of `tidelock fuzz`. */

import { type FuzzFinding, type FuzzRule, formatFinding } from '../../script-tools/fuzzer/finding.ts';
import type { ErrorCause } from '../../script-tools/fuzzer/oracle.ts';
import type { RuleName } from '../../script-tools/lint/diagnostic/rule.ts';
import { formatEstimate } from '../../script-tools/profiler/work.ts';
import type { SentDiagnostic } from '../../script-tools/project/check/check-sent-script.ts';

export interface ReportedFinding extends FuzzFinding {
  readonly id: number;
  /** Whether it takes a value that nothing suggests the application would use. */
  readonly isUnlikely: boolean;
  readonly cause?: ErrorCause;
  /** The ID of an earlier finding that the same change causes. */
  readonly sameCauseAs?: number;
}

export interface ReportedDiagnostic extends SentDiagnostic {
  /** Whether it only concerns style. The JSON report has this field, so it keeps its name. */
  readonly isRemark: boolean;
}

export interface Report {
  readonly findings: readonly ReportedFinding[];
  /** The linter's diagnostics for the scripts that ran. */
  readonly diagnostics: readonly ReportedDiagnostic[];
  readonly seed: number;
  readonly scripts: number;
  readonly calls: number;
  readonly replays: number;
  /** Sentences that explain which scripts, calls and replays were skipped, and why. */
  readonly skipped: readonly string[];
  /** The scripts that handle all due or matching members in one call, the slowest at 100,000 members first. */
  readonly unbatched: readonly {
    /** The script's file, with a line if it is a source file. */
    readonly script: string;
    /** `FILE:NAME` for a script that is assembled from several strings, and otherwise the same as `script`. */
    readonly name: string;
    readonly data: string;
    readonly estimatedMs: number;
  }[];
}

function pluralise(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

interface SkippedSummary {
  readonly packageScriptCount: number;
  readonly unreplayableCallCount: number;
  /** The files and lines at which those calls failed in the tests. */
  readonly unreplayableErrors: readonly string[];
  readonly unrunScripts: readonly string[];
  /** The number of scripts that ran but are in no file. One of them may be an "unrun" script in another form. */
  readonly unlocatedScriptCount: number;
  readonly unrecordedKeyReplayCount: number;
  readonly unmeasuredScriptCount: number;
  readonly untriedReplayCount: number;
}

const MAX_LISTED_NAMES = 3;

export function describeSkipped({
  packageScriptCount,
  unreplayableCallCount,
  unreplayableErrors,
  unrunScripts,
  unlocatedScriptCount,
  unrecordedKeyReplayCount,
  unmeasuredScriptCount,
  untriedReplayCount,
}: SkippedSummary): readonly string[] {
  const others =
    unrunScripts.length > MAX_LISTED_NAMES ? ` and ${unrunScripts.length - MAX_LISTED_NAMES} more` : '';
  const unrun = `${unrunScripts.slice(0, MAX_LISTED_NAMES).join(', ')}${others}`;
  return [
    packageScriptCount > 0 &&
      `Skipped ${pluralise(packageScriptCount, 'script')} of installed packages. Add --packages to include them.`,
    unreplayableCallCount > 0 &&
      `Skipped ${pluralise(unreplayableCallCount, 'call')} that ended differently when replayed, or didn't end.`,
    unreplayableErrors.length > 0 &&
      `Could not reproduce an error from your tests at ${[...new Set(unreplayableErrors)].join(', ')}. Check whether it is a crash.`,
    unrecordedKeyReplayCount > 0 &&
      `Skipped ${pluralise(unrecordedKeyReplayCount, 'replay')} that used an unrecorded key, because the database was too large to record. Test with fewer keys.`,
    unmeasuredScriptCount > 0 &&
      `Could not measure all growth of ${pluralise(unmeasuredScriptCount, 'script')}. tidelock profile says why.`,
    unrunScripts.length > 0 &&
      (unlocatedScriptCount === 0
        ? `No test ran ${unrun}.`
        : `No script that ran matches ${unrun}, and no file matches ${pluralise(unlocatedScriptCount, 'script')} that ran.`),
    untriedReplayCount > 0 &&
      `Ran out of time with ${pluralise(untriedReplayCount, 'replay')} left. Raise --seconds to run them.`,
  ].filter((text) => text !== false);
}

const formatDebugCommand = ({ id }: ReportedFinding): string => `npx tidelock fuzz --debug ${id}`;

export function formatJsonReport(report: Report): string {
  const findings = report.findings.map((each) => ({ ...each, reproduce: formatDebugCommand(each) }));
  return `${JSON.stringify({ ...report, findings }, undefined, 2)}\n`;
}

/** @param listsAll whether to list unlikely findings and style remarks, rather than count them */
export function formatTextReport(report: Report, listsAll: boolean): string {
  const { findings, scripts, calls, replays, skipped, seed } = report;
  const causes = findings.filter(({ sameCauseAs }) => sameCauseAs === undefined);
  const shown = causes.filter(({ isUnlikely }) => listsAll || !isUnlikely);
  const diagnostics = report.diagnostics.filter(
    (diagnostic) => listsAll || !findings.some((finding) => supersedes(finding, diagnostic)),
  );
  const shownDiagnostics = diagnostics.filter(({ isRemark }) => listsAll || !isRemark);
  const errors = [...shown, ...shownDiagnostics].filter(({ severity }) => severity === 'error').length;
  const warnings = shown.length + shownDiagnostics.length - errors;
  return [
    '',
    ...shown.map((finding) => formatWithSameCause(finding, findings)),
    ...shownDiagnostics.map(
      ({ file, line, severity, message, rule }) => `${file}:${line}  ${severity}  ${message} (${rule})`,
    ),
    ...(shownDiagnostics.length > 0 ? [''] : []),
    ...describeUnlisted(
      causes.filter((each) => !shown.includes(each)),
      diagnostics.length - shownDiagnostics.length,
    ),
    ...describeUnbatched(report.unbatched),
    ...skipped,
    `${pluralise(errors, 'error')} and ${pluralise(warnings, 'warning')} in ${pluralise(scripts, 'script')} (${pluralise(calls, 'call')}, ${pluralise(replays, 'replay')}, seed ${seed})\n`,
  ].join('\n');
}

const BAD_VALUE_RULES = [
  'missing-key',
  'missing-argument',
  'json-null',
  'position-zero',
  'type-error',
] as const;

/** The lint rules that predict each kind of finding. A diagnostic of any other rule is about another problem. */
const PREDICTING_RULES: Readonly<Partial<Record<ErrorCause | FuzzRule, readonly RuleName[]>>> = {
  'argument-count': ['empty-list', 'command-arguments'],
  'argument-type': [...BAD_VALUE_RULES, 'command-arguments'],
  'command-error': [
    'command-arguments',
    'fraction-argument',
    'unknown-command',
    'not-in-script',
    'write-in-readonly',
  ],
  'unpack-limit': ['unpack-limit'],
  'lua-error': [...BAD_VALUE_RULES, 'unknown-global', 'unknown-function', 'global-write'],
  'lost-expiry': ['lost-expiry', 'no-expiry', 'persistent-key'],
  // `json-round-trip` also warns that [] becomes {}, which is likelier than a rounded number.
  'bad-number': ['lost-digits', 'id-as-number'],
  'lost-in-reply': ['lost-in-reply'],
  'endless-loop': ['endless-loop'],
  'slow-at-scale': ['whole-collection', 'slow-command'],
};

/** Whether a finding demonstrates what the linter suspects. An unlikely one doesn't, because a likely value may fail too. */
function supersedes(finding: ReportedFinding, { file, line, severity, rule }: ReportedDiagnostic): boolean {
  if (finding.file !== file || finding.line !== line) return false;
  if (!PREDICTING_RULES[finding.cause ?? finding.rule]?.includes(rule)) return false;
  if (severity === 'error') return finding.severity === 'error';
  return !finding.isUnlikely;
}

function formatWithSameCause(finding: ReportedFinding, all: readonly ReportedFinding[]): string {
  const others = all.filter(({ sameCauseAs }) => sameCauseAs === finding.id);
  return [
    formatFinding(finding),
    ...others.map(
      ({ file, line, message, id }) => `  Same cause: ${file}:${line}, ${message} (--debug ${id})`,
    ),
    `  To reproduce: ${formatDebugCommand(finding)}\n`,
  ].join('\n');
}

function describeUnbatched(scripts: Report['unbatched']): readonly string[] {
  return scripts.slice(0, 1).map(({ name, data, estimatedMs }) => {
    const cost = `${formatEstimate(estimatedMs)} with 100,000 members in ${data}`;
    return scripts.length === 1
      ? `${name} has no batch limit, and takes ${cost}.`
      : `${scripts.length} scripts have no batch limit. The slowest, ${name}, takes ${cost}. tidelock profile lists them all.`;
  });
}

function describeUnlisted(findings: readonly ReportedFinding[], styleCount: number): readonly string[] {
  const slowCount = findings.filter(({ rule }) => rule === 'slow-at-scale').length;
  const findingCount = findings.length - slowCount;
  const parts = [
    ...(findingCount > 0
      ? [`${pluralise(findingCount, 'failure')} on an unlikely value, such as a negative or huge number`]
      : []),
    ...(slowCount > 0
      ? [`${pluralise(slowCount, 'warning')} about a collection that its script keeps small`]
      : []),
    ...(styleCount > 0 ? [pluralise(styleCount, 'style remark')] : []),
  ];
  return parts.length === 0 ? [] : [`Not listed: ${parts.join(', and ')}. Add --all to see them.`];
}
