/** Keeps a tab's scripts and choices in `sessionStorage`, so that they survive a reload, Back and Forward. */
import type { DiskFile, Input } from '../../protocol.ts';

/** The part of an `OpenFile` that survives a reload. */
export interface FileState {
  readonly base: DiskFile;
  /** The editor's text, and the call. It has no `keys` until the file has been read or edited. */
  readonly input: Partial<Input> & Pick<Input, 'script'>;
}

export interface TabState {
  /** Marks the URLs that this tab has written. Their script is only a copy, which may be outdated. */
  readonly id: string;
  /** The entries of the File menu. */
  readonly files: readonly (Partial<FileState> & { readonly name: string; readonly hasNoFile: boolean })[];
  /** The `Project.root` of their names. */
  readonly root?: string | undefined;
  /** Whether the user has typed setup commands for a file. They exist only in this tab. */
  readonly hasTypedSetup?: boolean;
  /** The visitor's entries in the Script menu, each with the ID of the entry that it started from. */
  readonly drafts: readonly { readonly originId: string; readonly input: Input }[];
  /** Whether links contain the project's data, once the user has chosen. */
  readonly sharesData?: boolean;
}

export class TabStorage {
  readonly #key: string;
  #state: TabState = { id: `${crypto.getRandomValues(new Uint32Array(2))}`, files: [], drafts: [] };
  /** Whether a reload would lose the latest state, because the storage is full or disabled. */
  hasFailed = false;

  /** @param projectId selects the entry. It stays the same when `tidelock play` restarts */
  constructor(projectId = '') {
    // The frames on one page of the manual share their storage, and must not see each other's scripts.
    this.#key = window.parent === window ? `tidelock:${projectId}` : '';
    try {
      this.#state = { ...this.#state, ...JSON.parse(sessionStorage.getItem(this.#key) ?? '{}') };
    } catch {}
  }

  get state(): TabState {
    return this.#state;
  }

  update(changes: Partial<TabState>): void {
    this.#state = { ...this.#state, ...changes };
    if (this.#key === '') return;
    try {
      // If the new state doesn't fit, the old one must not come back.
      sessionStorage.removeItem(this.#key);
      sessionStorage.setItem(this.#key, JSON.stringify(this.#state));
      this.hasFailed = false;
    } catch {
      this.hasFailed = true;
    }
  }
}
