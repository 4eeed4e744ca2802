/**
 * Reads one file of a log from end to end, group after group, piece by piece, so that the event loop has its turn. What
 * it hands on was whole: a batch has its checksum, and of commands without one (redis-server's) transactions end.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { InputFile } from '../../disk/input-file.ts';
import { type Procedure, perform } from '../../disk/operation.ts';
import { isSumLine, SUM_LINE, SUM_LINE_LENGTH } from './batch.ts';
import { hasChecksum } from './checksum.ts';
import { CommandReader } from './command-reader.ts';
import { isSelect, wasContinued, wasCutOff } from './damage.ts';

const PIECE_BYTES = 1024 * 1024;
/** A longer rest was not cut off by one crash: somebody should look at it. */
const LONGEST_REST = 256 * 1024 * 1024;
/** A command that begins in a broken batch and ends behind it is taken for one only up to this length. */
const LONGEST_COMMAND = 16 * 1024 * 1024;
const NOTE = 35;

/** Commands that belong together. */
export type CommandGroup = readonly (readonly ByteString[])[];

export interface LogFileOptions {
  /** Where the commands begin: behind an RDB, if there is one. Default 0. */
  readonly start?: number;
  /** It is the base of a log: nobody goes on with it, so whatever is not as it was is damage. */
  readonly isBase?: boolean;
  /** Is told how many bytes have been read. */
  readonly onRead?: (bytes: number) => void;
}

/** How far a file is whole, and what is wrong behind that. */
export interface LogFileEnd {
  readonly size: number;
  readonly wholeBytes: number;
  /** `cut`: the last write was cut off. `damaged`: what was there has changed. */
  readonly state: 'whole' | 'cut' | 'damaged';
}

/** Gives every whole group to `visit`. @throws Error of the disk, or of `visit` */
export function* readLogFile(
  path: string,
  visit: (group: CommandGroup) => void,
  { start = 0, isBase = false, onRead }: LogFileOptions = {},
): Procedure<LogFileEnd> {
  const file = new InputFile(path);
  try {
    const { size } = file;
    const view = new FileView(file, onRead);
    const { wholeBytes, endsInBatch } = yield* readGroups(view, { start, isBase }, visit);
    if (wholeBytes === size) return { size, wholeBytes, state: 'whole' };
    if (endsInBatch) return { size, wholeBytes, state: 'cut' };
    if (size - wholeBytes > LONGEST_REST) return { size, wholeBytes, state: 'damaged' };
    yield* view.show(wholeBytes, size - wholeBytes);
    const isCut = wasCutOff(view.from(wholeBytes), wholeBytes);
    return { size, wholeBytes, state: isCut ? 'cut' : 'damaged' };
  } finally {
    file.close();
  }
}

/** The part of a file that is in memory. */
class FileView {
  readonly size: number;
  readonly #file: InputFile;
  readonly #onRead: ((bytes: number) => void) | undefined;
  #offset = 0;
  #content: Buffer = Buffer.alloc(0);

  constructor(file: InputFile, onRead: ((bytes: number) => void) | undefined) {
    this.#file = file;
    this.size = file.size;
    this.#onRead = onRead;
  }

  /** Bytes in memory from `at` on. */
  lengthFrom(at: number): number {
    return this.#offset + this.#content.length - at;
  }

  from(at: number, length = this.lengthFrom(at)): Buffer {
    return this.#content.subarray(at - this.#offset, at - this.#offset + length);
  }

  /** Brings at least `length` bytes from `at` on into memory, or those that there are. */
  *show(at: number, length: number): Procedure<void> {
    const wanted = Math.min(Math.max(length, PIECE_BYTES), this.size - at);
    const kept = this.lengthFrom(at) > 0 ? this.from(at) : Buffer.alloc(0);
    if (kept.length >= wanted) return;
    const content = Buffer.allocUnsafeSlow(wanted);
    kept.copy(content);
    let filled = kept.length;
    while (filled < wanted) {
      const count = yield* perform(this.#file.read(content, filled, at + filled));
      if (count === 0) throw new Error('the file was truncated while it was being read');
      filled += count;
    }
    this.#offset = at;
    this.#content = content;
    this.#onRead?.(at + wanted);
  }
}

/** Where the last whole group ends, and whether the file ends inside of the batch that it belongs to. */
interface GroupsEnd {
  readonly wholeBytes: number;
  readonly endsInBatch: boolean;
}

function* readGroups(
  view: FileView,
  { start, isBase }: { readonly start: number; readonly isBase: boolean },
  handOn: (group: CommandGroup) => void,
): Procedure<GroupsEnd> {
  let at = start;
  let brokenUntil = 0;
  let selected: ByteString | undefined;
  const visit = (group: CommandGroup): void => {
    for (const argv of group) if (isSelect(argv)) selected = argv[1];
    handOn(group);
  };
  while (at < view.size) {
    if (view.lengthFrom(at) < SUM_LINE_LENGTH) yield* view.show(at, SUM_LINE_LENGTH);
    const sum = SUM_LINE.exec(view.from(at, SUM_LINE_LENGTH).latin1Slice());
    if (sum === null) {
      const end = yield* readUnsummed(view, at, visit);
      if (end === at) break;
      at = end;
      continue;
    }
    brokenUntil = 0;
    const length = Number.parseInt(sum[1] as string, 16);
    const begin = at + SUM_LINE_LENGTH;
    if (begin + length > view.size && view.size - begin > LONGEST_REST) break;
    if (view.lengthFrom(begin) < length) yield* view.show(at, SUM_LINE_LENGTH + length);
    const content = view.from(begin, length);
    if (content.length === length && hasChecksum(content, Number.parseInt(sum[2] as string, 16))) {
      if (readWhole(content, visit) !== length) break;
      at = begin + length;
      continue;
    }
    if (isBase) break;
    yield* view.show(at, SUM_LINE_LENGTH + length + LONGEST_COMMAND);
    if (!wasContinued({ content: view.from(begin), length, selected })) break;
    const end = yield* readUnsummed(view, begin, visit);
    brokenUntil = begin + length;
    if (end === begin) break;
    at = end;
  }
  return { wholeBytes: at, endsInBatch: brokenUntil >= view.size };
}

/** Commands without a checksum, up to a batch or to what is not whole. */
function* readUnsummed(
  view: FileView,
  start: number,
  visit: (group: CommandGroup) => void,
): Procedure<number> {
  for (let wanted = PIECE_BYTES; ; wanted *= 2) {
    const content = view.from(start);
    const end = start + readWhole(content, visit);
    const isAtEnd = start + content.length >= view.size;
    if (end > start || isAtEnd) return end;
    yield* view.show(start, Math.max(wanted, 2 * content.length));
  }
}

/** Reads what is whole, and returns how many bytes that is. A batch ends it, for its checksum must be seen first. */
function readWhole(content: Buffer, visit: (group: CommandGroup) => void): number {
  const reader = new CommandReader(content);
  let whole = 0;
  let open: (readonly ByteString[])[] | undefined;
  for (;;) {
    if (content[reader.at] === NOTE && open === undefined && isSumLine(content, reader.at)) return whole;
    const found = reader.next();
    if (found !== 'command' && found !== 'note') return whole;
    if (found === 'command') {
      const name = (reader.argv[0] as string).toLowerCase();
      if (name === 'multi') open = [];
      else if (name === 'exec' && open !== undefined) {
        visit(open);
        open = undefined;
      } else if (open !== undefined) open.push(reader.argv);
      else visit([reader.argv]);
    }
    if (open === undefined) whole = reader.at;
  }
}
