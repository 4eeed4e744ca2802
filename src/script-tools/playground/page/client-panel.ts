/** The console: one or more clients side by side, each with its own prompt. They work on the data in the Data panel. */
import type { Completions, Input } from '../protocol.ts';
import type { EngineClient } from './engine-client.ts';
import { element, elementById } from './shared/element.ts';

/** Each client keeps this many commands and replies on screen. */
const MAX_LINES = 200;
/** Longer replies are truncated. */
const MAX_REPLY_LENGTH = 20_000;

const RESET_NOTE =
  'The data and this connection were reset to match the script. To keep a key, create it under Setup.';

interface Client {
  readonly lines: HTMLElement;
  readonly statusElement: HTMLElement;
}

export class ClientPanel {
  readonly #engineClient: EngineClient;
  readonly #getInput: () => Input;
  readonly #container = elementById('clients', HTMLElement);
  readonly #clients: Client[] = [];

  /** @param input returns the current script and its arguments, for the "Send script" button */
  constructor(engine: EngineClient, input: () => Input) {
    this.#engineClient = engine;
    this.#getInput = input;
    elementById('another', HTMLButtonElement).addEventListener('click', () => this.#addClient().focus());
    this.clear();
  }

  /** Goes back to a single client with no output. */
  clear(): void {
    this.#clients.length = 0;
    this.#container.replaceChildren();
    this.#addClient();
  }

  /** Tells the visitor that the console was reset, so the effects of their earlier commands are gone. */
  showResetNotice(): void {
    for (const { lines, statusElement } of this.#clients) {
      statusElement.textContent = '';
      if (lines.lastElementChild?.matches(':not(em)')) appendOutput(lines, 'em', RESET_NOTE);
    }
  }

  /** Runs commands as if they had been typed into the first client. */
  typeCommands(lines: readonly string[]): void {
    for (const line of lines) this.#sendLine(1, line);
  }

  #sendLine(client: number, line: string): void {
    const { lines } = this.#clients[client - 1] as Client;
    appendOutput(lines, 'p', `> ${line}`);
    this.#engineClient.sendToConsole({ kind: 'type', client, line, input: this.#getInput() });
  }

  showOutput(client: number, text: string, isWaiting: boolean): void {
    const there = this.#clients[client - 1];
    if (there === undefined) return;
    there.statusElement.textContent = isWaiting ? 'blocked…' : '';
    if (text !== '') appendOutput(there.lines, 'pre', text.slice(0, MAX_REPLY_LENGTH));
  }

  #addClient(): HTMLInputElement {
    const number = this.#clients.length + 1;
    const lines = element('div', {
      class: 'lines',
      role: 'log',
      'aria-label': `Output of client ${number}`,
      tabindex: 0,
    });
    const statusElement = element('span', { class: 'quiet' });
    const hint = element('p', { class: 'hint' });
    const prompt = element('input', {
      'aria-label': `Command for client ${number}`,
      placeholder: number === 1 ? 'Try KEYS * or help' : 'Redis command',
      autocomplete: 'off',
      autocapitalize: 'off',
      spellcheck: 'false',
    });
    const script = element(
      'button',
      { type: 'button', title: 'Run the script once more, from this client' },
      'Send script',
    );
    script.addEventListener('click', () => {
      appendOutput(lines, 'p', '> (the script in the editor)');
      this.#engineClient.sendToConsole({ kind: 'eval', client: number, input: this.#getInput() });
    });
    this.#handlePromptInput(prompt, hint, (line) => this.#sendLine(number, line));
    const head = element(
      'div',
      { class: 'client-name' },
      element('h3', {}, `Client ${number} `),
      statusElement,
    );
    const row = element('div', { class: 'prompt' }, prompt, script);
    this.#container.append(element('section', {}, head, lines, row, hint));
    this.#clients.push({ lines, statusElement });
    // Adding a client makes the other panes narrower, so their text wraps. Scroll them back to their last line.
    for (const client of this.#clients) client.lines.scrollTop = client.lines.scrollHeight;
    return prompt;
  }

  /** Handles typing in a prompt. Enter sends the line, ↑ and ↓ browse the history, and → completes a command's name. */
  #handlePromptInput(prompt: HTMLInputElement, hint: HTMLElement, send: (line: string) => void): void {
    const earlier: string[] = [];
    let at = 0;
    let proposals: Completions | undefined;
    const recall = (step: number) => (): boolean => {
      at = Math.min(Math.max(at + step, 0), earlier.length);
      prompt.value = earlier[at] ?? '';
      return true;
    };
    /** Each handler returns true to prevent the key's default action. */
    const keys: Readonly<Record<string, () => boolean>> = {
      Enter: () => {
        if (prompt.value.trim() === '') return true;
        at = earlier.push(prompt.value);
        send(prompt.value);
        prompt.value = '';
        hint.textContent = '';
        return true;
      },
      ArrowUp: recall(-1),
      ArrowDown: recall(1),
      ArrowRight: () => {
        const name = proposals?.names[0]?.name;
        const typed = prompt.value.trimStart();
        if (name === undefined || typed.includes(' ') || prompt.selectionStart !== prompt.value.length)
          return false;
        prompt.value = `${name} `;
        return true;
      },
    };
    prompt.addEventListener('keydown', (event) => {
      if (!event.ctrlKey && !event.metaKey && keys[event.key]?.() === true) event.preventDefault();
    });
    prompt.addEventListener('input', async () => {
      const script = prompt.value;
      const answer = await this.#engineClient.query({ topic: 'usage', script, offset: script.length });
      if (prompt.value !== script) return;
      proposals = answer !== undefined && 'names' in answer ? answer : undefined;
      hint.textContent = proposals?.names[0]?.code ?? '';
    });
  }
}

function appendOutput(lines: HTMLElement, kind: 'p' | 'pre' | 'em', text: string): void {
  lines.append(element(kind, {}, text));
  while (lines.childElementCount > MAX_LINES) lines.firstElementChild?.remove();
  lines.scrollTop = lines.scrollHeight;
}
