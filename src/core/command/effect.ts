/**
 * Effects: for every write, a command that repeats it exactly. The effects of one unit (a command, a script, a
 * transaction) are passed on as one group, to `engine.on('effect')` and to whatever keeps a copy of the data.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';

/** A command that repeats one write, on the database `db`. */
export interface Effect {
  readonly db: number;
  readonly argv: readonly ByteString[];
  /** Its only destination: the one that a script has chosen with redis.set_repl; for a published message, replicas. */
  readonly only?: 'aof' | 'replicas' | undefined;
}

/** The effects of one unit, in order. They must be applied together or not at all. */
export type EffectGroup = readonly Effect[];
export type EffectListener = (group: EffectGroup) => void;

/** Collects the effects of the running unit and gives them to the listeners when it ends. */
export class EffectStream {
  /** Replaced when it changes, so that a listener may end itself while it is called. */
  #listeners: readonly EffectListener[] = [];
  #pending: Effect[] = [];
  /** Where the writes of the running script go: what it chose with redis.set_repl. */
  reach: 'all' | 'none' | NonNullable<Effect['only']> = 'all';

  /** False when there are no listeners: then nothing needs to be recorded. */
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
    if (this.#listeners.length === 0 || this.reach === 'none') return;
    this.#add({ db, argv, only: this.reach === 'all' ? undefined : this.reach });
  }

  /** Records an effect that the append-only file does not need, such as a published message. */
  recordForReplicas(db: number, argv: readonly ByteString[]): void {
    if (this.#listeners.length === 0 || this.reach === 'none' || this.reach === 'aof') return;
    this.#add({ db, argv, only: 'replicas' });
  }

  /** Most units have one effect, and `push` makes room for 17 at once. */
  #add(effect: Effect): void {
    if (this.#pending.length === 0) this.#pending = [effect];
    else this.#pending.push(effect);
  }

  /** Drops the effects of the running unit, because it was read from the append-only file. */
  discard(): void {
    this.#pending = [];
  }

  /** Ends the unit: the listeners get its effects as one group. @throws the first error of a listener */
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

/** The command that removes a key, as effects name it. */
export function deletionCommand(isLazy: boolean): ByteString {
  return bytes(isLazy ? 'UNLINK' : 'DEL');
}
