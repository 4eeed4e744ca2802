/** Connects REST requests to an engine. A session serves one request at a time. */
import { type ByteString, toText } from '../base/bytes.ts';
import { ErrorReply, type Reply } from '../base/reply.ts';
import { type Peer, Session, SILENT_PEER } from '../core/client/session.ts';
import type { Core } from '../core/core.ts';
import { reportInternalError } from '../core/run/internal-error.ts';
import type { Database } from '../keyspace/database.ts';
import type { Send } from './dialect.ts';
import { RestError } from './request.ts';
import { errorResponse, type RestResponse, streamEvent } from './response.ts';

/** The receiving end of an event stream. */
export interface EventSink {
  write(event: string): void;
  /** Bytes that the client has not read yet. */
  unreadBytes(): number;
  end(): void;
}

/** Opens a session with the rights of the default user. The caller has checked the token. */
export function restSession(core: Core): Send {
  let answer = (_reply: Reply): void => {};
  const peer = { ...SILENT_PEER, answer: (reply: Reply) => answer(reply) };
  const session = new Session(
    0,
    peer,
    core.keyspace.databases[0] as Database,
    core.identity.startedAtMs,
    true,
  );
  session.isUpstash = true;
  return async (commands) => {
    session.user = core.users.default;
    session.refreshGuard();
    const replies: Reply[] = [];
    for (const argv of commands) {
      const reply = execute(core, session, argv);
      // There is no reply yet while a long script runs, or while clients are paused.
      replies.push(reply === undefined ? await new Promise<Reply>((resolve) => (answer = resolve)) : reply);
    }
    // Flush the AOF before replying, so that a write is acknowledged only after it has been persisted.
    const refusal = core.logSync.beforeReplies?.();
    if (refusal !== undefined) throw new RestError(500, toText(refusal.text));
    return replies;
  };
}

/**
 * Runs SUBSCRIBE, PSUBSCRIBE or MONITOR, and returns the function to call when the client has gone.
 * @throws RestError if the command is rejected
 */
export function openEventStream(core: Core, argv: readonly ByteString[], sink: EventSink): () => void {
  let hasEnded = false;
  const close = (): void => core.clients.close(session);
  const end = (): void => {
    // This can be called more than once, because the engine calls `peer.close` each time it closes the session.
    if (hasEnded) return;
    hasEnded = true;
    close();
    sink.end();
  };
  const push = (reply: Reply): void => {
    const { hardBytes } = core.limits.output.pubsub;
    if (reply instanceof ErrorReply || (hardBytes > 0 && sink.unreadBytes() > hardBytes)) end();
    else sink.write(streamEvent(reply));
  };
  const peer: Peer = { ...SILENT_PEER, push, answer: push, close: end };
  const session = core.clients.open(peer);
  session.authenticated = true;
  session.refreshGuard();
  const reply = execute(core, session, argv);
  if (reply instanceof ErrorReply) {
    close();
    throw new RestError(400, toText(reply.text));
  }
  if (reply !== undefined) push(reply);
  return close;
}

/** The response to a request that threw. An unexpected error is logged. */
export function failureResponse(core: Core, error: unknown): RestResponse {
  if (error instanceof RestError) return errorResponse(error.status, error.message);
  return errorResponse(500, toText(reportInternalError(core, 'a REST request', error).text));
}

function execute(
  { executor, commands }: Core,
  session: Session,
  argv: readonly ByteString[],
): Reply | undefined {
  return executor.execute(session, commands.find(argv[0] as ByteString), argv);
}
