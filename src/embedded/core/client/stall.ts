/**
 * Stall: makes a server behave like a process that is stopped with SIGSTOP. Clients can connect, but it reads, writes,
 * closes and expires nothing until it resumes. Unlike under CLIENT PAUSE, a request still runs if its client
 * has given up meanwhile.
 */

/** The parts of the engine that Stall depends on. */
export interface StallHost {
  readonly executor: { setRejectionSource(part: 'stall', isOn: boolean): void; resumePostponed(): void };
}

export class Stall {
  isActive = false;
  /** Whether the server was stalled when it stopped. */
  isAbandoned = false;
  readonly #host: StallHost;
  readonly #heldBack: { readonly work: () => void; readonly onAbandon: (() => void) | undefined }[] = [];

  constructor(host: StallHost) {
    this.#host = host;
  }

  begin(): void {
    this.isActive = true;
    this.#host.executor.setRejectionSource('stall', true);
  }

  /** Runs `work` now, or else when the stall ends. If the server stops first, it calls `onAbandon` instead. */
  run(work: () => void, onAbandon?: () => void): void {
    if (this.isActive) this.#heldBack.push({ work, onAbandon });
    else work();
  }

  /** Ends the stall, and catches up in order of arrival. */
  end(): void {
    if (!this.isActive) return;
    const heldBack = this.#deactivate();
    this.#host.executor.resumePostponed();
    for (const { work } of heldBack) work();
  }

  /** Ends the stall without catching up, because the server has stopped. */
  abandon(): void {
    this.isAbandoned ||= this.isActive;
    for (const { onAbandon } of this.#deactivate()) onAbandon?.();
  }

  #deactivate() {
    this.isActive = false;
    this.#host.executor.setRejectionSource('stall', false);
    return this.#heldBack.splice(0);
  }
}
