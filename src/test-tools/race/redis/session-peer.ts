/** A session on the embedded server, which runs requests and passes each reply to whoever sent the request. */
import { bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import {
  type Peer,
  type PeerInfo,
  type Session,
  SILENT_PEER,
} from '../../../embedded/core/client/session.ts';
import type { Step } from '../runtime/actor.ts';
import { formatReply } from './format-reply.ts';
import { recordLockReply, withoutReplyTag } from './lock-scripts.ts';
import { commandName } from './request-formatter.ts';
import { type RedisServer, type Request, resourceName } from './server.ts';

/** The resource name for a connection's WATCH state, which callers share if they share the connection. */
const WATCH_STATE_RESOURCE = 'WATCH state';

type ReplyListener = (reply: Reply) => void;

export class SessionPeer implements Peer {
  readonly session: Session;
  /** The time at which the blocking command in progress times out, or Infinity if there is no timeout. */
  timesOutAtMs = Number.POSITIVE_INFINITY;
  /** Whether several callers use this session. */
  isShared = false;
  isBlocked = false;
  readonly #server: RedisServer;
  #onReply: ReplyListener = () => {};
  #blockedStep: Step | undefined;

  constructor(server: RedisServer) {
    this.#server = server;
    this.session = server.openSession(this);
  }

  /** Runs a request. `receive` is called with the reply, and with any pushed messages until the next request. */
  run(request: Request, step: Step | undefined, receive: ReplyListener): void {
    this.#onReply = receive;
    if (step !== undefined) this.#recordWatchedKeys(commandName(request.argv[0]), step);
    const reply =
      step?.fault === 'lag'
        ? this.#server.readFromReplica(this.session, request, step.footprint)
        : this.#server.execute(this.session, request, step?.footprint);
    if (reply === undefined) {
      this.#block(step);
      return;
    }
    if (step !== undefined) {
      step.describeReply = () => formatReply(withoutReplyTag(request.argv, reply));
      step.continuationReason = this.session.transaction === undefined ? undefined : 'transaction';
      if (step.operations[0]?.lockRole !== undefined)
        recordLockReply(step, withoutReplyTag(request.argv, reply));
      if (reply instanceof ErrorReply && reply.code === 'NOSCRIPT') step.continuationReason = 'script';
    }
    receive(reply);
  }

  /** Adds the watched keys to the step's footprint, because the result of EXEC depends on them. */
  #recordWatchedKeys(name: string, { footprint }: Step): void {
    if (!/^(watch|unwatch|exec|discard)$/.test(name)) return;
    const { watchedKeysByDb } = this.session;
    for (const [{ index: db }, keys] of watchedKeysByDb)
      for (const key of keys) footprint.reads.add(resourceName({ db, key }));
    if (this.isShared)
      footprint[name === 'watch' || watchedKeysByDb.size > 0 ? 'writes' : 'reads'].add(WATCH_STATE_RESOURCE);
  }

  #block(step: Step | undefined): void {
    this.isBlocked = true;
    this.#blockedStep = step;
    const timeoutMs = this.session.waiter?.block.timeoutMs ?? 0;
    if (timeoutMs > 0) this.timesOutAtMs = this.#server.elapsedMs + timeoutMs;
    if (step === undefined) return;
    step.describeReply = undefined;
    step.wasBlocked = true;
    step.actor.blockedSteps.add(step);
  }

  #unblock(): void {
    this.#blockedStep?.actor.blockedSteps.delete(this.#blockedStep);
    this.#blockedStep = undefined;
    this.isBlocked = false;
    this.timesOutAtMs = Number.POSITIVE_INFINITY;
  }

  answer(reply: Reply): void {
    if (this.#blockedStep !== undefined) this.#blockedStep.describeReply = () => formatReply(reply);
    this.#unblock();
    this.#onReply(reply);
  }

  push(reply: Reply): void {
    this.#onReply(reply);
  }

  timeOut(): void {
    const { waiter } = this.session;
    if (waiter) this.#server.engine.core.executor.unblock(this.session, waiter.block.timeoutReply);
  }

  /** Ends any blocking command or WATCH that an unfinished schedule left on a long-lived connection. */
  reset(): void {
    this.timeOut();
    if (this.session.watchedKeysByDb.size === 0) return;
    const argv = [bytes('UNWATCH')];
    this.#server.execute(this.session, { argv, command: this.#server.findCommand(argv) });
  }

  close(): void {}

  disconnect(): void {
    this.#unblock();
    this.#server.engine.core.clients.close(this.session);
  }

  describe(): PeerInfo {
    return SILENT_PEER.describe();
  }
}
