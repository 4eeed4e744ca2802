/** ACL SETUSER, DELUSER, GETUSER, LIST, USERS. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, MapReply, OK, type Reply, SetReply } from '../../../base/reply.ts';
import { AclRuleError } from '../../core/acl/rule-error.ts';
import type { Selector } from '../../core/acl/selector.ts';
import { joinSelectorArgs, type User } from '../../core/acl/user.ts';
import type { Session } from '../../core/client/session.ts';
import { argPositionsFrom } from '../../core/observe/redaction.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { adminSpec } from './base-spec.ts';

const BAD_NAME = new ErrorReply("ERR Usernames can't contain spaces or null characters");
const CANNOT_REMOVE_DEFAULT = new ErrorReply("ERR The 'default' user cannot be removed");

export const setuser = command(
  {
    ...adminSpec,
    name: 'setuser',
    summary: 'Creates a user or changes its permissions.',
    arity: -3,
    syntax: 'username [rule ...]',
    history: [
      '6.2.0 Added channel patterns.',
      '7.0.0 Added selectors, and separate read and write permissions for keys.',
    ],
    secretsIn: (argv) => argPositionsFrom(2, argv),
  },
  (ctx, argv) => {
    const name = argv[2];
    if (/[\s\0]/.test(name)) throw BAD_NAME;
    const { users } = ctx.server;
    const known = users.find(name);
    const before = known?.selectors ?? [];
    const { rules, unmatched } = joinSelectorArgs(argv.slice(3), ctx.compat);
    if (unmatched !== undefined)
      throw new ErrorReply(`ERR Unmatched parenthesis in acl selector starting at '${unmatched}'.`);
    applyRules(known ?? users.createUnregistered(name), rules, (user) => users.add(user));
    if (known !== undefined) applyRulesToConnections(ctx, known, before);
    return OK;
  },
);

/**
 * Applies the rules atomically. A new user is added only if all its rules are valid.
 * @throws ErrorReply if a rule is invalid
 */
function applyRules(user: User, rules: readonly string[], add: (user: User) => void): void {
  let applied = '';
  try {
    user.applyRules(rules, (rule) => {
      applied = rule;
    });
  } catch (error) {
    if (!(error instanceof AclRuleError)) throw error;
    throw new ErrorReply(`ERR Error in ACL SETUSER modifier '${applied}': ${error.message}`);
  }
  add(user);
}

/**
 * Applies a user's new rules to existing connections, and closes those subscribed to a channel that is no longer
 * allowed.
 */
function applyRulesToConnections(ctx: Context, user: User, before: readonly Selector[]): void {
  const mayHearPattern = (text: string): boolean =>
    user.selectors.some((selector) => selector.mayUseChannel(bytes(text), true));
  const hearsAll = user.selectors.some(({ channelPatterns }) => channelPatterns === undefined);
  const isNarrower =
    !hearsAll && before.some(({ channelPatterns }) => channelPatterns?.every(mayHearPattern) !== true);
  for (const session of [...ctx.server.clients.sessions.values()]) {
    if (session.user !== user) continue;
    session.refreshGuardFlags();
    if (isNarrower && hasForbiddenSubscription(session, user)) closeSession(ctx, session);
  }
}

/** Applies a reloaded user to a connection, and closes it if it is subscribed to a channel that is no longer allowed. */
export function applyUserToSession(ctx: Context, session: Session, user: User): void {
  session.user = user;
  session.refreshGuardFlags();
  if (hasForbiddenSubscription(session, user)) closeSession(ctx, session);
}

function hasForbiddenSubscription(session: Session, user: User): boolean {
  const mayHear = (channel: ByteString, isPattern: boolean): boolean =>
    user.selectors.some((selector) => selector.mayUseChannel(channel, isPattern));
  return (
    [...session.patterns].some((pattern) => !mayHear(pattern, true)) ||
    [...session.channels, ...session.shardChannels].some((channel) => !mayHear(channel, false))
  );
}

/** Closes a connection. The caller's own connection is only closed after its reply has been sent. */
function closeSession(ctx: Context, session: Session): void {
  session.peer.close({ flush: session === ctx.session });
}

export const deluser = command(
  {
    ...adminSpec,
    name: 'deluser',
    summary: 'Deletes users and closes their connections.',
    arity: -3,
    syntax: 'username ...',
  },
  (ctx, argv) => {
    const names = argv.slice(2);
    const { users, clients } = ctx.server;
    const { sessions } = clients;
    if (names.includes(users.default.name)) throw CANNOT_REMOVE_DEFAULT;
    const deleted = names.map((name) => users.delete(name)).filter((user) => user !== undefined);
    for (const session of [...sessions.values()])
      if (session.user !== undefined && deleted.includes(session.user)) disconnectDeletedUser(ctx, session);
    return deleted.length;
  },
);

/** Closes a connection whose user was deleted. */
export function disconnectDeletedUser(ctx: Context, session: Session): void {
  const { users } = ctx.server;
  session.user = users.default;
  session.authenticated = users.default.allowsPasswordlessLogin;
  session.refreshGuardFlags();
  closeSession(ctx, session);
}

export const getuser = command(
  {
    ...adminSpec,
    name: 'getuser',
    summary: 'Returns the permissions of a user.',
    arity: 3,
    syntax: 'username',
    history: [
      '6.2.0 Added channel patterns.',
      '7.0.0 Added selectors. Key and channel patterns are returned as rules instead of lists.',
    ],
  },
  ({ server }, argv) => {
    const user = server.users.find(argv[2]);
    if (user === undefined) return null;
    const [own, ...others] = user.selectors.map(selectorReply);
    return new MapReply([
      bytes('flags'),
      new SetReply(user.flags().map(bytes)),
      bytes('passwords'),
      user.passwordHashes.map(bytes),
      ...(own ?? []),
      bytes('selectors'),
      others.map((selector) => new MapReply(selector)),
    ]);
  },
);

function selectorReply(selector: Selector): Reply[] {
  const databases = selector.describeDatabases();
  return [
    bytes('commands'),
    bytes(selector.commands.describe()),
    bytes('keys'),
    bytes(selector.describeKeys()),
    bytes('channels'),
    bytes(selector.describeChannels()),
    ...(databases === undefined ? [] : [bytes('databases'), bytes(databases)]),
  ];
}

export const list = command(
  { ...adminSpec, name: 'list', summary: 'Returns all users in ACL rule format.', arity: 2, syntax: '' },
  ({ server }) => server.users.all.map((user) => bytes(`user ${user.name} ${user.describe()}`)),
);

export const users = command(
  { ...adminSpec, name: 'users', summary: 'Returns the names of all users.', arity: 2, syntax: '' },
  ({ server }) => server.users.all.map(({ name }) => name),
);
