/**
 * Servers and client processes for the property tests of clock drift and failover. Each server is an `Engine`, each
 * client is a `Redlock`, and each has its own clock, which follows one manual true time.
 *
 * Every grant is checked against the two safety properties: no other client holds the lock, and its fencing token is
 * the largest so far.
 *
 * This file and those two tests use only the public API, so you can copy them into your own project.
 */
import assert from 'node:assert';
import { Engine, type EngineConnection, type ManualClock, manualClock } from 'tidelock';
import {
  type Lock,
  LockLost,
  type LockOptions,
  LockUnavailable,
  Redlock,
  type RedlockOptions,
} from 'tidelock/redlock';

const RESOURCE = 'orders';

/** The parameters for fast-check. `SEED` chooses other runs, and `SOAK=1` makes many more. */
export function runParameters(numRuns: number): { seed: number; numRuns: number } {
  return { seed: Number(process.env.SEED || 20261229), numRuns: process.env.SOAK === '1' ? 3_000 : numRuns };
}

/** Returns the error of the smallest failing run, with its number of steps. It takes the result of `fc.assert`. */
export function findCounterexample(
  assertion: Promise<void>,
): Promise<{ message: string; stepCount: number }> {
  return assertion.then(
    () => assert.fail('the property holds'),
    ({ cause }) => cause,
  );
}

export interface ClientSetup {
  /** The speed of its clock, relative to true time. */
  readonly rate?: number;
  /** The time that replies and messages take to reach it. */
  readonly latencyMs?: number;
}

/** One step of a run. fast-check prints its description in a counterexample. */
export interface Step {
  run(deployment: Deployment): unknown;
  toString(): string;
}

export function step(description: string, run: Step['run']): Step {
  return { run, toString: () => description };
}

export class Deployment {
  readonly servers: readonly Engine[];
  readonly clients: readonly Client[];
  /** Called after each grant that has passed the checks. */
  onGrant = () => {};
  readonly #time = manualClock();
  #lastToken = 0;
  #stepCount = 0;
  #failure: unknown;

  /** @param serverRates the speed of each server's clock, relative to true time */
  constructor(serverRates: readonly number[], clients: readonly ClientSetup[], options: RedlockOptions = {}) {
    this.servers = serverRates.map((rate) => new Engine({ clock: this.#time.withRate(rate), replica: true }));
    const observer: Observer = {
      onGrant: (client, lock) => this.#checkGrant(client, lock),
      onError: (error) => {
        if (!(error instanceof LockUnavailable || error instanceof LockLost)) this.#failure ??= error;
      },
    };
    this.clients = clients.map(
      (setup) => new Client(this.#time, this.servers, { ...setup, options, observer }),
    );
  }

  get holder(): Client | undefined {
    return this.clients.find(({ isHolding }) => isHolding);
  }

  /** Lets every client use the lock once, as in a running application, and then runs the steps. */
  async run(steps: readonly Step[]): Promise<void> {
    this.#stepCount = steps.length;
    for (const client of this.clients) await this.expectGrant(client, 2_000);
    this.syncReplicas();
    for (const each of steps) {
      await each.run(this);
      await this.pass(0);
    }
  }

  /** Lets true time pass. @throws AssertionError if a grant was unsafe */
  async pass(ms: number): Promise<void> {
    await this.#time.advanceAsync(Math.max(ms, 0));
    if (this.#failure !== undefined)
      throw Object.assign(this.#failure as Error, { stepCount: this.#stepCount });
  }

  /** Saves the writes so far from being lost in a failover. */
  syncReplicas(): void {
    for (const server of this.servers) server.call('WAIT', 1, 0);
  }

  /** Liveness: the client gets the lock within this time. It then releases it. */
  async expectGrant(client: Client, withinMs: number): Promise<void> {
    const finished = Promise.race([client.acquire({ waitMs: 2 * withinMs }), this.#time.sleep(withinMs)]);
    await this.#time.advanceUntil(finished);
    await this.pass(0);
    assert(client.isHolding, `no grant within ${withinMs} ms`);
    client.release();
    await this.pass(client.latencyMs);
  }

  #checkGrant(client: Client, { token }: Lock): void {
    const holders = this.clients.filter((other) => other === client || other.isHolding);
    assert(holders.length === 1, 'two clients hold the lock');
    assert(token > this.#lastToken, 'a fencing token does not increase');
    this.#lastToken = token;
    this.onGrant();
  }
}

interface Observer {
  onGrant(client: Client, lock: Lock): void;
  onError(error: unknown): void;
}

/** A process with one `Redlock`. Its calls run in the background, and it makes one `acquire` call at a time. */
export class Client {
  readonly latencyMs: number;
  readonly #rate: number;
  readonly #connections: readonly EngineConnection[];
  readonly #locks: Redlock;
  readonly #observer: Observer;
  #lock: Lock | undefined;
  #waiting: AbortController | undefined;

  constructor(
    time: ManualClock,
    servers: readonly Engine[],
    setup: ClientSetup & { readonly options: RedlockOptions; readonly observer: Observer },
  ) {
    const { rate = 1, latencyMs = 0, options, observer } = setup;
    this.latencyMs = latencyMs;
    this.#rate = rate;
    this.#observer = observer;
    this.#connections = servers.map((server) => server.connect({ latencyMs }));
    this.#locks = new Redlock(this.#connections, { ...options, clock: time.withRate(rate) });
  }

  get isHolding(): boolean {
    return this.#lock?.isHeld === true;
  }

  /** The true time for which this client will still rely on its lock. */
  get remainingMs(): number {
    return (this.#lock?.remainingMs ?? 0) / this.#rate;
  }

  get usesOldMaster(): boolean {
    return this.#connections.some(({ isOnOldMaster }) => isOnOldMaster);
  }

  /**
   * Does nothing while the client holds the lock, and cancels its previous call if that is still waiting. The promise
   * never rejects.
   */
  async acquire(options: Pick<LockOptions, 'ttlMs' | 'waitMs' | 'renew'>): Promise<void> {
    if (this.isHolding) return;
    this.release();
    const { signal } = (this.#waiting = new AbortController());
    try {
      this.#lock = await this.#locks.acquire(RESOURCE, { ...options, signal });
      this.#observer.onGrant(this, this.#lock);
    } catch (error) {
      if (error !== signal.reason) this.#observer.onError(error);
    }
  }

  extend(): void {
    this.#lock?.extend().catch(this.#observer.onError);
  }

  /** Releases the lock, or stops waiting for it. */
  release(): void {
    this.#waiting?.abort();
    this.#lock?.release().catch(this.#observer.onError);
    this.#lock = undefined;
  }

  /** Moves to the current masters. */
  reconnect(): void {
    for (const connection of this.#connections) if (connection.isOnOldMaster) connection.reconnect();
  }
}
