/**
 * Effects: every write is recorded as a deterministic command that reproduces it (propagation, in Redis's terms). The
 * effects of one execution unit (a command, script or transaction) are delivered as a group to `engine.on('effect')`,
 * the AOF and replicas.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';

/**
 * A deterministic command that reproduces one write, as Redis would send it to a replica or the AOF. For example,
 * `SPOP` is recorded as `SREM`. Listen for effects with `engine.on('effect')`.
 *
 * @example
 * ```ts
 * engine.on('effect', (effects) => {
 *   for (const { db, argv } of effects) console.log(db, argv); // 0 ['SET', 'greeting', 'hello']
 * });
 * engine.call('SET', 'greeting', 'hello');
 * ```
 */
export interface Effect {
  /** The number of the database that the command applies to. */
  readonly db: number;
  /** The command name and its arguments, as binary strings with one character per byte. */
  readonly argv: readonly ByteString[];
  /**
   * Set if the effect is meant only for the AOF or only for replicas. Scripts choose this with `redis.set_repl()`, and
   * published messages go only to replicas.
   */
  readonly only?: 'aof' | 'replicas' | undefined;
}

/** The effects of one command, script or transaction, in order. Apply all of them or none. */
export type EffectGroup = readonly Effect[];
export type EffectListener = (group: EffectGroup) => void;

/** Collects the effects of the current execution unit, and passes them to the listeners when the unit ends. */
export class EffectStream {
  /** The array is replaced rather than mutated, so that a listener can unsubscribe while it is being called. */
  #listeners: readonly EffectListener[] = [];
  #pending: Effect[] = [];
  /** Where the running script's writes are propagated, as chosen with redis.set_repl. */
  propagationTarget: 'all' | 'none' | NonNullable<Effect['only']> = 'all';

  /** Whether anything listens for effects. If not, callers can skip recording them. */
  get hasListeners(): boolean {
    return this.#listeners.length > 0;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  listen(listener: EffectListener): () => void {
    const others = (): readonly EffectListener[] => this.#listeners.filter((each) => each !== listener);
    this.#listeners = [...others(), listener];
    return () => void (this.#listeners = others());
  }

  record(db: number, argv: readonly ByteString[]): void {
    if (this.#listeners.length === 0 || this.propagationTarget === 'none') return;
    this.#queueEffect({
      db,
      argv,
      only: this.propagationTarget === 'all' ? undefined : this.propagationTarget,
    });
  }

  /**
   * Records the deletion of an expired key or field. It ignores redis.set_repl, because a replica never deletes them
   * itself (propagateDeletion in Redis).
   */
  recordExpiry(db: number, argv: readonly ByteString[]): void {
    if (this.#listeners.length > 0) this.#queueEffect({ db, argv, only: undefined });
  }

  /** Records an effect that the append-only file does not need, such as a published message. */
  recordForReplicas(db: number, argv: readonly ByteString[]): void {
    if (this.#listeners.length === 0 || this.propagationTarget === 'none' || this.propagationTarget === 'aof')
      return;
    this.#queueEffect({ db, argv, only: 'replicas' });
  }

  /**
   * Queues an effect. The first one uses an array literal, because most commands have only one effect and `push` would
   * make V8 allocate space for 17.
   */
  #queueEffect(effect: Effect): void {
    if (this.#pending.length === 0) this.#pending = [effect];
    else this.#pending.push(effect);
  }

  /** Drops the pending effects without delivering them. Used for commands replayed from the AOF. */
  discard(): void {
    this.#pending = [];
  }

  /**
   * Ends the current execution unit and passes its effects to the listeners as one group.
   * @throws the first error that a listener threw
   */
  flush(): void {
    if (this.#pending.length === 0) return;
    const group = this.#pending;
    this.#pending = [];
    let failure: { readonly error: unknown } | undefined;
    for (const listener of this.#listeners) {
      // The AOF and the replicas are listeners too, and must get the write even if a user's listener throws.
      try {
        listener(group);
      } catch (error) {
        failure ??= { error };
      }
    }
    if (failure !== undefined) throw failure.error;
  }
}

/** Returns the command that is propagated to delete a key. */
export function deletionCommand(isLazy: boolean): ByteString {
  return bytes(isLazy ? 'UNLINK' : 'DEL');
}
