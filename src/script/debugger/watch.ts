/** What is watched: expressions and keys, whose changes stop a script. */
import type { ByteString } from '../../base/bytes.ts';
import type { Debuggee, LineEvent } from './debuggee.ts';
import { attempt, type Evaluation } from './evaluate.ts';
import { Expression } from './expression.ts';
import type { RecordedCall } from './replay.ts';
import { LUA_STYLE, valueText } from './value-text.ts';

/** Whether a command writes: a certain key, or anything. */
export type Writes = (argv: RecordedCall['argv'], key?: ByteString) => boolean;

type Watch =
  | { readonly kind: 'expression'; readonly expression: Expression; readonly function: number }
  | { readonly kind: 'key'; readonly key: ByteString };

/** Tells at each line what has changed since the one before. */
export type Tracker = (event: LineEvent) => string | undefined;

export class Watches {
  readonly #debuggee: Debuggee;
  readonly #writes: Writes;
  readonly #all: Watch[] = [];

  constructor(debuggee: Debuggee, writes: Writes) {
    this.#debuggee = debuggee;
    this.#writes = writes;
  }

  /** As they were typed. */
  get texts(): readonly string[] {
    return this.#all.map((watch) => (watch.kind === 'key' ? `key ${watch.key}` : watch.expression.text));
  }

  get keys(): readonly ByteString[] {
    return this.#all.flatMap((watch) => (watch.kind === 'key' ? watch.key : []));
  }

  /** Stops when an expression changes, as seen from a running function (Navigator.functionAt). */
  add(text: string, scope: number): void {
    this.#all.push({ kind: 'expression', expression: new Expression(text), function: scope });
  }

  /** Stops when a command writes a key. */
  addKey(key: ByteString): void {
    this.#all.push({ kind: 'key', key });
  }

  clear(): void {
    this.#all.length = 0;
  }

  /** @param stop where the script is; changes count from there */
  track(stop: LineEvent | undefined): readonly Tracker[] {
    return this.#all.map((watch) => {
      const tracker = watch.kind === 'key' ? this.#keyTracker(watch.key) : this.#valueTracker(watch);
      if (stop !== undefined) tracker(stop);
      return tracker;
    });
  }

  #valueTracker({ expression, function: scope }: Extract<Watch, { kind: 'expression' }>): Tracker {
    let last: string | undefined;
    return (event) => {
      if (this.#debuggee.beginningOf(event.call) !== scope) return undefined;
      const result = valueAt(this.#debuggee, expression, event);
      const before = last;
      // Where the variable does not exist, it has not changed.
      if ('value' in result) last = valueText(this.#debuggee.vm, result.value, LUA_STYLE);
      return before === undefined || last === before ? undefined : `${expression.text}: ${before} -> ${last}`;
    };
  }

  #keyTracker(key: ByteString): Tracker {
    let seen: number | undefined;
    return () => {
      const { callCount } = this.#debuggee;
      const since = seen ?? 0;
      seen = callCount;
      if (since === callCount) return undefined;
      const writing = this.#debuggee.callsFrom(since).findLast(({ argv }) => this.#writes(argv, key));
      return writing && `key ${key}: ${writing.argv.join(' ')}`;
    };
  }
}

/** What an expression is at a line. */
export function valueAt(debuggee: Debuggee, expression: Expression, { call }: LineEvent): Evaluation {
  return debuggee.look((vm) => attempt(vm, () => expression.evaluate(vm, call)));
}
