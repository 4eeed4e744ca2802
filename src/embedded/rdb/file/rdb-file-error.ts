/** RdbFileError is in its own file so that it can be imported without loading the RDB parser. */
import { RdbCorruptionError } from '../rdb-corruption-error.ts';

/**
 * Thrown when an RDB file can't be loaded, for example because it is missing, corrupt or from a newer Redis. The
 * message says why, and `cause` is the underlying error.
 */
export class RdbFileError extends Error {
  override readonly name = 'RdbFileError';
  /** The file's path, or `the bytes given` if you passed the data directly. */
  readonly file: string;
  /** The byte offset at which parsing failed, or undefined if the failure wasn't a parse error. */
  readonly offset: number | undefined;

  constructor(file: string, cause: Error) {
    const isDirectory = (cause as NodeJS.ErrnoException).code === 'EISDIR';
    super(`cannot read ${file}: ${isDirectory ? 'it is a directory' : cause.message}`, { cause });
    this.file = file;
    this.offset = cause instanceof RdbCorruptionError ? cause.offset : undefined;
  }
}
