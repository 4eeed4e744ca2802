/** Log: sends listeners the lines that redis-server would write to its log file, filtered by `loglevel`. */
import { realQueueMicrotask } from '../../../base/event-loop.ts';
import type { Config } from './config.ts';

/** The levels used by the `loglevel` setting and `redis.log()`, from least to most severe. */
export const LOG_LEVELS = ['debug', 'verbose', 'notice', 'warning'] as const;
/** The severity of a log line: `'debug'`, `'verbose'`, `'notice'` or `'warning'`. */
export type LogLevel = (typeof LOG_LEVELS)[number];

/**
 * A line that redis-server would write to its log file, such as the output of `redis.log()` in a script. Lines below
 * the `loglevel` setting are dropped.
 *
 * @example
 * ```ts
 * engine.on('log', ({ level, message }) => console.log(`[${level}] ${message}`));
 * engine.eval(`redis.log(redis.LOG_WARNING, 'low stock')`);
 * ```
 */
export interface LogLine {
  /** The severity of the line. */
  readonly level: LogLevel;
  /** The message, without a timestamp or a trailing newline. */
  readonly message: string;
}

export type LogListener = (line: LogLine) => void;

export class Log {
  readonly #config: Config;
  readonly #listeners = new Set<LogListener>();

  constructor(config: Config) {
    this.#config = config;
  }

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: LogListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Whether a line at this level would reach a listener. Check this before building an expensive message. */
  hasListener(level: LogLevel): boolean {
    const min = LOG_LEVELS.indexOf(this.#config.loglevel as LogLevel);
    return this.#listeners.size > 0 && min >= 0 && LOG_LEVELS.indexOf(level) >= min;
  }

  /**
   * Calls the listeners immediately, rather than after the current script, which may run for a long time. A listener
   * that throws must not abort the script, so its error is rethrown as an uncaught exception, as EventTarget does.
   */
  write(level: LogLevel, message: string): void {
    if (!this.hasListener(level)) return;
    for (const listener of [...this.#listeners]) {
      try {
        listener({ level, message });
      } catch (error) {
        realQueueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
