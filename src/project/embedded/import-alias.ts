/** Finds the files of the user that an import means without a relative path: by `paths` of tsconfig.json, or in a workspace. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

/** What is read of tsconfig.json and package.json. Users write them, so nothing is sure of their types. */
interface Settings {
  readonly extends?: unknown;
  readonly main?: unknown;
  readonly compilerOptions?: {
    readonly baseUrl?: unknown;
    readonly paths?: Readonly<Record<string, unknown>>;
  };
}

/** A name, which may have a `*`, and the whole path that it stands for. */
type Alias = readonly [name: string, path: string];

/** Configurations may extend each other in a circle. */
const MAX_EXTENDS = 5;
/** A string, which is kept, or what tsconfig.json has beyond JSON. */
const COMMENT = /("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[\s\S]*?\*\/|^\uFEFF/g;
const LAST_COMMA = /("(?:[^"\\]|\\.)*")|,(?=\s*[}\]])/g;

export class ImportAliases {
  readonly #root: string;
  readonly #aliases = new Map<string, readonly Alias[]>();
  readonly #packages = new Map<string, string | undefined>();

  constructor(root: string) {
    this.#root = resolve(root);
  }

  /** The paths that a name may mean in a folder, the likeliest first, perhaps without an ending. All are from the root. */
  pathsOf(name: string, folder: string): readonly string[] {
    const from = resolve(this.#root, folder);
    const aliased = this.#aliasesIn(from).flatMap(([alias, path]) => {
      const [start = '', end] = alias.split('*');
      if (end === undefined) return alias === name ? [path] : [];
      const rest = name.slice(start.length, name.length - end.length);
      return name.startsWith(start) && name.endsWith(end) ? [path.split('*').join(rest)] : [];
    });
    return [...aliased, ...this.#inWorkspace(name, from)].map((path) => relative(this.#root, path));
  }

  #aliasesIn(folder: string): readonly Alias[] {
    let aliases = this.#aliases.get(folder);
    if (aliases === undefined) {
      const file = ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find(existsSync);
      if (file !== undefined) aliases = aliasesOf(file);
      else aliases = dirname(folder) === folder ? [] : this.#aliasesIn(dirname(folder));
      this.#aliases.set(folder, aliases);
    }
    return aliases;
  }

  /** Sources come before what was built of them: there people look for their lines. */
  #inWorkspace(name: string, from: string): readonly string[] {
    const [, own, file] = /^((?:@[\w.-]+\/)?[\w.-]+)(?:\/(.+))?$/.exec(name) ?? [];
    const folder = own === undefined ? undefined : this.#packageFrom(from, own);
    if (folder === undefined) return [];
    const names = file ?? 'index';
    const main = file === undefined ? settingsIn(join(folder, 'package.json')).main : undefined;
    return [`src/${names}`, ...(typeof main === 'string' ? [main] : []), names].map((each) =>
      join(folder, each),
    );
  }

  /** A package of a workspace is a link that leads out of node_modules. */
  #packageFrom(folder: string, name: string): string | undefined {
    const link = join(folder, 'node_modules', name);
    if (this.#packages.has(link)) return this.#packages.get(link);
    let found: string | undefined;
    if (existsSync(link)) {
      const path = relative(realpathSync(folder), realpathSync(link));
      found = path.includes('node_modules') ? undefined : join(folder, path);
    } else if (dirname(folder) !== folder) found = this.#packageFrom(dirname(folder), name);
    this.#packages.set(link, found);
    return found;
  }
}

/** Those with the longest beginning come first, as for TypeScript. */
function aliasesOf(file: string, depth = 0): readonly Alias[] {
  const { compilerOptions, extends: base } = settingsIn(file);
  const { paths, baseUrl } = compilerOptions ?? {};
  if (!paths && typeof base === 'string' && base.startsWith('.') && depth < MAX_EXTENDS)
    return aliasesOf(resolve(dirname(file), base.replace(/(?:\.json)?$/, '.json')), depth + 1);
  const folder = resolve(dirname(file), typeof baseUrl === 'string' ? baseUrl : '.');
  return Object.entries(paths ?? {})
    .sort(([a], [b]) => `${b}*`.indexOf('*') - `${a}*`.indexOf('*'))
    .flatMap(([name, all]) => [all].flat().map((path): Alias => [name, resolve(folder, String(path))]));
}

function settingsIn(file: string): Settings {
  try {
    return JSON.parse(readFileSync(file, 'utf8').replace(COMMENT, '$1').replace(LAST_COMMA, '$1')) ?? {};
  } catch {
    // Other tools say what is wrong with it; here its imports stay unknown.
    return {};
  }
}
