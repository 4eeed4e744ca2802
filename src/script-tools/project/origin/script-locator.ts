/** Maps the lines of a script that the server received back to files, wherever those are. */
import { relative, resolve } from 'node:path';
import { type ByteString, toText } from '../../../base/bytes.ts';
import type { LineOrigin } from '../../../embedded/scripting/include/expanded-script.ts';
import { coversAllCode, indexLines } from '../../../embedded/scripting/include/locate-source.ts';
import { DEFAULT_EXCLUDED_GLOBS, JAVASCRIPT_FILES, OTHER_LANGUAGE_FILES } from '../file/find-files.ts';
import { fillLineOrigins, type MatchedFile } from '../file/match-files.ts';
import { type Project, readProject } from '../project.ts';
import { findBestMatches, formatScriptName } from './embedded-name.ts';
import { findRedisPackages, findScriptPackages, PACKAGE_FILES } from './installed-package.ts';
import { savedScriptPath } from './saved-scripts.ts';

const PROJECT_FILES = ['**/*.lua', JAVASCRIPT_FILES, OTHER_LANGUAGE_FILES];

/** A script, and the files that it comes from. Their paths are relative to the project's root. */
export class LocatedScript {
  readonly source: ByteString;
  readonly files: readonly MatchedFile[];
  /** Selects a script in a string on the command line: its file, followed by its name or line if necessary. */
  readonly selector: string | undefined;

  constructor(source: ByteString, files: readonly MatchedFile[], selector?: string) {
    this.selector = selector;
    this.source = source;
    this.files = files;
  }

  /** Returns the file and line of a script's line. A line that is in no file is in the saved copy of the script. */
  originOf(line: number): LineOrigin {
    const file = this.files.find(({ lineMap }) => lineMap.has(line));
    return { file: file?.path ?? savedScriptPath(this.source), line: file?.lineMap.get(line) ?? line };
  }

  /** An origin for every line, including comments and blank lines. */
  get origins(): readonly LineOrigin[] {
    return fillLineOrigins(this.files, this.source.split('\n').length, savedScriptPath(this.source));
  }
}

/** Reads each group of files when it is first needed. */
export class ScriptLocator {
  readonly #root: string;
  readonly #packages = new Map<string, Project>();
  readonly #luaFilesByPackage = new Map<string, Project>();
  #packageDirectories: readonly string[] | undefined;
  #project: Project | undefined;
  #wholeProject: Project | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** The project without its tests and build output. */
  get project(): Project {
    this.#project ??= readProject({
      root: this.#root,
      include: PROJECT_FILES,
      exclude: DEFAULT_EXCLUDED_GLOBS,
    });
    return this.#project;
  }

  /** The project with its tests and build output. */
  get wholeProject(): Project {
    this.#wholeProject ??= readProject({
      root: this.#root,
      include: PROJECT_FILES,
      exclude: ['**/*.d.{ts,cts,mts}'],
    });
    return this.#wholeProject;
  }

  readPackage(directory: string): Project {
    const project =
      this.#packages.get(directory) ?? readProject({ root: directory, include: PACKAGE_FILES, exclude: [] });
    this.#packages.set(directory, project);
    return project;
  }

  readLuaFilesOfPackage(directory: string): Project {
    const project =
      this.#luaFilesByPackage.get(directory) ??
      readProject({ root: directory, include: ['**/*.lua'], exclude: [] });
    this.#luaFilesByPackage.set(directory, project);
    return project;
  }

  isInProject(source: ByteString): boolean {
    return this.project.findSourceFiles(toText(source)).length > 0;
  }

  /** Returns the directory of each script that belongs to an installed package rather than to the project. */
  findPackages(sources: readonly ByteString[]): ReadonlyMap<ByteString, string> {
    const others = sources.filter((source) => !this.isInProject(source));
    const directories = findScriptPackages(others.map(toText), this.#root);
    return new Map(
      others.flatMap((source) => {
        const directory = directories.get(toText(source)) ?? this.#findPackageOfPieces(toText(source));
        return directory === undefined ? [] : [[source, directory] as const];
      }),
    );
  }

  locate(source: ByteString, packageDirectory?: string): LocatedScript {
    const text = toText(source);
    if (packageDirectory === undefined) {
      const project = this.isInProject(source) ? this.project : this.wholeProject;
      return new LocatedScript(source, project.findSourceFiles(text), findSelector(project, text));
    }
    const project = this.readPackage(packageDirectory);
    const fromRoot = (path: string): string =>
      relative(this.#root, resolve(packageDirectory, path)).replaceAll('\\', '/');
    const files = project
      .findSourceFiles(text)
      .map(({ path, lineMap }) => ({ path: fromRoot(path), lineMap }));
    const selector = findSelector(project, text);
    return new LocatedScript(source, files, selector && fromRoot(selector));
  }

  /** Finds the package from whose Lua files a script was joined, in which case no single file contains its text. */
  #findPackageOfPieces(text: string): string | undefined {
    this.#packageDirectories ??= [...findRedisPackages(resolve(this.#root))];
    const lines = indexLines(text);
    const covers = (files: readonly MatchedFile[]) =>
      coversAllCode(
        files.map(({ lineMap }) => lineMap),
        lines,
      );
    return this.#packageDirectories.find((directory) => {
      const project = this.readLuaFilesOfPackage(directory);
      return project.luaFiles.length > 0 && covers(project.findSourceFiles(text));
    });
  }
}

/** Names a script that is a string in source code. The constant of an assembled script is named even if it is alone. */
function findSelector(project: Project, text: string): string | undefined {
  const [best] = findBestMatches(text, project).toSorted(
    (a, b) => a.dynamicFragments.length - b.dynamicFragments.length,
  );
  if (best === undefined) return undefined;
  if (best.name !== '' && best.fragments.length > 1) return `${best.file}:${best.name}`;
  const isInOwnFile = project.findSourceFiles(text).some(({ path }) => path === best.file);
  return isInOwnFile ? formatScriptName(best, project) : undefined;
}
