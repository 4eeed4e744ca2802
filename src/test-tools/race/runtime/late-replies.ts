/**
 * Holds back the replies of late steps. Running a command and delivering its reply are separate events: in between,
 * another connection can change the data and get its own reply first. Replies on one connection keep their order.
 */
import type { Access, Actor, Operation, Step } from './actor.ts';

interface HeldReply {
  readonly connection: object;
  readonly actor: Actor;
  readonly operation: Operation;
  readonly isReplyDeferred: boolean;
  readonly send: () => void;
}

/** Returns an object that is the same for operations whose replies can't overtake each other. */
export function connectionOf(operation: Operation): object {
  return operation.isUnordered ? operation : operation.queueOwner;
}

/** Whether the order of two operations on servers can matter. */
export function mayConflict(one: Access | undefined, other: Access | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  if (one.store !== other.store) return one.store === 'memory' || other.store === 'memory';
  if (one.isRead && other.isRead) return false;
  const { keys } = other;
  return one.keys === undefined || keys === undefined || one.keys.some((key) => keys.includes(key));
}

export class LateReplies {
  #heldReplies: HeldReply[] = [];
  /** The replies that wait for the next one, and their steps. */
  readonly #packet: (readonly [Step, send: () => void])[] = [];

  get isEmpty(): boolean {
    return this.#heldReplies.length + this.#packet.length === 0;
  }

  /** Returns the oldest reply that is kept from an actor's code although its connection has delivered it. */
  findDeferred(actor: Actor): Operation | undefined {
    return this.#heldReplies.find((each) => each.actor === actor && each.isReplyDeferred)?.operation;
  }

  /** Whether an operation's reply would have to wait behind a late one. */
  isBehindLateReply(operation: Operation): boolean {
    return this.#heldReplies.some(({ connection }) => connection === connectionOf(operation));
  }

  /** Calls `send` now or, if the step is late, when the scheduler picks the reply. */
  deliver(step: Step | undefined, send: () => void): void {
    if (step?.sharesPacket) {
      step.actor.blockedSteps.add(step);
      this.#packet.push([step, send]);
      return;
    }
    this.sendPacket();
    if (step?.isReplyLate) this.hold(step, send);
    else send();
  }

  /** Returns whether any reply was waiting. */
  sendPacket(): boolean {
    const packet = this.#packet.splice(0);
    for (const [step, send] of packet) {
      step.actor.blockedSteps.delete(step);
      send();
    }
    return packet.length > 0;
  }

  hold(step: Step, send: () => void): void {
    // A deferred timer has no request.
    const [request] = step.operations;
    if (!isStillRunning(step.actor)) {
      send();
      return;
    }
    const connection = step.isReplyDeferred || request === undefined ? step : connectionOf(request);
    const operation: Operation = {
      kind: 'reply',
      queueOwner: {},
      name: `reply to ${request?.name}`,
      stack: request?.stack,
      isReady: () => this.#heldReplies.find((each) => each.connection === connection) === held,
      describe: () => `late reply to ${request?.describe()}`,
      run: (own) => {
        own.describeReply = step.describeReply;
        this.#heldReplies = this.#heldReplies.filter((each) => each !== held);
        send();
      },
    };
    const held = { connection, actor: step.actor, operation, isReplyDeferred: step.isReplyDeferred, send };
    this.#heldReplies.push(held);
    step.actor.addPending(operation);
  }

  /** Delivers all replies, when a schedule is cut short. */
  flush(): void {
    this.sendPacket();
    for (const { actor, operation, send } of this.#heldReplies.splice(0)) {
      actor.removePending([operation]);
      send();
    }
  }
}

function isStillRunning({ isScheduled, hasCrashed, hasRunEnded }: Actor): boolean {
  return isScheduled && !hasCrashed && !hasRunEnded;
}
