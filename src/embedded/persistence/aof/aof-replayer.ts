/**
 * Replays the commands of an AOF. Each of them succeeded when it was written, so one that fails now would lose an
 * acknowledged write. The AOF is then refused, unless `skip-unsupported-data` is set.
 */
import { type ByteString, toText } from '../../../base/bytes.ts';
import { NO_SUCH_KEY, OUT_OF_MEMORY, WRONG_TYPE } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { Session, SILENT_PEER } from '../../core/client/session.ts';
import { type Argv, FLAGS, fitsArity } from '../../core/command/command.ts';
import { resolveSubcommand } from '../../core/command/request.ts';
import { keysWrittenBy } from '../../core/command/written-key.ts';
import type { Core } from '../../core/core.ts';
import { STRING_TOO_LONG } from '../../keyspace/value/string-buffer.ts';
import type { DroppedTally } from '../load/dropped-data.ts';
import { DOES_NOT_FIT } from '../load/load-budget.ts';
import type { GroupVisitor } from './file/aof-file.ts';
import { AofFileError } from './file/aof-file-error.ts';
import { isSelect } from './file/corruption.ts';

export class AofReplayer {
  readonly #core: Core;
  readonly #session: Session;
  readonly #droppedTally: DroppedTally;
  readonly #errorAdvice: string;

  /** @param startCommand the shell command that starts a server on these files */
  constructor(core: Core, droppedTally: DroppedTally, startCommand = 'tidelock serve') {
    this.#errorAdvice = `Nothing was changed. To keep every write, load the AOF in the server that wrote it, and save a snapshot for tidelock. To load the rest without such commands, run \`${startCommand} --skip-unsupported-data yes\`, or pass \`config: { 'skip-unsupported-data': true }\` to Engine.open`;
    this.#core = core;
    this.#droppedTally = droppedTally;
    const db = core.keyspace.databases[0]!;
    this.#session = new Session(0, SILENT_PEER, db, core.identity.startedAtMs, true);
    this.#session.mayBlock = false;
    this.#session.scriptRunOptions = { maySuspend: false };
  }

  /** Returns the visitor for the commands of one file. It throws an AofFileError for a command that can't be applied. */
  visitorFor(path: string): GroupVisitor {
    // As in Redis, each file starts in database 0.
    this.#session.db = this.#core.keyspace.databases[0]!;
    return (group, offset) => {
      for (const argv of group) {
        let failure = this.#replayCommand(argv, path);
        if (failure === WRONG_TYPE && this.#deleteExpiredKeys(argv))
          failure = this.#replayCommand(argv, path);
        if (failure === undefined || this.#trySkipCommand(argv, failure)) continue;
        const location = group.length > 1 ? `in the transaction at byte ${offset}` : `at byte ${offset}`;
        const outcome =
          failure === 'unknown' ? 'which tidelock does not support' : `which failed (${failure.text})`;
        const advice = isSelect(argv)
          ? 'Nothing was changed. Increase the databases setting'
          : this.#errorAdvice;
        throw new AofFileError(
          path,
          `it contains the command '${commandNameOf(argv)}' ${location}, ${outcome}. ${advice}`,
          offset,
        );
      }
    };
  }

  #replayCommand(argv: readonly ByteString[], path: string): ErrorReply | 'unknown' | undefined {
    const { commands, executor, memory } = this.#core;
    const found = commands.findByOriginalName(argv[0]!);
    const command = found === undefined ? undefined : resolveSubcommand(found, argv);
    if (command?.handler === undefined || !fitsArity(command.arity, argv.length)) return 'unknown';
    if ((command.mask & FLAGS.denyoom) !== 0 && !memory.tryReserveForRequest(argv))
      throw new AofFileError(path, DOES_NOT_FIT);
    const outcome = executor.replay(this.#session, command, argv as Argv);
    if (outcome === OUT_OF_MEMORY) throw new AofFileError(path, DOES_NOT_FIT);
    return outcome instanceof ErrorReply ? outcome : undefined;
  }

  /**
   * Deletes those of a command's keys whose TTL has passed. Returns whether there were any. Until 0.2, and in Redis,
   * DEBUG RELOAD drops expired keys without logging a DEL, so a later write may find a key that was gone.
   */
  #deleteExpiredKeys(argv: readonly ByteString[]): boolean {
    const { commands, world } = this.#core;
    const { db } = this.#session;
    const keys = keysWrittenBy(commands, argv);
    const expired =
      keys === 'any' ? [] : keys.filter((key) => (db.expiryOf(key) ?? Infinity) < world.nowMs());
    for (const key of expired) this.#deleteKey(key);
    return expired.length > 0;
  }

  #deleteKey(key: ByteString): void {
    const { db } = this.#session;
    if (db.delete(key)) this.#core.keyspace.keyModified(db, key, false);
  }

  /** Decides whether loading goes on without a command, and records the command if so. */
  #trySkipCommand(argv: readonly ByteString[], failure: ErrorReply | 'unknown'): boolean {
    const { config } = this.#core;
    // Without the SELECT, the following writes would go to the wrong database.
    if (isSelect(argv) || config['propagation-error-behavior'] === 'panic') return false;
    // tidelock 0.1 accepted writes to the last 24 bytes of a 512 MiB string, which V8 can't represent. Its AOFs must open.
    if (failure === STRING_TOO_LONG)
      this.#droppedTally.add('writes beyond the maximum length of a string', argv[1]);
    else if (failure === NO_SUCH_KEY && /^rename(nx)?$/i.test(commandNameOf(argv))) {
      // Redis and tidelock 0.3 don't log the keys of DEBUG POPULATE. The renamed key replaced its destination all the same.
      this.#deleteKey(argv[2]!);
      this.#droppedTally.add('renamed keys whose values were never in the AOF', argv[2]);
    } else if (config['skip-unsupported-data'])
      this.#droppedTally.add(`${commandNameOf(argv)} commands that could not be applied`);
    else return false;
    return true;
  }
}

function commandNameOf(argv: readonly ByteString[]): string {
  return toText(argv[0]!);
}
