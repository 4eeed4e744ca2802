/** LATENCY: reports latency spikes, and latency histograms for each command. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, MapReply, type Reply, Verbatim } from '../../../base/reply.ts';
import type { Command, CommandSpec } from '../../core/command/command.ts';
import type { Histogram } from '../../core/observe/histogram.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import type { Server } from '../../core/run/server.ts';
import { latencyReport } from './latency-doctor.ts';
import { drawLatencyGraph } from './latency-graph.ts';

const baseSpec = {
  group: 'server',
  since: '2.8.13',
  complexity: 'O(1)',
  flags: 'admin noscript loading stale',
  acl: 'admin slow dangerous',
  tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
} as const satisfies Partial<CommandSpec>;

const latest = command(
  {
    ...baseSpec,
    name: 'latest',
    summary: 'Returns the latest and the maximum latency of each event.',
    arity: 2,
    syntax: '',
  },
  ({ server }) =>
    [...server.observer.latency.series].map(([event, { samples, maxMs, sumMs, count }]): Reply => {
      const last = samples.at(-1);
      const found = [bytes(event), last?.atSeconds ?? 0, last?.durationMs ?? 0, maxMs];
      return server.compat.sumsLatencies ? [...found, sumMs, count] : found;
    }),
);

const history = command(
  {
    ...baseSpec,
    name: 'history',
    summary: 'Returns the timestamped latency samples of an event.',
    arity: 3,
    syntax: 'event',
  },
  ({ server }, argv) =>
    (server.observer.latency.series.get(argv[2])?.samples ?? []).map(({ atSeconds, durationMs }) => [
      atSeconds,
      durationMs,
    ]),
);

const graph = command(
  {
    ...baseSpec,
    name: 'graph',
    summary: 'Draws a text graph of the latency of an event.',
    arity: 3,
    syntax: 'event',
  },
  ({ server }, argv) => {
    const series = server.observer.latency.series.get(argv[2]);
    if (series === undefined) throw new ErrorReply(`ERR No samples available for event '${argv[2]}'`);
    return new Verbatim(bytes(drawLatencyGraph(argv[2], series, Math.floor(server.keyspace.nowMs() / 1000))));
  },
);

const doctor = command(
  {
    ...baseSpec,
    name: 'doctor',
    summary: 'Returns a readable latency report with suggestions.',
    arity: 2,
    syntax: '',
  },
  ({ server }) =>
    new Verbatim(
      bytes(
        latencyReport(server.observer.latency, server.config, Math.floor(server.keyspace.nowMs() / 1000)),
      ),
    ),
);

const reset = command(
  {
    ...baseSpec,
    name: 'reset',
    summary:
      'Clears the samples of the given events (all by default), and returns how many events were cleared.',
    arity: -2,
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    syntax: '[event ...]',
  },
  ({ server }, argv) => {
    const { latency } = server.observer;
    if (argv.length === 2) return latency.reset();
    return argv.slice(2).reduce((count, event) => count + latency.reset(event), 0);
  },
);

const histogram = command(
  {
    ...baseSpec,
    name: 'histogram',
    summary: 'Returns how many calls of each command took up to 1, 2, 4 … microseconds.',
    since: '7.0.0',
    complexity: 'O(n) where n is the number of commands',
    arity: -2,
    syntax: '[command ...]',
  },
  ({ server }, argv) => {
    const { categories } = server.commands;
    const asked =
      argv.length === 2
        ? categories.all
        : argv.slice(2).flatMap((name) => findCommandWithSubcommands(server, name));
    const flat: Reply[] = [];
    for (const each of asked) {
      const found = server.stats.histogramOf(each);
      if (found !== undefined) flat.push(bytes(each.fullName), histogramReply(found));
    }
    return new MapReply(flat);
  },
);

/** Returns the command with a name such as `get` or `config|get`, together with its subcommands. */
function findCommandWithSubcommands(server: Server, name: ByteString): readonly Command[] {
  const found = server.commands.findByFullName(name);
  return found === undefined ? [] : [found, ...(found.subcommands ?? [])];
}

function histogramReply(histogram: Histogram): Reply {
  const steps: Reply[] = [];
  for (const { upperBoundMicros, cumulativeCount } of histogram.cumulativeCounts())
    steps.push(upperBoundMicros, cumulativeCount);
  return new MapReply([bytes('calls'), histogram.totalCount, bytes('histogram_usec'), new MapReply(steps)]);
}

const help = helpCommand('LATENCY', { group: 'server', acl: 'slow', since: '2.8.13' }, [
  'DOCTOR',
  '    Show a readable latency report with suggestions.',
  'GRAPH <event>',
  '    Draw a text graph of the latency of an event.',
  'HISTOGRAM [<command> ...]',
  '    Show how many calls of commands took up to 1, 2, 4 ... microseconds.',
  'HISTORY <event>',
  '    Show the timestamped latency samples of an event.',
  'LATEST',
  '    Show the latest and the maximum latency of each event.',
  'RESET [<event> ...]',
  '    Clear the samples of the given events (all by default).',
]);

export const latencyCommand = containerCommand({
  ...baseSpec,
  name: 'latency',
  summary: 'Reports on server latency.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  tips: undefined,
  syntax: '',
  subcommands: [doctor, graph, histogram, history, latest, reset, help],
});
