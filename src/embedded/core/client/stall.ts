/**
 * Stall: makes a server behave like a process that is stopped with SIGSTOP. It accepts connections, but reads and
 * writes nothing until it resumes. Unlike under CLIENT PAUSE, a request still runs if its client has given up meanwhile.
 */

/** The parts of the engine that Stall depends on. */
export interface StallHost {
  readonly executor: { setRejectionSource(part: 'stall', isOn: boolean): void; resumePostponed(): void };
}

export class Stall {
  isActive = false;
  readonly #host: StallHost;
  #heldBack: (() => void)[] = [];

  constructor(host: StallHost) {
    this.#host = host;
  }

  begin(): void {
    this.isActive = true;
    this.#host.executor.setRejectionSource('stall', true);
  }

  /** Holds back a connection's input or output until the stall ends. */
  holdBack(work: () => void): void {
    this.#heldBack.push(work);
  }

  /** Ends the stall, and catches up in order of arrival. */
  end(): void {
    if (!this.isActive) return;
    const heldBack = this.#heldBack;
    this.abandon();
    this.#host.executor.resumePostponed();
    for (const work of heldBack) work();
  }

  /** Ends the stall without catching up, because the server has stopped. */
  abandon(): void {
    this.isActive = false;
    this.#heldBack = [];
    this.#host.executor.setRejectionSource('stall', false);
  }
}
