/**
 * Finds a script that a loader joins from the Lua files of one directory, as bottleneck does, by trying their orders. A
 * file can only follow the files that declare the names it uses, which rules out most orders. The SHA1 proves a match.
 */
import { createHash, type Hash } from 'node:crypto';
import { type ByteString, bytes } from '../../base/bytes.ts';
import { createScriptLinter } from '../../script-tools/lint/lint.ts';
import { listTopLevelDeclarations, mayBeHeader } from '../../script-tools/project/check/fragment.ts';

interface Piece {
  readonly text: string;
  readonly declared: readonly string[];
  /** The names that it gets from other pieces. */
  readonly needed: readonly string[];
  readonly isHeader: boolean;
}

/** The first pieces of a script. */
interface Start {
  readonly pieces: readonly Piece[];
  readonly hash: Hash;
}

const MAX_PIECES = 7;
const MAX_HASHES = 400_000;
export const JOINED_SCRIPTS_DESCRIPTION = `scripts joined from up to ${MAX_PIECES} Lua files of one directory (the search stops after ${MAX_HASHES.toLocaleString('en')} combinations)`;
/** Loaders put an empty string in the place of an optional piece. */
const EMPTY_PIECE: Piece = { text: '', declared: [], needed: [], isHeader: true };

/** Returns the scripts with these SHA1s that can be joined from `texts`. */
export function findJoinedScripts(
  texts: readonly ByteString[],
  sha1s: ReadonlySet<string>,
): readonly ByteString[] {
  const pieces = analysePieces(texts);
  if (pieces.every(({ needed }) => needed.length === 0)) return [];
  return [...tryOrders([...pieces, EMPTY_PIECE], '\n', sha1s), ...tryOrders(pieces, '', sha1s)];
}

function analysePieces(texts: readonly ByteString[]): readonly Piece[] {
  const lint = createScriptLinter({});
  const declared = texts.map((text) => (mayBeHeader(text) ? listTopLevelDeclarations(text) : []));
  const shared = new Set(declared.flat());
  if (shared.size === 0) return [];
  return texts.map((text, i) => ({
    text,
    declared: declared[i] ?? [],
    needed: lint(text).flatMap(({ rule, name = '' }) =>
      rule === 'unknown-global' && shared.has(name) ? name : [],
    ),
    isHeader: mayBeHeader(text),
  }));
}

/** Tries the orders breadth first, so that short scripts are found before the limit is reached. */
function* tryOrders(
  all: readonly Piece[],
  separator: string,
  sha1s: ReadonlySet<string>,
): Iterable<ByteString> {
  const starts: Start[] = [{ pieces: [], hash: createHash('sha1') }];
  let hashCount = 0;
  // Iterating an array also visits the elements that are added during the loop.
  for (const start of starts) {
    const declared = new Set(start.pieces.flatMap((each) => each.declared));
    for (const piece of all) {
      if (start.pieces.includes(piece) || !piece.needed.every((name) => declared.has(name))) continue;
      if (++hashCount > MAX_HASHES) return;
      const pieces = [...start.pieces, piece];
      const hash = start.hash.copy().update(piece.text, 'latin1');
      if (piece.isHeader && pieces.length < MAX_PIECES)
        starts.push({ pieces, hash: hash.copy().update(separator) });
      if (sha1s.has(hash.digest('hex'))) yield bytes(pieces.map(({ text }) => text).join(separator));
    }
  }
}
