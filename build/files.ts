/**
 * Which file of the package has which chunks. Another file takes as long to load as 10 kB, so what several parts share
 * stands in the file of each; the loader runs the first copy that it meets.
 */

/** An ES module that esbuild has written. */
export interface Chunk {
  readonly text: string;
  readonly exports: readonly string[];
  /** The chunks that it imports. */
  readonly needs: readonly string[];
}

/** Shared chunks that are larger have a file of their own. */
const COPIED_BYTES = 10_000;

export class Files {
  /** The chunks of each file. */
  readonly chunksOf = new Map<string, Set<string>>();
  readonly #chunks: ReadonlyMap<string, Chunk>;
  /** What all entries need, the engine itself, servers and scripts; a chunk belongs to the first that has it. */
  readonly #common: readonly (readonly [file: string, chunks: ReadonlySet<string>])[];
  /** The chunks that others need from the start; what `import()` loads may be none of them. */
  readonly #needed: ReadonlySet<string>;

  constructor(chunks: ReadonlyMap<string, Chunk>) {
    this.#chunks = chunks;
    this.#needed = new Set([...chunks.values()].flatMap(({ needs }) => needs));
    // Even the simplest commands need what these do.
    const engine = this.#closureOf('string-commands', this.#closureOf('index'));
    engine.delete('string-commands');
    const locks = this.#closureOf('redlock');
    const commands = new Set<string>();
    for (const name of chunks.keys()) if (name.endsWith('-commands')) this.#closureOf(name, commands);
    const [server, lua] = [this.#closureOf('server'), this.#closureOf('lua')];
    const without = (part: ReadonlySet<string>, other: ReadonlySet<string>): ReadonlySet<string> =>
      new Set([...part].filter((name) => !commands.has(name) && !other.has(name)));
    this.#common = [
      ['base', new Set([...locks].filter((name) => engine.has(name)))],
      ['engine', engine],
      // What both need is in neither: a script would load the server.
      ['server', without(server, lua)],
      ['lua', without(lua, server)],
    ];
    this.#fill();
  }

  /** The file to read for a chunk that none of the files read so far has. */
  fileOf(name: string): string {
    return this.#common.find(([, chunks]) => chunks.has(name))?.[0] ?? name;
  }

  #fill(): void {
    for (const name of this.#chunks.keys()) {
      if (this.#isCopied(name)) continue;
      const file = this.fileOf(name);
      const chunks = this.chunksOf.get(file) ?? new Set();
      this.chunksOf.set(file, chunks);
      for (const each of this.#closureOf(name)) if (each === name || this.#isCopied(each)) chunks.add(each);
    }
  }

  #isCopied(name: string): boolean {
    const { length } = this.#chunks.get(name)?.text ?? '';
    return (
      this.#needed.has(name) &&
      name.startsWith('shared-') &&
      length <= COPIED_BYTES &&
      this.fileOf(name) === name
    );
  }

  /** The chunks that are loaded with this one, itself included. */
  #closureOf(name: string, seen: Set<string> = new Set()): Set<string> {
    if (seen.has(name)) return seen;
    seen.add(name);
    for (const each of this.#chunks.get(name)?.needs ?? []) this.#closureOf(each, seen);
    return seen;
  }
}
