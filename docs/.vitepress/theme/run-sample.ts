/** Replaces a sample's "Run it here" button with the playground. ../markdown.ts adds the buttons. */
import { withBase } from 'vitepress';
import { encodeLink } from '../../../src/script-tools/playground/page/shared/link.ts';

export async function runSample({ target }: Event): Promise<void> {
  if (!(target instanceof HTMLElement) || target.dataset.sample === undefined) return;
  const frame = document.createElement('iframe');
  frame.title = 'The sample in the playground';
  frame.src = withBase('/play/index.html') + (await encodeLink(JSON.parse(target.dataset.sample)));
  target.replaceWith(frame);
  frame.focus();
  frame.scrollIntoView({ block: 'nearest' });
}
