/** The frame of each page of the site: its head, the list of pages, and the search. */

export interface Entry {
  /** From the root of the site. */
  readonly path: string;
  readonly title: string;
}

export interface LaidOut extends Entry {
  readonly html: string;
  /** From this page to the root: `` or `../`. */
  readonly root: string;
  readonly pages: readonly Entry[];
}

/** Users' scripts run in the frame of the playground, which is a page of its own. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; frame-src 'self'; base-uri 'none'; form-action 'none'";

export function layout({ path, title, html, root, pages }: LaidOut): string {
  const links = pages.map((page) => {
    const current = page.path === path ? ' aria-current="page"' : '';
    return `<li><a href="${root}${page.path}"${current}>${page.title}</a></li>`;
  });
  return `<!doctype html>
<html lang="en" data-root="${root}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>${title === 'tidelock' ? title : `${title} · tidelock`}</title>
<link rel="icon" href="${root}play/icon.svg">
<link rel="stylesheet" href="${root}site.css">
<a class="skip" href="#content">To the text</a>
<header>
  <a class="home" href="${root}index.html">tidelock</a>
  <a href="${root}play/index.html">Try a script</a>
  <div class="search" role="search">
    <input id="search" type="search" placeholder="Search" aria-label="Search the manual" autocomplete="off">
    <ol id="found" aria-label="Found" hidden></ol>
  </div>
  <button type="button" id="theme">Dark</button>
</header>
<div class="page">
  <details class="pages" open><summary>Pages</summary><nav aria-label="Pages"><ul>${links.join('')}</ul></nav></details>
  <main id="content">${html}</main>
</div>
<script src="${root}site.js"></script>
</html>
`;
}
