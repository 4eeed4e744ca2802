/**
 * Reads one AOF file in chunks, yielding to the event loop between them. It only passes on intact commands: those in a
 * batch with a valid checksum, and, for redis-server's commands without a checksum, complete commands and transactions.
 */
import type { ByteString } from '../../../../base/bytes.ts';
import { type DiskProcedure, yieldOperation } from '../../disk/disk-operation.ts';
import { InputFile } from '../../disk/input-file.ts';
import { AofFileError } from './aof-file-error.ts';
import { CHECKSUM_LINE_LENGTH, CHECKSUM_LINE_PATTERN, isChecksumLine } from './batch.ts';
import { matchesChecksum } from './checksum.ts';
import { CommandReader } from './command-reader.ts';
import {
  hasChangedLineEnds,
  isSelect,
  isTruncatedWrite,
  LINE_END_SAMPLE_BYTES,
  wasAppendedAfterCrash,
} from './corruption.ts';

const CHUNK_BYTES = 1024 * 1024;
/** An unreadable tail longer than this can't result from one crash, so it is treated as corruption. */
const MAX_TRUNCATED_TAIL_BYTES = 256 * 1024 * 1024;
/**
 * How far to read past the end of a batch with a bad checksum, to find the end of a command that starts inside the
 * batch.
 */
const MAX_COMMAND_BYTES = 16 * 1024 * 1024;
/** The commands of a larger transaction aren't held in memory together. */
const MAX_GROUP_BYTES = 256 * 1024;
const ANNOTATION_PREFIX_BYTE = 35;

/** A single command, or the commands of one transaction. */
export type CommandGroup = readonly (readonly ByteString[])[];

/** Receives a group, and the file offset at which it starts. */
export type GroupVisitor = (group: CommandGroup, offset: number) => void;

export interface AofFileOptions {
  /** The offset of the first command, which is after the RDB preamble if there is one. Default 0. */
  readonly start?: number;
  /** The offset at which to stop reading. Defaults to the end of the file. */
  readonly end?: number | undefined;
  /**
   * Whether the file is the base file of an AOF. Nothing is ever appended to a base file, so a checksum mismatch in it
   * always means corruption.
   */
  readonly isBase?: boolean;
  /** Called with the number of bytes read so far. */
  readonly onRead?: (bytes: number) => void;
}

/** How much of a file is intact, and what is wrong with the rest. */
export interface AofFileStatus {
  readonly size: number;
  readonly intactBytes: number;
  /** `whole`: the file is intact. `cut`: the last write was truncated. `damaged`: existing data is corrupt. */
  readonly state: 'whole' | 'cut' | 'damaged';
}

/** Passes every intact command group to `visit`. @throws Error if the disk fails, `visit` throws, or the line ends were converted */
export function* readAofFile(
  path: string,
  visit: GroupVisitor,
  { start = 0, end = Infinity, isBase = false, onRead }: AofFileOptions = {},
): DiskProcedure<AofFileStatus> {
  const file = new InputFile(path);
  try {
    const size = Math.min(file.size, end);
    const view = new FileWindow(file, size, onRead);
    const { intactBytes, endsInBatch } = yield* readGroups(view, { start, isBase }, visit);
    if (intactBytes === size) return { size, intactBytes, state: 'whole' };
    yield* view.ensureBuffered(intactBytes, LINE_END_SAMPLE_BYTES);
    // This is no damage that truncating could repair: that would discard every write from here on.
    if (hasChangedLineEnds(view.bytesFrom(intactBytes)))
      throw new AofFileError(
        path,
        `its lines don't end with CRLF from byte ${intactBytes} on, so an editor, Git or a file transfer has probably converted them. Nothing was changed. Copy the original again, as a binary file`,
        intactBytes,
      );
    if (endsInBatch) return { size, intactBytes, state: 'cut' };
    if (size - intactBytes > MAX_TRUNCATED_TAIL_BYTES) return { size, intactBytes, state: 'damaged' };
    yield* view.ensureBuffered(intactBytes, size - intactBytes);
    const isCut = isTruncatedWrite(view.bytesFrom(intactBytes), intactBytes);
    return { size, intactBytes, state: isCut ? 'cut' : 'damaged' };
  } finally {
    file.close();
  }
}

/** A sliding window over a file. */
class FileWindow {
  readonly size: number;
  readonly #file: InputFile;
  readonly #onRead: ((bytes: number) => void) | undefined;
  #windowOffset = 0;
  #content: Buffer = Buffer.alloc(0);

  constructor(file: InputFile, size: number, onRead: ((bytes: number) => void) | undefined) {
    this.#file = file;
    this.size = size;
    this.#onRead = onRead;
  }

  /** Returns how many bytes are buffered from offset `at` on. */
  bufferedBytesFrom(at: number): number {
    return this.#windowOffset + this.#content.length - at;
  }

  bytesFrom(at: number, length = this.bufferedBytesFrom(at)): Buffer {
    return this.#content.subarray(at - this.#windowOffset, at - this.#windowOffset + length);
  }

  /** Buffers at least `length` bytes from offset `at`, or up to the end of the file. */
  *ensureBuffered(at: number, length: number): DiskProcedure<void> {
    const wanted = Math.min(Math.max(length, CHUNK_BYTES), this.size - at);
    const kept = this.bufferedBytesFrom(at) > 0 ? this.bytesFrom(at) : Buffer.alloc(0);
    if (kept.length >= wanted) return;
    const content = Buffer.allocUnsafeSlow(wanted);
    kept.copy(content);
    let filled = kept.length;
    while (filled < wanted) {
      const count = yield* yieldOperation(this.#file.read(content, filled, at + filled));
      if (count === 0) throw new Error('the file was truncated while it was being read');
      filled += count;
    }
    this.#windowOffset = at;
    this.#content = content;
    this.#onRead?.(at + wanted);
  }
}

/**
 * The offset after the last intact command group, and whether the file ends inside a batch that was only partly
 * written.
 */
interface GroupScanResult {
  readonly intactBytes: number;
  readonly endsInBatch: boolean;
}

function* readGroups(
  view: FileWindow,
  { start, isBase }: { readonly start: number; readonly isBase: boolean },
  handOn: GroupVisitor,
): DiskProcedure<GroupScanResult> {
  let at = start;
  let brokenUntil = 0;
  let selectedDatabase: ByteString | undefined;
  const visit: GroupVisitor = (group, offset) => {
    for (const argv of group) if (isSelect(argv)) selectedDatabase = argv[1];
    handOn(group, offset);
  };
  while (at < view.size) {
    if (view.bufferedBytesFrom(at) < CHECKSUM_LINE_LENGTH)
      yield* view.ensureBuffered(at, CHECKSUM_LINE_LENGTH);
    const sum = CHECKSUM_LINE_PATTERN.exec(view.bytesFrom(at, CHECKSUM_LINE_LENGTH).latin1Slice());
    if (sum === null) {
      const end = yield* readWithoutChecksums(view, at, visit);
      if (end === at) break;
      at = end;
      continue;
    }
    brokenUntil = 0;
    const length = Number.parseInt(sum[1]!, 16);
    const begin = at + CHECKSUM_LINE_LENGTH;
    if (begin + length > view.size && view.size - begin > MAX_TRUNCATED_TAIL_BYTES) break;
    if (view.bufferedBytesFrom(begin) < length) yield* view.ensureBuffered(at, CHECKSUM_LINE_LENGTH + length);
    const content = view.bytesFrom(begin, length);
    if (content.length === length && matchesChecksum(content, Number.parseInt(sum[2]!, 16))) {
      if (readCompleteGroups(content, begin, visit) !== length) break;
      at = begin + length;
      continue;
    }
    if (isBase) break;
    yield* view.ensureBuffered(at, CHECKSUM_LINE_LENGTH + length + MAX_COMMAND_BYTES);
    if (!wasAppendedAfterCrash({ content: view.bytesFrom(begin), length, selectedDatabase })) break;
    const end = yield* readWithoutChecksums(view, begin, visit);
    brokenUntil = begin + length;
    if (end === begin) break;
    at = end;
  }
  return { intactBytes: at, endsInBatch: brokenUntil >= view.size };
}

/** Reads commands that have no checksum, until the next batch or the first incomplete command. */
function* readWithoutChecksums(view: FileWindow, start: number, visit: GroupVisitor): DiskProcedure<number> {
  for (let wanted = CHUNK_BYTES; ; wanted *= 2) {
    const content = view.bytesFrom(start);
    const end = start + readCompleteGroups(content, start, visit);
    const isAtEnd = start + content.length >= view.size;
    if (end > start || isAtEnd) return end;
    yield* view.ensureBuffered(start, Math.max(wanted, 2 * content.length));
  }
}

/**
 * Visits the complete command groups, and returns how many bytes they take. Stops at a batch header, because that
 * batch's checksum must be verified first.
 */
function readCompleteGroups(content: Buffer, offset: number, visit: GroupVisitor): number {
  const reader = new CommandReader(content);
  let whole = 0;
  /** The commands of the open transaction, or `large` once it is too large to keep them. */
  let open: (readonly ByteString[])[] | 'large' | undefined;
  for (;;) {
    if (
      content[reader.offset] === ANNOTATION_PREFIX_BYTE &&
      open === undefined &&
      isChecksumLine(content, reader.offset)
    )
      return whole;
    const found = reader.next();
    if (found !== 'command' && found !== 'note') return whole;
    if (found === 'command') {
      const name = reader.argv[0]!.toLowerCase();
      if (name === 'multi') open = [];
      else if (open === undefined) visit([reader.argv], offset + whole);
      else if (name === 'exec') {
        if (open === 'large') visitEachCommand(content.subarray(whole, reader.offset), offset + whole, visit);
        else visit(open, offset + whole);
        open = undefined;
      } else if (open === 'large' || reader.offset - whole > MAX_GROUP_BYTES) open = 'large';
      else open.push(reader.argv);
    }
    if (open === undefined) whole = reader.offset;
  }
}

/**
 * Passes on the commands of a complete transaction one at a time. tidelock 0.4.0 wrote the whole dataset as one
 * transaction after a full sync, and the heap may have no room for both those commands and the data.
 */
function visitEachCommand(transaction: Buffer, offset: number, visit: GroupVisitor): void {
  const reader = new CommandReader(transaction);
  for (let start = 0, found = reader.next(); found !== 'end'; start = reader.offset, found = reader.next())
    if (found === 'command' && !/^(multi|exec)$/i.test(reader.argv[0]!)) visit([reader.argv], offset + start);
}
