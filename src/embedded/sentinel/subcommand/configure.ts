/**
 * The SENTINEL subcommands that change the configuration: SET, MONITOR, REMOVE and RESET. They affect only the sentinel
 * that receives them.
 */
import { type ByteString, bytes, toLower } from '../../../base/bytes.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import { integerArg } from '../../core/command/argument.ts';
import { type Argv, arg, type Command } from '../../core/command/command.ts';
import { command } from '../../core/run/handler.ts';
import type { Monitor, MonitorSettings } from '../monitor/monitor.ts';
import { formatAddress } from '../network.ts';
import { baseSpec, NO_SUCH_MASTER } from './base-spec.ts';

const DUPLICATE_MASTER = new ErrorReply('ERR Duplicate master name.');
const INVALID_ADDRESS = new ErrorReply('ERR Invalid IP address or hostname specified');
const INVALID_PORT_NUMBER = new ErrorReply('ERR Invalid port number.');
const PORT_NOT_INTEGER = new ErrorReply('ERR Invalid port');
const INVALID_QUORUM = new ErrorReply('ERR Invalid quorum');
const QUORUM_TOO_LOW = new ErrorReply('ERR Quorum must be 1 or greater.');
const SERVER_NOT_IN_GROUP = new ErrorReply(
  'ERR This sentinel can only monitor the servers of its own group, under a single name',
);
const SCRIPTS_DENIED = new ErrorReply(
  'ERR Reconfiguration of scripts path is denied for security reasons. Check the deny-scripts-reconfig configuration directive in your Sentinel configuration',
);
const MAX_PORT = 65_535;

/** An option of SENTINEL SET. `argCount` is the number of arguments that its value takes. */
interface SentinelSetOption {
  readonly argCount: number;
  /**
   * Parses the value, and returns undefined if it is invalid. @throws ErrorReply if the option can't be changed at
   * runtime
   */
  readonly parse: (value: ByteString) => Partial<MonitorSettings> | undefined;
}

const createPositiveSettingParser =
  (name: keyof MonitorSettings): SentinelSetOption['parse'] =>
  (value) =>
    /^[1-9]\d{0,9}$/.test(value) ? { [name]: Number(value) } : undefined;
/**
 * Accepts an option and ignores it. In-process sentinels call their servers directly, so passwords and renamed commands
 * don't matter.
 */
const ignoreOption = (): Partial<MonitorSettings> => ({});
const rejectScripts = (): never => {
  throw SCRIPTS_DENIED;
};

const SET_OPTION_BY_NAME: Readonly<Record<string, SentinelSetOption>> = {
  quorum: { argCount: 1, parse: createPositiveSettingParser('quorum') },
  'down-after-milliseconds': { argCount: 1, parse: createPositiveSettingParser('downAfterMs') },
  'failover-timeout': { argCount: 1, parse: createPositiveSettingParser('failoverTimeoutMs') },
  'parallel-syncs': { argCount: 1, parse: createPositiveSettingParser('parallelSyncs') },
  'auth-pass': { argCount: 1, parse: ignoreOption },
  'auth-user': { argCount: 1, parse: ignoreOption },
  'rename-command': { argCount: 2, parse: ignoreOption },
  'master-reboot-down-after-period': { argCount: 1, parse: ignoreOption },
  'notification-script': { argCount: 1, parse: rejectScripts },
  'client-reconfig-script': { argCount: 1, parse: rejectScripts },
};

export function configurationCommands(monitor: Monitor): readonly Command[] {
  return [
    ...monitorAndRemoveCommands(monitor),
    setCommand(monitor),
    resetCommand(monitor),
    ...NO_OP_COMMANDS,
  ];
}

/** Subcommands that do nothing, because this sentinel has no configuration file and runs no scripts. */
const NO_OP_COMMANDS: readonly Command[] = [
  command(
    {
      ...baseSpec,
      name: 'flushconfig',
      summary: 'Does nothing, because there is no configuration file.',
      arity: 2,
      syntax: '',
    },
    () => OK,
  ),
  command(
    {
      ...baseSpec,
      name: 'pending-scripts',
      summary: 'Lists pending scripts. Always empty.',
      arity: 2,
      syntax: '',
    },
    () => [],
  ),
];

function checkMasterName({ isWatching, settings }: Monitor, name: ByteString): void {
  if (!isWatching || name !== settings.name) throw NO_SUCH_MASTER;
}

const monitorAndRemoveCommands = (monitor: Monitor): readonly Command[] => [
  command(
    {
      ...baseSpec,
      name: 'monitor',
      summary: 'Resumes monitoring the group of this sentinel, under the given name.',
      arity: 6,
      syntax: 'name ip port(integer) quorum(integer)',
    },
    (_ctx, [, , name, host, port, quorum]) => {
      startMonitoring(monitor, { name, host, port, quorum });
      return OK;
    },
  ),
  command(
    { ...baseSpec, name: 'remove', summary: 'Stops monitoring a master.', arity: 3, syntax: 'master-name' },
    (_ctx, argv) => {
      checkMasterName(monitor, argv[2]);
      monitor.unwatch();
      return OK;
    },
  ),
];

const setCommand = (monitor: Monitor): Command =>
  command(
    {
      ...baseSpec,
      name: 'set',
      summary: 'Changes the monitoring settings for a master.',
      arity: -5,
      syntax: 'master-name data(option value ...)',
    },
    (_ctx, argv) => {
      checkMasterName(monitor, argv[2]);
      for (let i = 3; i < argv.length;) i = setOption(monitor, argv, i);
      return OK;
    },
  );

const resetCommand = (monitor: Monitor): Command =>
  command(
    {
      ...baseSpec,
      name: 'reset',
      summary: 'Clears the failure state of masters whose names match a pattern.',
      arity: 3,
      syntax: 'pattern',
    },
    (_ctx, argv) => {
      if (!monitor.isWatching || !compileGlob(argv[2])(bytes(monitor.settings.name))) return 0;
      monitor.reset();
      return 1;
    },
  );

/** Applies one option and returns the index of the next. As in Redis, options before an invalid one stay applied. */
function setOption(monitor: Monitor, argv: Argv, at: number): number {
  const name = arg(argv, at);
  const known = toLower(name);
  const option = Object.hasOwn(SET_OPTION_BY_NAME, known) ? SET_OPTION_BY_NAME[known] : undefined;
  const next = at + 1 + (option?.argCount ?? 0);
  if (option === undefined || next > argv.length)
    throw new ErrorReply(`ERR Unknown option or number of arguments for SENTINEL SET '${name}'`);
  const value = arg(argv, at + 1);
  const settings = option.parse(value);
  if (settings === undefined)
    throw new ErrorReply(`ERR Invalid argument '${value}' for SENTINEL SET '${name}'`);
  monitor.updateSettings(
    settings,
    `${known} ${known === 'auth-pass' ? '******' : argv.slice(at + 1, next).join(' ')}`,
  );
  return next;
}

type WatchRequest = Readonly<Record<'name' | 'host' | 'port' | 'quorum', ByteString>>;

/** @throws ErrorReply if the sentinel already monitors a master, or if the address isn't one of the group's servers */
function startMonitoring(monitor: Monitor, { name, host, port, quorum }: WatchRequest): void {
  const votes = integerArg(quorum, INVALID_QUORUM);
  const number = integerArg(port, PORT_NOT_INTEGER);
  if (votes <= 0) throw QUORUM_TOO_LOW;
  if (!/^[\d.]+$|:/.test(host)) throw INVALID_ADDRESS;
  if (number < 0 || number > MAX_PORT) throw INVALID_PORT_NUMBER;
  if (monitor.isWatching && name === monitor.settings.name) throw DUPLICATE_MASTER;
  const isOfGroup = monitor.sharedState.servers.some(
    (server) => formatAddress(server) === `${host}:${number}`,
  );
  if (monitor.isWatching || !isOfGroup) throw SERVER_NOT_IN_GROUP;
  monitor.watch(name, votes);
}
