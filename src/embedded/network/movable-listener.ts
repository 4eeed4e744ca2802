/** Lets a port or a socket file outlive the server process behind it, across a restart or a failover. */
import type { Core } from '../core/core.ts';

export interface MovableListener {
  /**
   * Passes new connections to `core` from now on, or refuses them if it is undefined. Open connections stay where they
   * are. @throws Error from node:net if the address can't be opened again
   */
  moveTo(core: Core | undefined): Promise<void>;
  /** Stops listening for good, and closes the connections. */
  close(): Promise<void>;
}

/** How to open and close an address, and whether it is open to begin with. */
interface PortSteps {
  readonly isOpen: boolean;
  open(): Promise<unknown>;
  close(): Promise<unknown>;
}

/** Opens and closes an address, one step at a time, so that it ends up in the state that was asked for last. */
export class PortSwitch {
  readonly #steps: PortSteps;
  #isOpen: boolean;
  isClosedForGood = false;
  /** Undefined while no step is running. */
  #lastStep: Promise<unknown> | undefined;

  constructor(steps: PortSteps) {
    this.#steps = steps;
    this.#isOpen = steps.isOpen;
  }

  /** Closes the address, and keeps it closed. */
  closeForGood(): Promise<void> {
    this.isClosedForGood = true;
    return this.set(false);
  }

  /** Begins synchronously unless an earlier step is still running. */
  async set(isOpen: boolean): Promise<void> {
    const step = async (): Promise<void> => {
      if (isOpen === this.#isOpen || (isOpen && this.isClosedForGood)) return;
      await (isOpen ? this.#steps.open() : this.#steps.close());
      this.#isOpen = isOpen;
    };
    const running = this.#lastStep?.then(step, step) ?? step();
    this.#lastStep = running;
    try {
      await running;
    } finally {
      if (this.#lastStep === running) this.#lastStep = undefined;
    }
  }
}
