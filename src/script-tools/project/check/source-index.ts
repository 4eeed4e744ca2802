/**
 * Gives related-sources.ts a summary of each of the project's source files, from the cache if possible. A file's `name` is
 * relative to the project, and its `path` to the working directory.
 */
import { isAbsolute, relative, resolve } from 'node:path';
import { mayReadFile } from '../embedded/evaluator/function-call.ts';
import { mayContainScript, mayReadLuaFile } from '../embedded/read-source-files.ts';
import { type ImportListener, SourceModules } from '../embedded/source/source-file.ts';
import { listSpecifiers, mayComputeSpecifier } from '../embedded/source/specifier.ts';
import type { EditorTextLookup } from '../file/read-text.ts';
import { SourceCache } from './source-cache.ts';

export interface ProjectSources {
  /** The project's directory, relative to the working directory. */
  readonly root: string;
  readonly paths: readonly string[];
  /** Returns undefined for a file that can't be read. */
  readonly read: (path: string) => string | undefined;
  readonly readEditorText: EditorTextLookup;
}

const TRAIT_TESTS = {
  script: mayContainScript,
  luaPath: mayReadLuaFile,
  fileRead: mayReadFile,
  computedSpecifier: mayComputeSpecifier,
};
const TRAITS = Object.keys(TRAIT_TESTS) as readonly (keyof typeof TRAIT_TESTS)[];

export interface Summary {
  readonly traits: typeof TRAITS;
  readonly specifiers: readonly string[];
}

export function summarize(text: string): Summary {
  return { traits: TRAITS.filter((trait) => TRAIT_TESTS[trait](text)), specifiers: listSpecifiers(text) };
}

export class SourceIndex {
  readonly cache: SourceCache<Summary>;
  readonly #project: ProjectSources;
  readonly #prefix: string;
  readonly #modules: SourceModules;

  constructor(project: ProjectSources) {
    const { root, paths } = project;
    const prefix = root === '.' ? '' : `${root.replaceAll('\\', '/')}/`;
    this.#project = project;
    this.#prefix = prefix;
    const toName = (path: string) =>
      path.startsWith(prefix) ? path.slice(prefix.length) : this.toName(path);
    this.cache = new SourceCache({
      toPath: (name) => this.toPath(name),
      names: prefix === '' ? paths : paths.map(toName),
      isOpenInEditor: (name) => this.readEditorText(name) !== undefined,
      summarize: (name) => {
        const text = this.read(name);
        return text === undefined ? undefined : summarize(text);
      },
    });
    this.#modules = this.createModules();
  }

  toName(path: string): string {
    return relative(this.#project.root, path).replaceAll('\\', '/');
  }

  toPath(name: string): string {
    const isOutside = name.startsWith('..') || isAbsolute(name);
    return isOutside
      ? relative('.', resolve(this.#project.root, name)).replaceAll('\\', '/')
      : this.#prefix + name;
  }

  read(name: string): string | undefined {
    return this.#project.read(this.toPath(name));
  }

  readEditorText(name: string): string | undefined {
    return this.#project.readEditorText(this.toPath(name));
  }

  /** Returns the name of the file that an import leads to. */
  resolveImport(directory: string, specifier: string): string | undefined {
    const found = this.#modules.resolveImportPath(directory, specifier);
    // An import may leave the project's directory and enter it again.
    return found?.startsWith('..') || found?.includes('//') ? this.toName(this.toPath(found)) : found;
  }

  createModules(onImport?: ImportListener): SourceModules {
    const hooks = { isKnownFile: (name: string) => this.cache.has(name), onImport };
    return new SourceModules(this.#project.root, (name) => this.readEditorText(name), hooks);
  }
}
