/**
 * A batch is one write to the AOF, containing all changes of one event loop turn. It starts with a line that gives its
 * length and checksum, which redis-server skips because it begins with `#`. This distinguishes a truncated write from
 * corruption. Commands that redis-server has appended have no such line, and can still be read.
 */
import type { EffectGroup } from '../../../core/command/effect.ts';
import { CommandStream } from '../../../wire/command-stream.ts';
import { checksumOf } from './checksum.ts';

export const CHECKSUM_PREFIX = '#SUM:';
/** Matches a batch header: `#SUM:`, then the length and checksum of the batch as eight hex digits each. */
export const CHECKSUM_LINE_PATTERN = /^#SUM:([0-9a-f]{8}):([0-9a-f]{8})\r\n$/;
export const CHECKSUM_LINE_LENGTH = 24;
/**
 * Matches the annotation that records how much of the file had been synced when a batch was written. Unreadable data
 * before that offset is corruption, not a truncated write.
 */
export const SYNCED_LINE_PATTERN = /^#SYNCED:(\d+)\r\n/;

/** The annotations that an AOF can contain besides commands. */
export interface BatchAnnotations {
  /** When the commands were run, in seconds since the epoch. */
  readonly timestampSeconds?: number | undefined;
  /** How many bytes of the file have been synced to disk. */
  readonly syncedBytes?: number;
}

export function isChecksumLine(content: Buffer, at: number): boolean {
  return content.subarray(at, at + CHECKSUM_PREFIX.length).latin1Slice() === CHECKSUM_PREFIX;
}

export class Batch {
  readonly #commands = new CommandStream('aof', CHECKSUM_LINE_LENGTH);
  readonly #writer = this.#commands.writer;
  #lastAnnotatedAtSeconds = 0;
  #annotatedSyncedBytes = 0;

  get isEmpty(): boolean {
    return this.#writer.length === CHECKSUM_LINE_LENGTH;
  }

  /** The batch's size in bytes, or 0 if it is empty. */
  get length(): number {
    return this.isEmpty ? 0 : this.#writer.length;
  }

  /**
   * Adds the effects of one command, script or transaction. Several effects are wrapped in MULTI and EXEC, so that they
   * are replayed atomically.
   */
  add(group: EffectGroup, { timestampSeconds, syncedBytes }: BatchAnnotations = {}): void {
    const count = this.#commands.countCommands(group);
    if (count === 0) return;
    if (syncedBytes !== undefined) this.annotateSyncedBytes(syncedBytes);
    if (timestampSeconds === undefined) this.#lastAnnotatedAtSeconds = 0;
    else if (timestampSeconds !== this.#lastAnnotatedAtSeconds) this.annotateTimestamp(timestampSeconds);
    const { length } = this.#writer;
    try {
      this.#commands.addCommands(group, count);
    } catch (error) {
      // The buffer couldn't grow. An unfinished transaction would make the file unreadable.
      this.#writer.length = length;
      this.resetSelectedDatabase();
      throw error;
    }
  }

  /** Writes a timestamp annotation for the following commands, in seconds since the epoch. */
  annotateTimestamp(seconds: number): void {
    this.#lastAnnotatedAtSeconds = seconds;
    this.#writer.writeString(`#TS:${seconds}\r\n`);
  }

  /**
   * Writes an annotation with the number of bytes synced so far. It is skipped unless the batch is still empty and the
   * number has changed.
   */
  annotateSyncedBytes(size: number): void {
    if (!this.isEmpty || size === this.#annotatedSyncedBytes) return;
    this.#annotatedSyncedBytes = size;
    this.#writer.writeString(`#SYNCED:${size}\r\n`);
  }

  /** Fills in the header, and returns the bytes to write. They are valid until the next `add` or `clear`. */
  seal(): Buffer {
    const whole = this.#writer.view();
    const content = whole.subarray(CHECKSUM_LINE_LENGTH);
    whole.latin1Write(formatChecksumLine(content.length, checksumOf(content)), 0, CHECKSUM_LINE_LENGTH);
    return whole;
  }

  /** Empties the batch after it has been written. */
  clear(): void {
    this.#writer.clear();
  }

  /** Resets the state for a new file, in which no database has been selected yet. */
  beginFile(): void {
    this.resetSelectedDatabase();
    this.#annotatedSyncedBytes = 0;
  }

  /** Makes the next command start with a SELECT, because other commands may be written before it. */
  resetSelectedDatabase(): void {
    this.#commands.forceNextSelect();
  }
}

/** Formats the header of a batch with this length and checksum. */
export function formatChecksumLine(length: number, sum: number): string {
  return `#SUM:${toHex8(length)}:${toHex8(sum)}\r\n`;
}

function toHex8(value: number): string {
  return value.toString(16).padStart(8, '0');
}
