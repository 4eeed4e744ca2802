/** Renders the generated pages of docs/reference. Run: npm run docs. After a merge conflict in one of them, run it again. */
import { renderApiPages } from './api/render.ts';
import { renderCliPage } from './cli-page.ts';

/** Returns the text of each page, by its file name. */
export async function renderReference(): Promise<ReadonlyMap<string, string>> {
  return new Map([...(await renderApiPages()), ['cli.md', renderCliPage()]]);
}
