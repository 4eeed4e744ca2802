/**
 * The script calls that are waiting for the debugger, from all processes of the debugged command. They are exchanged
 * through files in a temporary directory (script-tools/debugger/call-directory.ts), and handled one at a time.
 */
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { retryWhileBusy } from '../../../base/busy-file.ts';
import { TOOL_VARIABLES } from '../../../base/debug/script-tool.ts';
import { callFilePaths, PID_FILE, skipMarkerPath } from '../../../script-tools/debugger/call-directory.ts';
import type { CallOutcome, ForwardedCall } from '../../../script-tools/debugger/forwarded-call.ts';
import { generatePausableClockModule } from './pausable-clock.ts';

/** How often to poll the directory. */
const CALL_POLL_INTERVAL_MS = 20;

export interface WaitingCall extends ForwardedCall {
  /** The path of an RDB file with the engine's data at the time of the call. */
  readonly snapshotPath: string;
}

export class CallQueue {
  readonly #directory = mkdtempSync(join(tmpdir(), 'tidelock-debug-'));
  /** The waiting calls by path, in the order in which they were found. */
  readonly #waitingCallsByPath = new Map<string, WaitingCall>();
  #isOpen = true;

  constructor() {
    writeFileSync(join(this.#directory, PID_FILE), `${process.pid}`);
    writeFileSync(this.#clockFile, generatePausableClockModule(this.#freezeFile));
  }

  get #freezeFile(): string {
    return join(this.#directory, 'held');
  }

  /** Freezes or resumes all processes of the debugged program. */
  setFrozen(isHeld: boolean): void {
    if (isHeld) retryWhileBusy(() => writeFileSync(this.#freezeFile, `${process.pid}`));
    else retryWhileBusy(() => rmSync(this.#freezeFile, { force: true }));
  }

  get #clockFile(): string {
    return join(this.#directory, 'steady-clock.cjs');
  }

  /** The environment variables that make the command's processes send their script calls to this queue. */
  get environment(): Readonly<Record<string, string>> {
    const options = `--require ${JSON.stringify(this.#clockFile)}`;
    const { NODE_OPTIONS: given = '' } = process.env;
    return { [TOOL_VARIABLES.debug]: this.#directory, NODE_OPTIONS: `${given} ${options}`.trim() };
  }

  /** Waits for the next call. Resolves to undefined once the queue is closed. */
  async next(): Promise<WaitingCall | undefined> {
    while (this.#isOpen) {
      this.#scanForCalls();
      const [first] = this.#waitingCallsByPath.values();
      if (first !== undefined) return first;
      await new Promise((resolve) => setTimeout(resolve, CALL_POLL_INTERVAL_MS));
    }
    return undefined;
  }

  #scanForCalls(): void {
    for (const name of readdirSync(this.#directory)) {
      const path = join(this.#directory, name.replace(/\.call$/, ''));
      if (!name.endsWith('.call') || this.#waitingCallsByPath.has(path)) continue;
      const { request, data } = callFilePaths(path);
      this.#waitingCallsByPath.set(path, {
        ...(JSON.parse(readFileSync(request, 'utf8')) as ForwardedCall),
        snapshotPath: data,
      });
    }
  }

  /** Unblocks the process that made a call. Without an outcome, that process runs the script itself. */
  answer(call: WaitingCall, outcome?: CallOutcome): void {
    const path = call.snapshotPath.replace(/\.rdb$/, '');
    if (!this.#isOpen) return;
    const files = callFilePaths(path);
    writeFileSync(`${path}.new`, JSON.stringify(outcome ?? null));
    retryWhileBusy(() => renameSync(`${path}.new`, files.outcome));
    for (const file of [files.request, files.data]) retryWhileBusy(() => rmSync(file));
    this.#waitingCallsByPath.delete(path);
  }

  /**
   * Resolves when the calling process has read the outcome, or has exited. The outcome file must not be removed before
   * then.
   */
  async waitUntilOutcomeRead(call: WaitingCall, isRunning: () => boolean): Promise<void> {
    const { outcome } = callFilePaths(call.snapshotPath.replace(/\.rdb$/, ''));
    while (existsSync(outcome) && isRunning())
      await new Promise((resolve) => setTimeout(resolve, CALL_POLL_INTERVAL_MS));
  }

  /** Tells the debugged program to run this script without the debugger from now on, until `clearSkippedScripts` is called. */
  skipScript({ name }: ForwardedCall): void {
    writeFileSync(skipMarkerPath(this.#directory, name), '');
  }

  clearSkippedScripts(): void {
    if (!this.#isOpen) return;
    for (const name of readdirSync(this.#directory))
      if (name.endsWith('.pass')) rmSync(join(this.#directory, name));
  }

  /**
   * Stops intercepting script calls. The debugged program then runs all scripts itself, including calls that are
   * already waiting.
   */
  close(): void {
    this.#isOpen = false;
    for (const file of [join(this.#directory, PID_FILE), this.#freezeFile])
      retryWhileBusy(() => rmSync(file, { force: true }));
  }

  /**
   * Deletes the temporary directory. Call this only after the debugged program has exited: each of its new processes
   * preloads steady-clock.cjs from there, and a script call may still be writing to it.
   */
  removeDirectory(): void {
    retryWhileBusy(() => rmSync(this.#directory, { recursive: true, force: true }));
  }
}
