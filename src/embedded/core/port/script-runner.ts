/**
 * ScriptRunner: the interface through which commands such as EVAL run scripts, so that src/embedded/core needn't depend on Lua.
 * It is implemented in embedded/engine/script/lua-script-runner.ts.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import type { Argv, Command } from '../command/command.ts';
import type { Outcome } from '../command/outcome.ts';
import type { FunctionRunner, ScriptMode } from './function-runner.ts';

export interface ScriptRunner {
  readonly functions: FunctionRunner;
  /** Implements EVAL and EVAL_RO. */
  eval(source: ByteString, args: ScriptArguments, mode: ScriptMode): Outcome;
  /** Implements EVALSHA and EVALSHA_RO. The SHA1 is case-insensitive. */
  evalSha(sha: ByteString, args: ScriptArguments, mode: ScriptMode): Outcome;
  /** Implements EVAL and EVAL_RO for a client that has sent SCRIPT DEBUG. `args` may throw an ErrorReply. */
  debug(argv: Argv, args: () => ScriptArguments, mode: ScriptMode): Outcome;
  /**
   * Returns the flags that the requested script or function declares, without compiling or caching it. Undefined if it has
   * no valid `#!lua` line or doesn't exist.
   */
  findDeclaredFlags(command: Command, argv: readonly ByteString[]): DeclaredFlags | undefined;
  /** Compiles and caches a script, and returns its SHA1 in lowercase hex. @throws ErrorReply if it doesn't compile */
  load(source: ByteString): ByteString;
  exists(sha: ByteString): boolean;
  flush(): void;
  /**
   * Empties the script cache as far as clients can tell, like `flush`, but keeps the compiled code, so that sending a
   * script again doesn't recompile it.
   */
  flushKeepingCompiledCode(): void;
  /** Returns the cached sources by SHA1, for copying to another engine. */
  sources(): ReadonlyMap<ByteString, ByteString>;
  /** Returns the size of the script cache, for INFO. */
  usage(): ScriptUsage;
  /** Implements CONFIG RESETSTAT. */
  resetStats(): void;
}

/** The flags of a script or function that decide whether the server accepts a call. */
export interface DeclaredFlags {
  has(flag: 'no-writes' | 'allow-oom' | 'allow-stale'): boolean;
}

export interface ScriptUsage {
  readonly count: number;
  readonly sourceBytes: number;
  /** The number of scripts evicted because the cache was full. */
  readonly evictedCount: number;
}
