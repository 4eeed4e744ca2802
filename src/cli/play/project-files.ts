/**
 * The Lua files that the playground may open and save: those in the directory that the user named, or the single named
 * file. Any other path is rejected, and `@include` can't leave the directory.
 */
import { createHash } from 'node:crypto';
import { realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { fromText, toText } from '../../base/bytes.ts';
import { tryOrUndefined } from '../../base/error.ts';
import { decodeText } from '../../base/file/decode.ts';
import { checkSize } from '../../base/file/read-limited.ts';
import { quoteShellWord } from '../../base/shell-word.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { readExpandedSync } from '../../embedded/scripting/include/expand.ts';
import { encodeText } from '../../script-tools/playground/encode-text.ts';
import type { DiskFile } from '../../script-tools/playground/protocol.ts';
import { MAX_SCRIPT_MB, readScriptFile } from '../../script-tools/project/file/read-text.ts';
import { type FileSelection, findScripts } from '../../script-tools/project/find-scripts.ts';
import { detectFormat, normalizeLineEndings } from './file-format.ts';
import { errorResponse, jsonResponse, type PageRequest, type PageResponse } from './page-server.ts';
import { guessSampleInput } from './sample-input.ts';
import { saveFile } from './save-file.ts';

export class ProjectFiles {
  readonly #pathOrGlob: string;
  readonly #hasUserData: boolean;

  /**
   * @param pathOrGlob a directory, a file or a glob
   * @param hasUserData whether the user has passed data, which a made-up call must not overwrite
   */
  constructor(pathOrGlob: string, hasUserData = false) {
    this.#pathOrGlob = pathOrGlob;
    this.#hasUserData = hasUserData;
  }

  /**
   * Lists the files, including those behind symbolic links.
   * @throws Error if there are no files
   */
  async paths(selection: FileSelection = 'linked-lua'): Promise<readonly string[]> {
    return (await findScripts([this.#pathOrGlob], selection)).map(({ path }) => path);
  }

  /** Like `paths`, but the page must still load once all files are gone, because it may hold unsaved edits. */
  remainingPaths(selection?: FileSelection): Promise<readonly string[]> {
    return this.paths(selection).catch(() => []);
  }

  /**
   * Handles `file?path=…`. GET reads the file, and with `&sample` also makes up a call of it. PUT saves it, if
   * `If-Match` contains its current version. Both respond with a `DiskFile`.
   */
  async handleRequest({
    path,
    query,
    method,
    headers,
    text,
  }: PageRequest): Promise<PageResponse | undefined> {
    if (path !== 'file') return undefined;
    if (method !== 'GET' && method !== 'PUT')
      return errorResponse(405, 'Only GET and PUT are allowed for a file.');
    const file = query.get('path') ?? '';
    const body = method === 'PUT' ? await text() : undefined;
    const paths = await this.remainingPaths('lua');
    const refusal = paths.includes(file) ? undefined : await this.#checkLinkedFile(file, paths);
    if (refusal !== undefined) return errorResponse(404, refusal);
    if (body !== undefined) return this.#save(file, paths, { text: body, version: headers['if-match'] });
    const shown = this.#read(file, paths);
    const sample = query.has('sample') && {
      sample: guessSampleInput(fromText(shown.text), this.#hasUserData),
    };
    return jsonResponse({ ...shown, ...sample, paths });
  }

  /** Returns why a path that isn't one of the project's own files can't be opened. A link must stay in the directory. */
  async #checkLinkedFile(file: string, paths: readonly string[]): Promise<string | undefined> {
    if (!(await this.remainingPaths()).includes(file))
      return `${file} is no longer in this project. To keep the script, download it.`;
    if (this.#isInside(file, paths)) return undefined;
    return `${file} links to a file outside ${this.#pathOrGlob}. To open it, run: npx tidelock play ${quoteShellWord(file)}`;
  }

  /** Reads a file together with everything that it includes. */
  #read(file: string, paths: readonly string[]): DiskFile {
    const { text: ownText, content } = readScriptFile(file);
    const { text, includedFiles, includeErrors } = readExpandedSync(file, (each) => {
      if (each === file) return ownText;
      if (!this.#isInside(each, paths)) throw new Error(`${each} is outside the directory`);
      return readScriptFile(each).text;
    });
    const notes = includeErrors.map((reason) => `\n-- Not included: ${reason}`).join('');
    const script = normalizeLineEndings(toText(text) + notes);
    const version = `"${createHash('sha1').update(content).update(script).digest('hex')}"`;
    const hasIncludes = includedFiles.size > 0 || notes !== '';
    const format = detectFormat(content);
    const reason = hasIncludes
      ? 'its @include lines are shown expanded'
      : 'its file mixes line endings, such as CRLF and LF';
    return { text: script, version, format, readOnlyReason: hasIncludes || !format ? reason : undefined };
  }

  /**
   * Whether a file, after resolving symlinks, is inside the directory that the user named. If the user named a script
   * instead, the script's directory is used.
   */
  #isInside(file: string, paths: readonly string[]): boolean {
    const named = tryOrUndefined(() => statSync(this.#pathOrGlob));
    if (named === undefined) return paths.includes(file);
    const root = realpathSync.native(named.isDirectory() ? this.#pathOrGlob : dirname(this.#pathOrGlob));
    const path = relative(root, realpathSync.native(file));
    return !path.startsWith(`..${sep}`) && !isAbsolute(path);
  }

  /** This is synchronous, so that no other request can save between the check of the version and the write. */
  #save(
    file: string,
    paths: readonly string[],
    edited: { text: string; version: string | undefined },
  ): PageResponse {
    const shown = this.#read(file, paths);
    if (shown.version !== edited.version)
      return errorResponse(412, `${file} had changed on disk. Save it again.`);
    if (shown.readOnlyReason !== undefined)
      return errorResponse(409, `${file} can't be saved, because ${shown.readOnlyReason}.`);
    try {
      const content = Buffer.from(encodeText(edited.text, shown.format));
      // Only write what can be opened again.
      checkSize(content.length, MAX_SCRIPT_MB);
      decodeText(content);
      saveFile(file, content);
    } catch (error) {
      return errorResponse(500, `Cannot write ${file}: ${describeSystemError(error)}.`);
    }
    return jsonResponse(this.#read(file, paths));
  }
}
