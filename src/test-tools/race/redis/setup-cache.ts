/**
 * Memoises a large `setup`, which sends the same writes before every schedule. While it repeats the recorded ones, they get their
 * recorded replies without running, and its end installs a copy of the data that they produced. As soon as `setup` does anything
 * else, the skipped writes run after all, so it can't tell the difference.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Session } from '../../../embedded/core/client/session.ts';
import { type Command, FLAGS } from '../../../embedded/core/command/command.ts';
import { isSameWrite, type KeyWrite } from './seeded-keys.ts';

/** Fewer arguments than this run faster than the data can be copied. */
const MIN_ARGUMENT_COUNT = 200;
/** A `setup` that is recorded this often is different each time. */
const MAX_RECORDINGS = 3;

interface AnsweredWrite extends KeyWrite {
  readonly resp: number;
  readonly reply: Reply;
}

interface Recording {
  /** TTLs and stream IDs depend on the time. */
  readonly atMs: number;
  readonly writes: readonly AnsweredWrite[];
  readonly installData: () => void;
}

interface CachedServer {
  run(write: KeyWrite): void;
  /** Copies the data, and returns a function that puts that copy in place. */
  copyData(): () => void;
}

export class SetupCache {
  readonly #server: CachedServer;
  #recording: Recording | undefined;
  #recordingCount = 0;
  #startedAtMs = 0;
  /** The writes of the running `setup`. Undefined once it has done anything else, or has finished. */
  #writes: AnsweredWrite[] | undefined;
  /** Whether none of those writes has run. */
  #isSkipping = false;

  constructor(server: CachedServer) {
    this.#server = server;
  }

  /** Call this when the server contains only the starting data, which is the same at the same time. */
  begin(nowMs: number): void {
    this.#startedAtMs = nowMs;
    this.#writes = [];
    this.#isSkipping = this.#recording?.atMs === nowMs;
  }

  /** Returns the reply to a request, and only calls `run` if it has to. */
  execute(
    { db, resp }: Session,
    { argv, command }: { readonly argv: readonly ByteString[]; readonly command: Command | undefined },
    run: () => Reply | undefined,
  ): Reply | undefined {
    if (this.#writes === undefined) return run();
    if (command === undefined || (command.mask & (FLAGS.write | FLAGS.blocking)) !== FLAGS.write) {
      this.bypass();
      return run();
    }
    const writes = this.#writes;
    const known = this.#isSkipping ? this.#recording?.writes[writes.length] : undefined;
    if (known?.resp === resp && isSameWrite(known, { db: db.index, command, argv })) {
      writes.push(known);
      return known.reply;
    }
    this.#runSkippedWrites();
    const write = { db: db.index, command, argv: [...argv], resp, reply: run() as Reply };
    writes.push(write);
    return write.reply;
  }

  /** Stops caching this `setup`. Call this before the clock advances. */
  bypass(): void {
    this.#runSkippedWrites();
    this.#writes = undefined;
  }

  /** Returns the writes that haven't run, because their data was copied instead. */
  end(): readonly KeyWrite[] {
    const [writes, recording] = [this.#writes ?? [], this.#recording];
    if (this.#isSkipping && recording?.writes.length === writes.length) {
      this.#isSkipping = false;
      this.#writes = undefined;
      recording.installData();
      return writes;
    }
    this.bypass();
    const argumentCount = writes.reduce((sum, { argv }) => sum + argv.length, 0);
    if (argumentCount >= MIN_ARGUMENT_COUNT && this.#recordingCount++ < MAX_RECORDINGS)
      this.#recording = { atMs: this.#startedAtMs, writes, installData: this.#server.copyData() };
    return [];
  }

  #runSkippedWrites(): void {
    if (!this.#isSkipping) return;
    const writes = this.#writes;
    this.#isSkipping = false;
    this.#writes = undefined;
    for (const write of writes ?? []) this.#server.run(write);
    this.#writes = writes;
  }
}
