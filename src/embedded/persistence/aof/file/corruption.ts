/**
 * Decides why an AOF can't be read past some offset: either a crash truncated the last write, or existing data is
 * corrupt. Only a truncated write may be discarded automatically.
 */

import type { ByteString } from '../../../../base/bytes.ts';
import {
  CHECKSUM_LINE_LENGTH,
  CHECKSUM_LINE_PATTERN,
  CHECKSUM_PREFIX,
  isChecksumLine,
  SYNCED_LINE_PATTERN,
} from './batch.ts';
import { matchesChecksum } from './checksum.ts';
import { CommandReader } from './command-reader.ts';

/** The disk sector size. After a power loss, each sector is either fully written or all zeros. */
const SECTOR_BYTES = 512;
/**
 * Limits the search for an intact batch: it stops after checksumming this many times as many bytes as remain in the
 * file. Only a maliciously crafted file reaches the limit.
 */
const MAX_CHECKSUM_PASSES = 8;
const COMMAND_START_PATTERN = /\r\n\*\d{1,7}\r\n\$\d/;

/** An annotation or the start of a command, in which a line ends with LF, CR or CR CR LF instead of CRLF. */
const CHANGED_LINE_END_PATTERN = /^(?:#[^\r\n]*[\r\n]+)*\*\d+(?:\n|\r|\r\r\n)\$/;
/** Enough for a few annotations and a command's first line. */
export const LINE_END_SAMPLE_BYTES = 256;

/** Whether an editor, Git or a file transfer has converted the line ends. @param rest the first unreadable bytes */
export function hasChangedLineEnds(rest: Buffer): boolean {
  return CHANGED_LINE_END_PATTERN.test(rest.subarray(0, LINE_END_SAMPLE_BYTES).latin1Slice());
}

/**
 * Whether the unreadable part of a file is just a truncated write.
 * @param rest the file's contents from `offset` to the end
 */
export function isTruncatedWrite(rest: Buffer, offset: number): boolean {
  const content = trimZeros(rest);
  if (content.length === 0) return true;
  if (
    CHECKSUM_PREFIX.startsWith(content.subarray(0, CHECKSUM_PREFIX.length).latin1Slice()) &&
    content.length < CHECKSUM_LINE_LENGTH
  )
    return true;
  const next = findBatch(rest, 1);
  // An intact batch follows the damage. That can still be a truncated write, because a power loss can drop an unsynced
  // sector while keeping a later one.
  if (next !== undefined)
    return containsZeroedSector(rest.subarray(0, next), offset) && !wasSyncedPast(rest, next, offset);
  const sum = CHECKSUM_LINE_PATTERN.exec(rest.subarray(0, CHECKSUM_LINE_LENGTH).latin1Slice());
  if (sum === null) return isTruncatedCommand(content);
  const end = CHECKSUM_LINE_LENGTH + Number.parseInt(sum[1]!, 16);
  return end >= content.length || containsZeroedSector(rest, offset);
}

/** A batch whose checksum doesn't match. */
export interface BrokenBatch {
  /** The bytes after the batch's header, up to the end of the file or some way past the end of the batch. */
  readonly content: Buffer;
  /** The length given in the batch's header. */
  readonly length: number;
  /** The database that was selected before the batch. */
  readonly selectedDatabase: ByteString | undefined;
}

/**
 * Whether redis-server appended to this file after a crash truncated the batch. redis-server ignores tidelock's
 * checksums, so it keeps the batch's complete commands and appends after them. tidelock must then replay those commands
 * too. Such a file contains redis-server's commands, or a later tidelock batch, where the rest of the truncated batch
 * should be.
 */
export function wasAppendedAfterCrash({ content, length, selectedDatabase }: BrokenBatch): boolean {
  const reader = new CommandReader(content);
  let isNoted = false;
  while (reader.offset < length) {
    if (isChecksumLine(content, reader.offset)) return true;
    const found = reader.next();
    if (found === 'malformed') return false;
    if (found === 'cut' && content.length > length) return !containsCommands(content.subarray(reader.offset));
    // The file ends inside the batch, so the checksum can't verify these commands.
    if (found !== 'command' && found !== 'note') return !containsZeroedSector(content, 0);
    // A SELECT of the database that is already selected marks the start of redis-server's writes. tidelock writes such
    // a SELECT only in the first batch after a restart, and always precedes it with an annotation.
    if (found === 'command' && !isNoted && isSelect(reader.argv) && reader.argv[1] === selectedDatabase)
      return true;
    isNoted = found === 'note';
  }
  return reader.offset > length;
}

export function isSelect(argv: readonly ByteString[]): boolean {
  return argv.length === 2 && argv[0]!.toUpperCase() === 'SELECT';
}

/**
 * Whether the file ends in the middle of a command or transaction. If the incomplete command seems to contain further
 * commands, the result is false, because that indicates a corrupt length field rather than a truncated file.
 */
function isTruncatedCommand(content: Buffer): boolean {
  const reader = new CommandReader(content);
  let found = reader.next();
  while (found === 'command' || found === 'note') found = reader.next();
  return found === 'end' || (found === 'cut' && !containsCommands(content.subarray(reader.offset)));
}

function containsCommands(content: Buffer): boolean {
  return COMMAND_START_PATTERN.test(content.latin1Slice());
}

function trimZeros(content: Buffer): Buffer {
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) end--;
  return content.subarray(0, end);
}

/** Returns the offset of the next intact batch, if there is one. */
function findBatch(content: Buffer, from: number): number | undefined {
  let budget = MAX_CHECKSUM_PASSES * content.length;
  for (
    let at = content.indexOf(CHECKSUM_PREFIX, from);
    at >= 0;
    at = content.indexOf(CHECKSUM_PREFIX, at + 1)
  ) {
    const end = endOfBatch(content, at);
    if (end === undefined) continue;
    budget -= end - at;
    if (budget < 0 || isIntact(content, at, end)) return at;
  }
  return undefined;
}

function endOfBatch(content: Buffer, at: number): number | undefined {
  const sum = CHECKSUM_LINE_PATTERN.exec(content.subarray(at, at + CHECKSUM_LINE_LENGTH).latin1Slice());
  const end = at + CHECKSUM_LINE_LENGTH + Number.parseInt(sum?.[1] ?? 'ffffffff', 16);
  return end > content.length ? undefined : end;
}

function isIntact(content: Buffer, at: number, end: number): boolean {
  const sum = CHECKSUM_LINE_PATTERN.exec(content.subarray(at, at + CHECKSUM_LINE_LENGTH).latin1Slice());
  return matchesChecksum(
    content.subarray(at + CHECKSUM_LINE_LENGTH, end),
    Number.parseInt(sum?.[2] ?? '', 16),
  );
}

/** Whether a later batch records that the file had been synced past `offset`. */
function wasSyncedPast(content: Buffer, first: number, offset: number): boolean {
  for (let at: number | undefined = first; at !== undefined;) {
    const start = at + CHECKSUM_LINE_LENGTH;
    const line = SYNCED_LINE_PATTERN.exec(content.subarray(start, start + 40).latin1Slice());
    if (line !== null && Number(line[1]) > offset) return true;
    at = findBatch(content, endOfBatch(content, at) ?? content.length);
  }
  return false;
}

function containsZeroedSector(content: Buffer, offset: number): boolean {
  const first = (SECTOR_BYTES - (offset % SECTOR_BYTES)) % SECTOR_BYTES;
  for (let at = first; at + SECTOR_BYTES <= content.length; at += SECTOR_BYTES)
    if (trimZeros(content.subarray(at, at + SECTOR_BYTES)).length === 0) return true;
  return false;
}
