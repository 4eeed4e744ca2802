/**
 * Resolves non-relative imports to the user's own files, through `paths` in tsconfig.json or through workspace
 * packages.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { createPathsMatcher, type PathsMatcher, parseTsconfig } from 'get-tsconfig';
import { decodeSource } from '../../../../base/file/decode.ts';

/** A directory without any of these resolves imports as its parent does. */
const SCOPE_MARKERS = ['tsconfig.json', 'jsconfig.json', 'node_modules'];

interface Scope {
  readonly path: string;
  readonly candidatesByName: Map<string, readonly string[]>;
}

export class ImportAliases {
  readonly #root: string;
  readonly #scopeByDirectory = new Map<string, Scope>();
  readonly #matcherByDirectory = new Map<string, PathsMatcher>();
  readonly #workspacePackageDirectories = new Map<string, string | undefined>();

  constructor(root: string) {
    this.#root = resolve(root);
  }

  /** Candidate paths for an import in a directory, most likely first. They are relative to the root, and may lack an extension. */
  candidatePaths(name: string, directory: string): readonly string[] {
    const { path: from, candidatesByName } = this.#scopeOf(directory);
    let candidates = candidatesByName.get(name);
    if (candidates === undefined) {
      const paths = [...this.#matcherFor(from)(name), ...this.#workspaceCandidatePaths(name, from)];
      candidates = paths.map((path) => relative(this.#root, path));
      candidatesByName.set(name, candidates);
    }
    return candidates;
  }

  #scopeOf(directory: string): Scope {
    let scope = this.#scopeByDirectory.get(directory);
    if (scope === undefined) {
      const path = resolve(this.#root, directory);
      if (path !== directory) scope = this.#scopeOf(path);
      else if (dirname(path) === path || SCOPE_MARKERS.some((name) => existsSync(`${path}/${name}`)))
        scope = { path, candidatesByName: new Map() };
      else scope = this.#scopeOf(dirname(path));
      this.#scopeByDirectory.set(directory, scope);
    }
    return scope;
  }

  #matcherFor(directory: string): PathsMatcher {
    let matcher = this.#matcherByDirectory.get(directory);
    if (matcher === undefined) {
      const file = ['tsconfig.json', 'jsconfig.json'].map((name) => join(directory, name)).find(existsSync);
      if (file !== undefined) matcher = readMatcher(file);
      else matcher = dirname(directory) === directory ? NO_ALIASES : this.#matcherFor(dirname(directory));
      this.#matcherByDirectory.set(directory, matcher);
    }
    return matcher;
  }

  /**
   * Returns candidate paths in a workspace package. Sources come before build output, because diagnostics should point
   * at the source.
   */
  #workspaceCandidatePaths(name: string, from: string): readonly string[] {
    const [, own, file] = /^((?:@[\w.-]+\/)?[\w.-]+)(?:\/(.+))?$/.exec(name) ?? [];
    const directory = own === undefined ? undefined : this.#findWorkspacePackage(from, own);
    if (directory === undefined) return [];
    const names = file ?? 'index';
    const main = file === undefined ? readPackageMainField(directory) : undefined;
    return [`src/${names}`, ...(typeof main === 'string' ? [main] : []), names].map((each) =>
      join(directory, each),
    );
  }

  /**
   * Finds a workspace package's directory. Such a package is a symlink in node_modules whose target is outside
   * node_modules.
   */
  #findWorkspacePackage(directory: string, name: string): string | undefined {
    const link = join(directory, 'node_modules', name);
    if (this.#workspacePackageDirectories.has(link)) return this.#workspacePackageDirectories.get(link);
    let found: string | undefined;
    if (existsSync(link)) {
      const path = relative(realpathSync(directory), realpathSync(link));
      found = path.includes('node_modules') ? undefined : join(directory, path);
    } else if (dirname(directory) !== directory) found = this.#findWorkspacePackage(dirname(directory), name);
    this.#workspacePackageDirectories.set(link, found);
    return found;
  }
}

const NO_ALIASES: PathsMatcher = () => [];

/**
 * Reads the path aliases from a tsconfig.json. If the file is invalid, aliased imports stay unknown, and the scripts
 * that need them are reported as not checked.
 */
function readMatcher(path: string): PathsMatcher {
  try {
    // Avoid loading get-tsconfig if we can: it takes 12 ms, and most projects have no aliases.
    if (!/"(?:paths|baseUrl|extends)"/.test(readFileSync(path, 'utf8'))) return NO_ALIASES;
    return createPathsMatcher({ path, config: parseTsconfig(path) }) ?? NO_ALIASES;
  } catch {
    return NO_ALIASES;
  }
}

function readPackageMainField(directory: string): unknown {
  try {
    return JSON.parse(decodeSource(readFileSync(join(directory, 'package.json')))).main;
  } catch {
    return undefined;
  }
}
