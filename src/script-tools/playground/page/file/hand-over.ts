/**
 * Takes a tab's edits to a restarted `tidelock play`. Its page usually has another port, and so can't read this tab's
 * storage. The edits therefore travel in the URL fragment. They open in a new tab, so a wrong address loses nothing.
 */
import { compressFields, decompressFields } from '../shared/link.ts';
import type { TabState } from '../shared/tab-storage.ts';

const FRAGMENT_PREFIX = '#edits.';
/** Firefox accepts URLs of up to 1 MiB. */
const MAX_FRAGMENT_LENGTH = 1_000_000;

export interface HandOver extends Pick<TabState, 'files' | 'root' | 'hasTypedSetup' | 'sharesData'> {
  readonly openFile: string;
}

/** @throws Error with a message for the user */
export async function sendEdits(address: string, edits: HandOver): Promise<void> {
  const [url] = /http:\/\/(?:127\.0\.0\.1|localhost):\d+\/\w+\/\?project/.exec(address) ?? [];
  if (url === undefined) throw new Error('Paste the full address, which ends with ?project.');
  const fragment = FRAGMENT_PREFIX + (await compressFields(edits));
  if (fragment.length > MAX_FRAGMENT_LENGTH)
    throw new Error('Your edits are too large. Download them instead.');
  window.open(url + fragment, '_blank', 'noopener');
}

/** Returns the edits in a URL fragment, or undefined for any other fragment. */
export async function receiveEdits(hash: string): Promise<HandOver | undefined> {
  if (!hash.startsWith(FRAGMENT_PREFIX)) return undefined;
  const fields = await decompressFields(hash.slice(FRAGMENT_PREFIX.length)).catch(() => undefined);
  return fields as HandOver | undefined;
}
