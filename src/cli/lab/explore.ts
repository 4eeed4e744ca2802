/** `tidelock lab explore`: tries every combination of a few late messages in a small run. */
import { bySeverity } from '../../test-tools/lab/check/severity.ts';
import type { Topology } from '../../test-tools/lab/instance/deployment.ts';
import { renderReport } from '../../test-tools/lab/picture/page.ts';
import { type Exploration, explore } from '../../test-tools/lab/search/explore.ts';
import { FailureReporter } from '../../test-tools/lab/story/failure-reporter.ts';
import { untilInterrupted } from '../terminal/interrupt.ts';
import { openLibrary } from './installed-library.ts';
import { createRunCounter } from './progress.ts';
import { writeReport } from './write-report.ts';

export interface ExploreFlags {
  readonly library: string;
  readonly late: number;
  readonly instances: number;
  readonly topology?: Topology;
  readonly clients: number;
  readonly rounds: number;
  readonly ttl: number;
  readonly seconds?: number;
  readonly html?: string;
}

/**
 * Exits with code 1 if a guarantee was violated although all declared assumptions held. Ctrl-C stops the search and
 * shows the results so far.
 */
export async function labExplore(flags: ExploreFlags): Promise<void> {
  const { library, late, instances, topology, clients, rounds, ttl: ttlMs, seconds } = flags;
  const adapter = openLibrary(library);
  const counter = createRunCounter(library, seconds);
  const result = await untilInterrupted((signal) =>
    explore({
      adapter,
      onRun: counter.show,
      late,
      plan: { instances, clients, workload: { rounds, ttlMs }, ...(topology !== undefined && { topology }) },
      signal,
      ...(seconds !== undefined && { seconds }),
    }),
  ).finally(counter.end);
  console.log(formatSummary(result, flags));
  const findings = result.findings.toSorted(bySeverity);
  const reporter = new FailureReporter();
  for (const finding of findings) console.log(`\n${reporter.report(finding)}`);
  if (findings.length > 0) await writeReport(flags.html, () => renderReport(findings));
  if (result.findings.some(({ verdict }) => verdict === 'inside')) process.exitCode = 1;
}

function formatSummary(
  { runs, seconds, isComplete, messages, delaysMs, findings }: Exploration,
  flags: ExploreFlags,
) {
  const { library, late, clients, instances } = flags;
  const how = isComplete ? `all ${runs} runs` : `stopped early after ${runs} runs`;
  const head =
    `${library}, ${clients} clients on ${instances} instances: ${how} with at most ${formatDelayedMessageCount(late)} ` +
    `out of about ${messages}, delayed by ${delaysMs.join(', ')} ms; ${seconds.toFixed(1)} s`;
  if (findings.length === 0) return `${head}\n  all guarantees were kept`;
  const lines = findings.map(
    ({ promise, verdict, late: found, runsUntil }) =>
      `  ${promise.padEnd(16)} broken ${verdict} the assumptions with ${formatDelayedMessageCount(found.length)}, in run ${runsUntil}`,
  );
  return [head, ...lines].join('\n');
}

function formatDelayedMessageCount(count: number): string {
  return `${count} late ${count === 1 ? 'message' : 'messages'}`;
}
