/** AUTH and HELLO: authentication and protocol negotiation. If no username is given, the user is `default`. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, MapReply, OK } from '../../../base/reply.ts';
import { builtInModules } from '../../compat/built-in-module.ts';
import type { User } from '../../core/acl/user.ts';
import { recordDenial } from '../../core/client/acl-check.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { argPositionsAfterOption, argPositionsFrom } from '../../core/observe/redaction.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { checkClientName } from './client-name.ts';

const baseSpec = {
  group: 'connection',
  flags: 'noscript loading stale fast no_auth allow_busy',
  acl: 'fast connection',
} as const satisfies Partial<CommandSpec>;

const WRONG_PASS = new ErrorReply('WRONGPASS invalid username-password pair or user is disabled.');
const NO_PASSWORD = new ErrorReply(
  'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
);
const NO_PROTO = new ErrorReply('NOPROTO unsupported protocol version');
const PROTO_NOT_INTEGER = new ErrorReply('ERR Protocol version is not an integer or out of range');
const HELLO_NO_AUTH = new ErrorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
);
const DEFAULT_USER = bytes('default');

type Credentials = readonly [username: ByteString, password: ByteString];

export const auth = command(
  {
    ...baseSpec,
    name: 'auth',
    summary: 'Authenticates the client.',
    since: '1.0.0',
    complexity: 'O(n) where n is the number of passwords of the user',
    arity: -2,
    syntax: '[username +6.0.0] password',
    secretsIn: (argv) => argPositionsFrom(1, argv),
  },
  (ctx, argv) => {
    if (argv.length > 3) throw SYNTAX_ERROR;
    if (argv.length === 2) {
      if (ctx.server.users.default.hasNoPassword) throw NO_PASSWORD;
      logIn(ctx, verifyCredentials(ctx, argv[0], [DEFAULT_USER, argv[1]]));
    } else logIn(ctx, verifyCredentials(ctx, argv[0], [argv[1], arg(argv, 2)]));
    return OK;
  },
);

export const hello = command(
  {
    ...baseSpec,
    name: 'hello',
    summary: 'Selects the protocol version and returns information about the server.',
    since: '6.0.0',
    complexity: 'O(1)',
    arity: -1,
    syntax: '[arguments(protover [AUTH username_password(username password)] [SETNAME clientname])]',
    history: ['6.2.0 The protocol version is optional, and defaults to the current one.'],
    secretsIn: (argv) => argPositionsAfterOption('AUTH', 2, argv),
  },
  (ctx, argv) => {
    const { session } = ctx;
    const version = argv[1] === undefined ? undefined : parseProtocolVersion(argv[1]);
    const { name, credentials } = parseHelloOptions(ctx, argv);
    if (credentials !== undefined) logIn(ctx, verifyCredentials(ctx, argv[0], credentials));
    if (!session.authenticated) throw HELLO_NO_AUTH;
    if (name !== undefined) session.name = name;
    if (version !== undefined) session.resp = version;
    session.refreshGuardFlags();
    ctx.resp = session.resp;
    return helloReply(ctx);
  },
);

function parseProtocolVersion(text: ByteString): 2 | 3 {
  const version = integerArg(text, PROTO_NOT_INTEGER);
  if (version !== 2 && version !== 3) throw NO_PROTO;
  return version;
}

/** Parses HELLO's options without applying them, so that a HELLO that fails changes nothing, unlike in Redis 7.0. */
function parseHelloOptions(ctx: Context, argv: Argv): { name?: ByteString; credentials?: Credentials } {
  const options: ReturnType<typeof parseHelloOptions> = {};
  let i = 2;
  while (i < argv.length) {
    const argument = arg(argv, i);
    if (isKeyword(argument, 'AUTH') && i + 2 < argv.length) {
      options.credentials = [arg(argv, i + 1), arg(argv, i + 2)];
      if (!ctx.compat.parsesHelloFirst) verifyCredentials(ctx, argv[0], options.credentials);
      i += 3;
    } else if (isKeyword(argument, 'SETNAME') && i + 1 < argv.length) {
      options.name = checkClientName(arg(argv, i + 1));
      i += 2;
    } else throw new ErrorReply(`ERR Syntax error in HELLO option '${argument}'`);
  }
  return options;
}

/** @throws ErrorReply WRONGPASS */
function verifyCredentials(ctx: Context, object: ByteString, [username, password]: Credentials): User {
  const { server, session } = ctx;
  const user = server.users.find(username);
  if (user === undefined || !user.acceptsPassword(password)) {
    const context = session.transaction === undefined ? 'toplevel' : 'multi';
    recordDenial(server, session, { reason: 'auth', context, object, username });
    throw WRONG_PASS;
  }
  return user;
}

function logIn({ session }: Context, user: User): void {
  session.user = user;
  session.authenticated = true;
  session.refreshGuardFlags();
}

function serverModeOf({ isSentinel, cluster }: Context['server']): string {
  if (isSentinel) return 'sentinel';
  return cluster === undefined ? 'standalone' : 'cluster';
}

function helloReply({ session, server }: Context): MapReply {
  const isReplica = server.replication.ifCreated?.isReplica === true;
  return new MapReply([
    bytes('server'),
    bytes(server.compat.product),
    bytes('version'),
    server.compat.version,
    bytes('proto'),
    session.resp,
    bytes('id'),
    session.id,
    bytes('mode'),
    bytes(serverModeOf(server)),
    ...(server.isSentinel ? [] : [bytes('role'), bytes(isReplica ? 'replica' : 'master')]),
    bytes('modules'),
    builtInModules(server.compat),
  ]);
}
