/**
 * The file menu and Save button, shown when `tidelock play` serves a project. It polls the open file, so changes from
 * another editor appear in the page.
 */
import type { Input } from '../protocol.ts';
import { element, elementById } from './element.ts';
import { registerShortcuts } from './shortcut.ts';

/** How often to check the open file for changes on disk. */
const POLL_INTERVAL_MS = 1000;

export interface FileBarCallbacks {
  /** Returns the script in the editor, with its keys and arguments. */
  getInput(): Input;
  /** Called when a file is opened, or has changed on disk. */
  onOpened(input: Partial<Input>): void;
  showNotice(text: string): void;
}

export class FileBar {
  readonly #callbacks: FileBarCallbacks;
  readonly #fileSelect = elementById('file', HTMLSelectElement);
  readonly #saveButton = elementById('save', HTMLButtonElement);
  /** The keys, arguments and unsaved edits of files that the user has switched away from, by path. */
  readonly #unsavedInputs = new Map<string, Partial<Input>>();
  #path = '';
  /** The file's content on disk, with line endings normalized to LF. */
  #savedText = '';
  #lineBreak = '\n';
  #etag = '';
  #isReadOnly = false;

  constructor(callbacks: FileBarCallbacks, paths: readonly string[]) {
    this.#callbacks = callbacks;
    this.#fileSelect.append(...paths.map((path) => element('option', { value: path }, path)));
    this.#fileSelect.addEventListener('change', () => void this.#switchFile(this.#fileSelect.value));
    this.#saveButton.addEventListener('click', () => void this.#saveFile());
    registerShortcuts({ 'Control+s': () => void this.#saveFile(), 'Meta+s': () => void this.#saveFile() });
    elementById('files', HTMLElement).hidden = false;
    elementById('examples', HTMLElement).hidden = true;
    setInterval(() => void this.#pollFile(), POLL_INTERVAL_MS);
  }

  /** The path of the open file. */
  get path(): string {
    return this.#path;
  }

  /**
   * Loads a file into the editor.
   *
   * @param left the keys, arguments and unsaved edits to restore; without them, the server makes up a call
   */
  async open(path: string, left?: Partial<Input>): Promise<void> {
    this.#fileSelect.value = path;
    this.#path = path;
    this.#etag = '';
    const response = await this.#fetchFile({}, left?.keys === undefined ? '&sample' : '');
    this.#callbacks.showNotice(response.ok ? '' : await response.text());
    if (!response.ok) return;
    await this.#readResponse(response);
    const sample = JSON.parse(decodeURIComponent(response.headers.get('x-sample') ?? '{}')) as Partial<Input>;
    this.#callbacks.onOpened({ script: this.#savedText, ...sample, ...left });
    this.updateSaveButton();
  }

  /** Updates the Save button after the editor's content may have changed. */
  updateSaveButton(): void {
    this.#saveButton.disabled = this.#isReadOnly || !this.#isEdited;
    this.#saveButton.title = this.#isReadOnly
      ? "This script can't be saved: it includes other files, has mixed line endings or isn't plain UTF-8"
      : 'Ctrl+S';
  }

  get #isEdited(): boolean {
    return this.#callbacks.getInput().script !== this.#savedText;
  }

  async #switchFile(path: string): Promise<void> {
    const { script, ...called } = this.#callbacks.getInput();
    this.#unsavedInputs.set(this.#path, this.#isEdited ? { ...called, script } : called);
    await this.open(path, this.#unsavedInputs.get(path));
  }

  #fetchFile(options: RequestInit, query = ''): Promise<Response> {
    return fetch(`file?path=${encodeURIComponent(this.#path)}${query}`, options);
  }

  async #readResponse(response: Response): Promise<void> {
    const text = await response.text();
    this.#etag = response.headers.get('etag') ?? '';
    this.#lineBreak = text.includes('\r\n') ? '\r\n' : '\n';
    this.#savedText = text.replace(/\r\n?/g, '\n');
    // The editor would normalize mixed line endings, so such a file is read-only.
    const isWritable = this.#savedText.replaceAll('\n', this.#lineBreak) === text;
    this.#isReadOnly = !isWritable || response.headers.has('x-read-only');
  }

  async #saveFile(): Promise<void> {
    if (this.#saveButton.disabled) return;
    const { script } = this.#callbacks.getInput();
    const body = script.replaceAll('\n', this.#lineBreak);
    const response = await this.#fetchFile({ method: 'PUT', body, headers: { 'if-match': this.#etag } });
    this.#callbacks.showNotice(response.ok ? '' : await response.text());
    if (!response.ok) return;
    this.#etag = response.headers.get('etag') ?? '';
    this.#savedText = script;
    this.updateSaveButton();
  }

  /** Checks whether the open file has changed on disk, and reloads it unless there are unsaved edits. */
  async #pollFile(): Promise<void> {
    if (this.#etag === '' || document.hidden) return;
    const [path, version] = [this.#path, this.#etag];
    const response = await this.#fetchFile({ headers: { 'if-none-match': version } }).catch(() => undefined);
    // While the request was in flight, the user may have opened another file or saved this one.
    if (response?.status !== 200 || this.#path !== path || this.#etag !== version) return;
    const wasEdited = this.#isEdited;
    await this.#readResponse(response);
    if (wasEdited)
      this.#callbacks.showNotice(`${path} has changed on disk. Saving will overwrite those changes.`);
    else this.#callbacks.onOpened({ ...this.#callbacks.getInput(), script: this.#savedText });
    this.updateSaveButton();
  }
}
