/** A per-VM cache of compiled patterns, keyed by their source. */
import { Pattern } from './pattern.ts';
import type { Charge } from './search-budget.ts';

/** Maximum number of cached patterns. Scripts use few, but generated patterns must not fill the heap. */
const MAX_PATTERNS = 500;
/** Longer patterns are not cached. */
const MAX_KEPT_LENGTH = 4096;
const RECENT = 8;
/** Fuel per byte for compiling a pattern. Four bytes of character class can take up to 300 bytes of memory. */
const FUEL_A_BYTE = 8;

export class PatternCache {
  readonly #patterns = new Map<string, Pattern>();
  readonly #charge: Charge;
  /**
   * A ring of the most recently used patterns. Only these keep a reference to their subject, which `gsub` still needs
   * after its callback has used other patterns.
   */
  readonly #recent: (Pattern | undefined)[] = new Array<undefined>(RECENT).fill(undefined);
  #turn = 0;

  constructor(charge: Charge = () => {}) {
    this.#charge = charge;
  }

  /**
   * Returns the compiled pattern for `text`, from which the caller has removed any `^` anchor. As in C Lua, a NUL ends
   * it.
   */
  get(text: string): Pattern {
    if (text.length > MAX_KEPT_LENGTH) return this.#make(text);
    let pattern = this.#patterns.get(text);
    if (pattern === undefined) {
      if (this.#patterns.size >= MAX_PATTERNS) this.#patterns.clear();
      pattern = this.#make(text);
      this.#patterns.set(text, pattern);
    }
    if (!this.#recent.includes(pattern)) this.#remember(pattern);
    return pattern;
  }

  #remember(pattern: Pattern): void {
    this.#recent[this.#turn]?.release();
    this.#recent[this.#turn] = pattern;
    this.#turn = (this.#turn + 1) % RECENT;
  }

  #make(text: string): Pattern {
    this.#charge(text.length * FUEL_A_BYTE);
    const nul = text.indexOf('\0');
    return new Pattern(nul < 0 ? text : text.slice(0, nul), this.#charge);
  }
}
