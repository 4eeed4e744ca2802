/** The options of SORT and SORT_RO. */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';

export interface SortOptions {
  descending: boolean;
  alpha: boolean;
  start: number;
  /** The LIMIT count. A negative value means all elements. */
  count: number;
  byPattern: ByteString | undefined;
  readonly getPatterns: ByteString[];
  storeKey: ByteString | undefined;
}

/** Determines which SORT options the command and the client may use. */
export interface SortPermissions {
  readonly mayStore: boolean;
  /**
   * Checks that the client may read keys that are not named in the request.
   * @throws ErrorReply if it may not
   */
  readonly checkPattern: (option: 'BY' | 'GET') => void;
}

/**
 * Parses the options of a SORT request.
 * @throws ErrorReply if an option is invalid or not permitted
 */
export function readSortOptions(argv: Argv, permissions: SortPermissions): SortOptions {
  const options: SortOptions = {
    descending: false,
    alpha: false,
    start: 0,
    count: -1,
    byPattern: undefined,
    getPatterns: [],
    storeKey: undefined,
  };
  for (let at = 2; at < argv.length;) at += readOption(options, argv, at, permissions);
  return options;
}

/** Parses the option at index `at` and returns the number of arguments consumed. */
function readOption(options: SortOptions, argv: Argv, at: number, permissions: SortPermissions): number {
  const argument = argv[at];
  const left = argv.length - at - 1;
  if (isKeyword(argument, 'ASC') || isKeyword(argument, 'DESC'))
    options.descending = isKeyword(argument, 'DESC');
  else if (isKeyword(argument, 'ALPHA')) options.alpha = true;
  else if (isKeyword(argument, 'LIMIT') && left >= 2) {
    options.start = integerArg(arg(argv, at + 1));
    options.count = integerArg(arg(argv, at + 2));
    return 3;
  } else if (left >= 1 && readPattern(options, argument, arg(argv, at + 1), permissions)) return 2;
  else throw SYNTAX_ERROR;
  return 1;
}

function readPattern(
  options: SortOptions,
  argument: ByteString | undefined,
  given: ByteString,
  { mayStore, checkPattern }: SortPermissions,
): boolean {
  if (isKeyword(argument, 'BY')) {
    // A pattern without an asterisk reads no keys.
    if (given.includes('*')) checkPattern('BY');
    options.byPattern = given;
  } else if (isKeyword(argument, 'GET')) {
    checkPattern('GET');
    options.getPatterns.push(given);
  } else if (mayStore && isKeyword(argument, 'STORE')) options.storeKey = given;
  else return false;
  return true;
}

/** Finds the index of the STORE key, for the key specification. If STORE is repeated, the last one wins. */
export function findStoreKeyPositions(argv: readonly ByteString[]): readonly number[] {
  let found: readonly number[] = [];
  for (let at = 2; at < argv.length; at++) {
    const argument = argv[at]?.toUpperCase();
    if (argument === 'LIMIT') at += 2;
    else if (argument === 'BY' || argument === 'GET') at++;
    else if (argument === 'STORE' && at + 1 < argv.length) found = [++at];
  }
  return found;
}
