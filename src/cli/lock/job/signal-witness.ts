/**
 * Tells a signal for tidelock alone from one for every process of a systemd unit, which must not be forwarded: a command
 * that gets SIGTERM twice often dies in the middle of its cleanup.
 *
 * A signal doesn't say who else has received it, so an idle `cat` serves as a witness. It has its own session, and unlike the
 * watchdog it is neither a Node process nor our direct child. So a signal to our process group, `pkill node` and `pkill -P` don't
 * reach it, just as they miss part of the job. In any doubt, the signal is forwarded.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';

/** The shell survives the signals, and exits with 128 plus the number of the one that has killed `cat`. */
const WITNESS_SCRIPT = 'trap : HUP INT QUIT TERM; cat; exit $?';
/** The longest time between tidelock's signal and the witness's death for both to count as one stop. */
const SAME_STOP_MS = 200;

export class SignalWitness {
  /** Its standard input closes when this process exits, so it can't be left behind. */
  readonly #child: ChildProcess | undefined =
    process.platform === 'linux'
      ? spawn('/bin/sh', ['-c', WITNESS_SCRIPT], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
      : undefined;
  readonly #timers = new Set<NodeJS.Timeout>();
  #diedAtMs = Number.NEGATIVE_INFINITY;

  constructor() {
    this.#child
      ?.on('error', () => {})
      .on('exit', () => {
        this.#diedAtMs = performance.now();
      });
  }

  /** Calls back with whether the signal that this process has just received has also killed the witness. */
  whenKnown(signal: NodeJS.Signals, callback: (hasReachedUnit: boolean) => void): void {
    const child = this.#child;
    if (child?.pid === undefined) {
      callback(false);
      return;
    }
    const earliestAtMs = performance.now() - SAME_STOP_MS;
    const decide = () => {
      if (!this.#timers.delete(timer)) return;
      const hasReachedUnit =
        child.exitCode === 128 + constants.signals[signal] && this.#diedAtMs >= earliestAtMs;
      // One death only accounts for one signal.
      if (hasReachedUnit) this.#diedAtMs = Number.NEGATIVE_INFINITY;
      callback(hasReachedUnit);
    };
    // After a stall, timers run before the event loop has seen the witness's exit.
    const timer = setTimeout(() => setImmediate(decide), SAME_STOP_MS);
    this.#timers.add(timer);
  }

  /** Stops the witness, and drops the callbacks that are still due. */
  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    this.#child?.stdin?.destroy();
    this.#child?.unref();
  }
}
