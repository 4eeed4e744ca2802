/** A per-VM cache of compiled patterns, keyed by their source. */
import { Pattern } from './pattern.ts';
import type { FuelCharger } from './search-budget.ts';

/**
 * The maximum number of patterns in each cache. Most scripts use only a few, but a script that generates patterns must
 * not be able to fill the heap.
 */
const MAX_PATTERNS = 500;
/** Longer patterns are not cached. */
const MAX_CACHED_LENGTH = 4096;
const RECENT_PATTERN_COUNT = 8;
/** Fuel per byte for compiling a pattern. Four bytes of character class can take up to 300 bytes of memory. */
const FUEL_PER_BYTE = 8;

export class PatternCache {
  readonly #patterns = new Map<string, Pattern>();
  /**
   * The cache for anchored patterns. Its keys include the leading `^`, because removing it would create a new
   * substring, which V8 would have to hash on every call.
   */
  readonly #anchoredPatterns = new Map<string, Pattern>();
  readonly #chargeFuel: FuelCharger;
  /**
   * A ring buffer of the most recently used patterns. Only the patterns in it keep a reference to the string that they
   * last searched, so that older strings can be garbage-collected. It holds several patterns because `gsub` still needs
   * its own match after its callback has used other patterns.
   */
  readonly #recentPatterns: (Pattern | undefined)[] = new Array<undefined>(RECENT_PATTERN_COUNT).fill(
    undefined,
  );
  #nextRecentIndex = 0;

  constructor(chargeFuel: FuelCharger = () => {}) {
    this.#chargeFuel = chargeFuel;
  }

  /**
   * Returns the compiled pattern for `text`. As in C Lua, a NUL ends it.
   * @param isAnchored whether `text` starts with a `^` that the caller handles, and that isn't part of the pattern
   */
  get(text: string, isAnchored = false): Pattern {
    const start = isAnchored ? 1 : 0;
    if (text.length > MAX_CACHED_LENGTH) return this.#compile(text.slice(start));
    const patterns = isAnchored ? this.#anchoredPatterns : this.#patterns;
    let pattern = patterns.get(text);
    if (pattern === undefined) {
      if (patterns.size >= MAX_PATTERNS) patterns.clear();
      pattern = this.#compile(text.slice(start));
      patterns.set(text, pattern);
    }
    if (!this.#recentPatterns.includes(pattern)) this.#addToRecentPatterns(pattern);
    return pattern;
  }

  #addToRecentPatterns(pattern: Pattern): void {
    this.#recentPatterns[this.#nextRecentIndex]?.releaseSubject();
    this.#recentPatterns[this.#nextRecentIndex] = pattern;
    this.#nextRecentIndex = (this.#nextRecentIndex + 1) % RECENT_PATTERN_COUNT;
  }

  #compile(text: string): Pattern {
    this.#chargeFuel(text.length * FUEL_PER_BYTE);
    const nul = text.indexOf('\0');
    return new Pattern(nul < 0 ? text : text.slice(0, nul), this.#chargeFuel);
  }
}
