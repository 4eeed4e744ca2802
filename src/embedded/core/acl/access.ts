/** Checks whether a user may run a request: its command, its keys and its channels. */
import type { ByteString } from '../../../base/bytes.ts';
import { type Command, FLAGS } from '../command/command.ts';
import { keyPositions } from '../command/key-spec.ts';
import { databasesUsed } from './database-use.ts';
import type { DeniedAttempt } from './denial-log.ts';
import type { RequiredKeyAccess, Selector } from './selector.ts';
import type { User } from './user.ts';

/** A request's arguments, and the database that its connection has selected. */
export interface AclRequest {
  readonly argv: readonly ByteString[];
  readonly db: { readonly index: number };
}

/** The reason why a request is denied, and the position of the offending argument. */
export interface Denial {
  readonly reason: 'database' | 'command' | 'key' | 'channel';
  readonly argIndex: number;
}

/**
 * The order in which permissions are checked. If every selector denies a request, the error comes from the selector
 * that passed the most checks.
 */
const CHECK_ORDER = { database: 0, command: 1, key: 2, channel: 3 } as const;

/**
 * For each pub/sub command: whether all its arguments are channels or only the first, and whether they are patterns.
 */
const CHANNEL_ARGS_BY_COMMAND: Readonly<
  Record<string, { readonly all: boolean; readonly arePatterns: boolean }>
> = {
  publish: { all: false, arePatterns: false },
  spublish: { all: false, arePatterns: false },
  subscribe: { all: true, arePatterns: false },
  ssubscribe: { all: true, arePatterns: false },
  psubscribe: { all: true, arePatterns: true },
};

/** Returns the permission error as Redis 7.2 and later word it, for both clients and scripts. */
export function formatDenialMessage(
  userName: ByteString,
  { reason, fullName }: { readonly reason: DeniedAttempt['reason']; readonly fullName: string },
): string {
  if (reason === 'command') return `User ${userName} has no permissions to run the '${fullName}' command`;
  return `No permissions to access ${reason === 'database' ? reason : `a ${reason}`}`;
}

/** Returns why the user may not run the request, or undefined if one of the user's selectors allows it. */
export function findDenial(user: User, command: Command, request: AclRequest): Denial | undefined {
  let reported: Denial | undefined;
  for (const selector of user.selectors) {
    const denial = checkSelector(selector, command, request);
    if (denial === undefined) return undefined;
    const isFurther =
      reported === undefined ||
      CHECK_ORDER[denial.reason] > CHECK_ORDER[reported.reason] ||
      (denial.reason === reported.reason && denial.argIndex > reported.argIndex);
    if (isFurther) reported = denial;
  }
  return reported;
}

function checkSelector(selector: Selector, command: Command, { argv, db }: AclRequest): Denial | undefined {
  const database = selector.hasAllDatabases
    ? undefined
    : checkDatabaseAccess(selector, command, { argv, db });
  if (database !== undefined) return database;
  if ((command.mask & FLAGS.no_auth) === 0 && !selector.commands.has(command, argv))
    return { reason: 'command', argIndex: 0 };
  return checkKeyAccess(selector, command, argv) ?? checkChannelAccess(selector, command, argv);
}

function checkDatabaseAccess(
  selector: Selector,
  command: Command,
  { argv, db }: AclRequest,
): Denial | undefined {
  const denied = databasesUsed(command, argv, db.index).find(
    ({ database }) => !selector.mayUseDatabase(database),
  );
  return denied && { reason: 'database', argIndex: denied.argIndex };
}

function checkKeyAccess(
  selector: Selector,
  command: Command,
  argv: readonly ByteString[],
): Denial | undefined {
  for (const spec of command.keys ?? []) {
    const flags = (spec.flagsOf?.(argv) ?? spec.flags).toUpperCase();
    if (flags.includes('NOT_KEY')) continue;
    const access: RequiredKeyAccess = {
      read: flags.includes('ACCESS'),
      write: /INSERT|DELETE|UPDATE/.test(flags),
    };
    for (const argIndex of keyPositions([spec], argv) ?? [])
      if (!selector.mayUseKey(argv[argIndex]!, access)) return { reason: 'key', argIndex };
  }
  return undefined;
}

function checkChannelAccess(
  selector: Selector,
  { name }: Command,
  argv: readonly ByteString[],
): Denial | undefined {
  const where = CHANNEL_ARGS_BY_COMMAND[name];
  if (where === undefined) return undefined;
  const end = where.all ? argv.length : 2;
  for (let argIndex = 1; argIndex < end; argIndex++)
    if (!selector.mayUseChannel(argv[argIndex]!, where.arePatterns)) return { reason: 'channel', argIndex };
  return undefined;
}
