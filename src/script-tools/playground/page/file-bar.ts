/**
 * The file menu, the Save button and the banner for conflicts, shown when `tidelock play` serves a project. The editor
 * always shows the text of the menu's entry. That file is polled, so changes from another editor appear in the page.
 */
import type { Input } from '../protocol.ts';
import { element, elementById } from './element.ts';
import { createFileSource } from './file/file-source.ts';
import { type FileState, OpenFile } from './file/open-file.ts';
import { readTabState, type TabState, writeTabState } from './file/tab-storage.ts';
import type { LinkState } from './link.ts';

/** How often to check the open file for changes on disk. */
const POLL_INTERVAL_MS = 1000;

interface Entry {
  readonly file: OpenFile;
  readonly option: HTMLOptionElement;
  readonly isLink: boolean;
}

export class FileBar {
  readonly #showInput: (input: Partial<Input>) => void;
  readonly #menu = elementById('file', HTMLSelectElement);
  readonly #saveButton = elementById('save', HTMLButtonElement);
  readonly #entries = new Map<string, Entry>();
  readonly #tabId: string;
  #current: OpenFile;
  /** The input of the current file that the form shows. */
  #shownInput: FileState['input'] | undefined;
  /** The file whose last save failed. */
  #rejected: OpenFile | undefined;
  #pendingRequestCount = 0;

  /** Whether there is any file to show. Unsaved edits are shown even if their file has been deleted. */
  static isNeeded(paths: readonly string[]): boolean {
    return paths.length > 0 || readTabState().files.length > 0;
  }

  /**
   * @param firstCall the keys and arguments for the first file; without them, the server makes up a call
   * @param showInput fills the form
   */
  constructor(
    paths: readonly string[],
    firstCall: Partial<Input>,
    showInput: (input: Partial<Input>) => void,
  ) {
    this.#showInput = showInput;
    const { id, files } = readTabState();
    this.#tabId = id;
    const kept = new Map(files.map((state) => [state.name, state]));
    for (const name of new Set([...paths, ...kept.keys()])) {
      const state = kept.get(name);
      const input = { ...(name === paths[0] && firstCall), script: '' };
      this.#addEntry(name, state?.isLink ?? false, state ?? { input });
    }
    this.#current = this.#selectedFile();
    this.#listen();
    elementById('files', HTMLElement).hidden = false;
    elementById('examples', HTMLElement).hidden = true;
  }

  /** The fields that identify the open file in this tab's URL. */
  get place(): { readonly file: string; readonly tab: string } {
    return { file: this.#current.name, tab: this.#tabId };
  }

  get hasUnsavedEdits(): boolean {
    return [...this.#entries.values()].some(({ file }) => file.isUnsaved);
  }

  /** Opens the first file, or a link. A link's script never replaces a file's text: it gets an entry of its own. */
  async open(link?: LinkState): Promise<void> {
    if (link === undefined) return this.#switchTo(this.#current);
    const { file: name = '', tab, step, example, typed, omittedKeyCount, ...input } = link;
    const named = this.#entries.get(name)?.file;
    await named?.refresh();
    const isOwnUrl = named !== undefined && tab === this.#tabId;
    const isSameScript = named?.state.input.script === input.script;
    if (isSameScript && !isOwnUrl) named.edit(input);
    await this.#switchTo(isOwnUrl || isSameScript ? named : this.#addLink(input));
  }

  /** Records an edit in the form. */
  edit(input: Input): void {
    this.#current.edit(input);
    this.#shownInput = input;
    this.#update();
  }

  save(): Promise<void> {
    return this.#saveWith((file) => file.save());
  }

  #listen(): void {
    this.#menu.addEventListener('change', () => void this.#switchTo(this.#selectedFile()));
    this.#saveButton.addEventListener('click', () => void this.save());
    elementById('overwrite', HTMLButtonElement).addEventListener(
      'click',
      () => void this.#saveWith((file) => file.overwrite()),
    );
    elementById('discard', HTMLButtonElement).addEventListener('click', () => {
      this.#current.discardEdits();
      this.#update();
    });
    setInterval(() => {
      if (!document.hidden && this.#pendingRequestCount === 0) void this.#track(this.#current.refresh());
    }, POLL_INTERVAL_MS);
  }

  #selectedFile(): OpenFile {
    return (this.#entries.get(this.#menu.value) as Entry).file;
  }

  #addEntry(name: string, isLink: boolean, state: Partial<FileState>): OpenFile {
    const file = new OpenFile(name, isLink ? undefined : createFileSource(name), state);
    const option = element('option', { value: name }, name);
    this.#entries.set(name, { file, option, isLink });
    this.#menu.append(option);
    return file;
  }

  #addLink(input: Input): OpenFile {
    const number = [...this.#entries.values()].filter(({ isLink }) => isLink).length + 1;
    const base = { text: input.script, version: '', readOnlyReason: 'it comes from a link, not from a file' };
    return this.#addEntry(`Script from link ${number}`, true, { base, input });
  }

  #switchTo(file: OpenFile): Promise<void> {
    this.#current = file;
    this.#menu.value = file.name;
    this.#shownInput = this.#rejected = undefined;
    return this.#track(file.refresh());
  }

  async #saveWith(request: (file: OpenFile) => Promise<void>): Promise<void> {
    const file = this.#current;
    await this.#track(request(file).then(() => void (this.#rejected = file.problem ? file : undefined)));
  }

  async #track(request: Promise<void>): Promise<void> {
    this.#pendingRequestCount++;
    this.#update();
    await request;
    this.#pendingRequestCount--;
    this.#update();
  }

  /** Makes the form, the controls and the tab's storage match the files. */
  #update(): void {
    const { state, problem = '', isUnsaved, hasConflict } = this.#current;
    if (state.input !== this.#shownInput) {
      this.#shownInput = state.input;
      this.#showInput(state.input);
    }
    if (problem === '') this.#rejected = undefined;
    for (const { file, option } of this.#entries.values())
      setText(option, file.isUnsaved ? `● ${file.name} (unsaved)` : file.name);
    this.#menu.setAttribute('aria-busy', `${this.#pendingRequestCount > 0}`);
    this.#saveButton.disabled = !isUnsaved;
    setText(this.#saveButton, isUnsaved || problem !== '' ? 'Save' : 'Saved');
    const banner = elementById('file-problem', HTMLElement);
    const isRejected = this.#rejected === this.#current;
    banner.hidden = problem === '';
    banner.classList.toggle('error', isRejected);
    setText(elementById('file-message', HTMLElement), isRejected ? `Not saved. ${problem}` : problem);
    elementById('overwrite', HTMLButtonElement).hidden = !hasConflict;
    elementById('discard', HTMLButtonElement).hidden = !hasConflict;
    this.#store();
  }

  #store(): void {
    const files = [...this.#entries.values()].flatMap(
      ({ file: { name, state, isUnsaved }, isLink }): TabState['files'] => {
        if (isUnsaved || isLink) return [{ name, isLink, ...state }];
        // A saved file is read again, so only its call is kept.
        const call = { ...state.input, script: '' };
        return call.keys === undefined ? [] : [{ name, isLink, input: call }];
      },
    );
    writeTabState({ id: this.#tabId, files });
  }
}

/** Leaves an unchanged text alone, so that polling neither closes the menu nor repeats an alert. */
function setText(target: HTMLElement, text: string): void {
  if (target.textContent !== text) target.textContent = text;
}
