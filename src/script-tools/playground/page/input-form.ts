/**
 * The left half of the page: the editor, the lint diagnostics, and the fields for KEYS, ARGV and the setup commands.
 */
import { describeContext } from '../../debugger/call-context.ts';
import type { Input, PageDiagnostic, ProfileResult } from '../protocol.ts';
import { type Editor, type EditorCallbacks, makeEditor, type OpenedScript } from './editor.ts';
import { element, elementById } from './shared/element.ts';

/** The parts of an input that have no field. */
type FixedInput = Omit<Input, 'script' | 'functionName' | 'keys' | 'args' | 'data' | 'server'>;

export class InputForm {
  readonly #editor: Editor;
  readonly #fields = {
    functionName: elementById('function', HTMLInputElement),
    keys: elementById('keys', HTMLInputElement),
    args: elementById('args', HTMLInputElement),
    data: elementById('data', HTMLTextAreaElement),
    server: elementById('server', HTMLSelectElement),
  };
  #fixed: FixedInput = { nowMs: Date.now() };

  constructor(callbacks: EditorCallbacks) {
    this.#editor = makeEditor(elementById('editor', HTMLElement), callbacks);
    for (const field of Object.values(this.#fields)) field.addEventListener('input', callbacks.onEdit);
    elementById('clear-breakpoints', HTMLButtonElement).addEventListener('click', () => {
      this.#editor.breakpoints = [];
      callbacks.onBreakpointsChanged();
    });
  }

  get input(): Input {
    const { functionName, keys, args, data, server } = this.#fields;
    const { breakpoints } = this.#editor;
    return {
      script: this.#editor.text,
      functionName: functionName.value,
      keys: keys.value,
      args: args.value,
      data: data.value,
      server: server.value,
      breakpoints: breakpoints.length === 0 ? undefined : breakpoints,
      ...this.#fixed,
    };
  }

  /** The values in the Server menu. */
  get servers(): readonly string[] {
    return [...this.#fields.server.options].map(({ value }) => value);
  }

  /**
   * Fills all fields but Server, which is the same for every script.
   * @param id names the script, for its undo history
   */
  open(input: Partial<Input>, id: string, listEdits?: OpenedScript['listEdits']): void {
    const { script = '', breakpoints = [], nowMs = Date.now() } = input;
    const { lineEnding, dataset, ignoresProjectData, omittedKeyCount, context } = input;
    this.#editor.open({ id, text: script, breakpoints, listEdits });
    this.#fixed = { lineEnding, nowMs, dataset, ignoresProjectData, omittedKeyCount, context };
    const how = describeContext(context);
    elementById('context', HTMLElement).textContent = how && `Runs as it was recorded: ${how}.`;
    for (const name of ['functionName', 'keys', 'args', 'data'] as const)
      this.#fields[name].value = input[name] ?? '';
  }

  /** Hands the open script's undo history to another ID, as when an example becomes a draft. */
  rename(id: string): void {
    this.#editor.scriptId = id;
  }

  /** Lists the breakpoints below the editor, or says how to set one. @param missedLines lines that the run doesn't reach */
  showBreakpoints(missedLines?: readonly number[]): void {
    const { breakpoints } = this.#editor;
    const list = (lines: readonly number[]): string =>
      `line${lines.length > 1 ? 's' : ''} ${lines.join(', ')}`;
    const status = elementById('breakpoint-status', HTMLElement);
    status.classList.toggle('notice', missedLines !== undefined);
    if (missedLines !== undefined) status.textContent = `This run doesn't reach ${list(missedLines)}.`;
    else if (breakpoints.length > 0) status.textContent = `Stops at ${list(breakpoints)}. F8 continues.`;
    else status.textContent = 'Click a line number to set a breakpoint.';
    elementById('clear-breakpoints', HTMLButtonElement).hidden = breakpoints.length === 0;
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
