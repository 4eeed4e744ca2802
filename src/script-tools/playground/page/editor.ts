/** The script editor: CodeMirror, with completion and diagnostics for Redis Lua from the worker. */
import { closeBrackets } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands';
import { bracketMatching, StreamLanguage } from '@codemirror/language';
import { lua } from '@codemirror/legacy-modes/mode/lua';
import { setDiagnostics } from '@codemirror/lint';
import { EditorState, type Extension } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import type { Edits, PageDiagnostic, ProfileResult } from '../protocol.ts';
import { BREAKPOINTS, listBreakpoints, setBreakpoints } from './breakpoints.ts';
import {
  applyEdits,
  createEditorHelp,
  diagnosticOf,
  offsetOf,
  type QueryWorker,
  toChanges,
} from './editor-help.ts';
import { EDITOR_THEME } from './style/editor-theme.ts';
import { LINE_MARKS, setLineTimes, setNextLine } from './style/line-mark.ts';

export interface OpenedScript {
  readonly id: string;
  /** Has LF line endings. */
  readonly text: string;
  readonly breakpoints: readonly number[];
  /** Finds the lines that have changed since this script was last open. Without it, the whole text is replaced. */
  readonly listEdits: ((oldText: string, newText: string) => Edits) | undefined;
}

export interface Editor {
  readonly text: string;
  breakpoints: readonly number[];
  /** Names the open script. Each ID has its own undo history. */
  scriptId: string;
  /**
   * Opens a script, or a newer text of one that was open before. That change can be undone, and the breakpoints move
   * with their lines.
   */
  open(script: OpenedScript): void;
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
  /** Called when the breakpoints change without an edit, with the line of one that the user has just set. */
  readonly onBreakpointsChanged: (addedLine?: number) => void;
}

function createEditorExtensions({ onEdit, queryWorker, onBreakpointsChanged }: EditorCallbacks): Extension {
  const toggleBreakpoint = (view: EditorView, at: number): boolean => {
    const { number } = view.state.doc.lineAt(at);
    const lines = listBreakpoints(view.state);
    const isNew = !lines.includes(number);
    view.dispatch({
      effects: setBreakpoints.of(isNew ? [...lines, number] : lines.filter((each) => each !== number)),
    });
    onBreakpointsChanged(isNew ? number : undefined);
    return true;
  };
  return [
    lineNumbers({ domEventHandlers: { click: (view, { from }) => toggleBreakpoint(view, from) } }),
    BREAKPOINTS,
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
      { key: 'Mod-b', run: (view) => toggleBreakpoint(view, view.state.selection.main.head) },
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

/** Returns the state for a script that is opened. @param earlier its state when it was last open */
function reopen(earlier: EditorState, { text, breakpoints, listEdits }: OpenedScript): EditorState {
  const oldText = earlier.doc.toString();
  if (oldText === text) return earlier.update({ effects: setBreakpoints.of(breakpoints) }).state;
  const changes = toChanges(listEdits?.(oldText, text) ?? [{ start: 0, end: oldText.length, text }]);
  return earlier.update({ changes, annotations: isolateHistory.of('full') }).state;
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
  const statesById = new Map<string, EditorState>();
  return {
    scriptId: '',
    get text() {
      return view.state.doc.toString();
    },
    get breakpoints() {
      return listBreakpoints(view.state);
    },
    set breakpoints(lines) {
      view.dispatch({ effects: setBreakpoints.of(lines) });
    },
    open(script) {
      opened++;
      // A file is empty until it has been read, and Undo must not go back to that.
      if (view.state.doc.length > 0) statesById.set(this.scriptId, view.state);
      else statesById.delete(this.scriptId);
      this.scriptId = script.id;
      const earlier = statesById.get(script.id) ?? EditorState.create({ doc: script.text, extensions });
      view.setState(reopen(earlier, script));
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
