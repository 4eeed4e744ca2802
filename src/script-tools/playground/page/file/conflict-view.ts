/** Shows the text on disk beside the user's edits, with the lines that differ marked. */
import { element, elementById } from '../shared/element.ts';
import { diffLines } from './line-diff.ts';

export class ConflictView {
  #shown: readonly [disk: string, edited: string] | undefined;

  /** Hides the view if `texts` is undefined. */
  show(texts: readonly [disk: string, edited: string] | undefined): void {
    elementById('conflict', HTMLElement).hidden = texts === undefined;
    // Polling must not reset the scroll position or the selection.
    const isSame = texts?.every((text, i) => text === this.#shown?.[i]);
    this.#shown = texts;
    if (texts === undefined || isSame) return;
    const parts = diffLines(...texts);
    for (const [id, own] of [
      ['disk-text', 'old'],
      ['edited-text', 'new'],
    ] as const) {
      const pane = elementById(id, HTMLElement);
      const shown = parts.filter(({ side }) => side === undefined || side === own);
      pane.replaceChildren(...shown.map(({ text, side }) => (side ? element('mark', {}, text) : text)));
      pane.scrollTop = (pane.querySelector('mark')?.offsetTop ?? 0) - pane.clientHeight / 3;
    }
  }
}
