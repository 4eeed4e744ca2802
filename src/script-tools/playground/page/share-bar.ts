/** The buttons that take a script out of the page: Share, and the downloads of the script and of the page. */
import { encodeText, type FileFormat } from '../encode-text.ts';
import type { Dataset, Input, Project } from '../protocol.ts';
import { buildOfflinePage } from './saved-page.ts';
import { element, elementById } from './shared/element.ts';
import { encodeLink, type LinkState } from './shared/link.ts';
import type { TabStorage } from './shared/tab-storage.ts';

/** A shared command must fit into one argument of a Linux process, which holds 128 KiB. */
const MAX_SHARED_LINK_LENGTH = 100_000;

/**
 * Remembers for a year that the user has unticked the checkbox. Unlike the browser's storage, a cookie also applies on
 * other ports, and `tidelock play` picks a new one at each start.
 */
const OPT_OUT_COOKIE = 'tidelock-share-data=no';
const OPT_OUT_SECONDS = 365 * 86_400;

export interface ShareBarCallbacks {
  getState(): LinkState;
  /** Returns the path of the script's file, if it has one. */
  getPath(): string | undefined;
  getFormat(): FileFormat | undefined;
  showNotice(text: string): void;
}

export class ShareBar {
  readonly #callbacks: ShareBarCallbacks;
  readonly #includeData = elementById('include-data', HTMLInputElement);
  #projectDataset: Dataset | undefined;

  constructor(callbacks: ShareBarCallbacks) {
    this.#callbacks = callbacks;
    const onClick = (id: string, act: () => Promise<void>) =>
      elementById(id, HTMLButtonElement).addEventListener('click', () =>
        act().catch((error: Error) => callbacks.showNotice(error.message)),
      );
    onClick('share', () => this.#share());
    onClick('download', () => this.#downloadPage());
    onClick('download-script', async () => this.downloadScript());
  }

  /** Lets the user choose whether links and downloads contain the project's data. */
  offerDataset({ dataset, caller }: Project, storage: TabStorage): void {
    if (dataset === undefined || dataset.keys.length === 0) return;
    this.#projectDataset = dataset;
    // A recorded call has test data, but `--data` may be a copy of production.
    const isIncludedByDefault = caller !== undefined && !document.cookie.includes(OPT_OUT_COOKIE);
    this.#includeData.checked = storage.state.sharesData ?? isIncludedByDefault;
    this.#includeData.addEventListener('change', () => {
      const sharesData = this.#includeData.checked;
      storage.update({ sharesData });
      // biome-ignore lint/suspicious/noDocumentCookie: a reload must not overtake the write, and cookieStore is asynchronous
      document.cookie = `${OPT_OUT_COOKIE}; path=/; samesite=strict; max-age=${sharesData ? 0 : OPT_OUT_SECONDS}`;
    });
    elementById('data-size', HTMLElement).textContent = countKeys(dataset.keys.length);
  }

  /** Shows the checkbox if this input runs on the project's data. */
  showChoiceFor(input: Input): void {
    elementById('with-data', HTMLElement).hidden = this.#projectDatasetFor(input) === undefined;
  }

  #projectDatasetFor({ dataset, ignoresProjectData }: Input): Dataset | undefined {
    return dataset !== undefined || ignoresProjectData ? undefined : this.#projectDataset;
  }

  downloadScript(): void {
    const [, name = 'script'] = /(?<![^/])([^/]+)\.lua$/i.exec(this.#callbacks.getPath() ?? '') ?? [];
    const { script, lineEnding = '\n' } = this.#callbacks.getState();
    const content = encodeText(script, this.#callbacks.getFormat() ?? { encoding: 'utf-8', lineEnding });
    download(`${name}.lua`, new Blob([content], { type: 'text/x-lua' }));
  }

  /** Returns the link for other people, and a phrase that says what it contains. */
  async #createLink(): Promise<{ readonly link: string; readonly contents: string }> {
    const shown = this.#callbacks.getState();
    const state = { ...shown, ignoresProjectData: undefined };
    const dataset = state.dataset ?? this.#projectDatasetFor(shown);
    const rules = state.context?.user === undefined ? '' : `, the ACL rules of ${state.context.user.name}`;
    const contents = `this script, with its arguments${rules} and setup commands`;
    if (dataset === undefined) return { link: await encodeLink(state), contents };
    const data = `the ${countKeys(dataset.keys.length)} that it starts with`;
    if (state.dataset !== undefined || this.#includeData.checked)
      return {
        link: await encodeLink({ ...state, dataset, omittedKeyCount: undefined }),
        contents: `${contents}, and ${data}`,
      };
    const link = await encodeLink({ ...state, omittedKeyCount: dataset.keys.length });
    return { link, contents: `${contents}, but without ${data}` };
  }

  async #downloadPage(): Promise<void> {
    const { link, contents } = await this.#createLink();
    const page = await buildOfflinePage(link).catch(() => {
      throw new Error(
        "The page can't be downloaded, because its server isn't responding. Download .lua still works.",
      );
    });
    download('script.html', new Blob([page], { type: 'text/html' }));
    this.#callbacks.showNotice(`Downloaded a page that opens ${contents}.`);
  }

  /** Copies a link. A localhost URL is useless to other people, so there it copies a `tidelock play` command instead. */
  async #share(): Promise<void> {
    const { link, contents } = await this.#createLink();
    if (link.length > MAX_SHARED_LINK_LENGTH)
      throw new Error(
        `The link would be too long to share: the limit is ${MAX_SHARED_LINK_LENGTH.toLocaleString('en')} characters. Use Download page instead.`,
      );
    const isLocal = ['', '127.0.0.1', 'localhost'].includes(location.hostname);
    const text = isLocal ? `npx tidelock play '${link}'` : new URL(link, location.href).href;
    const what = `${isLocal ? 'a command that opens' : 'a link to'} ${contents}`;
    try {
      await navigator.clipboard.writeText(text);
      this.#callbacks.showNotice(`Copied ${what}.`);
    } catch {
      this.#callbacks.showNotice(`Here is ${what}: ${text}`);
    }
  }
}

function countKeys(count: number): string {
  return count === 1 ? '1 key' : `${count.toLocaleString('en')} keys`;
}

function download(name: string, content: Blob): void {
  const href = URL.createObjectURL(content);
  element('a', { href, download: name }).click();
  URL.revokeObjectURL(href);
}
