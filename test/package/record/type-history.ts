/**
 * Stores the type records of all releases in one file, with each declaration once.
 *
 * The first line lists the releases in order. The others are those of public-types.ts, each followed by the releases that have
 * it: `@0.2.0..` for 0.2.0 and later, or `@0.2.0..0.5.0`. If a declaration has changed, its versions are adjacent, and share
 * the members below them.
 */

interface Version {
  readonly line: string;
  /** Positions in the list of releases. */
  readonly first: number;
  last: number;
}

interface Declaration {
  readonly versions: Version[];
  readonly members: Map<string, Declaration>;
}

export class TypeHistory {
  readonly releases: string[];
  readonly #root: Declaration = { versions: [], members: new Map() };

  constructor(text: string) {
    const [header, ...lines] = splitLines(text);
    this.releases = header?.split(' ') ?? [];
    this.#merge(
      lines.map((tagged) => {
        const [, line = '', first = tagged, last] = /^(.*) @(\S+)\.\.(\S+)?$/.exec(tagged) ?? [];
        return {
          line,
          first: this.#indexOf(first),
          last: last === undefined ? this.releases.length - 1 : this.#indexOf(last),
        };
      }),
    );
  }

  add(release: string, record: string): void {
    if (this.releases.includes(release)) throw new Error(`the types of ${release} are already recorded`);
    const index = this.releases.push(release) - 1;
    this.#merge(splitLines(record).map((line) => ({ line, first: index, last: index })));
  }

  /** Returns a release's record. Its members may be in another order than when it was added. */
  read(release: string): string {
    const index = this.#indexOf(release);
    const versions = listVersions(this.#root).filter(({ first, last }) => first <= index && index <= last);
    return versions.map(({ line }) => `${line}\n`).join('');
  }

  toString(): string {
    const { releases } = this;
    const lines = listVersions(this.#root).map(
      ({ line, first, last }) =>
        `${line} @${releases[first]}..${last === releases.length - 1 ? '' : releases[last]}\n`,
    );
    return `${releases.join(' ')}\n${lines.join('')}`;
  }

  #indexOf(release: string): number {
    if (!this.releases.includes(release)) throw new Error(`no types are recorded for ${release}`);
    return this.releases.indexOf(release);
  }

  #merge(versions: readonly Version[]): void {
    const parents = [this.#root];
    for (const version of versions) {
      const [, indent = '', name = ''] = /^( *)(.+?) [<>=]/.exec(version.line) ?? [];
      const { members } = parents[indent.length]!;
      const declaration: Declaration = members.get(name) ?? { versions: [], members: new Map() };
      members.set(name, declaration);
      parents[indent.length + 1] = declaration;
      const latest = declaration.versions.at(-1);
      if (latest?.line === version.line && latest.last + 1 === version.first) latest.last = version.last;
      else declaration.versions.push(version);
    }
  }
}

function listVersions({ versions, members }: Declaration): readonly Version[] {
  return [...versions, ...[...members.values()].flatMap(listVersions)];
}

function splitLines(text: string): readonly string[] {
  return text.split(/\r?\n/).filter((line) => line !== '');
}
