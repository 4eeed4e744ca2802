/** Bundles the page and its current state into one HTML file that works offline. */
import { WORKER_CODE_ELEMENT_ID } from './worker-start.ts';

/**
 * Returns the HTML of a self-contained copy of the playground.
 * @param link the URL fragment that encodes the state that the copy shows when it is opened
 */
export async function buildOfflinePage(link: string): Promise<string> {
  const read = async (name: string): Promise<string> => (await fetch(name)).text();
  const [page, style, start, code, worker] = await Promise.all(
    ['index.html', 'page.css', 'start.js', 'page.js', 'worker.js'].map(read),
  );
  const parts: Readonly<Record<string, string>> = {
    '<html': `<html data-link="${link}"`,
    '<link rel="icon" href="icon.svg">': '',
    '<link rel="stylesheet" href="page.css">': `<style>${style}</style>`,
    '<script src="start.js"></script>': `<script type="text/plain" id="${WORKER_CODE_ELEMENT_ID}">${escapeForScriptTag(worker)}</script><script>${escapeForScriptTag(start)}</script>`,
    '<script src="page.js"></script>': `<script>${escapeForScriptTag(code)}</script>`,
  };
  return Object.entries(parts).reduce((text, [part, whole]) => text.replace(part, () => whole), `${page}`);
}

/**
 * Escapes `</script` and `<!--` so that code can be inlined in HTML. This is safe because our bundles contain them only
 * in string literals.
 */
function escapeForScriptTag(code = ''): string {
  return code.replaceAll('</script', '<\\/script').replaceAll('<!--', '<\\!--');
}
