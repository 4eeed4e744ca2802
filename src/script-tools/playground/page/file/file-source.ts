/** Reads and writes a project's files through the server of `tidelock play`. */
import type { DiskFile } from '../../protocol.ts';
import type { FileSource } from './open-file.ts';

const REQUEST_TIMEOUT_MS = 30_000;
const UNREACHABLE_MESSAGE =
  "tidelock play isn't responding, so the page can't read or save files. To keep your edits, download the script.";

export function createFileSource(path: string): FileSource {
  const url = `file?path=${encodeURIComponent(path)}`;
  return {
    read: (needsSample) => requestFile(needsSample ? `${url}&sample` : url, {}),
    write: (body, version) => requestFile(url, { method: 'PUT', body, headers: { 'if-match': version } }),
  };
}

async function requestFile(url: string, options: RequestInit): Promise<DiskFile> {
  const { isOk, body } = await fetch(url, { ...options, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
    .then(async (response) => ({ isOk: response.ok, body: await response.text() }))
    .catch(() => ({ isOk: false, body: UNREACHABLE_MESSAGE }));
  if (!isOk) throw new Error(body.trim());
  return JSON.parse(body) as DiskFile;
}
