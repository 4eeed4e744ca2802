/**
 * The arguments and limits of a script or function call, and the cache for its bytecode. The engine and the Lua runtime
 * share these types, so that neither has to import the other.
 */
import type { ByteString } from './bytes.ts';

/**
 * The request that calls a script. Its keys are `argv.slice(firstKey, firstArg)`, and its arguments are
 * `argv.slice(firstArg)`.
 */
export interface ScriptArguments {
  readonly argv: readonly ByteString[];
  readonly firstKeyIndex: number;
  readonly firstArgIndex: number;
}

/**
 * Limits for a Lua script. A script that exceeds one is stopped with an error, even if it has already written data. Its
 * writes are not rolled back.
 *
 * @example
 * ```ts
 * const engine = new Engine();
 * engine.eval('while true do end', [], [], { maxSteps: 100_000 }); // throws a CommandError
 * ```
 */
export interface ScriptLimits {
  /**
   * The maximum running time of the script, in milliseconds, measured on the engine's clock.
   *
   * @defaultValue no limit
   */
  readonly timeoutMs?: number | undefined;
  /**
   * The maximum number of steps that the script may take. Each function call and loop iteration is one step. Built-in
   * functions and Redis commands cost more, in proportion to the work they do.
   *
   * @defaultValue no limit
   */
  readonly maxSteps?: number | undefined;
  /**
   * The maximum number of bytes by which the JavaScript heap may grow while the script runs. Garbage counts until it is
   * collected, so choose a generous value.
   *
   * @defaultValue the memory that the process has left
   */
  readonly maxMemoryBytes?: number | undefined;
}

/** Controls how a caller's scripts run. */
export interface ScriptRunOptions {
  /**
   * Whether the caller can wait for the reply. If so, a slow script yields periodically so that other clients are
   * served.
   */
  readonly maySuspend: boolean;
  readonly limits?: ScriptLimits | undefined;
}

/** A store for compiled Lua that outlives an engine. test-tools/testing/disk-cache.ts implements it. */
export interface CompileCache {
  /**
   * Returns the result that is stored under `key`, or else calls `compile` and stores its result. That result must be
   * immutable plain data, and must depend on nothing but the key.
   */
  get<Compiled>(key: string, compile: () => Compiled): Compiled;
}
