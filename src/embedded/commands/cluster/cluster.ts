/** CLUSTER: declares the subcommands, which are implemented in src/embedded/cluster/subcommand. */
import type { CommandSpec } from '../../core/command/command.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { dispatchToCluster } from './dispatch.ts';

const baseSpec = {
  group: 'cluster',
  since: '3.0.0',
  complexity: 'O(1)',
} as const satisfies Partial<CommandSpec>;
const readSpec = { ...baseSpec, flags: 'stale', acl: 'slow' } as const;
const adminSpec = { ...baseSpec, flags: 'admin stale', acl: 'admin slow dangerous' } as const;
const writeSpec = { ...adminSpec, flags: 'admin stale no_async_loading' } as const;
const NONDETERMINISTIC = { tips: ['nondeterministic_output'] } as const;
const SINCE_VALKEY_9 = { since: '', valkeySince: '9.0.0' } as const;
const PER_SLOT_COMPLEXITY = { complexity: 'O(n) where n is the number of slots' } as const;
const PER_NODE_COMPLEXITY = { complexity: 'O(n) where n is the number of nodes' } as const;

/** A subcommand: its shared base metadata, followed by its own name, arity, syntax and summary. */
type SubcommandDefinition = readonly [
  base: Omit<CommandSpec, 'name' | 'arity' | 'syntax' | 'summary'>,
  name: string,
  arity: number,
  syntax: string,
  summary: string,
];

const SUBCOMMANDS: readonly SubcommandDefinition[] = [
  [{ ...writeSpec, ...PER_SLOT_COMPLEXITY }, 'addslots', -3, 'slot ...', 'Assigns slots to this node.'],
  [
    { ...writeSpec, ...PER_SLOT_COMPLEXITY, since: '7.0.0' },
    'addslotsrange',
    -4,
    'start-slot_end-slot(start-slot end-slot) ...',
    'Assigns ranges of slots to this node.',
  ],
  [{ ...writeSpec, ...NONDETERMINISTIC }, 'bumpepoch', 2, '', 'Advances the configuration epoch.'],
  [
    { ...writeSpec, ...SINCE_VALKEY_9 },
    'cancelslotmigrations',
    2,
    '',
    'Cancels all slot migrations in progress.',
  ],
  [
    { ...adminSpec, ...NONDETERMINISTIC },
    'count-failure-reports',
    3,
    'node-id',
    'Counts the nodes that report another as failing.',
  ],
  [readSpec, 'countkeysinslot', 3, 'slot', 'Counts the keys in a slot.'],
  [{ ...writeSpec, ...PER_SLOT_COMPLEXITY }, 'delslots', -3, 'slot ...', 'Removes slots from this node.'],
  [
    { ...writeSpec, ...PER_SLOT_COMPLEXITY, since: '7.0.0' },
    'delslotsrange',
    -4,
    'start-slot_end-slot(start-slot end-slot) ...',
    'Removes ranges of slots from this node.',
  ],
  [writeSpec, 'failover', -2, '[options(FORCE|TAKEOVER)]', 'Promotes this replica to master.'],
  [
    {
      ...writeSpec,
      flags: 'write admin no_async_loading',
      acl: 'keyspace write admin slow dangerous',
      since: '',
      valkeySince: '9.0.0',
    },
    'flushslot',
    -3,
    'slot [flush-type(ASYNC|SYNC)]',
    'Deletes all keys in a slot.',
  ],
  [writeSpec, 'flushslots', 2, '', 'Removes all slots from this node.'],
  [writeSpec, 'forget', 3, 'node-id', 'Removes a node from the cluster.'],
  [
    { ...readSpec, ...NONDETERMINISTIC },
    'getkeysinslot',
    4,
    'slot count',
    'Returns the keys in a slot, up to a limit.',
  ],
  [
    { ...readSpec, flags: 'loading stale', since: '5.0.0' },
    'help',
    2,
    '',
    'Lists the subcommands and what they do.',
  ],
  [
    { ...writeSpec, ...SINCE_VALKEY_9 },
    'getslotmigrations',
    2,
    '',
    'Lists slot migrations, including finished ones.',
  ],
  [{ ...readSpec, ...NONDETERMINISTIC }, 'info', 2, '', 'Returns the state of the cluster.'],
  [readSpec, 'keyslot', 3, 'key<string>', 'Returns the hash slot of a key.'],
  [
    { ...readSpec, ...NONDETERMINISTIC, ...PER_NODE_COMPLEXITY, since: '7.0.0' },
    'links',
    2,
    '',
    'Lists the connections between this node and others.',
  ],
  [writeSpec, 'meet', -4, 'ip port [cluster_bus_port +4.0.0]', 'Adds a node to the cluster.'],
  [
    { ...writeSpec, ...PER_SLOT_COMPLEXITY, ...SINCE_VALKEY_9 },
    'migrateslots',
    -4,
    'migration-group(slotsrange-token=SLOTSRANGE range(start-slot end-slot) ... node-token=NODE node-id) ...',
    'Migrates slots and their keys to other masters.',
  ],
  [readSpec, 'myid', 2, '', 'Returns the ID of this node.'],
  [
    { ...readSpec, ...NONDETERMINISTIC, since: '7.2.0' },
    'myshardid',
    2,
    '',
    'Returns the ID of the shard that this node belongs to.',
  ],
  [
    { ...readSpec, ...NONDETERMINISTIC, ...PER_NODE_COMPLEXITY },
    'nodes',
    2,
    '',
    'Lists the nodes and their slots.',
  ],
  [
    { ...adminSpec, ...NONDETERMINISTIC, since: '5.0.0' },
    'replicas',
    3,
    'node-id',
    'Lists the replicas of a master.',
  ],
  [writeSpec, 'replicate', 3, 'node-id', 'Makes this node a replica of another.'],
  [
    { ...adminSpec, flags: 'admin noscript stale' },
    'reset',
    -2,
    '[hard_soft(HARD|SOFT)]',
    'Makes this node leave the cluster.',
  ],
  [writeSpec, 'saveconfig', 2, '', 'Writes the state of the cluster to its file.'],
  [writeSpec, 'set-config-epoch', 3, 'config-epoch', 'Sets the configuration epoch of a new node.'],
  [
    writeSpec,
    'setslot',
    -4,
    'slot subcommand(IMPORTING node-id|MIGRATING node-id|NODE node-id|STABLE) [TIMEOUT timeout<integer> valkey+8.0.0]',
    'Sets the owner or migration state of a slot.',
  ],
  [
    { ...readSpec, ...NONDETERMINISTIC, ...PER_NODE_COMPLEXITY, since: '7.0.0' },
    'shards',
    2,
    '',
    'Lists the shards with their slots and nodes.',
  ],
  [
    { ...adminSpec, ...NONDETERMINISTIC, deprecated: ['5.0.0', '`CLUSTER REPLICAS`'] },
    'slaves',
    3,
    'node-id',
    'Lists the replicas of a master.',
  ],
  [
    {
      ...readSpec,
      ...PER_SLOT_COMPLEXITY,
      flags: 'loading stale',
      since: '8.2.0',
      valkeySince: '8.0.0',
      tips: ['nondeterministic_output', 'request_policy:all_shards'],
    },
    'slot-stats',
    -4,
    'filter(SLOTSRANGE slotsrange(start-slot end-slot)|ORDERBY orderby(metric [LIMIT limit] [order(ASC|DESC)]))',
    'Returns the number of keys in the slots of this node.',
  ],
  [
    {
      ...readSpec,
      ...NONDETERMINISTIC,
      ...PER_NODE_COMPLEXITY,
      history: ['4.0.0 Includes node IDs.', '7.0.0 Includes additional node addresses.'],
      deprecated: ['7.0.0', '`CLUSTER SHARDS`'],
    },
    'slots',
    2,
    '',
    'Lists the slot ranges and the nodes that serve them.',
  ],
  [
    { ...writeSpec, ...SINCE_VALKEY_9, isInternal: true },
    'syncslots',
    -3,
    '',
    'Used internally by servers to migrate slots.',
  ],
];

export const cluster = containerCommand({
  ...baseSpec,
  name: 'cluster',
  summary: 'Manages a cluster.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: SUBCOMMANDS.map(([base, name, arity, syntax, summary]) =>
    command({ ...base, name, arity, syntax, summary }, dispatchToCluster(name)),
  ),
});
