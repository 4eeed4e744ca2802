/**
 * The file menu, the Save button and the banner for conflicts, shown when `tidelock play` serves a project. The editor
 * always shows the text of the menu's entry. That file is polled, so changes from another editor appear in the page.
 */
import type { FileFormat } from '../../encode-text.ts';
import type { Input, Project } from '../../protocol.ts';
import { element, elementById } from '../shared/element.ts';
import type { LinkState } from '../shared/link.ts';
import type { FileState, TabState, TabStorage } from '../shared/tab-storage.ts';
import { ConflictView } from './conflict-view.ts';
import { createFileSource } from './file-source.ts';
import { sendEdits } from './hand-over.ts';
import { OpenFile } from './open-file.ts';

/** How often to check the open file for changes on disk. */
const POLL_INTERVAL_MS = 1000;

interface Entry {
  readonly file: OpenFile;
  readonly option: HTMLOptionElement;
  readonly hasNoFile: boolean;
}

export interface FileBarCallbacks {
  /** Fills the form with a file's script and call. */
  showInput(input: Partial<Input>, name: string): void;
  showNotice(text: string): void;
}

export class FileBar {
  readonly #callbacks: FileBarCallbacks;
  readonly #storage: TabStorage;
  readonly #conflictView = new ConflictView();
  readonly #menu = elementById('file', HTMLSelectElement);
  readonly #saveButton = elementById('save', HTMLButtonElement);
  readonly #entries = new Map<string, Entry>();
  /** Converts a stored name, because `tidelock play` may have been restarted in another directory. */
  readonly #toCurrentName: (name: string) => string;
  #current: OpenFile;
  /** The input of the current file that the form shows. */
  #shownInput: FileState['input'] | undefined;
  /** The file whose last save failed. */
  #rejected: OpenFile | undefined;
  #pendingRequestCount = 0;

  /** @param project its `input` has the keys and arguments for the first file; without them, the server makes up a call */
  constructor(project: Project, storage: TabStorage, callbacks: FileBarCallbacks) {
    const { files: paths, root, input: firstCall } = project;
    this.#callbacks = callbacks;
    this.#storage = storage;
    const { files, root: storedRoot = root } = storage.state;
    this.#toCurrentName = (name) =>
      paths.find((path) => locate(path, root) === locate(name, storedRoot)) ?? name;
    const kept = new Map(files.map((state) => [this.#toCurrentName(state.name), state]));
    for (const name of new Set([...paths, ...kept.keys()])) {
      const state = kept.get(name);
      const input = { ...(name === paths[0] && firstCall), script: '' };
      this.#addEntry(name, state?.hasNoFile ?? false, state ?? { input });
    }
    this.#current = this.#selectedFile();
    storage.update({ root, files: [...kept].map(([name, state]) => ({ ...state, name })) });
    this.#listen();
    elementById('files', HTMLElement).hidden = false;
    elementById('examples', HTMLElement).hidden = true;
  }

  /** The fields that identify the open file in this tab's URL. */
  get place(): { readonly file: string; readonly tab: string } {
    return { file: this.#current.name, tab: this.#storage.state.id };
  }

  get format(): FileFormat | undefined {
    return this.#current.state.base.format;
  }

  get hasUnsavedEdits(): boolean {
    const { hasTypedSetup } = this.#storage.state;
    return [...this.#entries.values()].some(
      ({ file }) => file.isUnsaved || (hasTypedSetup && file.state.input.data),
    );
  }

  /** Opens a file, by default the first. */
  openFile(name = ''): Promise<void> {
    return this.#switchTo(this.#entries.get(this.#toCurrentName(name))?.file ?? this.#current);
  }

  /** Opens a link. Its script never replaces a file's text: it gets an entry of its own. */
  async openLink(link: LinkState): Promise<void> {
    const { file: name = '', tab, project, step, example, typed, ...input } = link;
    const named = this.#entries.get(name)?.file;
    await named?.refresh();
    const isOwnUrl = named !== undefined && tab === this.#storage.state.id;
    // The file takes over the link's call, unless that would replace its setup commands.
    const { script, data } = named?.state.input ?? {};
    const isSameScript = named !== undefined && script === input.script && (!data || data === input.data);
    if (isSameScript && !isOwnUrl) named.edit(input);
    await this.#switchTo(
      isOwnUrl || isSameScript
        ? named
        : this.#addCopy('Script from link', input, {
            text: input.script,
            readOnlyReason: 'it comes from a link, not from a file',
          }),
    );
  }

  /** Records an edit in the form. */
  edit(input: Input): void {
    if (input.data !== (this.#current.state.input.data ?? '')) this.#storage.update({ hasTypedSetup: true });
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
    elementById('overwrite', HTMLButtonElement).addEventListener('click', () => {
      this.#keepVersion('disk version', this.#current.diskText);
      void this.#saveWith((file) => file.overwrite());
    });
    elementById('discard', HTMLButtonElement).addEventListener('click', () => {
      this.#keepVersion('discarded edits', this.#current.state.input.script);
      this.#current.discardEdits();
      this.#update();
    });
    elementById('new-address', HTMLInputElement).addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') elementById('move-edits', HTMLButtonElement).click();
    });
    elementById('move-edits', HTMLButtonElement).addEventListener('click', () => {
      const { id, drafts, ...edits } = this.#storage.state;
      sendEdits(elementById('new-address', HTMLInputElement).value, {
        ...edits,
        openFile: this.#current.name,
      }).catch((error: Error) => this.#callbacks.showNotice(error.message));
    });
    setInterval(() => {
      if (!document.hidden && this.#pendingRequestCount === 0) void this.#track(this.#current.refresh());
    }, POLL_INTERVAL_MS);
  }

  #selectedFile(): OpenFile {
    return (this.#entries.get(this.#menu.value) as Entry).file;
  }

  #addEntry(name: string, hasNoFile: boolean, state: Partial<FileState>): OpenFile {
    const addNewFiles = (paths: readonly string[]): void => {
      for (const path of paths) if (!this.#entries.has(path)) this.#addEntry(path, false, {});
    };
    const file = new OpenFile(name, hasNoFile ? undefined : createFileSource(name, addNewFiles), state);
    const option = element('option', { value: name }, name);
    this.#entries.set(name, { file, option, hasNoFile });
    this.#menu.append(option);
    return file;
  }

  /** Adds an entry without a file. Its name is the title and the first number that is free. */
  #addCopy(title: string, input: FileState['input'], base: Omit<FileState['base'], 'version'>): OpenFile {
    let number = 1;
    while (this.#entries.has(`${title} ${number}`)) number++;
    return this.#addEntry(`${title} ${number}`, true, { base: { ...base, version: '' }, input });
  }

  /** Keeps the losing side of a conflict in the menu, so that a wrong click loses nothing. It counts as unsaved. */
  #keepVersion(what: string, script: string): void {
    const { name, state } = this.#current;
    const copy = this.#addCopy(
      `${name}: ${what}`,
      { ...state.input, script },
      { text: '', format: this.format, readOnlyReason: `it is only a copy of ${name}` },
    );
    this.#callbacks.showNotice(`The other text is still in the File menu, as "${copy.name}".`);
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
    const { state, problem = '', isUnsaved, hasConflict, diskText, isServerGone } = this.#current;
    if (state.input !== this.#shownInput) {
      this.#shownInput = state.input;
      this.#callbacks.showInput(state.input, this.#current.name);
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
    elementById('restart', HTMLElement).hidden = !isServerGone;
    this.#conflictView.show(hasConflict ? [diskText, state.input.script] : undefined);
    this.#store();
  }

  #store(): void {
    const files = [...this.#entries.values()].flatMap(
      ({ file: { name, state, isUnsaved }, hasNoFile }): TabState['files'] => {
        if (isUnsaved || hasNoFile) return [{ name, hasNoFile, ...state }];
        // A saved file is read again, so only its call is kept.
        const call = { ...state.input, script: '' };
        return call.keys === undefined ? [] : [{ name, hasNoFile, input: call }];
      },
    );
    this.#storage.update({ files });
  }
}

function locate(path: string, root = 'file:///'): string {
  return new URL(path.split('/').map(encodeURIComponent).join('/'), root).href;
}

/** Leaves an unchanged text alone, so that polling neither closes the menu nor repeats an alert. */
function setText(target: HTMLElement, text: string): void {
  if (target.textContent !== text) target.textContent = text;
}
