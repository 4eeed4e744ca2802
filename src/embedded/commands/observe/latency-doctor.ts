/** Builds the LATENCY DOCTOR report: the latency spikes, and advice on each. */

import type { LatencyEvents, LatencySeries } from '../../core/observe/latency-events.ts';
import type { Config } from '../../core/parameter/config.ts';

/** The advice for each event type, given the current configuration. Undefined means that there is no advice. */
const ADVICE_BY_EVENT: Readonly<Record<string, (config: Config) => string | undefined>> = {
  command: ({ 'slowlog-log-slower-than': slowerThan, 'latency-monitor-threshold': thresholdMs }) =>
    slowerThan < 0 || slowerThan > thresholdMs * 1000
      ? `The slow log misses some of these commands. To record them, run CONFIG SET slowlog-log-slower-than ${thresholdMs * 1000}.`
      : 'Run SLOWLOG GET to see which commands were slow.',
  'fast-command': () =>
    'Commands that are normally fast were slow. The likely cause is garbage collection, other code in the process, or a busy machine.',
  'expire-cycle': ({ hz }) =>
    `Many keys expired at once. Raise hz above ${hz} to expire fewer keys per cycle, or add jitter to your TTLs.`,
};

export function latencyReport({ isOn, series }: LatencyEvents, config: Config, nowSeconds: number): string {
  if (series.size === 0)
    return isOn
      ? `No event has taken ${config['latency-monitor-threshold']} ms or longer.\n`
      : 'Latency monitoring is off. To enable it, run CONFIG SET latency-monitor-threshold <milliseconds>.\n';
  const events = [...series].map(
    ([event, each], i) => `${i + 1}. ${event}: ${summarizeSeries(each, nowSeconds)}\n`,
  );
  const advice = [...series.keys()].flatMap((event) => ADVICE_BY_EVENT[event]?.(config) ?? []);
  return [
    'These events caused latency spikes:\n\n',
    ...events,
    ...(advice.length === 0 ? [] : ['\nSuggestions:\n\n', ...advice.map((each) => `- ${each}\n`)]),
  ].join('');
}

function summarizeSeries({ samples, maxMs }: LatencySeries, nowSeconds: number): string {
  const latencies = samples.map(({ durationMs }) => durationMs);
  const average = mean(latencies);
  const deviation = mean(latencies.map((ms) => Math.abs(ms - average)));
  const seconds = Math.max(1, nowSeconds - (samples[0]?.atSeconds ?? nowSeconds));
  const every = (seconds / samples.length).toFixed(2);
  return `${samples.length} in ${seconds} s, one every ${every} s; average ${average} ms, mean deviation ${deviation} ms, all-time maximum ${maxMs} ms`;
}

function mean(values: readonly number[]): number {
  return Math.floor(values.reduce((sum, value) => sum + value, 0) / values.length);
}
