/** The errors for commands that a script may not call, worded as in the server being imitated. */
import type { ByteString } from '../../../base/bytes.ts';
import { replaceLineBreaks, unknownSubcommand } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import { formatDenialMessage } from '../acl/access.ts';
import type { DeniedAttempt } from '../acl/denial-log.ts';
import type { Command } from '../command/command.ts';
import { keyPositions } from '../command/key-spec.ts';

/** The errors for an unknown command, a wrong argument count, and a command that scripts may not call. */
interface ScriptCallErrors {
  readonly unknownCommand: ErrorReply;
  readonly wrongArgCount: ErrorReply;
  readonly notAllowed: ErrorReply;
}

const REDIS_ERRORS: ScriptCallErrors = {
  unknownCommand: new ErrorReply('ERR Unknown Redis command called from script'),
  wrongArgCount: new ErrorReply('ERR Wrong number of args calling Redis command from script'),
  notAllowed: new ErrorReply('ERR This Redis command is not allowed from script'),
};

const VALKEY_ERRORS: ScriptCallErrors = {
  unknownCommand: new ErrorReply('ERR Unknown command called from script'),
  wrongArgCount: new ErrorReply('ERR Wrong number of args calling command from script'),
  notAllowed: REDIS_ERRORS.notAllowed,
};

const VALKEY_9_ERRORS: ScriptCallErrors = {
  ...VALKEY_ERRORS,
  notAllowed: new ErrorReply('ERR This Valkey command is not allowed from script'),
};

export function scriptCallErrorsFor({ product, callsItselfValkey }: ServerBehaviour): ScriptCallErrors {
  if (product === 'redis') return REDIS_ERRORS;
  return callsItselfValkey ? VALKEY_9_ERRORS : VALKEY_ERRORS;
}

/** Returns the error for an unknown command. If only the subcommand is unknown, `found` is its container. */
export function unknownCommandInScriptError(
  compat: ServerBehaviour,
  found: Command | undefined,
  argv: readonly ByteString[],
): ErrorReply {
  return compat.namesSubcommandInScripts && found !== undefined
    ? unknownSubcommand(found.name, argv[1]!)
    : scriptCallErrorsFor(compat).unknownCommand;
}

/** Redis 7.0's errors for a script whose user lacks a permission. */
const ACL_ERROR_BY_REASON: Readonly<Record<DeniedAttempt['reason'], ErrorReply>> = {
  database: new ErrorReply('ERR The user executing the script is limited to other databases'),
  command: new ErrorReply("ERR The user executing the script can't run this command or subcommand"),
  key: new ErrorReply(
    "ERR The user executing the script can't access at least one of the keys mentioned in the command arguments",
  ),
  channel: new ErrorReply(
    "ERR The user executing the script can't publish to the channel mentioned in the command",
  ),
  auth: new ErrorReply('ERR The user executing the script is not authenticated'),
};

/** The error for a command that the user of the script may not run. */
export function aclErrorInScript(
  compat: ServerBehaviour,
  userName: ByteString,
  denied: { readonly reason: DeniedAttempt['reason']; readonly fullName: string },
): ErrorReply {
  return compat.namesDeniedUser
    ? new ErrorReply(`ERR ACL failure in script: ${formatDenialMessage(userName, denied)}`)
    : ACL_ERROR_BY_REASON[denied.reason];
}

const KEY_LOCKING_ERROR_SUFFIX = "in Lua scripts when 'allow-key-locking' flag is set";

/**
 * For a script with the allow-key-locking flag, Upstash locks only the declared KEYS, and rejects commands that need
 * any others.
 */
export function checkKeyLocking(
  lockedKeys: readonly ByteString[],
  { name, keys = [] }: Command,
  argv: readonly ByteString[],
): ErrorReply | undefined {
  if (name === 'flushdb' || name === 'flushall')
    return new ErrorReply(`ERR ${name.toUpperCase()} is not allowed ${KEY_LOCKING_ERROR_SUFFIX}`);
  // Skip shard channels, which have key specs (flagged `not_key`) although they aren't keys.
  const specs = keys.filter(({ flags }) => !/not_key/i.test(flags));
  const key = keyPositions(specs, argv)
    ?.map((position) => argv[position]!)
    .find((each) => !lockedKeys.includes(each));
  if (key === undefined) return undefined;
  return new ErrorReply(
    replaceLineBreaks(`ERR Dynamic keys are not allowed ${KEY_LOCKING_ERROR_SUFFIX}. Key was: ${key}`),
  );
}
