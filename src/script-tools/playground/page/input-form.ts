/**
 * The left half of the page: the editor, the lint diagnostics, and the fields for KEYS, ARGV and the setup commands.
 */
import type { Dataset, Input, PageDiagnostic, ProfileResult } from '../protocol.ts';
import { type Editor, type EditorCallbacks, makeEditor } from './editor.ts';
import { element, elementById } from './element.ts';

export class InputForm {
  readonly #editor: Editor;
  readonly #fields = {
    functionName: elementById('function', HTMLInputElement),
    keys: elementById('keys', HTMLInputElement),
    args: elementById('args', HTMLInputElement),
    data: elementById('data', HTMLTextAreaElement),
    server: elementById('server', HTMLSelectElement),
  };
  #nowMs = Date.now();
  #dataset: Dataset | undefined;

  constructor(callbacks: EditorCallbacks) {
    this.#editor = makeEditor(elementById('editor', HTMLElement), callbacks);
    for (const field of Object.values(this.#fields)) field.addEventListener('input', callbacks.onEdit);
  }

  get input(): Input {
    const { functionName, keys, args, data, server } = this.#fields;
    return {
      script: this.#editor.text,
      functionName: functionName.value,
      keys: keys.value,
      args: args.value,
      data: data.value,
      server: server.value,
      nowMs: this.#nowMs,
      dataset: this.#dataset,
    };
  }

  /** The values in the Server menu. */
  get servers(): readonly string[] {
    return [...this.#fields.server.options].map(({ value }) => value);
  }

  /** Fills all fields but Server, which is the same for every script. */
  open(input: Partial<Input>): void {
    const { script = '', nowMs = Date.now(), dataset } = input;
    this.#editor.open(script);
    this.#nowMs = nowMs;
    this.#dataset = dataset;
    for (const name of ['functionName', 'keys', 'args', 'data'] as const)
      this.#fields[name].value = input[name] ?? '';
  }

  selectServer(server = ''): void {
    this.#fields.server.value = server;
  }

  /** Shows the field for the function's name, which is needed only if the script is a function library. */
  showFunctionField(isLibrary: boolean): void {
    elementById('function-field', HTMLElement).hidden = !isLibrary;
  }

  selectLine(line: number): void {
    this.#editor.selectLine(line);
  }

  /** Highlights the line that will run next. */
  highlightLine(line: number | undefined): void {
    this.#editor.highlightLine(line);
  }

  /** Shows each line's share of the run time. */
  showLineTimes(lines: ProfileResult['lines']): void {
    this.#editor.showLineTimes(lines);
  }

  showDiagnostics(findings: readonly PageDiagnostic[]): void {
    this.#editor.showDiagnostics(findings);
    elementById('findings', HTMLElement).replaceChildren(
      ...withoutDuplicates(findings).map(({ line, column, severity, message, fix }) => {
        const button = element(
          'button',
          { type: 'button' },
          element('b', {}, `Line ${line}:`),
          ` ${message}`,
        );
        button.addEventListener('click', () => this.#editor.moveCursor(line, column));
        return element('li', { class: severity }, button, fix && this.#renderFixButton(fix));
      }),
    );
  }

  #renderFixButton(fix: NonNullable<PageDiagnostic['fix']>): Node {
    const button = element('button', { type: 'button', class: 'fix' }, fix.title);
    button.addEventListener('click', () => this.#editor.applyEdits(fix.edits));
    return button;
  }
}

/** The editor underlines every occurrence, but the list shows a message only once per line. */
function withoutDuplicates(findings: readonly PageDiagnostic[]): readonly PageDiagnostic[] {
  return findings.filter(
    (finding) =>
      findings.find(({ line, message }) => line === finding.line && message === finding.message) === finding,
  );
}
