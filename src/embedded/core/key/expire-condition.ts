/** The NX, XX, GT and LT conditions of the EXPIRE family of commands, for both keys and hash fields. */
import type { ByteString } from '../../../base/bytes.ts';
import { replaceLineBreaks } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { isKeyword } from '../command/argument.ts';
import { type Argv, arg } from '../command/command.ts';

const NX_CONFLICT = new ErrorReply('ERR NX and XX, GT or LT options at the same time are not compatible');
const GT_LT_CONFLICT = new ErrorReply('ERR GT and LT options at the same time are not compatible');

/** Bit flags for the conditions. */
const NX = 1;
const XX = 2;
const GT = 4;
const LT = 8;

/** Parses the conditions between the time argument and `end`. @throws ErrorReply for unknown or conflicting options */
export function parseExpireConditions(argv: Argv, end = argv.length): number {
  let conditions = 0;
  for (let i = 3; i < end; i++) conditions |= conditionFlagOf(arg(argv, i));
  if ((conditions & NX) !== 0 && conditions !== NX) throw NX_CONFLICT;
  if ((conditions & GT) !== 0 && (conditions & LT) !== 0) throw GT_LT_CONFLICT;
  return conditions;
}

function conditionFlagOf(argument: ByteString): number {
  if (isKeyword(argument, 'NX')) return NX;
  if (isKeyword(argument, 'XX')) return XX;
  if (isKeyword(argument, 'GT')) return GT;
  if (isKeyword(argument, 'LT')) return LT;
  throw new ErrorReply(`ERR Unsupported option ${replaceLineBreaks(argument)}`);
}

/** Checks NX, XX, GT and LT. For GT and LT, a key without expiry counts as one that expires at infinity. */
export function mayExpireAt(atMs: number, currentMs: number | undefined, conditions: number): boolean {
  if (currentMs === undefined) return (conditions & (XX | GT)) === 0;
  if ((conditions & NX) !== 0) return false;
  if ((conditions & GT) !== 0) return atMs > currentMs;
  return (conditions & LT) === 0 || atMs < currentMs;
}
