/** Reads and writes a project's files through the server of `tidelock play`. */
import type { DiskFile } from '../../protocol.ts';
import { type FileSource, ServerGoneError } from './open-file.ts';

const REQUEST_TIMEOUT_MS = 30_000;
/** The status for a wrong token, which this page's token becomes when `tidelock play` restarts on the same port. */
const FORBIDDEN = 403;

/** @param onListed receives the project's files after each read */
export function createFileSource(path: string, onListed: (paths: readonly string[]) => void): FileSource {
  const url = `file?path=${encodeURIComponent(path)}`;
  return {
    async read(needsSample) {
      const { paths = [], ...file } = await requestFile(needsSample ? `${url}&sample` : url, {});
      onListed(paths);
      return file;
    },
    write: (body, version) => requestFile(url, { method: 'PUT', body, headers: { 'if-match': version } }),
  };
}

async function requestFile(url: string, options: RequestInit): Promise<DiskFile> {
  const { status, body } = await fetch(url, { ...options, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
    .then(async (response) => ({ status: response.status, body: await response.text() }))
    .catch(() => ({ status: undefined, body: '' }));
  if (status === undefined || status === FORBIDDEN) throw new ServerGoneError();
  if (status !== 200) throw new Error(body.trim());
  return JSON.parse(body) as DiskFile;
}
