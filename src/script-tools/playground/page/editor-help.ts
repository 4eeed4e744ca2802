/**
 * The editor's completion, hover tooltips and lint underlines. The answers come from the worker asynchronously, so
 * typing is never blocked.
 */
import { autocompletion, type CompletionContext, type CompletionResult } from '@codemirror/autocomplete';
import type { Diagnostic } from '@codemirror/lint';
import type { ChangeSpec, EditorState, Extension } from '@codemirror/state';
import { type EditorView, hoverTooltip } from '@codemirror/view';
import type { Edits, PageDiagnostic } from '../protocol.ts';
import type { EngineClient } from './engine-client.ts';
import { element } from './shared/element.ts';

/** Asks the worker about a position in the script. */
export type QueryWorker = EngineClient['query'];

export function createEditorHelp(ask: QueryWorker): Extension {
  return [
    autocompletion({ override: [(context) => completeAtCursor(context, ask)], icons: false }),
    hoverTooltip((view, at) => createHoverTooltip(view, at, ask)),
  ];
}

/** Converts a line and column, both starting at 1, to an offset in the document. */
export function offsetOf({ doc }: EditorState, line: number, column: number): number {
  const { from, to } = doc.line(Math.min(line, doc.lines));
  return Math.min(from + column - 1, to);
}

/**
 * Converts a lint diagnostic for CodeMirror. It underlines the name or string at the reported position, or else a
 * single character.
 */
export function diagnosticOf(state: EditorState, finding: PageDiagnostic): Diagnostic {
  const { line, column, severity, message, fix } = finding;
  const from = offsetOf(state, line, column);
  const [word] = /^([\w.]+|'[^']*'|"[^"]*")/.exec(state.sliceDoc(from, state.doc.lineAt(from).to)) ?? ['?'];
  const actions =
    fix === undefined ? [] : [{ name: fix.title, apply: (view: EditorView) => applyEdits(view, fix.edits) }];
  return { from, to: Math.min(from + word.length, state.doc.length), severity, message, actions };
}

export function applyEdits(view: EditorView, edits: Edits): void {
  view.dispatch({ changes: toChanges(edits) });
}

export function toChanges(edits: Edits): ChangeSpec {
  return edits.map(({ start, end, text }) => ({ from: start, to: end, insert: text }));
}

async function completeAtCursor(
  context: CompletionContext,
  ask: QueryWorker,
): Promise<CompletionResult | null> {
  const { pos, state, explicit } = context;
  const written = context.matchBefore(/['".:]\w*|\w+/);
  if (written === null && !explicit) return null;
  const found = await ask({ topic: 'completion', script: state.doc.toString(), offset: pos });
  if (found === undefined || !('names' in found)) return null;
  const word = state.sliceDoc(found.from, pos);
  // Offer no completions once a name is complete, so that Enter starts a new line instead of picking a longer name.
  if (!explicit && found.names.some(({ name }) => name === word)) return null;
  const typed = word.toLowerCase();
  const options = found.names
    .filter(({ name }) => name.toLowerCase().startsWith(typed) && name.toLowerCase() !== typed)
    .map(({ name, code = '', text = '' }) => ({
      label: name,
      ...(text !== '' && { info: () => renderDescription(code, text) }),
    }));
  return { from: found.from, options, filter: false };
}

async function createHoverTooltip({ state }: EditorView, offset: number, ask: QueryWorker) {
  const found = await ask({ topic: 'explanation', script: state.doc.toString(), offset });
  if (found === undefined || !('signature' in found)) return null;
  const { start, end, signature, text } = found;
  return { pos: start, end, above: true, create: () => ({ dom: renderDescription(signature, text) }) };
}

function renderDescription(code: string, text: string): HTMLElement {
  return element('div', { class: 'entry' }, element('code', {}, code), text);
}
