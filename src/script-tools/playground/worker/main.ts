/** The web worker's entry point, which handles the page's messages. A new run cancels the previous one. */
import { realSetImmediate } from '../../../base/event-loop.ts';
import type {
  Completions,
  FromWorker,
  HelpRequest,
  HoverInfo,
  Input,
  StepState,
  ToWorker,
} from '../protocol.ts';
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
    go: ({ id, step }) => this.#move(id, () => this.#workbench.goTo(step)),
    seek: ({ id, line }) => this.#move(id, () => this.#workbench.seekLines([line])),
    continue: ({ id, lines, direction }) =>
      this.#move(id, () => this.#workbench.continueTo(lines, direction)),
    time: ({ id, input }) => this.#send({ kind: 'timed', id, timing: this.#workbench.profile(input) }),
    stop: () => {
      this.#isStopped = true;
      this.#consoleClients?.stopScript();
    },
    ask: ({ queryId, question }) =>
      this.#send({ kind: 'answer', queryId, answer: this.#answerHelpRequest(question) }),
    type: ({ client, line, input }) => this.#useConsole(input, (clients) => clients.runLine(client, line)),
    eval: ({ client, input }) => this.#useConsole(input, (clients) => clients.runScript(client, input)),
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
    const run = await this.#workbench.run(
      input,
      async () => {
        await new Promise<void>((resolve) => realSetImmediate(resolve));
        return this.#currentRunId === id && !this.#isStopped;
      },
      () => this.#send({ kind: 'halted', id }),
    );
    if (this.#currentRunId !== id) return;
    this.#isRunning = false;
    this.#closeConsole();
    const { breakpoints = [] } = input;
    const stopsAtEnd = breakpoints.length === 0 || run.reply === undefined;
    const stepState = stopsAtEnd
      ? this.#workbench.goTo(run.stepCount)
      : this.#workbench.seekLines(breakpoints);
    this.#send({ kind: 'ran', id, run, stepState });
  }

  #move(id: number, move: () => StepState): void {
    if (id !== this.#currentRunId || this.#isRunning) return;
    this.#closeConsole();
    this.#send({ kind: 'step-state', id, stepState: move() });
  }

  #answerHelpRequest({ topic, script, offset }: HelpRequest): Completions | HoverInfo | undefined {
    if (topic === 'usage') return this.#assistant.commandSyntaxFor(script);
    return topic === 'completion'
      ? this.#assistant.complete(script, offset)
      : this.#assistant.hoverInfoAt(script, offset);
  }

  #useConsole(input: Input, send: (clients: ConsoleClients) => void): void {
    this.#consoleClients ??= new ConsoleClients(this.#workbench.forkForConsole(input), {
      onOutput: (client, text, isWaiting) => this.#send({ kind: 'heard', client, text, isWaiting }),
      onDataChanged: (data) => this.#send({ kind: 'data', data }),
    });
    send(this.#consoleClients);
    this.#consoleClients.whenIdle(() => this.#send({ kind: 'console-idle' }));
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
