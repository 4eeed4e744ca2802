/**
 * Finds the source of each script that the debugged program sends to Redis: a .lua file in the project, or a string in
 * a source file.
 */
import { join, resolve } from 'node:path';
import { toText } from '../../../base/bytes.ts';
import { removeGuard } from '../../../base/fence/fenced-script.ts';
import type { ExpandedScript } from '../../../embedded/scripting/include/expanded-script.ts';
import type { ForwardedCall } from '../../../script-tools/debugger/forwarded-call.ts';
import {
  type EmbeddedScript,
  selectScripts,
} from '../../../script-tools/project/embedded/embedded-script.ts';
import {
  isJavaScriptFile,
  parseScriptSelector,
} from '../../../script-tools/project/embedded/source/script-selector.ts';
import { JAVASCRIPT_FILES, OTHER_LANGUAGE_FILES } from '../../../script-tools/project/file/find-files.ts';
import { fillLineOrigins } from '../../../script-tools/project/file/match-files.ts';
import { type Project, readProject } from '../../../script-tools/project/project.ts';
import { createPackageScriptMatcher } from './package-script.ts';

/** Skips build output and type declarations. Test files are searched, because their scripts can be debugged too. */
const EXCLUDED_GLOBS = ['**/{coverage,dist,build,out}/**', '**/*.d.{ts,cts,mts}'];

export interface CallSource extends ExpandedScript {
  /**
   * The name to show for the script: its main file, rather than an included one. A script that isn't in any file gets a
   * generated name, followed by its first words.
   */
  readonly label: string;
  /**
   * The names that `--script` can match. For a script in a source file, these are the variables that hold it. A script
   * that isn't in the project has its generated name, plus the `--script` value if an installed package has a matching
   * Lua file of that name.
   */
  readonly scriptFilterNames: readonly string[];
  /** Whether the script is in none of the project's files, as is the case for scripts from packages. */
  readonly isOutsideProject: boolean;
}

export class CallSources {
  #project: Project | undefined;
  readonly #root: string;
  readonly #scriptFilter: string | undefined;
  #matchesScriptFilter: ((text: string) => boolean) | undefined;

  /**
   * @param root the project directory
   * @param scriptFilter the name given with `--script`, which is also looked up in installed packages
   */
  constructor(root: string, scriptFilter?: string) {
    this.#root = root;
    this.#scriptFilter = scriptFilter;
  }

  sourceOf({ source, name, kind }: ForwardedCall): CallSource {
    this.#project ??= readProject({
      root: this.#root,
      include: ['**/*.lua', this.#sourceFileGlob],
      exclude: EXCLUDED_GLOBS,
    });
    const text = toText(source);
    const sent = this.#project.findSourceFiles(text);
    const files = sent.map((file) => ({ ...file, path: join(this.#root, file.path) }));
    const count = source.split('\n').length;
    const unknown = kind === 'script' ? `script-${name.slice(0, 8)}` : `library-of-${name}`;
    const scripts = this.#project.findMatchingScripts(text);
    const isOutsideProject = files.length === 0;
    const origins = fillLineOrigins(files, count, unknown);
    // Included files come before a Lua file's own code, so the last line belongs to the main file.
    const own = scripts[0] === undefined ? origins.at(-1)?.file : join(this.#root, scripts[0].file);
    return {
      text: removeGuard(source),
      origins,
      label: isOutsideProject ? `${unknown} (${previewScript(source)})` : `${own}`,
      includedFiles: new Set(files.map(({ path }) => path)),
      includeErrors: [],
      scriptFilterNames: isOutsideProject
        ? [unknown, ...this.#findPackageScriptNames(text)]
        : [...scripts.flatMap(({ allNames }) => allNames), ...this.#findSelectors(scripts, files)],
      isOutsideProject,
    };
  }

  /**
   * Other languages are only searched if `--script` names such a file. Another service's copy of a script would otherwise
   * take the place of the program's own, whose breakpoints would be ignored.
   */
  get #sourceFileGlob(): string {
    const file = parseScriptSelector(this.#scriptFilter ?? '')?.file;
    return file === undefined || isJavaScriptFile(file) ? JAVASCRIPT_FILES : OTHER_LANGUAGE_FILES;
  }

  /** Returns the `--script` value if it selects one of these scripts or files, as the argument of any other command would. */
  #findSelectors(
    scripts: readonly EmbeddedScript[],
    files: readonly { readonly path: string }[],
  ): readonly string[] {
    const filter = this.#scriptFilter;
    if (filter === undefined) return [];
    const { file = filter, name } = parseScriptSelector(filter) ?? {};
    const wanted = resolve(this.#root, file);
    if (name === undefined) return files.some(({ path }) => resolve(path) === wanted) ? [filter] : [];
    const inFile = this.#project?.scripts.filter((each) => resolve(this.#root, each.file) === wanted) ?? [];
    return selectScripts(inFile, name).some((each) => scripts.includes(each)) ? [filter] : [];
  }

  #findPackageScriptNames(text: string): readonly string[] {
    if (this.#scriptFilter === undefined) return [];
    this.#matchesScriptFilter ??= createPackageScriptMatcher(this.#scriptFilter, this.#root);
    return this.#matchesScriptFilter(text) ? [this.#scriptFilter] : [];
  }
}

/**
 * Returns the start of the first comment or line of code, because a SHA1 alone doesn't tell the user which script this
 * is.
 */
function previewScript(text: string): string {
  return /[A-Za-z][ -~]{0,49}/.exec(text.replace(/^#!.*/, ''))?.[0].trim() ?? '';
}
