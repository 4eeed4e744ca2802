/** The interface through which connections learn that a test wants a reply to be lost. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Session } from '../client/session.ts';

/** The error for a caller that has no socket. */
export interface LostReplyError extends Error {
  /** Whether a socket is reset rather than closed. */
  readonly isReset?: boolean;
}

export interface ReplyLoss {
  /** Whether any reply is still to be lost. */
  readonly isArmed: boolean;
  /** Call it once for each reply. If it returns an error, the connection must break instead of sending that reply. */
  intercept(session: Session, argv: readonly ByteString[], reply: Reply): LostReplyError | undefined;
  /** Like `intercept`, for a synchronous call. Only a script loses its reply, so that a test can inspect the data. */
  interceptScript(session: Session, argv: readonly ByteString[], reply: Reply): Error | undefined;
}
