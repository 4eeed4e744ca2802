/**
 * The page's connection to the worker. It coalesces rapid slider moves into the latest one, and replaces the worker if
 * a script can't be interrupted.
 */
import type {
  Completions,
  Dataset,
  FromWorker,
  HelpRequest,
  HoverInfo,
  Input,
  ToWorker,
} from '../protocol.ts';
import { startWorker } from './worker-start.ts';

/**
 * How long the worker may take to stop a script, or to start a new one, before it is replaced. Starting has a longer
 * timeout because setup commands may still be running.
 */
const STOP_TIMEOUT_MS = 1500;
const START_TIMEOUT_MS = 5000;
/** The page offers Stop once a console command has taken this long. */
const SLOW_COMMAND_MS = 200;

export interface EngineListener {
  onMessage(message: FromWorker): void;
  onConsoleBusy(isBusy: boolean): void;
  /** Called after an unresponsive worker has been replaced. The last run is lost. */
  onWorkerReplaced(): void;
}

export class EngineClient {
  readonly #listener: EngineListener;
  #worker: Worker;
  #runId = 0;
  /**
   * The latest request to run a script, kept until the worker acknowledges it. If the worker is replaced before then,
   * the request is sent to the new worker.
   */
  #unacknowledgedRun: ToWorker | undefined;
  #isStepRequestPending = false;
  #pendingStep: number | undefined;
  #watchdogTimer: number | undefined;
  #isReady = false;
  #isStopping = false;
  /** Whether the latest run is executing Lua, or hasn't begun yet. */
  #isScriptRunning = false;
  #pendingCommandCount = 0;
  #slowCommandTimer: number | undefined;
  #dataset: Dataset | undefined;
  #queryCount = 0;
  readonly #pendingQueries = new Map<number, (answer: Completions | HoverInfo | undefined) => void>();

  constructor(listener: EngineListener) {
    this.#listener = listener;
    this.#worker = this.#listenTo(globalThis.firstWorker ?? startWorker());
  }

  /** Sets the data that all later runs start with. */
  loadDataset(dataset: Dataset): void {
    this.#dataset = dataset;
    this.send({ kind: 'load', dataset });
  }

  run(input: Input): void {
    const id = ++this.#runId;
    this.#isScriptRunning = true;
    this.#isStopping = false;
    this.#isStepRequestPending = false;
    this.#pendingStep = undefined;
    this.#unacknowledgedRun = { kind: 'run', id, input };
    this.send(this.#unacknowledgedRun);
    this.send({ kind: 'check', id, input });
    if (this.#isReady) this.#startWatchdog(START_TIMEOUT_MS);
  }

  /** Goes to a step of the run. While the worker is busy with an earlier move, only the latest request is kept. */
  goToStep(step: number): void {
    this.#pendingStep = step;
    if (this.#isStepRequestPending) return;
    this.#isStepRequestPending = true;
    this.#pendingStep = undefined;
    this.send({ kind: 'go', id: this.#runId, step });
  }

  /** Goes to the next execution of a line. */
  seekLine(line: number): void {
    this.send({ kind: 'seek', id: this.#runId, line });
  }

  /** Goes to the next or previous breakpoint. */
  continueTo(lines: readonly number[], direction: 'forward' | 'back'): void {
    this.send({ kind: 'continue', id: this.#runId, lines, direction });
  }

  sendToConsole(message: Extract<ToWorker, { readonly kind: 'type' | 'eval' }>): void {
    this.send(message);
    if (++this.#pendingCommandCount === 1)
      this.#slowCommandTimer = setTimeout(() => this.#listener.onConsoleBusy(true), SLOW_COMMAND_MS);
  }

  /** Pauses the script at its current line, or ends one that the console has sent. */
  stop(): void {
    if (!this.#isScriptRunning && this.#pendingCommandCount === 0) return;
    this.send({ kind: 'stop' });
    this.#isStopping = true;
    this.#startWatchdog(STOP_TIMEOUT_MS);
  }

  /** Profiles the script of the last run. */
  profile(input: Input): void {
    this.send({ kind: 'time', id: this.#runId, input });
  }

  send(message: ToWorker): void {
    this.#worker.postMessage(message);
  }

  /**
   * Asks for a completion or explanation. Resolves to undefined if there is none, or if the worker is replaced first.
   */
  query(request: HelpRequest): Promise<Completions | HoverInfo | undefined> {
    const queryId = ++this.#queryCount;
    return new Promise((resolve) => {
      this.#pendingQueries.set(queryId, resolve);
      this.send({ kind: 'ask', queryId, question: request });
    });
  }

  #resolveQuery(number: number, answer: Completions | HoverInfo | undefined): void {
    this.#pendingQueries.get(number)?.(answer);
    this.#pendingQueries.delete(number);
  }

  #listenTo(worker: Worker): Worker {
    worker.onmessage = ({ data }: MessageEvent<FromWorker>) => this.#onMessage(data);
    return worker;
  }

  #onMessage(message: FromWorker): void {
    // Other messages may have been sent before the script got stuck, so only its end shows that it has stopped.
    if (message.kind === 'halted' && message.id === this.#runId) this.#isScriptRunning = false;
    if (message.kind === 'console-idle' && --this.#pendingCommandCount === 0) {
      clearTimeout(this.#slowCommandTimer);
      this.#listener.onConsoleBusy(false);
    }
    this.#isStopping &&= this.#isScriptRunning || this.#pendingCommandCount > 0;
    if (!this.#isStopping) clearTimeout(this.#watchdogTimer);
    this.#isReady = true;
    if (message.kind === 'answer') this.#resolveQuery(message.queryId, message.answer);
    else if ('id' in message && message.id !== this.#runId) return;
    if (message.kind === 'begun') this.#unacknowledgedRun = undefined;
    this.#listener.onMessage(message);
    if (message.kind !== 'step-state') return;
    this.#isStepRequestPending = false;
    if (this.#pendingStep !== undefined) this.goToStep(this.#pendingStep);
  }

  #startWatchdog(ms: number): void {
    clearTimeout(this.#watchdogTimer);
    this.#watchdogTimer = setTimeout(() => this.#replaceWorker(), ms);
  }

  #replaceWorker(): void {
    this.#worker.terminate();
    for (const number of this.#pendingQueries.keys()) this.#resolveQuery(number, undefined);
    clearTimeout(this.#slowCommandTimer);
    this.#pendingCommandCount = 0;
    this.#isScriptRunning = false;
    this.#isReady = false;
    this.#isStopping = false;
    this.#isStepRequestPending = false;
    this.#worker = this.#listenTo(startWorker());
    if (this.#dataset !== undefined) this.loadDataset(this.#dataset);
    this.#listener.onWorkerReplaced();
    if (this.#unacknowledgedRun?.kind === 'run') this.run(this.#unacknowledgedRun.input);
  }
}
