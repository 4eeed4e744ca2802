/** Keeps a tab's open scripts in `sessionStorage`, so that they survive a reload, Back and Forward. */
import type { FileState } from './open-file.ts';

export interface TabState {
  /** Marks the URLs that this tab has written. Their script is only a copy, which may be outdated. */
  readonly id: string;
  readonly files: readonly (Partial<FileState> & { readonly name: string; readonly isLink: boolean })[];
}

/** The path contains the server's token, so each run of `tidelock play` has its own entry. */
const storageKey = (): string => `tidelock:${location.pathname}`;

export function readTabState(): TabState {
  const fresh = { id: crypto.randomUUID(), files: [] };
  try {
    return (JSON.parse(sessionStorage.getItem(storageKey()) ?? 'null') as TabState | null) ?? fresh;
  } catch {
    return fresh;
  }
}

/** The storage may be full or disabled. The page still asks before it is left with unsaved edits. */
export function writeTabState(state: TabState): void {
  try {
    // If the new state doesn't fit, the old one must not come back.
    sessionStorage.removeItem(storageKey());
    sessionStorage.setItem(storageKey(), JSON.stringify(state));
  } catch {}
}
