/** The script editor: CodeMirror, with completion and diagnostics for Redis Lua from the worker. */
import { closeBrackets } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { bracketMatching, StreamLanguage } from '@codemirror/language';
import { lua } from '@codemirror/legacy-modes/mode/lua';
import { setDiagnostics } from '@codemirror/lint';
import { EditorState, type Extension } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import type { PageDiagnostic, ProfileResult } from '../protocol.ts';
import {
  applyEdits,
  createEditorHelp,
  diagnosticOf,
  type Edits,
  offsetOf,
  type QueryWorker,
} from './editor-help.ts';
import { EDITOR_THEME } from './style/editor-theme.ts';
import { LINE_MARKS, setLineTimes, setNextLine } from './style/line-mark.ts';

export interface Editor {
  readonly text: string;
  /** Opens another script. This also clears the undo history. */
  open(text: string): void;
  showDiagnostics(findings: readonly PageDiagnostic[]): void;
  /** Highlights the line that will run next. */
  highlightLine(line: number | undefined): void;
  /** Shows each line's share of the run time, until the script is edited. */
  showLineTimes(lines: ProfileResult['lines']): void;
  applyEdits(edits: Edits): void;
  /** Selects a line, and scrolls it to the middle of the editor. */
  selectLine(line: number): void;
  /** Moves the cursor to a position, and focuses the editor. */
  moveCursor(line: number, column: number): void;
}

export interface EditorCallbacks {
  /** Called after each edit. */
  readonly onEdit: () => void;
  readonly queryWorker: QueryWorker;
  /** Called when the user clicks a line number or presses F8. */
  readonly seekLine: (line: number) => void;
}

function createEditorExtensions({ onEdit, queryWorker, seekLine }: EditorCallbacks): Extension {
  const seekFrom = ({ state }: EditorView, at: number): boolean => {
    seekLine(state.doc.lineAt(at).number);
    return true;
  };
  return [
    lineNumbers({ domEventHandlers: { click: (view, { from }) => seekFrom(view, from) } }),
    history(),
    EditorView.lineWrapping,
    placeholder("Type a Lua script, such as: return redis.call('PING')"),
    bracketMatching(),
    closeBrackets(),
    StreamLanguage.define(lua),
    EDITOR_THEME,
    LINE_MARKS,
    createEditorHelp(queryWorker),
    keymap.of([
      { key: 'F8', run: (view) => seekFrom(view, view.state.selection.main.head) },
      ...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'),
      ...historyKeymap,
      indentWithTab,
    ]),
    EditorView.contentAttributes.of({
      'aria-label': 'Lua script. To leave the editor, press Escape and then Tab.',
      spellcheck: 'false',
    }),
    EditorView.updateListener.of(({ docChanged }) => {
      if (docChanged) onEdit();
    }),
  ];
}

function selectLine(view: EditorView, line: number): void {
  const { from, to } = view.state.doc.line(Math.min(line, view.state.doc.lines));
  view.dispatch({
    selection: { anchor: to, head: from },
    effects: EditorView.scrollIntoView(from, { y: 'center' }),
  });
  view.focus();
}

/**
 * Creates the editor inside a shadow root, where CodeMirror's styles need no exception in the page's
 * Content-Security-Policy.
 */
export function makeEditor(container: HTMLElement, callbacks: EditorCallbacks): Editor {
  const root = container.attachShadow({ mode: 'open' });
  let opened = 0;
  // Discard the worker's answer if another script has been opened since the question was asked. Otherwise CodeMirror
  // would show it in the new script.
  const queryWorker: QueryWorker = async (request) => {
    const askedIn = opened;
    const answer = await callbacks.queryWorker(request);
    return askedIn === opened ? answer : undefined;
  };
  const extensions = createEditorExtensions({ ...callbacks, queryWorker });
  const view = new EditorView({ state: EditorState.create({ extensions }), parent: root, root });
  return {
    get text() {
      return view.state.doc.toString();
    },
    open(text) {
      opened++;
      view.setState(EditorState.create({ doc: text, extensions }));
    },
    showDiagnostics: (findings) =>
      view.dispatch(
        setDiagnostics(
          view.state,
          findings.map((each) => diagnosticOf(view.state, each)),
        ),
      ),
    highlightLine: (line) =>
      view.dispatch({
        effects: [
          setNextLine.of(line),
          ...(line === undefined || line > view.state.doc.lines
            ? []
            : [EditorView.scrollIntoView(view.state.doc.line(line).from, { y: 'nearest', yMargin: 40 })]),
        ],
      }),
    showLineTimes: (lines) => view.dispatch({ effects: setLineTimes.of(lines) }),
    applyEdits: (edits) => applyEdits(view, edits),
    selectLine: (line) => selectLine(view, line),
    moveCursor(line, column) {
      view.dispatch({ selection: { anchor: offsetOf(view.state, line, column) }, scrollIntoView: true });
      view.focus();
    },
  };
}
