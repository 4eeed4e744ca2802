/**
 * ProjectFiles: the Lua files that the page may open and save: those of the folder, or the one file, that the user has named.
 * A path that is not among them is refused, whatever it points to, and `@include` cannot leave the directory.
 */
import { createHash } from 'node:crypto';
import { realpath, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { fromText, toText } from '../../base/bytes.ts';
import { readEncoded, readText } from '../../project/file/read-text.ts';
import { findScripts } from '../../project/find-scripts.ts';
import { readWhole } from '../../script/include/expand.ts';
import { type Answer, type Asked, refusal } from './page-server.ts';

export class ProjectFiles {
  readonly #word: string;

  /** @param word a folder, a file, or a pattern of files */
  constructor(word: string) {
    this.#word = word;
  }

  async paths(): Promise<readonly string[]> {
    return (await findScripts([this.#word])).map(({ path }) => path);
  }

  /** `file?path=…`: GET reads a file, PUT with the version that was read saves it. */
  async answer({ path, query, method, headers, text }: Asked): Promise<Answer | undefined> {
    if (path !== 'file') return undefined;
    const file = query.get('path') ?? '';
    if (!(await this.paths()).includes(file)) return refusal(404, `${file} is no Lua file of this project.`);
    if (method === 'PUT') return this.#save(file, await text(), headers['if-match']);
    if (method !== 'GET') return refusal(405, 'A file can be read and saved.');
    const { script, version, isWritable } = await this.#open(file);
    if (headers['if-none-match'] === version) return { status: 304 };
    return {
      status: 200,
      headers: { etag: version, ...(!isWritable && { 'x-read-only': 'true' }) },
      body: script,
    };
  }

  /** Reads a file together with everything that it includes. */
  async #open(file: string): Promise<OpenFile> {
    const { isEncoded } = await readEncoded(file, 'the script');
    const { text, included, missing } = await readWhole(file, async (each) => {
      if (each !== file && !(await this.#mayInclude(each)))
        throw new Error(`${each} is outside the directory`);
      return readText(each, 'the script');
    });
    const notes = missing.map((reason) => `\n-- Not included: ${reason}`).join('');
    const script = toText(text) + notes;
    const isWritable = included.size === 0 && !isEncoded && fromText(script) === text;
    return { script, isWritable, version: `"${createHash('sha1').update(text, 'latin1').digest('hex')}"` };
  }

  /** Whether a file, with links resolved, is in the directory that the user named, or in that of the named script. */
  async #mayInclude(file: string): Promise<boolean> {
    const named = await stat(this.#word).catch(() => undefined);
    if (named === undefined) return (await this.paths()).includes(file);
    const root = await realpath(named.isDirectory() ? this.#word : dirname(this.#word));
    const path = relative(root, await realpath(file));
    return !path.startsWith(`..${sep}`) && !isAbsolute(path);
  }

  async #save(file: string, text: string, known: string | undefined): Promise<Answer> {
    const { version, isWritable } = await this.#open(file);
    if (!isWritable)
      return refusal(409, `${file} is made of several files, or not in UTF-8: change it in an editor.`);
    if (version !== known) return refusal(412, `${file} was changed meanwhile.`);
    await writeFile(file, text);
    return { status: 200, headers: { etag: (await this.#open(file)).version } };
  }
}

interface OpenFile {
  readonly script: string;
  readonly version: string;
  /** It is one file, in UTF-8: what the page shows can be written back. */
  readonly isWritable: boolean;
}
