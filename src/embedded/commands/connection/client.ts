/** The CLIENT container command and its simple subcommands. */

import { EMPTY } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, NO_REPLY, OK } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import { clientInfo, clientKill, clientList } from './client-list.ts';
import { checkClientInfo, checkClientName } from './client-name.ts';
import { clientPause, clientUnblock, clientUnpause } from './client-pause.ts';
import { clientCaching, clientGetRedir, clientTracking, clientTrackingInfo } from './client-tracking.ts';

const baseSpec = {
  group: 'connection',
  complexity: 'O(1)',
  flags: 'noscript loading stale',
  acl: 'slow connection',
} as const satisfies Partial<CommandSpec>;

const id = command(
  {
    ...baseSpec,
    name: 'id',
    summary: 'Returns the ID of this connection.',
    since: '5.0.0',
    arity: 2,
    syntax: '',
  },
  ({ session }) => session.id,
);

const getname = command(
  {
    ...baseSpec,
    name: 'getname',
    summary: 'Returns the name of this connection.',
    since: '2.6.9',
    arity: 2,
    syntax: '',
  },
  ({ session }) => (session.name === EMPTY ? null : session.name),
);

const setname = command(
  {
    ...baseSpec,
    name: 'setname',
    summary: 'Sets the name of this connection.',
    since: '2.6.9',
    arity: 3,
    syntax: 'connection-name',
  },
  ({ session }, argv) => {
    session.name = checkClientName(argv[2]);
    return OK;
  },
);

const setinfo = command(
  {
    ...baseSpec,
    name: 'setinfo',
    summary: 'Sets the name or version of the client library.',
    since: '7.2.0',
    arity: 4,
    syntax: 'LIB-NAME libname|LIB-VER libver',
  },
  ({ session }, argv) => {
    if (isKeyword(argv[2], 'LIB-NAME')) session.libraryName = checkClientInfo(argv[2], argv[3]);
    else if (isKeyword(argv[2], 'LIB-VER')) session.libraryVersion = checkClientInfo(argv[2], argv[3]);
    else throw new ErrorReply(`ERR Unrecognized option '${argv[2]}'`);
    return OK;
  },
);

const reply = command(
  {
    ...baseSpec,
    name: 'reply',
    summary: 'Switches the replies to this connection on or off.',
    since: '3.2.0',
    arity: 3,
    syntax: 'on_off_skip(ON|OFF|SKIP)',
  },
  ({ session }, argv) => {
    if (isKeyword(argv[2], 'ON')) session.replyMode = 'on';
    else if (isKeyword(argv[2], 'OFF')) session.replyMode = 'off';
    else if (isKeyword(argv[2], 'SKIP'))
      session.replyMode = session.replyMode === 'off' ? 'off' : 'skip-next';
    else throw SYNTAX_ERROR;
    return session.replyMode === 'on' ? OK : NO_REPLY;
  },
);

const noEvict = command(
  {
    ...baseSpec,
    name: 'no-evict',
    summary: 'Exempts this connection from client eviction.',
    since: '7.0.0',
    arity: 3,
    flags: 'admin noscript loading stale',
    acl: 'admin slow dangerous connection',
    syntax: 'enabled(ON|OFF)',
  },
  ({ session }, argv) => {
    if (!isKeyword(argv[2], 'ON') && !isKeyword(argv[2], 'OFF')) throw SYNTAX_ERROR;
    session.noEvict = isKeyword(argv[2], 'ON');
    return OK;
  },
);

const noTouch = command(
  {
    ...baseSpec,
    name: 'no-touch',
    summary: 'Stops this connection from updating the LRU and LFU data of the keys it accesses.',
    since: '7.2.0',
    arity: 3,
    syntax: 'ON|OFF',
  },
  ({ session }, argv) => {
    if (!isKeyword(argv[2], 'ON') && !isKeyword(argv[2], 'OFF')) throw SYNTAX_ERROR;
    session.noTouch = isKeyword(argv[2], 'ON');
    session.refreshGuardFlags();
    return OK;
  },
);

const capa = command(
  {
    ...baseSpec,
    name: 'capa',
    summary: 'Declares client capabilities. With REDIRECT, a replica redirects the client to its master.',
    since: '',
    valkeySince: '8.0.0',
    arity: -3,
    syntax: 'capability ...',
  },
  ({ session }, argv) => {
    if (argv.some((arg, i) => i > 1 && isKeyword(arg, 'REDIRECT'))) session.followsRedirects = true;
    return OK;
  },
);

const NOT_IMPORTING = new ErrorReply('ERR Server is not in import mode');

const importSource = command(
  {
    ...baseSpec,
    name: 'import-source',
    summary: 'Marks this client as an import source. Import mode is not supported.',
    since: '',
    valkeySince: '8.1.0',
    arity: 3,
    syntax: 'enabled(ON|OFF)',
  },
  (_ctx, argv) => {
    if (!isKeyword(argv[2], 'OFF')) throw NOT_IMPORTING;
    return OK;
  },
);

const help = helpCommand('CLIENT', { group: 'connection', acl: 'slow connection', since: '5.0.0' }, [
  'CAPA <capability> [...]',
  '    Declare client capabilities, such as REDIRECT.',
  'CACHING (YES|NO)',
  '    Control whether the keys of the next command are tracked.',
  'GETNAME',
  '    Show the name of this connection.',
  'GETREDIR',
  '    Show the connection that invalidation messages are redirected to.',
  'ID',
  '    Show the ID of this connection.',
  'INFO',
  '    Show the CLIENT LIST entry for this connection.',
  'KILL <ip:port>',
  '    Close the connection from an address.',
  'KILL <option> <value> [<option> <value> [...]]',
  '    Close the connections that match every filter:',
  '    ADDR, LADDR, ID, TYPE (NORMAL|MASTER|REPLICA|PUBSUB), USER, SKIPME (YES|NO).',
  'LIST [TYPE (NORMAL|MASTER|REPLICA|PUBSUB)|ID <id> ...]',
  '    List the client connections, one per line.',
  'NO-EVICT (ON|OFF)',
  '    Exempt this connection from client eviction.',
  'NO-TOUCH (ON|OFF)',
  '    Stop this connection from updating the LRU and LFU data of the keys it accesses.',
  'PAUSE <timeout> [WRITE|ALL]',
  '    Pause all commands, or only writes, for a number of milliseconds.',
  'REPLY (ON|OFF|SKIP)',
  '    Switch the replies to this connection on or off.',
  'SETINFO (LIB-NAME|LIB-VER) <value>',
  '    Set the name or version of the client library.',
  'SETNAME <name>',
  '    Set the name of this connection.',
  'TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]] [OPTIN] [OPTOUT] [NOLOOP]',
  '    Receive invalidation messages for keys that this connection has read, or that match a prefix.',
  'TRACKINGINFO',
  '    Show the CLIENT TRACKING settings of this connection.',
  'UNBLOCK <clientid> [TIMEOUT|ERROR]',
  '    Unblock a connection that is waiting in a blocking command.',
  'UNPAUSE',
  '    Resume commands after CLIENT PAUSE.',
]);

const subcommands = [
  id,
  getname,
  setname,
  setinfo,
  reply,
  noEvict,
  noTouch,
  capa,
  importSource,
  clientInfo,
  clientList,
  clientKill,
  clientPause,
  clientUnpause,
  clientUnblock,
  clientTracking,
  clientCaching,
  clientTrackingInfo,
  clientGetRedir,
  help,
];

export const client = containerCommand({
  ...baseSpec,
  name: 'client',
  summary: 'Manages client connections.',
  since: '2.4.0',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands,
});
