/**
 * One query, or one call of an async method in `steps`. It begins when the scheduler picks it, and its step lasts until it settles.
 *
 * A call with a callback, such as `db.transaction(async (tx) => …)`, is split: the first step ends when the callback is called,
 * the callback runs as the caller's own code, and a second step lets the call commit or roll back. A mock that sleeps is
 * split at each sleep.
 */
import { isError } from '../../../base/error.ts';
import { realSetImmediate } from '../../../base/event-loop.ts';
import { isThenable } from '../../../base/input/value-kind.ts';
import type { Access, Actor, CallStack, Step } from '../runtime/actor.ts';
import type { CallSleeps, RaceRuntime } from '../runtime/race-runtime.ts';
import {
  type CallDescription,
  changedNothing,
  describeError,
  describeResult,
  isConnection,
  mayHaveChangedNothing,
} from './call-description.ts';
import { describeFenceResult, labelFenceSql } from './fence-sql.ts';

/** All databases and objects in `steps` count as one resource, because two of them may share their data. */
export const STEPS_RESOURCE = 'databases and `steps`';

/**
 * Even a SELECT may write, through a function or a view, so every call conflicts with every other. Only unlisted GET and HEAD requests
 * commute, because HTTP defines those methods as safe.
 */
export function recordCall(runtime: RaceRuntime, { footprint }: Step, { isReadRequest = false }): void {
  footprint[isReadRequest ? 'reads' : 'writes'].add(STEPS_RESOURCE);
  footprint.potentialWrites.add(STEPS_RESOURCE);
  runtime.hasReadRequests ||= isReadRequest;
}

const CRASHED_MESSAGE = 'the caller has crashed';

export interface CallOptions {
  readonly name: string;
  readonly queueOwner: object;
  readonly description: CallDescription;
  /** Whether the queue may serve several calls at once. A single database connection doesn't. */
  readonly isUnordered: boolean;
  readonly store: Access['store'];
  /** Whether the call is recorded as an `uncertain call` where it would be a write. */
  readonly isUncertain?: boolean;
  readonly isUnlisted?: boolean;
  readonly args: readonly unknown[];
  /** For a lazy query, which only runs when it is awaited: the call stack of the code that built the query earlier. */
  readonly stack?: CallStack | undefined;
  /** Makes the real call. */
  invoke(args: readonly unknown[]): unknown;
  /** Called with each connection or transaction that the call hands out. */
  onConnection?(connection: object): void;
  /** Extracts the part of a result that says what the call did. */
  readonly summarize?: ((result: unknown) => unknown) | undefined;
}

export class ScheduledCall {
  /** Resolves or rejects with the result of the real call, once the scheduler has let that call run. */
  readonly promise: Promise<unknown>;
  readonly #runtime: RaceRuntime;
  readonly #actor: Actor;
  readonly #options: CallOptions;
  readonly #stack: CallStack | undefined;
  readonly #fenceLabel: string | undefined;
  #runningStep: Step | undefined;
  #lastStep: Step | undefined;
  #hasReturned = false;
  #returnsPromise = false;
  #hasFinished = false;
  #hasSlept = false;
  #socketWritesAtStart = 0;

  constructor(runtime: RaceRuntime, actor: Actor, options: CallOptions) {
    this.#runtime = runtime;
    this.#actor = actor;
    this.#options = options;
    this.#stack = options.stack ?? runtime.captureStack();
    this.#fenceLabel = labelFenceSql(runtime, options.description.sql);
    this.promise = new Promise((resolve) => {
      this.#enqueueOperation(options.name, options.description.text, (step) => resolve(this.#invoke(step)));
    });
  }

  #enqueueOperation(name: string, text: string, proceed: (step: Step) => void): void {
    const { queueOwner, isUnordered, store, args, description: call } = this.#options;
    this.#actor.addPending({
      kind: 'call',
      queueOwner,
      isUnordered,
      sharedQueuePosition:
        store === 'database' && !isUnordered ? this.#runtime.takeQueuePosition(queueOwner) : undefined,
      name,
      // A step that ends with a sleep has no reply that could be late.
      predictAccess: () => (this.#runtime.sleepingMethods.get(name) === 'always' ? undefined : { store }),
      stack: this.#stack,
      allowsFault: (fault) => fault === 'lost reply' && call.isWrite && findCallback(args) === undefined,
      describe: (options) => (options?.isVerbatim ? text : (this.#fenceLabel ?? text)),
      run: (step) => {
        this.#beginStep(step);
        proceed(step);
      },
    });
  }

  #beginStep(step: Step): void {
    this.#runningStep = step;
    this.#lastStep = step;
    this.#actor.openCalls.add(step);
    this.#runtime.openCallCount++;
    const { isUnlisted, description } = this.#options;
    recordCall(this.#runtime, step, { isReadRequest: isUnlisted === true && !description.isWrite });
  }

  #finishStep(reply: () => string): void {
    const step = this.#runningStep;
    if (step === undefined) return;
    this.#runningStep = undefined;
    // Format the reply now, because the caller may modify the result before the report is written.
    const text = this.#runtime.isTracing ? reply() : '';
    step.describeReply = () => text;
    this.#actor.openCalls.delete(step);
    this.#actor.activityCount++;
    this.#runtime.openCallCount = Math.max(0, this.#runtime.openCallCount - 1);
    this.#runtime.recordActivity();
  }

  readonly #sleeps: CallSleeps = {
    recordRealSleep: () => void (this.#hasSlept = true),
    begin: () => {
      if (this.#hasFinished || !this.#runtime.sleepingMethods.has(this.#options.name)) return false;
      this.#hasSlept = true;
      this.#actor.sleepingCalls.add(this);
      this.#finishStep(() => 'sleeps');
      return true;
    },
    end: (callback) => {
      const { name, description } = this.#options;
      const resume = (step?: Step) =>
        this.#runtime.run({ actor: this.#actor, isInsideCall: true, step, sleeps: this.#sleeps }, callback);
      if (this.#hasFinished) return resume();
      this.#enqueueOperation(`${name} continues`, `${description.text} continues`, (step) => {
        resume(step);
        // The call may go on sleeping on another timer that it has already set.
        realSetImmediate(() => this.#runningStep === step && this.#finishStep(() => 'sleeps'));
      });
    },
  };

  #finishCall(reply: () => string): void {
    const { sleepingMethods, socketWriteCount } = this.#runtime;
    const { name } = this.#options;
    const usesIo = socketWriteCount > this.#socketWritesAtStart || this.#lastStep?.usesDatabase;
    if (this.#hasSlept ? !usesIo && !sleepingMethods.has(name) : sleepingMethods.get(name) === 'always') {
      sleepingMethods.set(name, this.#hasSlept ? 'always' : 'sometimes');
      this.#runtime.needsRestart = true;
    }
    this.#hasFinished = true;
    this.#actor.sleepingCalls.delete(this);
    this.#finishStep(reply);
  }

  async #invoke(step: Step): Promise<unknown> {
    const { args, description, invoke, onConnection, summarize } = this.#options;
    const callback = findCallback(args);
    const given = callback === undefined ? args : [...args.slice(0, -1), this.#wrapCallback(callback)];
    const sleeps = this.#options.store === 'memory' ? this.#sleeps : undefined;
    this.#socketWritesAtStart = this.#runtime.socketWriteCount;
    try {
      const result = await this.#runtime.run({ actor: this.#actor, isInsideCall: true, step, sleeps }, () => {
        const returned = invoke(given);
        this.#hasReturned = true;
        this.#returnsPromise = isThenable(returned);
        // A lazy query only starts when `then` is called, so call it here, inside the async context of this step.
        return isThenable(returned)
          ? new Promise((resolve, reject) => returned.then(resolve, reject))
          : returned;
      });
      // A method that takes a Node-style callback finishes when it calls the callback, not when it returns.
      if (given !== args && !this.#returnsPromise) return result;
      if (isConnection(result)) onConnection?.(result);
      const summary = summarize === undefined ? result : summarize(result);
      if (given === args) this.#recordWrite(summary);
      this.#finishCall(() =>
        this.#fenceLabel ? describeFenceResult(summary) : describeResult(description, summary),
      );
      if (step.fault === 'lost reply')
        throw Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
      return result;
    } catch (error) {
      // A call that fails has still been made, and may have had an effect.
      if (!this.#hasFinished) this.#recordWrite(false);
      this.#finishCall(() => describeError(error));
      throw error;
    } finally {
      // For a transaction, the step that ends the call is the one that commits.
      const last = this.#lastStep;
      if (last?.isReplyLate && this.#runningStep === undefined && (given === args || this.#returnsPromise))
        await new Promise<void>((resolve) => this.#runtime.lateReplies.deliver(last, resolve));
      // A crashed caller must not continue, so hold its result until the schedule is over.
      if (this.#actor.hasCrashed && this.#actor.isScheduled)
        await new Promise<void>((resolve) =>
          this.#enqueueOperation('resume', '', () => resolve(this.#finishStep(() => ''))),
        );
    }
  }

  #recordWrite(result: unknown): void {
    const { description, isUncertain, isUnlisted } = this.#options;
    const { text, callName, isWrite, sql } = description;
    const kind = this.#lastStep?.usesDatabase ? 'query' : 'call';
    const { writes, possibleWrites } = this.#actor;
    if (isWrite && !changedNothing(result)) {
      if (this.#lastStep !== undefined) this.#lastStep.hasWritten = true;
      if (isUncertain)
        possibleWrites.push({ kind: 'uncertain call', text, callName, mayBeHarmless: true, isUnlisted });
      else {
        // With `lost lock`, a call that fails and rolls back may pass, so whatever its rollback can't undo must count.
        const owner = kind === 'call' && this.#runtime.locks.canBeLost ? this.#options.queueOwner : undefined;
        writes.push({ kind, text, callName, owner, mayBeHarmless: mayHaveChangedNothing(result) });
        if (this.#lastStep !== undefined) this.#lastStep.write = writes.at(-1);
      }
    } else if (kind === 'call' && (isWrite || sql === undefined) && !isConnection(result))
      possibleWrites.push({ kind: 'presumed read', text, callName, mayBeHarmless: true });
  }

  #wrapCallback(callback: Callback): Callback {
    const actor = this.#actor;
    const { description, onConnection } = this.#options;
    return (...args) => {
      const [error, result] = args;
      const isNodeStyle = error === undefined || error === null;
      if (isNodeStyle || isError(error)) this.#recordWrite(isNodeStyle && result);
      this.#finishCall(() => (isNodeStyle ? describeResult(description, result) : 'begins'));
      // The caller crashed while this transaction was waiting to start. Reject, so that it rolls back and releases its
      // locks.
      if (actor.hasCrashed && this.#returnsPromise) return Promise.reject(new Error(CRASHED_MESSAGE));
      for (const each of args) if (isConnection(each)) onConnection?.(each);
      if (this.#hasReturned && !this.#returnsPromise)
        return this.#runtime.lateReplies.deliver(this.#lastStep, () =>
          this.#runtime.run({ actor }, () => callback(...args)),
        );
      const writesBefore = actor.writes.length;
      const returned = this.#runtime.run({ actor }, () => callback(...args));
      return isThenable(returned) && this.#returnsPromise
        ? this.#scheduleCommit(returned, writesBefore)
        : returned;
    };
  }

  #scheduleCommit(body: PromiseLike<unknown>, writesBefore: number): Promise<unknown> {
    const actor = this.#actor;
    const { name, queueOwner } = this.#options;
    const owner = this.#lastStep?.usesDatabase ? undefined : queueOwner;
    return new Promise((resolve, reject) => {
      const rollBack = (error: unknown) => {
        actor.rollBackWrites(writesBefore, owner);
        reject(error);
      };
      const onCrash = () => rollBack(new Error(CRASHED_MESSAGE));
      actor.crashCallbacks.push(onCrash);
      const finish = (verb: string, proceed: () => void) => {
        const run = () => {
          actor.crashCallbacks.splice(actor.crashCallbacks.indexOf(onCrash) >>> 0, 1);
          proceed();
        };
        if (actor.isScheduled) this.#enqueueOperation(`${name} ${verb}`, `${name} ${verb}`, run);
        else run();
      };
      body.then(
        (value) => finish('commits', () => resolve(value)),
        (error) => finish('rolls back', () => rollBack(error)),
      );
    });
  }
}

type Callback = (...args: unknown[]) => unknown;

/**
 * Returns the last argument if it is a callback. A class, such as an ORM's entity, is looked up by identity and must
 * not be wrapped. A class that was compiled to a plain function can only be told by its capitalised name.
 */
export function findCallback(args: readonly unknown[]): Callback | undefined {
  const last = args.at(-1);
  if (typeof last !== 'function') return undefined;
  const prototype = Object.getOwnPropertyDescriptor(last, 'prototype');
  const isClass = prototype !== undefined && (!prototype.writable || /^[A-Z]/.test(last.name));
  return isClass ? undefined : (last as Callback);
}
