/**
 * Connection: one client that speaks RESP, over a socket or inside the process. It decodes requests, runs them one
 * after another on its session, and encodes the replies into one buffer, which is sent at the end of a turn of the
 * event loop.
 */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { isRangeError } from '../../base/error.ts';
import { REPLY_TOO_LARGE } from '../../base/error-reply.ts';
import { realQueueMicrotask } from '../../base/event-loop.ts';
import { bufferPool, MIN_POOLED_BYTES } from '../../base/memory/buffer-pool.ts';
import { ErrorReply, Push, type Reply, ReplySequence } from '../../base/reply.ts';
import { HOUSEKEEPING, type Timer } from '../../base/world.ts';
import { formatClientLine } from '../core/client/client-line.ts';
import type { Peer, PeerInfo, Session } from '../core/client/session.ts';
import type { Command } from '../core/command/command.ts';
import type { Core } from '../core/core.ts';
import { type OutputLimit, OutputLimitMonitor } from '../core/parameter/output-limit.ts';
import type { LostReplyError } from '../core/port/reply-loss.ts';
import { reportInternalError } from '../core/run/internal-error.ts';
import { RequestDecoder } from '../wire/decoder.ts';
import { ReplyWriter } from '../wire/encoder.ts';
import type { NameTable } from '../wire/name-table.ts';
import { ProtocolError } from '../wire/protocol-error.ts';
import { type MeasuredCall, recordSizes } from './message-size.ts';
import { Prefetcher } from './prefetch.ts';

/**
 * When this many reply bytes are waiting for a client, the server stops reading from it. The limit is high, and
 * redis-server has none, because many clients write a whole pipeline before they read any reply, and would deadlock if
 * reading stopped early.
 */
const MAX_UNREAD_OUTPUT_BYTES = 256 * 1024 * 1024;
/** The limit for monitors if `normal` clients have none. Unlike replies, their output doesn't stop when reading does. */
const MONITOR_OUTPUT_LIMIT: OutputLimit = {
  hardBytes: MAX_UNREAD_OUTPUT_BYTES,
  softBytes: 0,
  softSeconds: 0,
};
/** The limit until a client authenticates. It has room for about 2,000 NOAUTH errors. */
const UNAUTHENTICATED_OUTPUT_LIMIT: OutputLimit = { hardBytes: 64 * 1024, softBytes: 0, softSeconds: 0 };
/**
 * While a client is blocked on a command, the server reads at most this many bytes of further input from it. The rest
 * stays in the socket.
 */
const MAX_WAITING_INPUT_BYTES = 1024 * 1024;
/** The same for a client whose AUTH is postponed, as during CLIENT PAUSE. */
const MAX_UNAUTHENTICATED_WAITING_INPUT_BYTES = 64 * 1024;
/** The turns of the event loop between a call on a client in this process and the arrival of its request. */
const MAX_REQUEST_TRAVEL_TURNS = 3;

/** The reply to a client that connects when `maxclients` is reached. The server then closes the connection. */
export const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';

/** The interface that a Connection needs from a socket or its in-process replacement. */
export interface Transport {
  /** Calls the connection's `flush`, either immediately or at the end of this event loop turn. */
  flushAtTurnEnd(connection: { flush(): void }): void;
  /** Sends bytes. The buffer may be used again once `pendingBytes` is 0, or `written` has been called. */
  write(bytes: Buffer, written?: () => void): void;
  /** Replaces `write` for a transport that takes ownership of the buffer. The connection never reuses that buffer. */
  writeWithoutCopy?(bytes: Buffer): void;
  /** Bytes written but not yet received by the other side. */
  readonly pendingBytes: number;
  /** Stops reading, until `resume`. */
  pause(): void;
  resume(): void;
  /** Closes after everything written has gone out. */
  end(): void;
  /** Closes at once. */
  destroy(): void;
  /** Closes at once, so that the client gets ECONNRESET. Without this method, `destroy` is used. */
  reset?(): void;
  readonly addr: string;
  readonly laddr: string;
  readonly fd: number;
}

/** The client's and the server's end of a connection, as `CLIENT LIST` shows them. */
export type ConnectionAddresses = Pick<Transport, 'addr' | 'laddr'>;

/** Once this many reply bytes are buffered, they are sent without waiting for the end of the event loop turn. */
const FLUSH_THRESHOLD_BYTES = 256 * 1024;
/**
 * A connection is closed if a request starts with one of these words, which indicate HTTP. Otherwise a web page could
 * run commands by sending a request to this port.
 */
const HTTP_REQUEST_MARKERS: ReadonlySet<string> = new Set(['post', 'host:']);

export class Connection implements Peer {
  readonly session: Session;
  /** Set once the connection is half-open. It breaks the connection, which closing the session no longer does. */
  breakSilence: (() => void) | undefined;
  readonly #core: Core;
  #transport: Transport;
  readonly #decoder: RequestDecoder<Command>;
  readonly #writer: ReplyWriter;
  readonly #trafficStats = { received: 0, sent: 0, reads: 0 };
  /** The position in the output just after the last message for a subscriber or monitor. */
  #messagesEndOffset = 0;
  #running = false;
  #flushScheduled = false;
  #isTurnEndFlushPending = false;
  #paused = false;
  #closing = false;
  #closed = false;
  /** If this is set, the connection breaks instead of sending the replies that it has buffered. */
  #lostReply: LostReplyError | undefined;
  /** Whether input has arrived during a stall that hasn't ended. */
  #hasUnreadInput = false;
  /** Whether the client has closed its sending side. */
  #hasInputEnded = false;
  readonly #prefetcher = new Prefetcher();
  readonly #outputLimitMonitor = new OutputLimitMonitor();
  /** Checks the output buffer again when the soft limit's time has elapsed. */
  #outputLimitTimer: Timer | undefined;

  constructor(core: Core, names: NameTable<Command>, transport: Transport) {
    this.#core = core;
    this.#transport = transport;
    this.#writer = new ReplyWriter({ shortens: core.compat.shortensDoubles });
    this.#decoder = new RequestDecoder(names);
    this.session = core.clients.open(this);
  }

  get receivedBytes(): number {
    return this.#trafficStats.received;
  }

  get isSilent(): boolean {
    return this.breakSilence !== undefined;
  }

  silence(): () => void {
    if (this.breakSilence !== undefined) return this.breakSilence;
    const transport = this.#transport;
    this.#transport = createBlackHole(transport);
    this.breakSilence = () => {
      this.#closeSession();
      transport.destroy();
    };
    return this.breakSilence;
  }

  /** Handles input. The bytes may be overwritten after the call. */
  receive(chunk: Buffer, start: number, end: number): void {
    if (this.#closing || this.#closed || this.isSilent) {
      this.#hasUnreadInput ||= this.#core.stall.isAbandoned;
      return;
    }
    if (this.#core.stall.isActive) {
      this.#receiveAfterStall(Buffer.from(chunk.subarray(start, end)));
      return;
    }
    this.#core.stats.inputBytes += end - start;
    this.#core.stats.socketReadCount++;
    this.#trafficStats.received += end - start;
    this.#trafficStats.reads++;
    this.#decoder.feed(chunk, start, end);
    this.#runRequestsIfIdle();
    this.#decoder.copyUnreadInput();
    // Node reads megabytes from one socket before the turn ends.
    if (!this.session.hasEverAuthenticated) this.#applyBackpressure();
    if (this.#isTurnEndFlushPending) return;
    this.#isTurnEndFlushPending = true;
    this.#transport.flushAtTurnEnd(this);
  }

  #receiveAfterStall(input: Buffer): void {
    this.#hasUnreadInput = true;
    this.#core.stall.run(() => {
      this.#hasUnreadInput = false;
      this.receive(input, 0, input.length);
    });
  }

  /** Returns whether the server is stalled, in which case `method` is called when it resumes. */
  #holdBackIfStalled(method: (this: Connection) => void): boolean {
    const { stall } = this.#core;
    if (stall.isActive) stall.run(method.bind(this));
    return stall.isActive;
  }

  /** Defers the flush, so that a publisher gets its reply before subscribers get the message, as in redis-server. */
  #flushAfterPublisherReply(): void {
    if (this.#isTurnEndFlushPending) return;
    this.#isTurnEndFlushPending = true;
    realQueueMicrotask(() => this.#transport.flushAtTurnEnd(this));
  }

  /** Sends the replies buffered during this event loop turn. */
  flush(): void {
    this.#isTurnEndFlushPending = false;
    this.#flush();
    if (this.#core.limits.clientMemory !== undefined && !this.#closed)
      this.#core.limits.clientMemory.updateAndEvict(this.session);
    this.#applyBackpressure();
    this.#closeIfInputEnded();
  }

  /** Called when the transport has room for more output. */
  onDrain(): void {
    this.#runRequestsIfIdle();
    this.flush();
  }

  /**
   * Called when the client closes its sending side. The session is closed before any other client's input is read, so
   * that a blocked or subscribed client isn't given elements or messages that would be lost. Replies to earlier
   * requests are still sent.
   */
  onInputEnd(): void {
    if (this.isSilent || this.#holdBackIfStalled(this.onInputEnd)) return;
    this.#hasInputEnded = true;
    this.#closeIfInputEnded();
  }

  #closeIfInputEnded(): void {
    if (!this.#hasInputEnded || this.#closing || this.#closed || this.#hasRequests) return;
    this.#closing = true;
    this.#core.clients.close(this.session);
    if (this.#isTurnEndFlushPending) return;
    this.#isTurnEndFlushPending = true;
    this.#transport.flushAtTurnEnd(this);
  }

  /**
   * Whether the client has unanswered requests that redis-server would answer before noticing the EOF. These are
   * requests that are held up by a long script, or by a socket that is full of unread replies.
   */
  get #hasRequests(): boolean {
    const { interactiveCommand, hasSuspendedScript, isWaiting, postponedCommand } = this.session;
    // During a Lua debugging session, report no pending requests. Otherwise the paused script would wait forever for a
    // debugger command from a client that can no longer send one.
    if (interactiveCommand !== undefined) return false;
    if (isWaiting)
      return (
        hasSuspendedScript || (postponedCommand !== undefined && this.#core.executor.busyScripts.isActive)
      );
    return this.#decoder.pendingBytes > 0 && hasTooMuchUnreadOutput(this.#transport);
  }

  /** Called when the connection is gone. The server never learns that of a half-open one. */
  onDisconnect(): void {
    if (!this.isSilent) this.#closeSession();
  }

  #closeSession(): void {
    if (this.#closed || this.#holdBackIfStalled(this.#closeSession)) return;
    this.#closed = true;
    this.#outputLimitTimer?.cancel();
    this.#core.clients.close(this.session);
  }

  push(reply: Reply): void {
    if (this.#closed) return;
    this.#encodeReply(reply);
    if (this.session.isSubscribed || this.session.isMonitor)
      this.#messagesEndOffset = this.#trafficStats.sent + this.#writer.length;
    if (!this.#enforceOutputLimit() && !this.#running) this.#flushAfterPublisherReply();
  }

  answer(reply: Reply): void {
    if (this.#closed) return;
    const { length } = this.#writer;
    this.#writeReplyIfEnabled(reply);
    const replyBytes = this.#writer.length - length;
    if (replyBytes >= this.#core.observer.largeReplyThresholdBytes)
      this.#recordSizes({ reply, transaction: undefined, replyBytes });
    this.#flushSoon();
  }

  /**
   * Records the sizes of a request and its reply for COMMANDLOG. The decoder still holds that request, because no
   * further request is decoded while the client waits for the reply.
   */
  #recordSizes({
    reply,
    transaction,
    replyBytes,
  }: Pick<MeasuredCall, 'reply' | 'transaction' | 'replyBytes'>): void {
    const { argv } = this.#decoder;
    const found = this.#core.commands.find(argv[0] ?? EMPTY);
    const command = found?.subcommandNamed?.get(argv[1]?.toLowerCase() ?? '') ?? found;
    if (command === undefined) return;
    const requestBytes = requestSizeBytes(argv);
    recordSizes(this.#core, this.session, { command, argv, reply, transaction, requestBytes, replyBytes });
  }

  send(bytes: Buffer, sent?: () => void): void {
    if (this.#closed) {
      sent?.();
      return;
    }
    this.#flush();
    this.#core.stats.outputBytes += bytes.length;
    this.#trafficStats.sent += bytes.length;
    this.#transport.write(bytes, sent);
    this.#enforceOutputLimit();
  }

  close({ flush }: { flush: boolean }): void {
    if (!flush) {
      this.#closeSession();
      const { stall } = this.#core;
      this.#breakTransport(stall.isActive || stall.isAbandoned ? MAX_REQUEST_TRAVEL_TURNS : 0);
      return;
    }
    if (this.#closed) return;
    this.#closing = true;
    if (!this.#running) this.#flushSoon();
  }

  /**
   * A kernel resets a connection that is closed with unread input (RFC 2525, section 2.17).
   * @param turns how long to wait for input that may be on its way
   */
  #breakTransport(turns: number): void {
    const isAbrupt = this.#lostReply?.isReset === true || this.#hasUnreadInput;
    if (isAbrupt && this.#transport.reset !== undefined) this.#transport.reset();
    else if (turns > 0) this.#core.world.defer(() => this.#breakTransport(turns - 1));
    else this.#transport.destroy();
  }

  discardRepliesAndClose(): void {
    if (this.#writer.length > 0) this.close({ flush: false });
  }

  describe(): PeerInfo {
    const { addr, laddr, fd, pendingBytes } = this.#transport;
    const { argv, partialRequest, unreadBytes } = this.#decoder;
    const isRunning = this.#running;
    const args = isRunning || this.session.isWaiting ? argv : [];
    const requestBytes = args.reduce((sum, arg) => sum + arg.length, partialRequest.bytes);
    const inputBytes = unreadBytes + (isRunning ? requestSizeBytes(args) : 0);
    const hasUnsentReplies = this.#writer.length > 0;
    const bytesAfterMessages = Math.max(0, this.#trafficStats.sent - this.#messagesEndOffset);
    return {
      addr,
      laddr,
      fd,
      inputBytes,
      pendingArgumentBytes: partialRequest.nextBytes,
      argumentCount: args.length + partialRequest.count,
      requestBytes,
      outputBytes: pendingBytes,
      unreadMessageBytes: Math.max(0, pendingBytes - bytesAfterMessages),
      hasUnsentReplies,
      traffic: this.#trafficStats,
    };
  }

  #runRequestsIfIdle(): void {
    if (this.#running) return;
    this.#running = true;
    try {
      this.#runRequests();
      if (this.session.interactiveCommand !== undefined) this.#forwardToInteractiveCommand();
    } catch (error) {
      // The executor handles exceptions in commands. After any other exception the position in the input is unknown, so
      // close the connection.
      const isProtocol = error instanceof ProtocolError;
      this.#writeReplyIfEnabled(
        isProtocol
          ? new ErrorReply(`ERR ${error.message}`)
          : reportInternalError(this.#core, 'a request', error),
      );
      this.#closing = true;
    } finally {
      this.#running = false;
      this.#core.observer.fastCallTimer.close();
    }
  }

  #runRequests(): void {
    const { session } = this;
    const decoder = this.#decoder;
    const { executor, observer, stats } = this.#core;
    let leftBytes = decoder.pendingBytes;
    if (leftBytes > 0) observer.fastCallTimer.open(session);
    decoder.maxBulkBytes = this.#core.config['proto-max-bulk-len'];
    const mayBeLarge = leftBytes >= observer.largeRequestThresholdBytes;
    while (
      leftBytes > 0 &&
      !this.#closing &&
      !this.#closed &&
      !session.isWaiting &&
      !hasTooMuchUnreadOutput(this.#transport)
    ) {
      decoder.isUnauthenticated = !session.authenticated;
      if (!decoder.hasLookahead) this.#prefetcher.prefetch(session.db, decoder.lookAhead());
      if (!decoder.next()) break;
      const { command, argv } = decoder;
      if (command === undefined && HTTP_REQUEST_MARKERS.has(argv[0]!.toLowerCase())) {
        this.close({ flush: false });
        return;
      }
      if (session.replyMode === 'skip-next') session.replyMode = 'skip';
      const { length } = this.#writer;
      const { transaction } = session;
      const { commandsProcessed } = stats;
      const reply = executor.execute(session, command, argv);
      if (reply !== undefined) this.#writeReplyIfEnabled(reply);
      const written = this.#writer.length;
      const replyBytes = written - length;
      if (
        (mayBeLarge || replyBytes >= observer.largeReplyThresholdBytes) &&
        stats.commandsProcessed !== commandsProcessed
      )
        this.#recordSizes({ reply, transaction, replyBytes });
      if (written > FLUSH_THRESHOLD_BYTES) this.#flush();
      this.#prefetcher.next();
      leftBytes = decoder.pendingBytes;
    }
    if (leftBytes > this.#core.config['client-query-buffer-limit']) this.close({ flush: false });
  }

  /** Forwards requests to an interactive command, such as the Lua debugger. */
  #forwardToInteractiveCommand(): void {
    const decoder = this.#decoder;
    while (this.session.interactiveCommand !== undefined && decoder.next())
      this.session.interactiveCommand.onRequest(decoder.argv);
  }

  /**
   * Writes a reply, unless CLIENT REPLY has turned replies off. Push messages, such as the confirmation of SUBSCRIBE,
   * are always written.
   */
  #writeReplyIfEnabled(reply: Reply): void {
    const { session } = this;
    const mode = session.replyMode;
    if (this.#core.replyLoss !== undefined && !this.isSilent)
      this.#lostReply ??= this.#core.replyLoss.intercept(session, this.#decoder.argv, reply);
    if (mode === 'on' || mode === 'skip-next' || isPushMessage(reply)) this.#encodeReply(reply);
    else if (reply instanceof ReplySequence)
      for (const message of reply.replies) if (message instanceof Push) this.#encodeReply(message);
    if (mode === 'skip') session.replyMode = 'on';
  }

  /** Encodes a reply, or an error in its place if that fails. */
  #encodeReply(reply: Reply): void {
    const writer = this.#writer;
    const { length } = writer;
    try {
      writer.write(reply, this.session.resp);
    } catch (thrown) {
      writer.truncate(length);
      const error = reportInternalError(this.#core, 'a reply', thrown);
      writer.write(isRangeError(thrown) ? REPLY_TOO_LARGE : error, this.session.resp);
    }
  }

  /** Flushes in a microtask, so that several messages share one write. */
  #flushSoon(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    realQueueMicrotask(() => {
      this.#flushScheduled = false;
      this.#runRequestsIfIdle();
      this.flush();
    });
  }

  #flush(): void {
    if (this.#holdBackIfStalled(this.flush)) return;
    if (this.#core.logSync.beforeReplies !== undefined) this.#core.logSync.beforeReplies();
    if (this.#lostReply !== undefined) this.close({ flush: false });
    if (this.#closed) return;
    const { length } = this.#writer;
    if (length > 0) {
      if (this.#enforceOutputLimit()) return;
      this.#core.stats.outputBytes += length;
      this.#trafficStats.sent += length;
      this.#core.stats.socketWriteCount++;
      this.#writeReplies();
    }
    if (!this.#closing) return;
    this.#closeSession();
    this.#transport.end();
  }

  #writeReplies(): void {
    const transport = this.#transport;
    const writer = this.#writer;
    /** Set if the transport still needs the buffer after `write`, so that the writer has to give it up. */
    let lent: Buffer | undefined;
    if (transport.writeWithoutCopy !== undefined) transport.writeWithoutCopy(writer.copy());
    // A callback would keep small writes from being merged.
    else if (writer.length < MIN_POOLED_BYTES) transport.write(writer.view());
    else
      transport.write(writer.view(), () => {
        // A closed connection calls back at once, when its socket may not have finished with the buffer.
        if (lent !== undefined && !this.#closed) bufferPool.recycle(lent);
      });
    if (transport.pendingBytes === 0) writer.reset();
    else lent = writer.take();
  }

  /** Closes the connection when its client leaves more output unread than `client-output-buffer-limit` allows. */
  #enforceOutputLimit(): boolean {
    const core = this.#core;
    const limit = outputLimitFor(core, this.session);
    if (limit.hardBytes === 0 && limit.softBytes === 0) return false;
    const unreadBytes = this.#transport.pendingBytes + this.#writer.length;
    const waitMs = this.#outputLimitMonitor.remainingGraceMs(unreadBytes, limit, core.world);
    if (waitMs === 0) {
      const line = formatClientLine(core, this.session).trimEnd();
      core.log.write(
        'warning',
        `Client ${line} scheduled to be closed ASAP for overcoming of output buffer limits.`,
      );
      this.close({ flush: false });
      return true;
    }
    if (waitMs !== undefined)
      this.#outputLimitTimer ??= core.world.setTimer(
        () => {
          this.#outputLimitTimer = undefined;
          this.#enforceOutputLimit();
        },
        waitMs,
        HOUSEKEEPING,
      );
    return false;
  }

  /** Stops reading while the client has too many unread bytes, or too much input while it waits for a reply. */
  #applyBackpressure(): void {
    const full =
      hasTooMuchUnreadOutput(this.#transport) ||
      hasTooMuchPendingInput(this.session, this.#decoder.pendingBytes);
    if (full === this.#paused || this.#closed) return;
    this.#paused = full;
    if (full) this.#transport.pause();
    else this.#transport.resume();
  }
}

/** Returns a transport with the same addresses that passes nothing on. */
function createBlackHole({ addr, laddr, fd }: Transport): Transport {
  const ignore = (): void => {};
  return {
    ...{ addr, laddr, fd, pendingBytes: 0 },
    ...{ write: ignore, pause: ignore, resume: ignore, end: ignore, destroy: ignore },
    flushAtTurnEnd: (connection) => connection.flush(),
  };
}

function outputLimitFor({ limits }: Core, session: Session): OutputLimit {
  if (!session.hasEverAuthenticated) return UNAUTHENTICATED_OUTPUT_LIMIT;
  if (session.isReplica) return limits.replicaOutputLimit;
  const { normal, pubsub } = limits.outputLimits;
  if (session.isSubscribed) return pubsub;
  return session.isMonitor && normal.hardBytes === 0 && normal.softBytes === 0
    ? MONITOR_OUTPUT_LIMIT
    : normal;
}

/** Returns the size of a request in RESP. */
function requestSizeBytes(argv: readonly ByteString[]): number {
  const headBytes = (count: number): number => String(count).length + 3;
  return argv.reduce((sum, { length }) => sum + headBytes(length) + length + 2, headBytes(argv.length));
}

function isPushMessage(reply: Reply): boolean {
  return reply instanceof Push || (reply instanceof ReplySequence && reply.replies[0] instanceof Push);
}

/** Whether a client has so many unread replies that its requests are paused. */
function hasTooMuchUnreadOutput({ pendingBytes }: Transport): boolean {
  return pendingBytes > MAX_UNREAD_OUTPUT_BYTES;
}

/** Whether a blocked client has sent so much further input that reading should pause. */
function hasTooMuchPendingInput({ isWaiting, hasEverAuthenticated }: Session, inputBytes: number): boolean {
  const maxBytes = hasEverAuthenticated ? MAX_WAITING_INPUT_BYTES : MAX_UNAUTHENTICATED_WAITING_INPUT_BYTES;
  return isWaiting && inputBytes > maxBytes;
}
