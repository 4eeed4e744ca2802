/** Finds the scripts that a program sends in the files of its project: in a .lua file, or in a string of the program. */
import { join } from 'node:path';
import { toText } from '../../../base/bytes.ts';
import type { HandedCall } from '../../../engine/script/handed-call.ts';
import { PROGRAMS } from '../../../project/file/find-files.ts';
import { type Project, readProject, type SentFile } from '../../../project/project.ts';
import type { Origin, WholeScript } from '../../../script/include/whole-script.ts';
import { packageScript } from './package-script.ts';

/** What was built, or has no code. Scripts of tests count: they are debugged as others. */
const EXCLUDE = ['**/{coverage,dist,build,out}/**', '**/*.d.{ts,cts,mts}'];

export interface CallSource extends WholeScript {
  /** Its own file, not that of a piece; or its name here and its first words. */
  readonly label: string;
  /** The variables that hold it in the program; if it is in no file, its name here, and the wanted one if its package calls it so. */
  readonly names: readonly string[];
  /** It is in no file of the project, as those of packages. */
  readonly isForeign: boolean;
}

export class CallSources {
  #project: Project | undefined;
  readonly #root: string;
  readonly #wanted: string | undefined;
  #isOfWanted: ((text: string) => boolean) | undefined;

  /**
   * @param root the folder of the project
   * @param wanted the name of a script, which is also looked for in packages
   */
  constructor(root: string, wanted?: string) {
    this.#root = root;
    this.#wanted = wanted;
  }

  sourceOf({ source, name, kind }: HandedCall): CallSource {
    this.#project ??= readProject({ root: this.#root, include: ['**/*.lua', PROGRAMS], exclude: EXCLUDE });
    const text = toText(source);
    const sent = this.#project.sent(text);
    const files = sent.map((file) => ({ ...file, path: join(this.#root, file.path) }));
    const count = source.split('\n').length;
    const unknown = kind === 'script' ? `script-${name.slice(0, 8)}` : `library-of-${name}`;
    const scripts = this.#project.scriptsOf(text);
    const isForeign = files.length === 0;
    const origins = isForeign ? linesOf(unknown, count) : extended(files, count);
    // What a Lua file includes stands before its own code.
    const own = scripts[0] === undefined ? origins.at(-1)?.file : join(this.#root, scripts[0].file);
    return {
      text: source,
      origins,
      label: isForeign ? `${unknown} (${firstWords(source)})` : `${own}`,
      included: new Set(files.map(({ path }) => path)),
      missing: [],
      names: isForeign ? [unknown, ...this.#namesInPackages(text)] : scripts.flatMap(({ names }) => names),
      isForeign,
    };
  }

  #namesInPackages(text: string): readonly string[] {
    if (this.#wanted === undefined) return [];
    this.#isOfWanted ??= packageScript(this.#wanted, this.#root);
    return this.#isOfWanted(text) ? [this.#wanted] : [];
  }
}

function linesOf(file: string, count: number): readonly Origin[] {
  return Array.from({ length: count }, (_, i) => ({ file, line: i + 1 }));
}

/** Blank lines and comments may have no place of their own: they follow the line before, or precede the first one. */
function extended(files: readonly SentFile[], count: number): readonly Origin[] {
  const places = new Map<number, Origin>();
  for (const { path: file, lines } of files)
    for (const [own, line] of lines) if (!places.has(own)) places.set(own, { file, line });
  let near = Math.min(...places.keys());
  return Array.from({ length: count }, (_, i) => {
    if (places.has(i + 1)) near = i + 1;
    const { file, line } = places.get(near) as Origin;
    return { file, line: Math.max(1, line + i + 1 - near) };
  });
}

/** The beginning of the first comment or line of code: a digest does not tell which script of a package this is. */
function firstWords(text: string): string {
  return /[A-Za-z][ -~]{0,49}/.exec(text.replace(/^#!.*/, ''))?.[0].trim() ?? '';
}
