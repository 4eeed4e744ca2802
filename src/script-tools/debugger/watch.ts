/** Watchpoints: expressions and keys that pause the script when they change. */
import type { ByteString } from '../../base/bytes.ts';
import type { Debuggee, LineEvent } from '../../embedded/scripting/debugger/debuggee.ts';
import { catchAsEvaluation, type Evaluation } from '../../embedded/scripting/debugger/evaluate.ts';
import { formatValue, LUA_STYLE } from '../../embedded/scripting/debugger/format-value.ts';
import type { RecordedCall } from '../../embedded/scripting/debugger/replay.ts';
import { Expression } from './expression.ts';

/** Whether a command writes to `key`, or to anything if `key` is omitted. */
export type WritePredicate = (argv: RecordedCall['argv'], key?: ByteString) => boolean;

/** Whether a call has changed data with a command that writes to `key`. A command that fails or does nothing hasn't. */
export function hasWritten(
  { argv, effects }: RecordedCall,
  key: ByteString,
  isWrite: WritePredicate,
): boolean {
  return effects.length > 0 && isWrite(argv, key);
}

/** Returns the prefix for a command that ran outside database 0. */
export function formatDatabase(db: number | undefined): string {
  return db ? `[db ${db}] ` : '';
}

type Watch =
  | { readonly kind: 'expression'; readonly expression: Expression; readonly frameId: number }
  | { readonly kind: 'key'; readonly key: ByteString };

/** Called at each line. Describes what has changed since the previous line, or returns undefined. */
export type ChangeTracker = (event: LineEvent) => string | undefined;

export class Watches {
  readonly #debuggee: Debuggee;
  readonly #isWrite: WritePredicate;
  readonly #watches: Watch[] = [];

  constructor(debuggee: Debuggee, isWrite: WritePredicate) {
    this.#debuggee = debuggee;
    this.#isWrite = isWrite;
  }

  /** The watches as the user entered them. */
  get descriptions(): readonly string[] {
    return this.#watches.map((watch) => (watch.kind === 'key' ? `key ${watch.key}` : watch.expression.text));
  }

  get keys(): readonly ByteString[] {
    return this.#watches.flatMap((watch) => (watch.kind === 'key' ? watch.key : []));
  }

  /** Watches an expression, evaluated in the stack frame `scope` (see `Navigator.frameIdAt`). */
  add(text: string, scope: number): void {
    this.#watches.push({ kind: 'expression', expression: new Expression(text), frameId: scope });
  }

  /** Watches for commands that write to `key`. */
  addKey(key: ByteString): void {
    this.#watches.push({ kind: 'key', key });
  }

  clear(): void {
    this.#watches.length = 0;
  }

  /**
   * Creates a tracker for each watch.
   * @param stop the current line, whose values are the baseline for changes
   */
  createTrackers(stop: LineEvent | undefined): readonly ChangeTracker[] {
    return this.#watches.map((watch) => {
      const tracker =
        watch.kind === 'key' ? this.#createKeyTracker(watch.key) : this.#createValueTracker(watch);
      if (stop !== undefined) tracker(stop);
      return tracker;
    });
  }

  #createValueTracker({ expression, frameId: scope }: Extract<Watch, { kind: 'expression' }>): ChangeTracker {
    let last: string | undefined;
    return (event) => {
      if (this.#debuggee.frameEntryStepOf(event.call) !== scope) return undefined;
      const result = evaluateAt(this.#debuggee, expression, event);
      const before = last;
      // An expression that fails, for example because its variable is out of scope, counts as unchanged.
      if ('value' in result) last = formatValue(this.#debuggee.vm, result.value, LUA_STYLE);
      return before === undefined || last === before ? undefined : `${expression.text}: ${before} -> ${last}`;
    };
  }

  #createKeyTracker(key: ByteString): ChangeTracker {
    let seen: number | undefined;
    return () => {
      const { callCount } = this.#debuggee;
      const since = seen ?? 0;
      seen = callCount;
      if (since === callCount) return undefined;
      const writing = this.#debuggee
        .callsFrom(since)
        .findLast((call) => hasWritten(call, key, this.#isWrite));
      return writing && `key ${key}: ${formatDatabase(writing.db)}${writing.argv.join(' ')}`;
    };
  }
}

/** Evaluates an expression at a line, without side effects. */
export function evaluateAt(debuggee: Debuggee, expression: Expression, { call }: LineEvent): Evaluation {
  return debuggee.inspect((vm) => catchAsEvaluation(vm, () => expression.evaluate(vm, call)));
}
