/**
 * Differences in command metadata between server versions, so that COMMAND, ACL and request validation match the server
 * being imitated. New commands and options aren't listed here, since the command table already records their versions.
 */
import {
  isReleaseInRange,
  NEVER_INTRODUCED,
  type Release,
  type SinceVersions,
} from '../../compat/release.ts';
import type { CommandSpec } from './command.ts';
import { type KeySpec, keyAt, keyRange } from './key-spec.ts';

const REDIS_7_2: SinceVersions = ['7.2', '7.2'];
const REDIS_8_8: SinceVersions = ['8.8', NEVER_INTRODUCED];
const VALKEY_8: SinceVersions = [NEVER_INTRODUCED, '8.0'];
const VALKEY_9: SinceVersions = [NEVER_INTRODUCED, '9.0'];

const ALL_NODES_TIPS = ['request_policy:all_nodes', 'response_policy:all_succeeded'];

interface SpecChange {
  readonly since?: SinceVersions;
  /** The first versions to which this change no longer applies. */
  readonly until?: SinceVersions;
  /** The full names of the affected commands, separated by spaces. */
  readonly commandNames: string;
  /** Flags to add and remove, such as `+blocking -noscript`. */
  readonly flags?: string;
  readonly acl?: string;
  readonly arity?: number;
  readonly complexity?: string;
  readonly tips?: readonly string[];
  /** Overrides the `since` version that the command reports. */
  readonly reportedSince?: string;
  readonly keys?: (before: readonly KeySpec[]) => readonly KeySpec[];
  readonly secretsIn?: CommandSpec['secretsIn'];
}

/** Marks key specs as INCOMPLETE, meaning that they may miss keys. Redis then uses the command's own key parser. */
function markKeySpecsIncomplete(notes: string): NonNullable<SpecChange['keys']> {
  return (before) =>
    before.map((spec) => ({
      ...spec,
      notes,
      flags: `${spec.flags} INCOMPLETE`,
      flagsOf: () => spec.flags,
    }));
}

const SPEC_CHANGES: readonly SpecChange[] = [
  // Before Redis 7.2 added WITHSCORE, these commands had a fixed arity.
  { until: REDIS_7_2, commandNames: 'zrank zrevrank', arity: 3 },
  {
    since: REDIS_7_2,
    commandNames: 'blpop brpop blmove brpoplpush bzpopmin bzpopmax',
    flags: '-noscript',
  },
  { since: REDIS_7_2, commandNames: 'wait', flags: '+blocking -noscript', acl: '+blocking' },
  { since: REDIS_7_2, commandNames: 'cluster|slots cluster|shards', flags: '+loading' },
  { since: REDIS_7_2, commandNames: 'command|getkeys command|getkeysandflags', arity: -3 },
  {
    since: REDIS_7_2,
    commandNames: 'acl|setuser acl|save acl|deluser client|setname config|resetstat config|rewrite',
    tips: ALL_NODES_TIPS,
  },
  { since: REDIS_7_2, commandNames: 'client|pause', reportedSince: '3.0.0' },
  { since: REDIS_7_2, commandNames: 'msetnx', tips: [] },
  { since: REDIS_7_2, commandNames: 'xread', complexity: '' },
  {
    since: REDIS_7_2,
    commandNames: 'latency|reset',
    tips: ['request_policy:all_nodes', 'response_policy:agg_sum'],
  },
  {
    since: REDIS_7_2,
    commandNames: 'scan',
    tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
  },
  {
    since: REDIS_7_2,
    commandNames: 'randomkey',
    tips: ['request_policy:all_shards', 'response_policy:special', 'nondeterministic_output'],
  },
  {
    since: REDIS_7_2,
    commandNames: 'sinterstore',
    keys: () => [keyAt(1, 'OW UPDATE'), keyRange(2, -1, 1, 'RO ACCESS')],
  },
  { since: REDIS_7_2, commandNames: 'client|setinfo', tips: ALL_NODES_TIPS },
  {
    since: ['8.0', '8.0'],
    commandNames: 'acl|getuser acl|deluser',
    secretsIn: (argv) => [...argv.keys()].slice(2),
  },
  { since: ['7.4', '9.0'], commandNames: 'hexpire hpexpire hexpireat hpexpireat', flags: '-denyoom' },
  {
    since: ['8.0', NEVER_INTRODUCED],
    commandNames: 'hgetex',
    keys: (before) => before.map((spec) => ({ ...spec, notes: 'RW and UPDATE because it changes the TTL' })),
  },
  // In Redis these commands come from a module that declares very little metadata.
  {
    since: ['8.0', NEVER_INTRODUCED],
    commandNames:
      'vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim',
    flags: '+module',
    acl: '-read -write -fast -slow',
    tips: [],
    keys: () => [keyAt(1, 'RW ACCESS UPDATE')],
  },
  { since: REDIS_8_8, commandNames: 'vcard vdim vinfo', arity: 2 },
  { since: REDIS_8_8, commandNames: 'vgetattr vismember vrem', arity: 3 },
  { since: REDIS_8_8, commandNames: 'vsetattr', arity: 4 },
  { since: REDIS_8_8, commandNames: 'vrandmember', arity: -2 },
  { since: REDIS_8_8, commandNames: 'vemb vlinks', arity: -3 },
  { since: REDIS_8_8, commandNames: 'vrange vsim', arity: -4 },
  { since: REDIS_8_8, commandNames: 'vadd', arity: -5 },
  { since: REDIS_8_8, commandNames: 'vismember', reportedSince: '8.2.0' },
  { since: REDIS_8_8, commandNames: 'subscribe psubscribe ssubscribe', flags: '+denyoom' },
  {
    since: REDIS_8_8,
    commandNames:
      'cluster|count-failure-reports cluster|info cluster|keyslot cluster|links cluster|myid cluster|myshardid cluster|nodes cluster|replicas cluster|slaves',
    flags: '+loading',
  },
  {
    since: REDIS_8_8,
    commandNames: 'delex',
    keys: () => [
      {
        ...keyAt(1, 'RW DELETE VARIABLE_FLAGS'),
        flagsOf: ({ length }) => (length > 2 ? 'RW DELETE' : 'RM DELETE'),
      },
    ],
  },
  { since: VALKEY_9, commandNames: 'hsetex', keys: () => [keyAt(1, 'RW INSERT')] },
  { since: VALKEY_9, commandNames: 'httl hpttl', tips: [] },
  { since: VALKEY_8, commandNames: 'multi watch', flags: '+no_multi' },
  { since: VALKEY_8, commandNames: 'exec', flags: '-skip_slowlog +skip_commandlog' },
  {
    since: VALKEY_8,
    commandNames: 'cluster|info cluster|myid cluster|myshardid cluster|nodes',
    flags: '+loading',
  },
  { since: VALKEY_8, commandNames: 'memory|malloc-stats memory|purge', flags: '+loading' },
  { since: VALKEY_9, commandNames: 'script|debug cluster|replicate', arity: -3 },
  { since: VALKEY_9, commandNames: 'script|exists script|flush script|show', flags: '+stale' },
  {
    since: VALKEY_9,
    commandNames:
      'select client|id client|setname client|caching client|getname client|getredir client|no-evict client|no-touch client|reply client|setinfo client|capa',
    flags: '+allow_busy',
  },
  { since: VALKEY_9, commandNames: 'client|reply', flags: '+no_multi' },
  {
    since: VALKEY_9,
    commandNames: 'georadius georadiusbymember',
    keys: (before) =>
      before.map((spec) =>
        spec.begin.kind === 'keyword'
          ? { ...spec, flags: `${spec.flags} VARIABLE_FLAGS`, flagsOf: () => spec.flags }
          : spec,
      ),
  },
  // Debian's Redis 8.0.2 reports these key specs as incomplete, although upstream 8.0.6 doesn't.
  {
    since: ['8.0..<8.2', NEVER_INTRODUCED],
    commandNames: 'xread',
    keys: markKeySpecsIncomplete(
      'Incomplete because a stream key named STREAMS (or options before it) can shift the STREAMS keyword; fall back to xreadGetKeys',
    ),
  },
  {
    since: ['8.0..<8.2', NEVER_INTRODUCED],
    commandNames: 'xreadgroup',
    keys: markKeySpecsIncomplete(
      'Incomplete because a consumer/group named STREAMS (or options before GROUP) can shift the STREAMS keyword; fall back to xreadGetKeys',
    ),
  },
  {
    since: ['8.0..<8.2', NEVER_INTRODUCED],
    commandNames: 'georadius georadiusbymember',
    keys: (before) =>
      before.map((spec) => {
        if (spec.begin.kind !== 'keyword') return spec;
        const notes = `Incomplete because duplicate ${spec.begin.keyword} options use last-wins; fall back to georadiusGetKeys`;
        return { ...spec, notes, flags: `${spec.flags} INCOMPLETE`, flagsOf: () => spec.flags };
      }),
  },
];

/** Returns a function that adjusts a command's metadata to match the given release. */
export function createSpecAdjuster(release: Release): (spec: CommandSpec, fullName: string) => CommandSpec {
  const changes = SPEC_CHANGES.filter(({ since, until }) =>
    since === undefined
      ? until !== undefined && !isReleaseInRange(release, until)
      : isReleaseInRange(release, since),
  );
  return (spec, fullName) =>
    changes
      .filter(({ commandNames }) => commandNames.split(' ').includes(fullName))
      .reduce(applySpecChange, spec);
}

function applySpecChange(spec: CommandSpec, change: SpecChange): CommandSpec {
  return {
    ...spec,
    flags: applyFlagChanges(spec.flags, change.flags),
    acl: applyFlagChanges(spec.acl, change.acl),
    arity: change.arity ?? spec.arity,
    complexity: change.complexity ?? spec.complexity,
    since: change.reportedSince ?? spec.since,
    tips: change.tips ?? spec.tips,
    secretsIn: change.secretsIn ?? spec.secretsIn,
    keys: change.keys === undefined ? spec.keys : change.keys(spec.keys ?? []),
  };
}

function applyFlagChanges(args: string, changes = ''): string {
  const changed = new Set(args.split(' ').filter((arg) => arg !== ''));
  for (const change of changes.split(' ')) {
    if (change.startsWith('+')) changed.add(change.slice(1));
    else changed.delete(change.slice(1));
  }
  return [...changed].join(' ');
}
