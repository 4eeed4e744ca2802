/** Parses the arguments of XREAD and XREADGROUP: options, then STREAMS, the keys, and one ID per key. */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import {
  replaceLineBreaks,
  SYNTAX_ERROR,
  TIMEOUT_NEGATIVE,
  TIMEOUT_NOT_INTEGER,
} from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import type { Context } from '../../core/run/context.ts';

const GROUP_IN_XREAD = new ErrorReply(
  'ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.',
);
const NOACK_IN_XREAD = new ErrorReply(
  'ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.',
);
const CLAIM_IN_XREAD = new ErrorReply(
  'ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.',
);
const INVALID_MIN_IDLE = new ErrorReply('ERR min-idle-time is not an integer or out of range');
const NEGATIVE_MIN_IDLE = new ErrorReply('ERR min-idle-time must be a positive integer');
/** Redis 7.0 uses this message for XREADGROUP too. */
const UNBALANCED_STREAMS = new ErrorReply(
  "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
);
const NO_GROUP_OPTION = new ErrorReply('ERR Missing GROUP option for XREADGROUP');

/** The parsed arguments. They are not modified after parsing. */
export class ReadRequest {
  keys: readonly ByteString[] = [];
  /** The unparsed IDs, one per key. */
  ids: readonly ByteString[] = [];
  /** The maximum number of entries per stream; 0 means no limit. */
  count = 0;
  /** The BLOCK timeout. 0 blocks forever, and undefined means that the command does not block. */
  timeoutMs: number | undefined = undefined;
  /** The group and consumer names. Both are empty for XREAD. */
  group: ByteString = EMPTY;
  consumer: ByteString = EMPTY;
  noAck = false;
  /** The CLAIM option: pending entries that have been idle this long are delivered before new ones. */
  minIdleMs: number | undefined = undefined;
}

/**
 * Parses an XREAD or XREADGROUP request.
 * @throws ErrorReply if the arguments are invalid
 */
export function parseReadRequest(ctx: Context, name: 'xread' | 'xreadgroup', argv: Argv): ReadRequest {
  const { compat } = ctx;
  const request = new ReadRequest();
  const isGroup = name === 'xreadgroup';
  let hasGroup = false;
  let at = 1;
  while (!(isKeyword(argv[at], 'STREAMS') && at + 1 < argv.length)) {
    if (at >= argv.length) throw SYNTAX_ERROR;
    if (isKeyword(argv[at], 'GROUP') && isGroup) hasGroup = true;
    if (isKeyword(argv[at], 'BLOCK') && ctx.inScript && !compat.callsBlockingInScripts)
      throw blockInScriptError(argv[0]);
    if (compat.claimsWhileReading && isKeyword(argv[at], 'CLAIM') && at + 1 < argv.length) {
      if (!isGroup) throw CLAIM_IN_XREAD;
      request.minIdleMs = integerArg(arg(argv, at + 1), INVALID_MIN_IDLE);
      if (request.minIdleMs < 0) throw NEGATIVE_MIN_IDLE;
      at += 2;
    } else at = readOption(request, argv, { at, isGroup });
  }
  const streams = argv.length - at - 1;
  if (streams % 2 !== 0)
    throw compat.namesUnbalancedRead ? unbalancedError(name, compat) : UNBALANCED_STREAMS;
  if (isGroup && !hasGroup) throw NO_GROUP_OPTION;
  const firstId = at + 1 + streams / 2;
  request.keys = argv.slice(at + 1, firstId);
  request.ids = argv.slice(firstId);
  return request;
}

/** The "Unbalanced" error in the wording of newer servers. */
function unbalancedError(name: string, { listsPlusForRead }: Differences): ErrorReply {
  const ids =
    name === 'xreadgroup' ? "an ID or '>'" : listsPlusForRead ? "an ID, '+', or '$'" : "an ID or '$'";
  return new ErrorReply(
    `ERR Unbalanced '${name}' list of streams: for each stream key ${ids} must be specified.`,
  );
}

/** Parses one option and returns the index of the next. */
function readOption(
  request: ReadRequest,
  argv: Argv,
  { at, isGroup }: { readonly at: number; readonly isGroup: boolean },
): number {
  const argument = arg(argv, at);
  const left = argv.length - at - 1;
  if (isKeyword(argument, 'BLOCK') && left > 0) {
    request.timeoutMs = integerArg(arg(argv, at + 1), TIMEOUT_NOT_INTEGER);
    if (request.timeoutMs < 0) throw TIMEOUT_NEGATIVE;
    return at + 2;
  }
  if (isKeyword(argument, 'COUNT') && left > 0) {
    request.count = Math.max(0, integerArg(arg(argv, at + 1)));
    return at + 2;
  }
  if (isKeyword(argument, 'GROUP') && left > 1) {
    if (!isGroup) throw GROUP_IN_XREAD;
    request.group = arg(argv, at + 1);
    request.consumer = arg(argv, at + 2);
    return at + 3;
  }
  if (!isKeyword(argument, 'NOACK')) throw SYNTAX_ERROR;
  if (!isGroup) throw NOACK_IN_XREAD;
  request.noAck = true;
  return at + 1;
}

/** Builds the error for BLOCK inside a script. The command name keeps the capitalisation that the script used. */
function blockInScriptError(name: ByteString): ErrorReply {
  return new ErrorReply(
    replaceLineBreaks(`ERR ${name} command is not allowed with BLOCK option from scripts`),
  );
}
