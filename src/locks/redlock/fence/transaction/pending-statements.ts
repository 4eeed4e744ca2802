/**
 * Limits the damage when the database blocks `enter`, usually because an earlier holder is stuck in its transaction. A statement
 * can't be cancelled through the user's `query` function, so it keeps its connection after its caller has given up. Later callers
 * for that name therefore wait in this process, instead of taking one more connection each.
 *
 * Callers poll their lock instead of listening to its signal, because a signal makes a lock send requests in the background.
 */
import { createPerProcess, type Host } from '../../../../base/host/host.ts';
import { isThenable } from '../../../../base/input/value-kind.ts';
import { isCloudflareWorker } from '../../../../base/platform/runtime.ts';
import type { World } from '../../../../base/world.ts';
import { sleep } from '../../scheduling/sleep.ts';
import { createStaleToken, type Holder } from './fenced-holder.ts';
import type { MaybeAsync } from './maybe-async.ts';

const POLL_INTERVAL_MS = 250;
/** Counted in polls, so that a pause of this process isn't blamed on the database. */
const POLLS_BEFORE_WARNING = 8;
/** With a limit of one, a single dead connection would block its name until the driver noticed. */
const MAX_ABANDONED_PER_NAME = 2;

interface Statement {
  readonly holder: Holder;
  /** The resources whose rows it may have to wait for. */
  readonly resources: readonly string[];
}

type StatementsByResource = Map<string, Set<Statement>>;

export class PendingStatements {
  readonly #world: World;
  readonly #host: Host;
  readonly #getPending: () => StatementsByResource;

  constructor(world: World, host: Host) {
    this.#world = world;
    this.#host = host;
    this.#getPending = createPerProcess(host, () => new Map());
  }

  /** Calls `send`, and waits for its result. @throws StaleToken if the lock's signal aborts first */
  async run<T>(statement: Statement, send: () => MaybeAsync<T>): Promise<T> {
    const pending = this.#getPending();
    while (statement.resources.some((resource) => isBlocked(pending.get(resource)))) {
      await sleep(this.#world, POLL_INTERVAL_MS);
      if (hasGivenUp(statement.holder)) throw createGivenUpError(statement.holder);
    }
    const reply = send();
    return isThenable(reply) ? this.#watch(statement, reply, pending) : reply;
  }

  #watch<T>(statement: Statement, reply: PromiseLike<T>, pending: StatementsByResource): Promise<T> {
    const { holder } = statement;
    add(pending, statement);
    return new Promise((resolve, reject) => {
      let polls = 0;
      const poll = () => {
        if (++polls === POLLS_BEFORE_WARNING) warnOfBlockedEnter(this.#host, holder);
        const isAbandoned = hasGivenUp(holder);
        if (isAbandoned) reject(createGivenUpError(holder));
        if (!isAbandoned || polls < POLLS_BEFORE_WARNING)
          timer = this.#host.setWatchdog(poll, POLL_INTERVAL_MS);
      };
      let timer = this.#host.setWatchdog(poll, POLL_INTERVAL_MS);
      reply.then(resolve, reject).then(() => {
        timer.cancel();
        remove(pending, statement);
      });
    });
  }
}

function isBlocked(statements: Iterable<Statement> = []): boolean {
  return [...statements].filter(({ holder }) => !holder.isHeld()).length >= MAX_ABANDONED_PER_NAME;
}

function add(pending: StatementsByResource, statement: Statement): void {
  // On Workers, a connection closes with its request, and the statement's promise then never settles.
  if (isCloudflareWorker()) return;
  for (const resource of statement.resources)
    pending.set(resource, (pending.get(resource) ?? new Set<Statement>()).add(statement));
}

function remove(pending: StatementsByResource, statement: Statement): void {
  for (const resource of statement.resources) {
    const statements = pending.get(resource);
    statements?.delete(statement);
    if (statements?.size === 0) pending.delete(resource);
  }
}

function hasGivenUp(holder: Holder): boolean {
  return holder.isAborted?.() ?? !holder.isHeld();
}

function createGivenUpError(holder: Holder): Error {
  const detail = 'the lock was lost or given up while enter was waiting for the database';
  return createStaleToken(holder, holder.resources.join(', '), detail);
}

function warnOfBlockedEnter(host: Host, { resources }: Holder): void {
  host.warnOnce(
    'TIDELOCK_FENCE',
    `The fence has waited ${(POLLS_BEFORE_WARNING * POLL_INTERVAL_MS) / 1_000} s for the database to let a holder enter. Redis is not the cause: ` +
      "an earlier holder's transaction may still be open, or your connection pool may be exhausted. " +
      'Keep slow work outside transactions, and let the database end idle ones.',
    `The first such lock was ${resources.join(', ')}.`,
  );
}
