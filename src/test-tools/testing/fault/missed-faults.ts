/**
 * MissedFaults: warns about a fault on a server that no client uses. Every address has a server, so a mistyped one is no
 * error, and code without any error handling would pass its outage test.
 *
 * A test may kill a server before its client connects. So a fault only counts as missed once it is over.
 */
import type { Engine } from '../../../embedded/engine/engine.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';

const MAX_LISTED_ADDRESSES = 8;

/** A call of a fault method. Like all addresses in this file, its address is normalized. */
export interface FaultCall {
  readonly method: string;
  readonly address: string;
}

export class MissedFaults {
  readonly #engines: ReadonlyMap<string, Engine>;
  /** The addresses that clients have used, or tried to, since the last reset. */
  readonly #usedAddresses = new Set<string>();
  /** The first fault on each engine that had no client at the time. */
  readonly #unconfirmed = new Map<Engine, FaultCall>();
  readonly #onBeforeExit = (): void => this.report();

  constructor(engines: ReadonlyMap<string, Engine>) {
    this.#engines = engines;
  }

  noteClient(address: string): void {
    this.#usedAddresses.add(address);
  }

  /** Call it before the fault closes any connection. */
  noteFault(engine: Engine, call: FaultCall): void {
    if (this.#mayHaveClients(engine) || this.#unconfirmed.has(engine)) return;
    if (this.#unconfirmed.size === 0) mainGlobal.process.once('beforeExit', this.#onBeforeExit);
    this.#unconfirmed.set(engine, call);
  }

  /** Warns about the faults that have met no client, on one engine or on all. */
  report(only?: Engine): void {
    for (const [engine, call] of this.#unconfirmed) {
      if (only !== undefined && engine !== only) continue;
      this.#unconfirmed.delete(engine);
      // A test without any client may be calling the engine itself.
      if (!this.#mayHaveClients(engine) && this.#listUsedAddresses().length > 0)
        this.warn(call, 'no client uses that address');
    }
    if (this.#unconfirmed.size === 0) mainGlobal.process.off('beforeExit', this.#onBeforeExit);
  }

  get hasConnectedClients(): boolean {
    return [...this.#engines.values()].some(hasConnections);
  }

  /** Reports the faults of a test that has finished, and forgets its clients. */
  reset(): void {
    this.report();
    this.#usedAddresses.clear();
  }

  warn({ method, address }: FaultCall, reason: string): void {
    const used = this.#listUsedAddresses().slice(-MAX_LISTED_ADDRESSES);
    const advice = used.length === 0 ? '' : ` Your clients use ${used.join(', ')}.`;
    mainGlobal.process.emitWarning(
      `servers.${method}() at ${address} affected no client, because ${reason}.${advice}`,
      {
        type: 'TidelockWarning',
        code: 'TIDELOCK_MISSED_FAULT',
      },
    );
  }

  #mayHaveClients(engine: Engine): boolean {
    const isUsed = this.#listUsedAddresses().some((address) => this.#engines.get(address) === engine);
    return isUsed || engine.supervisor.hasDirectClients;
  }

  /** Also remembers the connections that are open now, which may predate the last reset, or have come through a port. */
  #listUsedAddresses(): readonly string[] {
    // Of an engine's addresses, the last is the one that it listens on.
    const addressByEngine = new Map([...this.#engines].map(([address, engine]) => [engine, address]));
    for (const [engine, address] of addressByEngine) if (hasConnections(engine)) this.noteClient(address);
    return [...this.#usedAddresses];
  }
}

function hasConnections({ supervisor }: Engine): boolean {
  return supervisor.masters.some(({ core }) => core.clients.sessions.size > 0);
}
