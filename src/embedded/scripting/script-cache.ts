/**
 * Caches compiled scripts by SHA1 and by source. Scripts from SCRIPT LOAD stay until a flush. Scripts that were only
 * sent with EVAL may be evicted, least recently used first.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { LuaFunction } from '../../vm/index.ts';
import type { ScriptFlag } from './flag.ts';

/** A compiled script. */
export interface Script {
  /**
   * Returns the lower-case SHA1. This isn't a getter, because a getter makes V8 slow for all fields of an object
   * literal.
   */
  readonly sha: () => ByteString;
  readonly source: ByteString;
  readonly body: LuaFunction;
  /** Undefined if the script has no shebang. */
  readonly declaredFlags: ReadonlySet<ScriptFlag> | undefined;
  /** Whether the script has the `no-writes` flag. */
  readonly isReadonly: boolean;
  /** Whether the script may use KEYS and ARGV. */
  readonly usedGlobals: UsedGlobals;
  /** Whether the script has a shebang without `no-writes`. EVAL_RO rejects such scripts. */
  readonly mayWrite: boolean;
  /**
   * What happens when the server is over `maxmemory`: the script is rejected ('refuse') or may run and write ('allow').
   * A script without a shebang has 'per-command', which means that each of its commands is checked separately.
   */
  readonly oomPolicy: 'refuse' | 'allow' | 'per-command';
  /** Whether the script has the `allow-key-locking` flag. */
  readonly locksKeys: boolean;
  /** Whether the script may run on a stale replica that otherwise rejects commands (the `allow-stale` flag). */
  readonly allowsStale: boolean;
  /** Which keys the script may use on a cluster node. Without a shebang, it may use keys from several slots. */
  readonly clusterPolicy: 'refuse' | 'one slot' | 'any slots';
}

/** Whether a script may use KEYS and ARGV. Each table is only built if the script may use it. */
export interface UsedGlobals {
  readonly keys: boolean;
  readonly args: boolean;
}

export class ScriptCache {
  /** Maximum number of cached scripts that were only sent with EVAL. */
  readonly #maxEvictable: number;
  /** All cached scripts, in load order. */
  readonly #bySource = new Map<string, Script>();
  readonly #bySha = new Map<string, Script>();
  /**
   * Scripts not yet in `#bySha`. Hashing waits for the first lookup by SHA1, because loading node:crypto takes
   * milliseconds.
   */
  readonly #scriptsWithoutSha = new Set<Script>();
  /** Evictable scripts (sent only with EVAL), least recently used first. Empty if there is no limit. */
  readonly #evictableScripts = new Set<Script>();
  /** Scripts that `clearKeepingCompiledCode` has hidden from clients, by source. Their compiled code is reused if they are sent again. */
  readonly #flushedBySource = new Map<string, Script>();
  #sourceBytes = 0;
  #evictedCount = 0;

  constructor(maxEvictable: number) {
    this.#maxEvictable = maxEvictable;
  }

  get count(): number {
    return this.#bySource.size;
  }

  /** Total size of the cached sources. */
  get sourceBytes(): number {
    return this.#sourceBytes;
  }

  /** Number of scripts evicted because the cache was full. */
  get evictedCount(): number {
    return this.#evictedCount;
  }

  resetStats(): void {
    this.#evictedCount = 0;
  }

  /** The cached scripts, in load order. */
  scripts(): Iterable<Script> {
    return this.#bySource.values();
  }

  has(sha: string): boolean {
    return this.#indexBySha().has(sha.toLowerCase());
  }

  /** Looks up a script by source, and marks it as recently used. */
  fromSource(source: ByteString): Script | undefined {
    return this.#markUsed(this.#bySource.get(source) ?? this.#restoreFlushed(source));
  }

  /** Looks up a script by SHA1, ignoring case, and marks it as recently used. */
  fromSha(sha: ByteString): Script | undefined {
    const scripts = this.#indexBySha();
    return this.#markUsed(scripts.get(sha) ?? scripts.get(sha.toLowerCase()));
  }

  /** Adds a script that was sent with EVAL. */
  add(script: Script): void {
    this.#scriptsWithoutSha.add(script);
    this.#bySource.set(script.source, script);
    this.#sourceBytes += script.source.length;
    if (this.#maxEvictable === Number.POSITIVE_INFINITY) return;
    for (const oldest of this.#evictableScripts) {
      if (this.#evictableScripts.size < this.#maxEvictable) break;
      this.#evict(oldest);
    }
    this.#evictableScripts.add(script);
  }

  /** Protects a script from eviction until the next flush. */
  pin(script: Script): void {
    this.#evictableScripts.delete(script);
  }

  /**
   * Empties the cache as far as clients can tell, like `clear`, but keeps the compiled code so that a script that is
   * sent again needn't be recompiled.
   */
  clearKeepingCompiledCode(): void {
    const known = [...this.#flushedBySource, ...this.#bySource];
    this.clear();
    for (const [source, script] of known) this.#flushedBySource.set(source, script);
  }

  clear(): void {
    this.#flushedBySource.clear();
    this.#bySha.clear();
    this.#scriptsWithoutSha.clear();
    this.#bySource.clear();
    this.#evictableScripts.clear();
    this.#sourceBytes = 0;
  }

  #indexBySha(): ReadonlyMap<string, Script> {
    if (this.#scriptsWithoutSha.size > 0) {
      for (const script of this.#scriptsWithoutSha) this.#bySha.set(script.sha(), script);
      this.#scriptsWithoutSha.clear();
    }
    return this.#bySha;
  }

  #restoreFlushed(source: ByteString): Script | undefined {
    const script = this.#flushedBySource.get(source);
    if (script === undefined) return undefined;
    this.#flushedBySource.delete(source);
    this.add(script);
    return script;
  }

  #markUsed(script: Script | undefined): Script | undefined {
    if (this.#evictableScripts.size > 0 && script !== undefined && this.#evictableScripts.delete(script))
      this.#evictableScripts.add(script);
    return script;
  }

  #evict(script: Script): void {
    this.#evictableScripts.delete(script);
    if (!this.#scriptsWithoutSha.delete(script)) this.#bySha.delete(script.sha());
    this.#bySource.delete(script.source);
    this.#sourceBytes -= script.source.length;
    this.#evictedCount++;
  }
}
