/**
 * A script that the page has opened: its text, the version on disk that the text is based on, and whether it is saved.
 * Unsaved text is only ever replaced by `discardEdits`, and only `overwrite` saves over a version that wasn't edited.
 */
import type { DiskFile } from '../../protocol.ts';
import type { FileState } from '../shared/tab-storage.ts';

/** The file behind an `OpenFile`. Both methods reject with a message for the user. */
export interface FileSource {
  read(needsSample: boolean): Promise<DiskFile>;
  write(text: string, version: string): Promise<DiskFile>;
}

export class ServerGoneError extends Error {
  override readonly message =
    "tidelock play isn't responding. To keep your edits, start it again and paste its new address here:";
}

const NOT_READ: DiskFile = { text: '', version: '' };

export class OpenFile {
  readonly name: string;
  /** Undefined for a script that has no file, such as one from a link. */
  readonly #source: FileSource | undefined;
  #base: DiskFile;
  /** The newest version seen on disk. It differs from the base only while unsaved edits conflict with it. */
  #latest: DiskFile;
  #input: FileState['input'];
  #readError: Error | undefined;
  #saveError: string | undefined;
  /** Requests run one at a time, so that an old reply can't arrive after a newer one. */
  #lastRequest = Promise.resolve();

  constructor(name: string, source: FileSource | undefined, state: Partial<FileState> = {}) {
    this.name = name;
    this.#source = source;
    this.#base = this.#latest = state.base ?? NOT_READ;
    this.#input = state.input ?? { script: '' };
  }

  /** `input` is a new object whenever it has changed. */
  get state(): FileState {
    return { base: this.#base, input: this.#input };
  }

  get isUnsaved(): boolean {
    return this.#input.script !== this.#base.text;
  }

  get hasConflict(): boolean {
    return this.isUnsaved && this.#latest.version !== this.#base.version && this.#readError === undefined;
  }

  /** The newest text that was seen on disk. */
  get diskText(): string {
    return this.#latest.text;
  }

  get isServerGone(): boolean {
    return this.#readError instanceof ServerGoneError;
  }

  /** Explains why the script can't be saved, or why the last save failed. */
  get problem(): string | undefined {
    const { readOnlyReason } = this.#latest;
    if (this.#readError !== undefined) return this.#readError.message;
    if (readOnlyReason !== undefined)
      return `You can't save this script here, because ${readOnlyReason}. To keep your edits, download it.`;
    if (this.hasConflict) return `${this.name} has changed on disk since you began to edit it.`;
    return this.#saveError;
  }

  edit(input: FileState['input']): void {
    this.#input = input;
  }

  /** Reads the file, and shows its text unless there are unsaved edits. */
  refresh(): Promise<void> {
    return this.#enqueue((source) => this.#read(source));
  }

  save(): Promise<void> {
    return this.#enqueue((source) => this.#write(source, this.#base.version));
  }

  /** Saves over the conflicting version that the user has been told about, but not over a still newer one. */
  overwrite(): Promise<void> {
    const { version } = this.#latest;
    return this.#enqueue((source) => this.#write(source, version));
  }

  discardEdits(): void {
    this.#rebase(this.#latest, this.#latest.text);
  }

  #enqueue(request: (source: FileSource) => Promise<void>): Promise<void> {
    const source = this.#source;
    if (source !== undefined) this.#lastRequest = this.#lastRequest.then(() => request(source));
    return this.#lastRequest;
  }

  async #read(source: FileSource): Promise<void> {
    try {
      const { sample, ...file } = await source.read(this.#input.keys === undefined);
      if (this.#input.keys === undefined) this.#input = { keys: '', ...sample, ...this.#input };
      this.#readError = undefined;
      this.#latest = file;
      if (!this.isUnsaved) this.#rebase(file, file.text);
      else if (file.text === this.#input.script || file.text === this.#base.text)
        this.#rebase(file, this.#input.script);
    } catch (error) {
      this.#readError = error as Error;
    }
  }

  async #write(source: FileSource, version: string): Promise<void> {
    if (!this.isUnsaved) return this.#read(source);
    const { script } = this.#input;
    try {
      const file = await source.write(script, version);
      this.#readError = this.#saveError = undefined;
      // The user may have typed in the meantime.
      this.#rebase(file, this.#input.script === script ? file.text : this.#input.script);
    } catch (error) {
      this.#saveError = (error as Error).message;
      await this.#read(source);
    }
  }

  #rebase(file: DiskFile, script: string): void {
    this.#base = this.#latest = file;
    if (script !== this.#input.script) this.#input = { ...this.#input, script };
    if (!this.isUnsaved) this.#saveError = undefined;
  }
}
