/** Connects REST requests to an engine. A session serves one request at a time. */
import { type ByteString, toText } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import { type Peer, Session, SILENT_PEER } from '../core/client/session.ts';
import type { Core } from '../core/core.ts';
import { reportInternalError } from '../core/run/internal-error.ts';
import { isInternalRequest, type SendCommands, translateCommand } from './dialect.ts';
import { RestError } from './limit.ts';
import { minEncodedBytes } from './reply-body.ts';
import { type ReplyFormat, type RestCall, type RestCommand, STREAMING_COMMAND_PATTERN } from './request.ts';
import { BatchResponse, encodeServerSentEvent, errorResponse, type RestResponse } from './response.ts';
import { runCall } from './run-call.ts';

/** The receiving end of an event stream. */
export interface EventSink {
  write(event: Buffer): void;
  /** Bytes that the client has not read yet. */
  unreadBytes(): number;
  end(): void;
}

/** A session with the rights of the default user. The caller has checked the token. */
export class RestSession {
  /** Set if a test wants a reply to be lost. The caller must then break the connection, and discard this session. */
  replyLoss: Error | undefined;
  readonly #core: Core;
  readonly #session: Session;
  #resolveReply = (_reply: Reply): void => {};

  constructor(core: Core) {
    this.#core = core;
    const peer = { ...SILENT_PEER, answer: (reply: Reply) => this.#resolveReply(reply) };
    const db = core.keyspace.databases[0]!;
    this.#session = new Session(0, peer, db, core.identity.startedAtMs, true);
    this.#session.isUpstash = true;
  }

  /** @throws RestError */
  async run(call: Exclude<RestCall, { kind: 'stream' }>): Promise<RestResponse> {
    this.#session.user = this.#core.users.default;
    this.#session.refreshGuardFlags();
    return call.kind === 'pipeline'
      ? this.#runPipeline(call.commands, call.format)
      : runCall(call, this.#send, this.#core.commands);
  }

  /** Encodes each reply before the next command runs, so that neither commands nor replies pile up on the heap. */
  async #runPipeline(commands: Iterable<RestCommand>, format: ReplyFormat): Promise<RestResponse> {
    const response = new BatchResponse(format);
    for (const command of commands) {
      const each = translateCommand(command, this.#core.commands);
      if (each instanceof ErrorReply) {
        response.add(each);
        continue;
      }
      const prompt = executeCommand(this.#core, this.#session, each.argv);
      const reply = prompt === undefined ? await this.#waitForReply() : prompt;
      this.replyLoss ??= this.#core.replyLoss?.intercept(this.#session, each.argv, reply);
      const result = reply instanceof ErrorReply || !each.finish ? reply : each.finish(reply, this.#send);
      response.add(result instanceof Promise ? await result : result);
    }
    this.#flushAof();
    return response.finish();
  }

  readonly #send: SendCommands = async (commands) => {
    const replies: Reply[] = [];
    for (const argv of commands) {
      const prompt = executeCommand(this.#core, this.#session, argv);
      const reply = prompt === undefined ? await this.#waitForReply() : prompt;
      this.replyLoss ??= this.#core.replyLoss?.intercept(this.#session, argv, reply);
      replies.push(reply);
    }
    this.#flushAof();
    return replies;
  };

  /** Waits for a reply that isn't there yet, because a long script is running or clients are paused. */
  async #waitForReply(): Promise<Reply> {
    const answer = new Promise<Reply>((resolve) => (this.#resolveReply = resolve));
    // Persist the earlier writes now, because a failure in a later turn wouldn't be reported to this request.
    const refusal = this.#core.logSync.beforeReplies?.();
    const reply = await answer;
    if (refusal !== undefined) throw new RestError(500, toText(refusal.text));
    return reply;
  }

  /** Flushes the AOF, so that a write is acknowledged only after it has been persisted. */
  #flushAof(): void {
    const refusal = this.#core.logSync.beforeReplies?.();
    if (refusal !== undefined) throw new RestError(500, toText(refusal.text));
  }
}

/**
 * Runs SUBSCRIBE, PSUBSCRIBE or MONITOR, and returns the function to call when the client has gone.
 * @throws RestError if the command is rejected
 */
export function openEventStream(core: Core, argv: readonly ByteString[], sink: EventSink): () => void {
  const name = core.commands.find(argv[0]!)?.name;
  if (name !== undefined && !STREAMING_COMMAND_PATTERN.test(name))
    throw new RestError(400, `ERR Command "${name.toUpperCase()}" is not allowed in REST`);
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
    const { hardBytes } = core.limits.outputLimits.pubsub;
    if (
      reply instanceof ErrorReply ||
      (hardBytes > 0 && sink.unreadBytes() + minEncodedBytes(reply) > hardBytes)
    )
      end();
    else sink.write(encodeServerSentEvent(reply));
  };
  const peer: Peer = { ...SILENT_PEER, push, answer: push, close: end };
  const session = core.clients.open(peer);
  session.authenticated = true;
  session.refreshGuardFlags();
  const reply = executeCommand(core, session, argv);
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

function executeCommand(
  { executor, commands }: Core,
  session: Session,
  argv: readonly ByteString[],
): Reply | undefined {
  const command = isInternalRequest(argv) ? commands.findIgnoringRenames(argv[0]!) : commands.find(argv[0]!);
  return executor.execute(session, command, argv);
}
