/** The editor's workspace: finds the scripts at a position, and the lint configuration that applies to each file. */
import { statSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { describeSystemError } from '../../../../base/system-error.ts';
import { readExpandedSync } from '../../../../embedded/scripting/include/expand.ts';
import { makeSandboxes, type Sandboxes } from '../../../lint/sandbox/globals.ts';
import { Linters } from '../../../project/check/config-file.ts';
import { findMarkedDirectory } from '../../../project/check/enclosing-project.ts';
import { LuaIndex } from '../../../project/check/lua-index.ts';
import type { EmbeddedScript } from '../../../project/embedded/embedded-script.ts';
import { readEmbeddedScripts } from '../../../project/embedded/read-source-files.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { isSourceFile } from '../../../project/embedded/source/script-selector.ts';
import { SourceModules } from '../../../project/embedded/source/source-file.ts';
import { type EditorTextLookup, readPreferringEditor } from '../../../project/file/read-text.ts';
import type { OpenFiles } from './open-files.ts';
import { fromEmbeddedScript, fromLuaFiles, type Script } from './script.ts';

export class Project {
  readonly files: OpenFiles;
  #sandboxes: Sandboxes | undefined;
  readonly #textOf: EditorTextLookup;
  readonly #warn: (message: string) => void;
  /**
   * The last warning about `tidelock.lint.json`. That file is reread on every save, and the same warning shouldn't be
   * shown again each time.
   */
  #lastWarning: string | undefined;
  #workspaceFolders: readonly string[] = [];
  readonly #lintersByDirectory = new Map<string, Linters>();
  readonly #luaIndexByDirectory = new Map<string, LuaIndex>();

  constructor(files: OpenFiles, warn: (message: string) => void) {
    this.files = files;
    this.#textOf = (path) => files.textOf(path);
    this.#warn = warn;
  }

  /**
   * The globals that scripts can use. They are created on first use, so that the server answers `initialize` sooner.
   */
  get sandboxes(): Sandboxes {
    return (this.#sandboxes ??= makeSandboxes());
  }

  /** Sets the editor's workspace folders. */
  setWorkspaceFolders(directories: readonly string[]): void {
    this.#workspaceFolders = [...directories].sort((a, b) => b.length - a.length);
    this.refresh();
  }

  /** Clears the caches after files have changed on disk. */
  refresh(): void {
    this.#lintersByDirectory.clear();
    this.#luaIndexByDirectory.clear();
  }

  lintersFor(path: string): Linters {
    const directory = this.#directoryOf(path);
    let linters = this.#lintersByDirectory.get(directory);
    if (linters === undefined) {
      linters = this.#readLinters(directory);
      this.#lintersByDirectory.set(directory, linters);
    }
    return linters;
  }

  #readLinters(directory: string): Linters {
    try {
      const linters = new Linters({}, directory);
      this.#lastWarning = undefined;
      return linters;
    } catch (error) {
      const warning = `${describeSystemError(error)}. Until you fix it, scripts are checked with the default settings.`;
      if (this.#lastWarning !== warning) this.#warn(warning);
      this.#lastWarning = warning;
      return new Linters({}, '/');
    }
  }

  /** Returns the scripts that a file contains or is included in. */
  async scriptsForFile(path: string): Promise<readonly Script[]> {
    if (isSourceFile(path)) return this.embeddedScriptsIn(path).map(fromEmbeddedScript);
    const read = (file: string) => readPreferringEditor(file, this.#textOf);
    return this.luaIndexFor(path)
      .scriptsIncluding(path)
      .map((file) => fromLuaFiles(readExpandedSync(file, read)));
  }

  /** Returns the scripts embedded in the strings of a source file. */
  embeddedScriptsIn(path: string): readonly EmbeddedScript[] {
    const source = this.#textOf(path) ?? '';
    return readEmbeddedScripts(new Map([[path, source]]), new SourceModules('.', this.#textOf));
  }

  /** Returns the script at a position in a file, and the corresponding offset in the script. */
  async scriptAt(
    place: FilePlace,
  ): Promise<{ readonly script: Script; readonly offset: number } | undefined> {
    for (const script of await this.scriptsForFile(place.file)) {
      const offset = script.offsetAt(place);
      if (offset !== undefined) return { script, offset };
    }
    return undefined;
  }

  /** Returns the directories whose files may use a file: the workspace folders, or else its repository or package. */
  rootsFor(path: string): readonly string[] {
    if (!isAbsolute(path)) return [];
    if (this.#workspaceFolders.includes(this.#directoryOf(path))) return this.#workspaceFolders;
    const start = resolve(dirname(path));
    const root = findMarkedDirectory(start, ['.git']) ?? findMarkedDirectory(start);
    return root === undefined ? this.#workspaceFolders : [...this.#workspaceFolders, root];
  }

  #directoryOf(path: string): string {
    return this.#workspaceFolders.find((directory) => path.startsWith(`${directory}/`)) ?? dirname(path);
  }

  /** Returns the Lua files of the workspace folder that contains a file, or else those in the file's directory. */
  luaIndexFor(path: string): LuaIndex {
    const directory = this.#directoryOf(path);
    let files = this.#luaIndexByDirectory.get(directory);
    if (files === undefined) {
      // An untitled document has no directory.
      const exists =
        isAbsolute(directory) && statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true;
      const pattern = this.#workspaceFolders.includes(directory) ? '**/*.lua' : '*.lua';
      files = new LuaIndex(directory, exists ? [pattern] : [], this.#textOf);
      this.#luaIndexByDirectory.set(directory, files);
    }
    return files;
  }
}
