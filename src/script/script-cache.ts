/**
 * ScriptCache: compiled scripts by SHA1 and by source. Those of SCRIPT LOAD stay until a flush. Of those that were
 * only sent with EVAL, the least recently used may be dropped.
 */
import type { ByteString } from '../base/bytes.ts';
import type { LuaFunction } from '../vm/index.ts';

/** A compiled script. */
export interface Script {
  /** Its SHA1 in lower case. No getter: V8 is slow with all fields of an object that has one. */
  readonly sha: () => ByteString;
  readonly source: ByteString;
  readonly body: LuaFunction;
  /** It has the flag `no-writes`. */
  readonly isReadonly: boolean;
  /** Which of KEYS and ARGV it may use. */
  readonly mentions: Mentions;
  /** It has declared flags, and `no-writes` is not among them: EVAL_RO refuses it. */
  readonly mayWrite: boolean;
  /**
   * What happens when memory is short, according to its flags: it is refused, or may write. Without flags, each of its
   * commands is checked.
   */
  readonly whenShortOfMemory: 'refuse' | 'allow' | 'judge';
  /** It has the flag `allow-key-locking`. */
  readonly locksKeys: boolean;
  /** It runs also at a replica that has no master and must not serve old data (flag `allow-stale`). */
  readonly allowsStale: boolean;
  /** What holds on a node of a cluster, according to its flags. Without flags, it may use keys of several slots. */
  readonly inCluster: 'refuse' | 'one slot' | 'any slots';
}

/** Whether a script may use KEYS and ARGV. The tables are made only for those that may. */
export interface Mentions {
  readonly keys: boolean;
  readonly args: boolean;
}

export class ScriptCache {
  /** How many scripts are kept that were only sent with EVAL. */
  readonly #limit: number;
  /** In the order in which they were loaded. */
  readonly #bySource = new Map<string, Script>();
  readonly #bySha = new Map<string, Script>();
  /** Scripts that `#bySha` lacks, until somebody asks by SHA1: the first one takes milliseconds, as it loads node:crypto. */
  readonly #unnamed = new Set<Script>();
  /** Scripts that were only sent with EVAL, the least recently used first. Empty if there is no limit. */
  readonly #passing = new Set<Script>();
  /** Compiled scripts that clients must send again, by source. */
  readonly #resting = new Map<string, Script>();
  #sourceBytes = 0;
  #evicted = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get count(): number {
    return this.#bySource.size;
  }

  /** Bytes of source. */
  get sourceBytes(): number {
    return this.#sourceBytes;
  }

  /** How many scripts were dropped because there were too many. */
  get evicted(): number {
    return this.#evicted;
  }

  /** In the order in which they were loaded. */
  scripts(): Iterable<Script> {
    return this.#bySource.values();
  }

  has(sha: string): boolean {
    return this.#named().has(sha.toLowerCase());
  }

  /** The script with this source; counts as a use. */
  fromSource(source: ByteString): Script | undefined {
    return this.#used(this.#bySource.get(source) ?? this.#wake(source));
  }

  /** The script with this SHA1, in upper or lower case; counts as a use. */
  fromSha(sha: ByteString): Script | undefined {
    const scripts = this.#named();
    return this.#used(scripts.get(sha) ?? scripts.get(sha.toLowerCase()));
  }

  /** Adds a script that was sent with EVAL. */
  add(script: Script): void {
    this.#unnamed.add(script);
    this.#bySource.set(script.source, script);
    this.#sourceBytes += script.source.length;
    if (this.#limit === Number.POSITIVE_INFINITY) return;
    for (const oldest of this.#passing) {
      if (this.#passing.size < this.#limit) break;
      this.#evict(oldest);
    }
    this.#passing.add(script);
  }

  /** Keeps a script until the next flush. */
  keep(script: Script): void {
    this.#passing.delete(script);
  }

  /** For clients the same as `clear`, but a script that is sent again need not be compiled again. */
  rest(): void {
    const known = [...this.#resting, ...this.#bySource];
    this.clear();
    for (const [source, script] of known) this.#resting.set(source, script);
  }

  clear(): void {
    this.#resting.clear();
    this.#bySha.clear();
    this.#unnamed.clear();
    this.#bySource.clear();
    this.#passing.clear();
    this.#sourceBytes = 0;
  }

  #named(): ReadonlyMap<string, Script> {
    if (this.#unnamed.size > 0) {
      for (const script of this.#unnamed) this.#bySha.set(script.sha(), script);
      this.#unnamed.clear();
    }
    return this.#bySha;
  }

  #wake(source: ByteString): Script | undefined {
    const script = this.#resting.get(source);
    if (script === undefined) return undefined;
    this.#resting.delete(source);
    this.add(script);
    return script;
  }

  #used(script: Script | undefined): Script | undefined {
    if (this.#passing.size > 0 && script !== undefined && this.#passing.delete(script))
      this.#passing.add(script);
    return script;
  }

  #evict(script: Script): void {
    this.#passing.delete(script);
    if (!this.#unnamed.delete(script)) this.#bySha.delete(script.sha());
    this.#bySource.delete(script.source);
    this.#sourceBytes -= script.source.length;
    this.#evicted++;
  }
}
