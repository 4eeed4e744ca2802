/** The SENTINEL command, and the subcommands that query a sentinel or force a failover. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, NULL_ARRAY, OK, type Reply, Status } from '../../../base/reply.ts';
import type { Session } from '../../core/client/session.ts';
import type { Command } from '../../core/command/command.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import { announcedHost } from '../announced-host.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { baseSpec, NO_SUCH_MASTER } from './base-spec.ts';
import { configurationCommands } from './configure.ts';
import { describeMaster, describeReplica, describeSentinel } from './describe.ts';

const NO_GOOD_REPLICA = new ErrorReply('NOGOODSLAVE No suitable replica to promote');

const HELP = [
  'CKQUORUM <master-name>',
  '    Check whether enough sentinels are reachable for a failover.',
  'FLUSHCONFIG',
  '    Do nothing, because there is no configuration file.',
  'FAILOVER <master-name>',
  '    Promote a replica to master, without asking the other sentinels.',
  'GET-MASTER-ADDR-BY-NAME <master-name>',
  '    Show the address of the master.',
  'MASTER <master-name>',
  '    Show the state of the master.',
  'MASTERS',
  '    Show the monitored masters.',
  'MONITOR <name> <ip> <port> <quorum>',
  '    Resume monitoring the group of this sentinel, under the given name.',
  'MYID',
  '    Show the id of this sentinel.',
  'PENDING-SCRIPTS',
  '    List pending scripts. Always empty.',
  'REMOVE <master-name>',
  '    Stop monitoring a master.',
  'REPLICAS <master-name>',
  '    Show the replicas of the master.',
  'RESET <pattern>',
  '    Clear the failure state of masters whose names match the pattern.',
  'SENTINELS <master-name>',
  '    Show the other sentinels.',
  'SET <master-name> <option> <value> [<option> <value> ...]',
  '    Set quorum, down-after-milliseconds, failover-timeout or another option.',
];

/** Builds the SENTINEL command for one sentinel. */
export function sentinelCommand(monitor: Monitor): Command {
  const ofMaster = (name: string, summary: string, answer: (client: Session) => Reply): Command =>
    command({ ...baseSpec, name, summary, arity: 3, syntax: 'master-name' }, ({ session }, argv) => {
      if (!isWatched(monitor, argv[2])) throw NO_SUCH_MASTER;
      return answer(session);
    });
  const replicas = (client: Session): Reply =>
    monitor.replicas.map((replica) => describeReplica(monitor, replica, client));
  return containerCommand({
    ...baseSpec,
    name: 'sentinel',
    summary: 'Queries or configures a sentinel.',
    complexity: 'Depends on the subcommand',
    arity: -2,
    acl: 'admin slow dangerous',
    syntax: 'subcommand [argument ...]',
    subcommands: [
      command(
        { ...baseSpec, name: 'myid', summary: 'Returns the id of this sentinel.', arity: 2, syntax: '' },
        () => bytes(monitor.id),
      ),
      command(
        { ...baseSpec, name: 'masters', summary: 'Shows the monitored masters.', arity: 2, syntax: '' },
        ({ session }) => (monitor.isWatching ? [describeMaster(monitor, session)] : []),
      ),
      command(
        {
          ...baseSpec,
          name: 'get-master-addr-by-name',
          summary: 'Returns the address of the master.',
          arity: 3,
          syntax: 'master-name',
        },
        ({ session }, argv) => {
          const { host, port } = monitor.master;
          return isWatched(monitor, argv[2])
            ? [bytes(announcedHost(host, session)), bytes(String(port))]
            : NULL_ARRAY;
        },
      ),
      ofMaster('master', 'Shows the state of the master.', (client) => describeMaster(monitor, client)),
      ofMaster('replicas', 'Shows the replicas of the master.', replicas),
      ofMaster('slaves', 'Shows the replicas of the master.', replicas),
      ofMaster('sentinels', 'Shows the other sentinels.', (client) =>
        monitor.peers.map((peer) => describeSentinel(monitor, peer, client)),
      ),
      ofMaster('ckquorum', 'Checks whether enough sentinels are reachable for a failover.', () =>
        checkQuorum(monitor),
      ),
      ofMaster('failover', 'Forces a failover to a replica.', () =>
        monitor.failOver() ? OK : NO_GOOD_REPLICA,
      ),
      ...configurationCommands(monitor),
      helpCommand('SENTINEL', { group: 'server', acl: 'admin slow dangerous', since: '6.2.0' }, HELP),
    ],
  });
}

function isWatched({ settings, isWatching }: Monitor, name: ByteString | undefined): boolean {
  return isWatching && name === settings.name;
}

function checkQuorum({ electionCounts, settings }: Monitor): Reply {
  const { reachable, majority } = electionCounts;
  const usable = `${reachable} usable Sentinels.`;
  const problems = [
    ...(reachable < settings.quorum
      ? ['Not enough available Sentinels to reach the specified quorum for this master']
      : []),
    ...(reachable < majority
      ? ['Not enough available Sentinels to reach the majority and authorize a failover']
      : []),
  ];
  return problems.length === 0
    ? new Status(bytes(`OK ${usable} Quorum and failover authorization can be reached`))
    : new ErrorReply(`NOQUORUM ${usable} ${problems.join('. ')}`);
}
