/**
 * An LRU cache of the chunks compiled by `loadstring`. Scripts that evaluate formulas load the same few sources
 * repeatedly, and parsing one takes ten times as long as running it.
 */
import type { InterpretedChunk } from './chunk.ts';

const MAX_CHUNKS = 32;
/** Longer sources aren't cached. */
const MAX_CACHED_SOURCE_LENGTH = 1000;

export class RecentChunks {
  /** Keyed by chunk name and source, most recently used last. */
  readonly #chunks = new Map<string, InterpretedChunk>();

  get(source: string, name: string, make: () => InterpretedChunk): InterpretedChunk {
    if (source.length + name.length > MAX_CACHED_SOURCE_LENGTH) return make();
    const key = `${name.length}:${name}${source}`;
    const chunk = this.#chunks.get(key) ?? make();
    this.#chunks.delete(key);
    this.#chunks.set(key, chunk);
    if (this.#chunks.size > MAX_CHUNKS) this.#chunks.delete(this.#chunks.keys().next().value as string);
    return chunk;
  }
}
