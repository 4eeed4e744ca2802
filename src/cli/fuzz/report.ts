/** Formats the result of `tidelock fuzz`. */
import { type FuzzFinding, formatFinding } from '../../script-tools/fuzzer/finding.ts';

export interface Report {
  readonly findings: readonly FuzzFinding[];
  readonly seed: number;
  readonly scripts: number;
  readonly calls: number;
  readonly replays: number;
  /** Sentences that explain which scripts, calls and replays were skipped, and why. */
  readonly skipped: readonly string[];
}

function pluralise(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

interface SkippedSummary {
  readonly packageScriptCount: number;
  readonly failedCallCount: number;
  readonly unrunScripts: readonly string[];
  readonly unrecordedKeyReplayCount: number;
  readonly untriedReplayCount: number;
}

const MAX_LISTED_NAMES = 3;

export function describeSkipped({
  packageScriptCount,
  failedCallCount,
  unrunScripts,
  unrecordedKeyReplayCount,
  untriedReplayCount,
}: SkippedSummary): readonly string[] {
  const others =
    unrunScripts.length > MAX_LISTED_NAMES ? ` and ${unrunScripts.length - MAX_LISTED_NAMES} more` : '';
  return [
    packageScriptCount > 0 &&
      `Skipped ${pluralise(packageScriptCount, 'script')} of installed packages. Add --packages to include them.`,
    failedCallCount > 0 && `Skipped ${pluralise(failedCallCount, 'call')} that failed without any change.`,
    unrecordedKeyReplayCount > 0 &&
      `Skipped ${pluralise(unrecordedKeyReplayCount, 'replay')} that used an unrecorded key, because the database was too large to record. Test with fewer keys.`,
    unrunScripts.length > 0 && `No test ran ${unrunScripts.slice(0, MAX_LISTED_NAMES).join(', ')}${others}.`,
    untriedReplayCount > 0 &&
      `Ran out of time with ${pluralise(untriedReplayCount, 'replay')} left. Raise --seconds to run them.`,
  ].filter((text) => text !== false);
}

const formatDebugCommand = (index: number): string => `npx tidelock fuzz --debug ${index + 1}`;

export function formatReport(format: 'text' | 'json', report: Report): string {
  const { findings, scripts, calls, replays, skipped, seed } = report;
  if (format === 'json') {
    const numbered = findings.map((each, i) => ({ id: i + 1, ...each, reproduce: formatDebugCommand(i) }));
    return `${JSON.stringify({ ...report, findings: numbered }, undefined, 2)}\n`;
  }
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const warnings = findings.length - errors;
  return [
    '',
    ...findings.map((each, i) =>
      each.severity === 'error'
        ? `${formatFinding(each)}\n  To reproduce: ${formatDebugCommand(i)}\n`
        : `${formatFinding(each)} #${i + 1}`,
    ),
    ...(warnings > 0 ? ['', 'To reproduce a warning, pass its number to npx tidelock fuzz --debug.'] : []),
    ...skipped,
    `${pluralise(errors, 'error')} and ${pluralise(warnings, 'warning')} in ${pluralise(scripts, 'script')} (${pluralise(calls, 'call')}, ${pluralise(replays, 'replay')}, seed ${seed})\n`,
  ].join('\n');
}
