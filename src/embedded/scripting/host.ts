/**
 * The interface that scripts need from the engine: commands, a clock and random numbers. Nothing in src/embedded/scripting depends
 * on the engine itself. The implementation is in embedded/core/run/script-command-runner.ts.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { ErrorReply, Reply } from '../../base/reply.ts';
import type { ServerVersion } from '../../base/version.ts';

/** An opaque handle for one of the engine's commands. */
export interface HostCommand {
  readonly name: string;
}

/** The differences between server versions that affect scripts. embedded/compat/difference.ts describes each one. */
export interface ScriptCompat extends ServerVersion {
  readonly namesServerTable: boolean;
  readonly shortensDoubles: boolean;
  readonly omitsScriptName: boolean;
  readonly hasClockInScripts: boolean;
  readonly marksJsonArrays: boolean;
  readonly correctsScriptErrors: boolean;
  readonly namesUnknownErrors: boolean;
  readonly endsLibraryAtNul: boolean;
  readonly joinsQuotedWords: boolean;
  readonly keepsLineEndsOfErrors: boolean;
}

export interface ScriptHost {
  readonly compat: ScriptCompat;
  /** The error of the last command that was rejected before it ran. */
  readonly lastRejection?: ErrorReply | undefined;
  /** Looks up a command by name, ignoring case. The result never changes, so callers may cache it. */
  findCommand(name: ByteString): HostCommand | undefined;
  /**
   * Runs a command for the current script. Returns an ErrorReply if the command is rejected or fails.
   * @param known the result of `findCommand(argv[0])`, if the caller already has it
   */
  call(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): Reply;
  /**
   * Whether the ACL user running the script may run this command. Returns undefined if the command doesn't exist, and
   * 'miscounted' if the number of arguments is wrong and the emulated version checks that.
   */
  checkAcl(argv: readonly ByteString[]): boolean | 'miscounted' | undefined;
  /**
   * Implements `redis.set_repl`: sets where later writes are propagated, as a bit mask of REPL_AOF and REPL_REPLICA.
   */
  setReplication(flags: number): void;
  /** Implements `redis.log`. Levels range from 0 (debug) to 3 (warning). */
  log(level: number, message: ByteString): void;
  /** A uniform random number in [0, 1), used for seeding. */
  random(): number;
  /** A monotonic clock for measuring how long a script runs. */
  monotonicMs(): number;
  /**
   * Called when a script has been running for a long time. Freezes the clock that is used for key expiry until the
   * script ends. Does nothing if that clock is already frozen.
   */
  freezeTime(): void;
}

/** Returns a copy of `host` that runs commands through `wrap`. */
export function wrapCommands(
  host: ScriptHost,
  wrap: (argv: readonly ByteString[], run: () => Reply) => Reply,
): ScriptHost {
  return {
    compat: host.compat,
    call: (argv, resp, known) => wrap(argv, () => host.call(argv, resp, known)),
    findCommand: (name) => host.findCommand(name),
    checkAcl: (argv) => host.checkAcl(argv),
    setReplication: (flags) => host.setReplication(flags),
    log: (level, message) => host.log(level, message),
    random: () => host.random(),
    monotonicMs: () => host.monotonicMs(),
    freezeTime: () => host.freezeTime(),
  };
}
