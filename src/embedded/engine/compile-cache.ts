/**
 * The parsed scripts that engines under test share. A property test creates and restarts thousands of engines, which would
 * otherwise spend most of their time parsing the same scripts.
 */
import type { CompileCache } from '../../base/script-call.ts';

/** The cache is emptied once it holds this much source. */
const MAX_SOURCE_LENGTH = 2 * 1024 * 1024;

class BoundedCompileCache implements CompileCache {
  readonly #compiledBySource = new Map<string, unknown>();
  #sourceLength = 0;

  get<Compiled>(source: string, compile: () => Compiled): Compiled {
    if (this.#compiledBySource.has(source)) return this.#compiledBySource.get(source) as Compiled;
    const compiled = compile();
    this.#sourceLength += source.length;
    if (this.#sourceLength <= MAX_SOURCE_LENGTH) this.#compiledBySource.set(source, compiled);
    else {
      this.#compiledBySource.clear();
      this.#sourceLength = 0;
    }
    return compiled;
  }
}

export const sharedCompileCache: CompileCache = new BoundedCompileCache();
