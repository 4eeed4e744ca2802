/** The CLIENT container command and its simple subcommands. */

import { EMPTY } from '../../base/bytes.ts';
import { SYNTAX } from '../../base/error-reply.ts';
import { ErrorReply, NO_REPLY, OK } from '../../base/reply.ts';
import { isWord } from '../../core/command/argument.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { command, container } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import { clientInfo, clientKill, clientList } from './client-list.ts';
import { checkClientInfo, checkClientName } from './client-name.ts';
import { clientPause, clientUnblock, clientUnpause } from './client-pause.ts';
import { clientCaching, clientGetRedir, clientTracking, clientTrackingInfo } from './client-tracking.ts';

const row = {
  group: 'connection',
  complexity: 'O(1)',
  flags: 'noscript loading stale',
  acl: 'slow connection',
} as const satisfies Partial<CommandSpec>;

const id = command(
  {
    ...row,
    name: 'id',
    summary: 'Returns the id of this connection.',
    since: '5.0.0',
    arity: 2,
    syntax: '',
  },
  ({ session }) => session.id,
);

const getname = command(
  {
    ...row,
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
    ...row,
    name: 'setname',
    summary: 'Names this connection.',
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
    ...row,
    name: 'setinfo',
    summary: 'Sets the name or version of the client library.',
    since: '7.2.0',
    arity: 4,
    syntax: 'LIB-NAME libname|LIB-VER libver',
  },
  ({ session }, argv) => {
    if (isWord(argv[2], 'LIB-NAME')) session.libraryName = checkClientInfo(argv[2], argv[3]);
    else if (isWord(argv[2], 'LIB-VER')) session.libraryVersion = checkClientInfo(argv[2], argv[3]);
    else throw new ErrorReply(`ERR Unrecognized option '${argv[2]}'`);
    return OK;
  },
);

const reply = command(
  {
    ...row,
    name: 'reply',
    summary: 'Switches the replies to this connection on or off.',
    since: '3.2.0',
    arity: 3,
    syntax: 'on_off_skip(ON|OFF|SKIP)',
  },
  ({ session }, argv) => {
    if (isWord(argv[2], 'ON')) session.replyMode = 'on';
    else if (isWord(argv[2], 'OFF')) session.replyMode = 'off';
    else if (isWord(argv[2], 'SKIP')) session.replyMode = session.replyMode === 'off' ? 'off' : 'skip-next';
    else throw SYNTAX;
    return session.replyMode === 'on' ? OK : NO_REPLY;
  },
);

const noEvict = command(
  {
    ...row,
    name: 'no-evict',
    summary: 'Keeps this connection from being closed to save memory.',
    since: '7.0.0',
    arity: 3,
    flags: 'admin noscript loading stale',
    acl: 'admin slow dangerous connection',
    syntax: 'enabled(ON|OFF)',
  },
  ({ session }, argv) => {
    if (!isWord(argv[2], 'ON') && !isWord(argv[2], 'OFF')) throw SYNTAX;
    session.noEvict = isWord(argv[2], 'ON');
    return OK;
  },
);

const noTouch = command(
  {
    ...row,
    name: 'no-touch',
    summary: 'Keeps the commands of this connection from counting as a use of their keys.',
    since: '7.2.0',
    arity: 3,
    syntax: 'ON|OFF',
  },
  ({ session }, argv) => {
    if (!isWord(argv[2], 'ON') && !isWord(argv[2], 'OFF')) throw SYNTAX;
    session.noTouch = isWord(argv[2], 'ON');
    session.refreshGuard();
    return OK;
  },
);

const capa = command(
  {
    ...row,
    name: 'capa',
    summary: 'Says what the client is capable of: with REDIRECT, a replica sends it to its master.',
    since: '',
    valkeySince: '8.0.0',
    arity: -3,
    syntax: 'capability ...',
  },
  ({ session }, argv) => {
    if (argv.some((word, i) => i > 1 && isWord(word, 'REDIRECT'))) session.followsRedirects = true;
    return OK;
  },
);

const NOT_IMPORTING = new ErrorReply('ERR Server is not in import mode');

const importSource = command(
  {
    ...row,
    name: 'import-source',
    summary: 'Marks a client that brings the data of another server; no engine is in the mode for that.',
    since: '',
    valkeySince: '8.1.0',
    arity: 3,
    syntax: 'enabled(ON|OFF)',
  },
  (_ctx, argv) => {
    if (!isWord(argv[2], 'OFF')) throw NOT_IMPORTING;
    return OK;
  },
);

const help = helpCommand('CLIENT', { group: 'connection', acl: 'slow connection', since: '5.0.0' }, [
  'CAPA <capability> [...]',
  '    Say what this client is capable of, such as REDIRECT.',
  'CACHING (YES|NO)',
  '    Say whether the keys of the next request are tracked.',
  'GETNAME',
  '    Show the name of this connection.',
  'GETREDIR',
  '    Show which connection gets the messages of CLIENT TRACKING.',
  'ID',
  '    Show the id of this connection.',
  'INFO',
  '    Show the line of this connection in CLIENT LIST.',
  'KILL <ip:port>',
  '    Close the connection from an address.',
  'KILL <option> <value> [<option> <value> [...]]',
  '    Close the connections that meet every condition:',
  '    ADDR, LADDR, ID, TYPE (NORMAL|MASTER|REPLICA|PUBSUB), USER, SKIPME (YES|NO).',
  'LIST [TYPE (NORMAL|MASTER|REPLICA|PUBSUB)|ID <id> ...]',
  '    Show the connections, one a line.',
  'NO-EVICT (ON|OFF)',
  '    Keep this connection from being closed to save memory.',
  'NO-TOUCH (ON|OFF)',
  '    Keep the commands of this connection from counting as a use of their keys.',
  'PAUSE <timeout> [WRITE|ALL]',
  '    Hold back all requests, or the writing ones, for some milliseconds.',
  'REPLY (ON|OFF|SKIP)',
  '    Switch the replies to this connection on or off.',
  'SETINFO (LIB-NAME|LIB-VER) <value>',
  '    Set the name or version of the client library.',
  'SETNAME <name>',
  '    Name this connection.',
  'TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]] [OPTIN] [OPTOUT] [NOLOOP]',
  '    Be told when keys change that this connection has read, or that have a prefix.',
  'TRACKINGINFO',
  '    Show what this connection has chosen with CLIENT TRACKING.',
  'UNBLOCK <clientid> [TIMEOUT|ERROR]',
  '    End the wait of a blocked connection.',
  'UNPAUSE',
  '    End a pause.',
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

export const client = container({
  ...row,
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
