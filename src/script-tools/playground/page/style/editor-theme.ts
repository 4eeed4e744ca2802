/** The editor's theme, which uses the page's CSS colour variables. */
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorView } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const HIGHLIGHT_STYLE = HighlightStyle.define([
  { tag: tags.keyword, color: 'var(--c2)' },
  { tag: [tags.string, tags.special(tags.string)], color: 'var(--real)' },
  { tag: tags.number, color: 'var(--c1)' },
  { tag: tags.comment, color: 'var(--dim)', fontStyle: 'italic' },
  { tag: [tags.standard(tags.variableName), tags.atom], color: 'var(--c0)' },
]);

const theme = EditorView.theme({
  '&': { height: '100%', color: 'var(--fg)', backgroundColor: 'transparent', fontSize: '14px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.6' },
  '.cm-content': { padding: '12px 0', caretColor: 'var(--fg)' },
  '.cm-gutters': { backgroundColor: 'transparent', color: 'var(--dim)', border: 'none' },
  '.cm-lineNumbers .cm-gutterElement': { cursor: 'pointer', position: 'relative', paddingLeft: '24px' },
  '.cm-gutterElement:hover::before, .cm-breakpoint::before': {
    content: '""',
    position: 'absolute',
    inset: '6px auto auto 9px',
    border: '5px solid var(--bad)',
    borderRadius: '50%',
  },
  '.cm-gutterElement:not(.cm-breakpoint)::before': { opacity: '0.4' },
  '.cm-line': { padding: '0 16px 0 10px' },
  '.cm-placeholder': { color: 'var(--dim)' },
  '.cm-next': {
    backgroundColor: 'color-mix(in srgb, var(--c0) 16%, transparent)',
    boxShadow: 'inset 3px 0 var(--c0)',
  },
  '.cm-time': {
    backgroundImage:
      'linear-gradient(to right, color-mix(in srgb, var(--c1) 20%, transparent) var(--share), transparent var(--share))',
  },
  '.cm-time::after': { content: 'attr(data-time)', float: 'right', color: 'var(--c1)', fontSize: '12px' },
  '&.cm-focused .cm-matchingBracket': { backgroundColor: 'color-mix(in srgb, var(--c0) 25%, transparent)' },
  '.cm-tooltip': {
    backgroundColor: 'var(--bg)',
    color: 'var(--fg)',
    border: '1px solid var(--line)',
    borderRadius: '6px',
    boxShadow: '0 4px 16px #0003',
    maxWidth: 'min(520px, 90vw)',
  },
  '.cm-tooltip .entry': {
    padding: '8px 12px',
    font: '13px/1.5 system-ui, sans-serif',
    whiteSpace: 'pre-line',
  },
  '.cm-tooltip .entry code': { fontFamily: 'var(--mono)', fontSize: '12.5px', display: 'block' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { fontFamily: 'var(--mono)', fontSize: '13px' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '2px 10px' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    backgroundColor: 'var(--c0)',
    color: 'var(--on)',
  },
  '.cm-diagnostic': { padding: '8px 12px', borderLeft: 'none', font: '13px/1.5 system-ui, sans-serif' },
  '.cm-lintRange-error': {
    backgroundImage: 'none',
    textDecoration: 'underline wavy var(--bad)',
    textUnderlineOffset: '3px',
  },
  '.cm-lintRange-warning': {
    backgroundImage: 'none',
    textDecoration: 'underline wavy var(--warn)',
    textUnderlineOffset: '3px',
  },
});

export const EDITOR_THEME = [syntaxHighlighting(HIGHLIGHT_STYLE), theme];
