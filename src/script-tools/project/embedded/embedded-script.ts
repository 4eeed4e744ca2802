/**
 * Collects the scripts embedded in source files, each once. A string that is interpolated into others is a fragment of
 * them, not a separate script.
 */

import { resolve } from 'node:path';
import { bytes, fromText } from '../../../base/bytes.ts';
import type { ExpandedScript, LineOrigin } from '../../../embedded/scripting/include/expanded-script.ts';
import type { CallSite } from '../../lint/rule/missing-argument.ts';
import { type AssembledScript, assembleScript, type PlaceholderFiller } from './assembled-script.ts';
import { isTrimmed, trimBeforeShebang } from './evaluator/value.ts';
import { looksLikeLua } from './lua-text.ts';
import { evaluateExactly, isAppended, type ScriptCandidate } from './script-candidate.ts';
import type { FilePlace } from './source/file-position.ts';
import { type DynamicFragment, type Fragment, indexToFileOffset } from './source/fragment.ts';
import type { SourceModules } from './source/source-file.ts';

/** A script that is embedded in the strings of a source file. Its `text` is what the application sends to Redis. */
export interface EmbeddedScript extends ExpandedScript {
  /** The file that assembles the script. */
  readonly file: string;
  /** The variable or field that holds the script, or '' if it has no name. */
  readonly name: string;
  /** `name`, plus the names of custom commands and other variables that hold the same script. */
  readonly allNames: readonly string[];
  readonly fragments: readonly Fragment[];
  /** The parts of the script that are only known at run time. `text` contains `${…}` in their place. */
  readonly dynamicFragments: readonly DynamicFragment[];
  /** After `evaluateExactly`, the places where other code receives, and might change, an object that `text` depends on. */
  readonly escapePlaces: readonly FilePlace[];
  /** The string is certainly Lua: it is run as a script, is named like one, or reads like Lua. */
  readonly isCertainlyLua: boolean;
  /** Whether the application sends this string to Redis as a script, without changing it. */
  readonly isSentToRedis: boolean;
  /** The application appends this string to something else. */
  readonly isAppended: boolean;
  /** The calls that run the script, as far as the source shows them. */
  readonly callSites: readonly CallSite[];
  /**
   * Evaluates the script again without guessing, so that values which were guessed become `dynamicFragments`.
   * @param selector one of `allNames`, which may only seem to hold the same text, or a line
   */
  evaluateExactly(selector?: string): EmbeddedScript;
}

export function collectEmbeddedScripts(
  texts: readonly ScriptCandidate[],
  sourceModules: SourceModules,
): readonly EmbeddedScript[] {
  const byFragments = new Map<string, ScriptCandidate>();
  for (const text of texts) {
    // Two calls of a function can compute different numbers at the same place.
    const key = `${fragmentIdsOf(text.fragments)} ${constantTextOf(text)}`;
    const known = byFragments.get(key);
    byFragments.set(key, known === undefined ? text : mergeScriptCandidates(known, text));
  }
  const all = [...byFragments.values()];
  const users = new Map<string, ScriptCandidate[]>();
  for (const text of all)
    for (const id of new Set(fragmentIdsOf(text.fragments))) users.set(id, [...(users.get(id) ?? []), text]);
  return all
    .filter((text) => !isFragment(text, users) && !isMessageQuotingScript(text, users))
    .map((text) => toEmbeddedScript(text, sourceModules));
}

/** Returns an ID for each fragment of a script, made of the fragment's file path and start offset. */
export function fragmentIdsOf(fragments: readonly Fragment[]): readonly string[] {
  return fragments.map((fragment) =>
    fragment.kind === 'known'
      ? `${fragment.file.path}:${fragment.start}`
      : `?${fragment.file.path}:${fragment.offset}`,
  );
}

function mergeScriptCandidates(a: ScriptCandidate, b: ScriptCandidate): ScriptCandidate {
  const luaEvidence =
    [a, b].find((each) => each.luaEvidence === 'run')?.luaEvidence ?? a.luaEvidence ?? b.luaEvidence;
  return {
    ...a,
    fragments: b.fragments.some(isTrimmed) ? b.fragments : a.fragments,
    name: a.name === '' ? b.name : a.name,
    aliases: [...(a.aliases ?? [a]), b],
    luaEvidence,
    callSites: [...(a.callSites ?? []), ...(b.callSites ?? [])],
  };
}

const constantTextOf = ({ fragments }: ScriptCandidate): string =>
  fragments.map((fragment) => (fragment.kind === 'known' ? fragment.value : 'x')).join('');

/** Whether a string is only a fragment of a larger script. A string that is run directly is never a fragment. */
function isFragment(text: ScriptCandidate, users: ReadonlyMap<string, readonly ScriptCandidate[]>): boolean {
  if (text.luaEvidence === 'run') return false;
  const ids = fragmentIdsOf(text.fragments).filter((id) => !id.startsWith('?'));
  return (users.get(ids[0] ?? '') ?? []).some((user) => {
    if (user === text) return false;
    const all = new Set(fragmentIdsOf(user.fragments));
    return ids.every((id) => all.has(id)) && isMoreComplete(user, text) && looksLikeLua(constantTextOf(user));
  });
}

/** Whether the first string has more pieces, or more known pieces, than the second. */
function isMoreComplete({ fragments }: ScriptCandidate, { fragments: others }: ScriptCandidate): boolean {
  const knownIn = (list: readonly Fragment[]): number => list.filter(({ kind }) => kind === 'known').length;
  return fragments.length > others.length || knownIn(fragments) > knownIn(others);
}

/** Whether a string is a message, such as a log line, that merely interpolates a script. */
function isMessageQuotingScript(
  text: ScriptCandidate,
  users: ReadonlyMap<string, readonly ScriptCandidate[]>,
): boolean {
  if (text.luaEvidence !== undefined || text.fragments.length === 1 || looksLikeLua(constantTextOf(text)))
    return false;
  return fragmentIdsOf(text.fragments).some((id) =>
    (users.get(id) ?? []).some((other) => other.fragments.length < text.fragments.length),
  );
}

const fillWithSourceExpression: PlaceholderFiller = ({ expression }) => `\${${expression}}`;

function toEmbeddedScript(text: ScriptCandidate, sourceModules: SourceModules): EmbeddedScript {
  const { sourceModule, name, aliases = [], luaEvidence, callSites = [], escapePlaces = [] } = text;
  const fragments = trimBeforeShebang(text.fragments);
  const { path } = sourceModule.file;
  const assembled = assembleScript(fragments, fillWithSourceExpression);
  const origins = lineOriginsOf(assembled);
  return {
    file: path,
    name,
    allNames: [...new Set([name, ...aliases.map((alias) => alias.name)])].filter((each) => each !== ''),
    fragments,
    dynamicFragments: fragments.filter((fragment) => fragment.kind === 'unknown'),
    escapePlaces,
    isCertainlyLua: luaEvidence !== undefined || looksLikeLua(constantTextOf(text)),
    isSentToRedis: luaEvidence === 'run',
    isAppended: isAppended(text.position),
    callSites,
    evaluateExactly: (selector = name) => {
      const chosen = {
        ...(aliases.find((alias) => alias.name === selector) ?? text),
        fragments: text.fragments,
      };
      return toEmbeddedScript(
        { ...text, ...evaluateExactly(chosen, sourceModules, /^\d+$/.test(selector)) },
        sourceModules,
      );
    },
    text: bytes(fromText(assembled.text)),
    origins,
    includedFiles: new Set(origins.map(({ file }) => file).filter((file) => file !== path)),
    includeErrors: [],
  };
}

/** Returns the file and line that each line of an assembled script comes from. */
export function lineOriginsOf({ text, positionOf }: AssembledScript): readonly LineOrigin[] {
  let start = 0;
  return text.split('\n').map((line) => {
    const { file, line: number } = positionOf(start + Math.max(0, line.search(/\S/)));
    start += line.length + 1;
    return { file, line: number };
  });
}

/** Whether any part of a script is written on this line of a file. */
export function containsLine({ fragments }: EmbeddedScript, { file, line }: LineOrigin): boolean {
  return fragments.some((each) => {
    const [start, end] =
      each.kind === 'known'
        ? [each.start, indexToFileOffset(each, each.value.length)]
        : [each.offset, each.offset];
    return (
      resolve(each.file.path) === resolve(file) &&
      each.file.positionOf(start).line <= line &&
      line <= each.file.positionOf(end).line
    );
  });
}

const selectorOf = ({ name, origins }: EmbeddedScript): string => name || `${origins[0]?.line}`;

/** Returns the scripts of one file that the `NAME` in `FILE:NAME` selects: by their own name, another one, or a line. */
export function selectScripts(
  scripts: readonly EmbeddedScript[],
  name: string | undefined,
): readonly EmbeddedScript[] {
  if (name === undefined) return scripts;
  const named = scripts.filter((script) => selectorOf(script) === name);
  if (named.length > 0) return named;
  return scripts.filter(
    (each) => each.allNames.includes(name) || containsLine(each, { file: each.file, line: Number(name) }),
  );
}

/** Returns a `NAME` for each script of one file. Scripts that share a name get a line number instead. */
export function listSelectors(scripts: readonly EmbeddedScript[]): readonly string[] {
  return scripts.map((script) => {
    const choices = [selectorOf(script), ...script.origins.map(({ line }) => `${line}`)];
    const isOwn = (name: string): boolean => {
      const [only, another] = selectScripts(scripts, name);
      return only === script && another === undefined;
    };
    return choices.find(isOwn) ?? selectorOf(script);
  });
}
