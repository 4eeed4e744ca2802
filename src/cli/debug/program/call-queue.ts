/** CallQueue: the calls that wait in all processes of a program for the debugger, one after another (script/debugger/call-folder.ts). */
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
import type { CallOutcome, HandedCall } from '../../../engine/script/handed-call.ts';
import { CALL_FOLDER } from '../../../engine/script/watched-scripts.ts';
import { callFiles, DEBUGGER, passFile } from '../../../script/debugger/call-folder.ts';
import { steadyClockModule } from './steady-clock.ts';

/** How often it looks for the next call, ms. */
const EVERY_MS = 20;

export interface WaitingCall extends HandedCall {
  /** The RDB file with the data. */
  readonly data: string;
}

export class CallQueue {
  readonly #folder = mkdtempSync(join(tmpdir(), 'tidelock-debug-'));
  /** The paths of calls that wait, in the order in which they were found. */
  readonly #waiting = new Map<string, WaitingCall>();
  #isOpen = true;

  constructor() {
    writeFileSync(join(this.#folder, DEBUGGER), `${process.pid}`);
    writeFileSync(this.#clockFile, steadyClockModule(this.#heldFile));
  }

  get #heldFile(): string {
    return join(this.#folder, 'held');
  }

  /** All processes of the program stand still from now on, or go on. */
  hold(isHeld: boolean): void {
    if (isHeld) writeFileSync(this.#heldFile, `${process.pid}`);
    else rmSync(this.#heldFile, { force: true });
  }

  get #clockFile(): string {
    return join(this.#folder, 'steady-clock.cjs');
  }

  /** What makes the processes of a program hand over their calls. */
  get environment(): Readonly<Record<string, string>> {
    const options = `--require ${JSON.stringify(this.#clockFile)}`;
    const { NODE_OPTIONS: given = '' } = process.env;
    return { [CALL_FOLDER]: this.#folder, NODE_OPTIONS: `${given} ${options}`.trim() };
  }

  /** The next call; undefined when the queue is closed. */
  async next(): Promise<WaitingCall | undefined> {
    while (this.#isOpen) {
      this.#look();
      const [first] = this.#waiting.values();
      if (first !== undefined) return first;
      await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
    }
    return undefined;
  }

  #look(): void {
    for (const name of readdirSync(this.#folder)) {
      const path = join(this.#folder, name.replace(/\.call$/, ''));
      if (!name.endsWith('.call') || this.#waiting.has(path)) continue;
      const { words, data } = callFiles(path);
      this.#waiting.set(path, { ...(JSON.parse(readFileSync(words, 'utf8')) as HandedCall), data });
    }
  }

  /** Ends the wait of a call. Without an outcome, the program runs it itself. */
  answer(call: WaitingCall, outcome?: CallOutcome): void {
    const path = call.data.replace(/\.rdb$/, '');
    if (!this.#isOpen) return;
    const files = callFiles(path);
    writeFileSync(`${path}.new`, JSON.stringify(outcome ?? null));
    renameSync(`${path}.new`, files.outcome);
    for (const file of [files.words, files.data]) rmSync(file);
    this.#waiting.delete(path);
  }

  /** Resolves when the program has read what a call was answered. Its file must be there until then. */
  async taken(call: WaitingCall, isRunning: () => boolean): Promise<void> {
    const { outcome } = callFiles(call.data.replace(/\.rdb$/, ''));
    while (existsSync(outcome) && isRunning()) await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
  }

  /** From now on, the program runs the calls of this script itself, until `wantAll`. */
  pass({ name }: HandedCall): void {
    writeFileSync(passFile(this.#folder, name), '');
  }

  wantAll(): void {
    if (!this.#isOpen) return;
    for (const name of readdirSync(this.#folder))
      if (name.endsWith('.pass')) rmSync(join(this.#folder, name));
  }

  /** The program runs all calls itself, also those that wait. */
  close(): void {
    this.#isOpen = false;
    for (const file of [join(this.#folder, DEBUGGER), this.#heldFile]) rmSync(file, { force: true });
  }

  /** Only when the program is over: each process that it starts loads the clock from the folder, and a call may be on its way there. */
  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
