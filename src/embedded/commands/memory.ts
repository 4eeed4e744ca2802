/** MEMORY: reports key sizes and memory usage, and triggers garbage collection. */
import { bytes } from '../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../base/error-reply.ts';
import { collectGarbage } from '../../base/memory/heap.ts';
import { OK, type Reply, Verbatim } from '../../base/reply.ts';
import { integerArg, isKeyword } from '../core/command/argument.ts';
import { type Argv, arg, type Command, type CommandSpec } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import { command, containerCommand } from '../core/run/handler.ts';
import { helpCommand } from '../core/run/help.ts';
import { estimateEntryBytes } from '../keyspace/usage/key-sizes.ts';
import { heapReport, memoryDoctorReport } from './memory/doctor.ts';
import { memoryStatsReply } from './memory/statistics.ts';

const baseSpec = {
  group: 'server',
  since: '4.0.0',
  complexity: 'O(1)',
  arity: 2,
  flags: '',
  acl: 'slow',
  syntax: '',
} as const satisfies Partial<CommandSpec>;

const DEFAULT_SAMPLES = 5;

const usage = command(
  {
    ...baseSpec,
    name: 'usage',
    summary: 'Estimates how many bytes a key and its value use.',
    complexity: 'O(N) where N is the number of samples',
    arity: -3,
    flags: 'readonly',
    acl: 'read slow',
    keys: [keyAt(2, 'RO')],
    syntax: 'key [SAMPLES count]',
    reply: 'integer?',
  },
  ({ server, db }, argv) => {
    const maxSamples = samplesArg(argv);
    const key = argv[2];
    const value = db.peek(key);
    if (value === undefined) return null;
    const entry = { key, value, expiresAtMs: db.expiryOf(key) };
    return Math.round(estimateEntryBytes(entry, { maxSamples, fieldNames: server.keyspace.fieldNames }));
  },
);

/** Parses SAMPLES. If it is repeated, the last one wins. @throws ErrorReply */
function samplesArg(argv: Argv<-3>): number {
  let samples = DEFAULT_SAMPLES;
  for (let i = 3; i < argv.length; i += 2) {
    if (!isKeyword(arg(argv, i), 'SAMPLES') || i + 1 === argv.length) throw SYNTAX_ERROR;
    samples = integerArg(arg(argv, i + 1));
    if (samples < 0) throw SYNTAX_ERROR;
  }
  return samples;
}

const stats = command(
  {
    ...baseSpec,
    name: 'stats',
    summary: 'Returns a breakdown of memory usage.',
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  },
  ({ server }) => memoryStatsReply(server),
);

const doctor = command(
  {
    ...baseSpec,
    name: 'doctor',
    summary: 'Reports memory problems and suggests fixes.',
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  },
  ({ server }) => new Verbatim(bytes(memoryDoctorReport(server))),
);

const mallocStats = command(
  {
    ...baseSpec,
    name: 'malloc-stats',
    summary: 'Returns the size of each V8 heap space.',
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  },
  () => new Verbatim(bytes(heapReport())),
);

const purge = command(
  {
    ...baseSpec,
    name: 'purge',
    summary: 'Forces a full garbage collection, which takes up to a second per GB.',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
  },
  (): Reply => {
    collectGarbage();
    return OK;
  },
);

const help = helpCommand('MEMORY', { group: 'server', acl: 'slow', since: '4.0.0' }, [
  'DOCTOR',
  '    Report memory problems.',
  'MALLOC-STATS',
  '    Show the size of each V8 heap space.',
  'PURGE',
  '    Force a full garbage collection.',
  'STATS',
  '    Show a breakdown of memory usage.',
  'USAGE <key> [SAMPLES <count>]',
  '    Estimate the size of a key by sampling up to <count> elements (0 samples all of them).',
]);

export const memoryCommands: readonly Command[] = [
  containerCommand({
    ...baseSpec,
    name: 'memory',
    summary: 'Reports on memory usage.',
    complexity: 'Depends on the subcommand',
    arity: -2,
    syntax: '',
    subcommands: [usage, stats, doctor, mallocStats, purge, help],
  }),
];
