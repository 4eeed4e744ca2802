/** Delays a master's shutdown, with writes paused, until its replicas have caught up. */
import type { DemotableMaster } from './failover.ts';

export class ShutdownWait {
  readonly #node: DemotableMaster;
  /** The offset that every replica must reach. */
  #targetOffset = 0;
  #resolve: ((isReady: boolean) => void) | undefined;
  #result: Promise<boolean> | undefined;

  constructor(node: DemotableMaster) {
    this.#node = node;
  }

  /**
   * Resolves to true when all replicas have caught up or `shutdown-timeout` has passed, or to false if the shutdown is
   * aborted. Returns undefined if there is nothing to wait for. With `isNow`, it only waits if another shutdown is
   * already waiting, as in redis-server.
   */
  begin({ isNow }: { readonly isNow: boolean }): Promise<boolean> | undefined {
    if (this.#result !== undefined) return this.#result;
    const { core, offset } = this.#node;
    this.#targetOffset = offset;
    const timeoutMs = core.config['shutdown-timeout'] * 1000;
    if (isNow || timeoutMs === 0 || this.#areReplicasCaughtUp) return undefined;
    core.log.write('notice', 'Waiting for replicas before shutting down.');
    core.clients.startPause('shutdown', { timeoutMs, mode: 'write' });
    const timer = core.world.setTimer(() => this.#resolve?.(true), timeoutMs, { keepsAlive: true });
    this.#result = new Promise((resolve) => {
      this.#resolve = (isReady) => {
        this.#resolve = this.#result = undefined;
        timer.cancel();
        core.clients.endPause('shutdown');
        resolve(isReady);
      };
    });
    this.#node.requestAcknowledgements();
    return this.#result;
  }

  /** Called when a replica has acknowledged an offset or disconnected. */
  resolveIfCaughtUp(): void {
    if (this.#resolve !== undefined && this.#areReplicasCaughtUp) this.#resolve(true);
  }

  /** Aborts the shutdown. Returns false if none was in progress. */
  abort(): boolean {
    const wasLeaving = this.#resolve !== undefined;
    this.#resolve?.(false);
    return wasLeaving;
  }

  get #areReplicasCaughtUp(): boolean {
    return this.#node.replicas.every(({ offset }) => offset >= this.#targetOffset);
  }
}
