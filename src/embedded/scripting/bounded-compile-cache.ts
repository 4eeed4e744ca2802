/** Keeps parsed Lua in memory by its source, up to a fixed total size. */
import type { CompileCache } from '../../base/script-call.ts';

/** The cache is emptied once it holds this much source. */
const MAX_SOURCE_LENGTH = 2 * 1024 * 1024;

export class BoundedCompileCache implements CompileCache {
  readonly #compiledBySource = new Map<string, unknown>();
  readonly #next: CompileCache | undefined;
  #sourceLength = 0;

  /** @param next a cache to try before compiling */
  constructor(next?: CompileCache) {
    this.#next = next;
  }

  get<Compiled>(source: string, compile: () => Compiled): Compiled {
    if (this.#compiledBySource.has(source)) return this.#compiledBySource.get(source) as Compiled;
    const compiled = this.#next?.get(source, compile) ?? compile();
    this.#sourceLength += source.length;
    if (this.#sourceLength <= MAX_SOURCE_LENGTH) this.#compiledBySource.set(source, compiled);
    else {
      this.#compiledBySource.clear();
      this.#sourceLength = 0;
    }
    return compiled;
  }
}
