/** The web worker's entry point, which handles the page's messages. A new run cancels the previous one. */
import { realSetImmediate } from '../../../base/event-loop.ts';
import type { Completions, FromWorker, HelpRequest, HoverInfo, Input, ToWorker } from '../protocol.ts';
import { ConsoleClients } from './client.ts';
import { EditorAssistant } from './editor-assistant.ts';
import { ScriptWorkbench } from './workbench.ts';

/** The part of the worker's global scope that we use. This file is compiled without the DOM types. */
interface WorkerScope {
  onmessage: ((event: { readonly data: ToWorker }) => void) | null;
  postMessage(message: FromWorker): void;
}

type Handlers = {
  readonly [Kind in ToWorker['kind']]: (message: Extract<ToWorker, { readonly kind: Kind }>) => void;
};

class PageWorker {
  readonly #send: (message: FromWorker) => void;
  readonly #workbench = new ScriptWorkbench();
  readonly #assistant = new EditorAssistant();
  #consoleClients: ConsoleClients | undefined;
  /** The id of the latest run. */
  #currentRunId = 0;
  #isRunning = false;
  #isStopped = false;

  constructor(send: (message: FromWorker) => void) {
    this.#send = send;
  }

  readonly #handlers: Handlers = {
    load: ({ dataset }) => this.#workbench.loadDataset(dataset),
    run: ({ id, input }) => void this.#run(id, input),
    check: ({ id, input: { script, server } }) =>
      this.#send({ kind: 'checked', id, findings: this.#assistant.diagnosticsIn(script, server) }),
    go: ({ id, step }) => {
      if (id !== this.#currentRunId || this.#isRunning) return;
      this.#closeConsole();
      this.#send({ kind: 'step-state', id, stepState: this.#workbench.goTo(step) });
    },
    time: ({ id, input }) => this.#send({ kind: 'timed', id, timing: this.#workbench.profile(input) }),
    seek: ({ id, line }) => {
      if (id !== this.#currentRunId || this.#isRunning) return;
      this.#closeConsole();
      this.#send({ kind: 'step-state', id, stepState: this.#workbench.seekLine(line) });
    },
    stop: () => {
      this.#isStopped = true;
    },
    ask: ({ queryId, question }) =>
      this.#send({ kind: 'answer', queryId, answer: this.#answerHelpRequest(question) }),
    type: ({ client, line }) => this.#openConsole().runLine(client, line),
    eval: ({ client, input }) => this.#openConsole().runScript(client, input),
  };

  handleMessage(message: ToWorker): void {
    const handle = this.#handlers[message.kind] as (message: ToWorker) => void;
    handle(message);
  }

  async #run(id: number, input: Input): Promise<void> {
    this.#currentRunId = id;
    this.#isStopped = false;
    this.#isRunning = true;
    this.#closeConsole();
    this.#send({ kind: 'begun', id });
    const run = await this.#workbench.run(input, async () => {
      await new Promise<void>((resolve) => realSetImmediate(resolve));
      return this.#currentRunId === id && !this.#isStopped;
    });
    if (this.#currentRunId !== id) return;
    this.#isRunning = false;
    this.#closeConsole();
    this.#send({ kind: 'ran', id, run, stepState: this.#workbench.goTo(run.stepCount) });
  }

  #answerHelpRequest({ topic, script, offset }: HelpRequest): Completions | HoverInfo | undefined {
    if (topic === 'usage') return this.#assistant.commandSyntaxFor(script);
    return topic === 'completion'
      ? this.#assistant.complete(script, offset)
      : this.#assistant.hoverInfoAt(script, offset);
  }

  #openConsole(): ConsoleClients {
    this.#consoleClients ??= new ConsoleClients(this.#workbench.forkForConsole(), {
      onOutput: (client, text, isWaiting) => this.#send({ kind: 'heard', client, text, isWaiting }),
      onDataChanged: (data) => this.#send({ kind: 'data', data }),
    });
    return this.#consoleClients;
  }

  /**
   * Disconnects the console's clients. The Data panel is about to show the data of another run or step, and the console
   * must then reconnect to a copy of that data.
   */
  #closeConsole(): void {
    if (this.#consoleClients === undefined) return;
    this.#consoleClients.close();
    this.#consoleClients = undefined;
    this.#send({ kind: 'reset' });
  }
}

const workerScope = globalThis as never as WorkerScope;
const worker = new PageWorker((message) => workerScope.postMessage(message));
workerScope.onmessage = ({ data }) => worker.handleMessage(data);
workerScope.postMessage({ kind: 'ready' });
