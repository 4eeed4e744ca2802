/** The scripts of programs, each once: a text that others take in is a part of them, not a script of its own. */

import { bytes, fromText } from '../../base/bytes.ts';
import type { CallSite } from '../../lint/rule/missing-argument.ts';
import type { Origin, WholeScript } from '../../script/include/whole-script.ts';
import { type Assembled, assemble, type Fill } from './assembled.ts';
import { looksLikeLua } from './lua-text.ts';
import type { Programs } from './program.ts';
import { evaluateExactly, isAppended, type ScriptText } from './script-text.ts';
import type { Piece, Unknown } from './text.ts';

/** A script that stands in strings of a program. Its text is what the program sends. */
export interface ProgramScript extends WholeScript {
  /** The file in which it is put together. */
  readonly file: string;
  /** The variable or the field that holds it; '' if it has no name. */
  readonly name: string;
  /** That name, and those of commands and other variables that hold it. */
  readonly names: readonly string[];
  readonly pieces: readonly Piece[];
  /** What only the running program knows; its text has `${…}` there. */
  readonly unknown: readonly Unknown[];
  /** It is Lua beyond doubt: it is run, it is called so, or it reads like that. */
  readonly isCertain: boolean;
  /** The program runs it as it is. */
  readonly isRun: boolean;
  /** The program appends it to something else. */
  readonly isAppended: boolean;
  /** The calls that run it, as far as the source shows them. */
  readonly calls: readonly CallSite[];
  /** The same script without guessed values: they are `unknown` there. */
  exact(): ProgramScript;
}

export function programScripts(texts: readonly ScriptText[], programs: Programs): readonly ProgramScript[] {
  const byPieces = new Map<string, ScriptText>();
  for (const text of texts) {
    const key = idsOf(text.pieces).join();
    const known = byPieces.get(key);
    byPieces.set(key, known === undefined ? text : merged(known, text));
  }
  const all = [...byPieces.values()];
  const users = new Map<string, ScriptText[]>();
  for (const text of all)
    for (const id of new Set(idsOf(text.pieces))) users.set(id, [...(users.get(id) ?? []), text]);
  return all
    .filter((text) => !isPart(text, users) && !isMention(text, users))
    .map((text) => scriptOf(text, programs));
}

/** Where the pieces of a text begin. */
function idsOf(pieces: readonly Piece[]): readonly string[] {
  return pieces.map((piece) =>
    piece.kind === 'known' ? `${piece.file.path}:${piece.start}` : `?${piece.file.path}:${piece.offset}`,
  );
}

function merged(a: ScriptText, b: ScriptText): ScriptText {
  const evidence = [a, b].find((each) => each.evidence === 'run')?.evidence ?? a.evidence ?? b.evidence;
  return {
    ...a,
    name: a.name === '' ? b.name : a.name,
    aliases: [...(a.aliases ?? []), b.name],
    evidence,
    calls: [...(a.calls ?? []), ...(b.calls ?? [])],
  };
}

const ownText = ({ pieces }: ScriptText): string =>
  pieces.map((piece) => (piece.kind === 'known' ? piece.value : 'x')).join('');

/** Whether another script has all of it, and more. What is run itself is no part. */
function isPart(text: ScriptText, users: ReadonlyMap<string, readonly ScriptText[]>): boolean {
  if (text.evidence === 'run') return false;
  const ids = idsOf(text.pieces).filter((id) => !id.startsWith('?'));
  return (users.get(ids[0] ?? '') ?? []).some((user) => {
    if (user === text) return false;
    const all = new Set(idsOf(user.pieces));
    return ids.every((id) => all.has(id)) && isFuller(user, text) && looksLikeLua(ownText(user));
  });
}

/** Whether a text with the pieces of another has more of them, or knows more of it. */
function isFuller({ pieces }: ScriptText, { pieces: others }: ScriptText): boolean {
  const knownIn = (list: readonly Piece[]): number => list.filter(({ kind }) => kind === 'known').length;
  return pieces.length > others.length || knownIn(pieces) > knownIn(others);
}

/** Whether it is a message that shows a script. */
function isMention(text: ScriptText, users: ReadonlyMap<string, readonly ScriptText[]>): boolean {
  if (text.evidence !== undefined || text.pieces.length === 1 || looksLikeLua(ownText(text))) return false;
  return idsOf(text.pieces).some((id) =>
    (users.get(id) ?? []).some((other) => other.pieces.length < text.pieces.length),
  );
}

const asWritten: Fill = ({ expression }) => `\${${expression}}`;

function scriptOf(text: ScriptText, programs: Programs): ProgramScript {
  const { program, pieces, name, aliases = [], evidence, calls = [] } = text;
  const { path } = program.file;
  const assembled = assemble(pieces, asWritten);
  const origins = originsOf(assembled);
  return {
    file: path,
    name,
    names: [...new Set([name, ...aliases])].filter((each) => each !== ''),
    pieces,
    unknown: pieces.filter((piece) => piece.kind === 'unknown'),
    isCertain: evidence !== undefined || looksLikeLua(ownText(text)),
    isRun: evidence === 'run',
    isAppended: isAppended(text.position),
    calls,
    exact: () => scriptOf({ ...text, pieces: evaluateExactly(text, programs) }, programs),
    text: bytes(fromText(assembled.text)),
    origins,
    included: new Set(origins.map(({ file }) => file).filter((file) => file !== path)),
    missing: [],
  };
}

/** Where each line of a text begins. */
export function originsOf({ text, placeOf }: Assembled): readonly Origin[] {
  let start = 0;
  return text.split('\n').map((line) => {
    const { file, line: number } = placeOf(start + Math.max(0, line.search(/\S/)));
    start += line.length + 1;
    return { file, line: number };
  });
}
