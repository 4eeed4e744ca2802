/**
 * Supervisor: knows which process answers at an engine's address, and keeps the engine's ports and event listeners on
 * that process. It only changes through `Faults`, which most engines never load.
 */

import type { Core } from '../core/core.ts';
import type { MovableListener } from '../network/movable-listener.ts';
import { type FaultHost, Faults, type NodeHooks } from './faults.ts';
import type { EngineOptions } from './option/engine-option.ts';
import { type ProcessSetup, ServerProcess, type Storage } from './server-process.ts';

/** Adds a listener to a process, and returns the function that removes it. */
type Subscribe = (core: Core) => () => void;

export class Supervisor implements FaultHost {
  /** The master. After `kill`, it is the process that was killed. */
  process: ServerProcess;
  setup: ProcessSetup;
  /** The data directory, from which the engine also restarts. */
  storage: Storage | undefined;
  /** Set for the engine of a Cluster's or ReplicaSet's node. */
  node: NodeHooks | undefined;
  /** Set once the engine has begun to close. */
  isClosed = false;
  /** Whether the engine has had a port or a direct connection, whose clients no router sees. */
  hasDirectClients = false;
  readonly #ports = new Set<MovableListener>();
  readonly #subscriptions = new Map<Subscribe, () => void>();
  #faults: Faults | undefined;
  #closing: Promise<void> | undefined;

  constructor(setup: ProcessSetup) {
    this.setup = setup;
    this.process = new ServerProcess(setup);
    this.switchTo(this.process);
    if (setup.options.replica === true) this.faults.replaceReplica();
  }

  get faults(): Faults {
    return (this.#faults ??= new Faults(this));
  }

  get isClosing(): boolean {
    return this.#closing !== undefined;
  }

  /** Whether no fault is in force. */
  get isHealthy(): boolean {
    const { isResponsive, core } = this.process;
    return isResponsive && !core.executor.busyScripts.isActive && this.#faults?.isActive !== true;
  }

  /** The master, and the old masters that still serve clients. */
  get masters(): readonly ServerProcess[] {
    return this.#faults?.masters ?? [this.process];
  }

  /** The core that accepts connections, or undefined while the engine is killed. */
  get listeningCore(): Core | undefined {
    return this.process.isKilled ? undefined : this.process.core;
  }

  /** Loads a data directory. */
  open(storage: Storage, onLoading: () => void | Promise<void>): Promise<void> {
    this.storage = storage;
    return this.process.open(storage, onLoading);
  }

  /** Changes the options with which the next process starts. */
  reconfigure(options: EngineOptions): void {
    const hadReplica = this.setup.options.replica === true;
    this.setup = { ...this.setup, options };
    if (hadReplica !== (options.replica === true)) this.faults.replaceReplica();
  }

  /** Keeps a port connected to the master until it is closed. */
  async addPort<Port extends MovableListener>(port: Port): Promise<Port> {
    this.hasDirectClients = true;
    this.#ports.add(port);
    await port.moveTo(this.listeningCore);
    return port;
  }

  /** Keeps an event listener on the master. Returns the function that removes it. */
  subscribe(subscribe: Subscribe): () => void {
    this.#subscriptions.set(subscribe, subscribe(this.process.core));
    return () => {
      this.#subscriptions.get(subscribe)?.();
      this.#subscriptions.delete(subscribe);
    };
  }

  createProcess(predecessor: Core): ServerProcess {
    return new ServerProcess(this.setup, predecessor);
  }

  /** Makes a process the master. Call `movePorts` afterwards. */
  switchTo(next: ServerProcess): void {
    this.process = next;
    next.core.onShutDown = () => {
      next.skipFinalSave();
      void (this.node === undefined ? this.close() : this.faults.kill());
    };
    for (const [subscribe, unsubscribe] of this.#subscriptions) {
      unsubscribe();
      this.#subscriptions.set(subscribe, subscribe(next.core));
    }
  }

  /** Points the ports at the master, or closes them while it is killed. */
  movePorts(): Promise<unknown> {
    return Promise.all([...this.#ports].map((port) => port.moveTo(this.listeningCore)));
  }

  resume(): void {
    if (this.#faults === undefined) this.process.core.stall.end();
    else this.#faults.resume();
  }

  /** Ends the calls of `loseReply` that haven't matched a command, and describes them. */
  takeMissedFaults(): readonly string[] {
    return this.#faults?.connections.lostReplies?.disarm() ?? [];
  }

  /** Undoes the faults that a test has left in force. */
  clearFaults(): Promise<void> | undefined {
    return (this.isHealthy ? this.#faults : this.faults)?.clear();
  }

  /** Closes the ports, saves the data and stops every process. @throws Error if the data can't be saved, or a fault has missed */
  close(): Promise<void> {
    this.isClosed = true;
    this.#closing ??= this.#shutDown().finally(() => (this.#closing = undefined));
    return this.#closing;
  }

  async #shutDown(): Promise<void> {
    if (this.#faults !== undefined) await this.#faults.close();
    await Promise.all([...this.#ports].map((port) => port.close()));
    await this.process.close();
    this.#faults?.connections.checkMissed();
  }
}
