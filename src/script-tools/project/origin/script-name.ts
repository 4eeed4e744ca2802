/** Short names for the scripts in a report. */
import { type ByteString, toText } from '../../../base/bytes.ts';
import { SAVED_SCRIPTS_DIRECTORY, savedScriptPath } from './saved-scripts.ts';
import type { LocatedScript } from './script-locator.ts';

const SHORT_SHA1_LENGTH = 7;
const MAX_COMMENT_LENGTH = 24;
const MAX_NAMED_COMMANDS = 3;

export const isSavedPath = (file: string): boolean => file.startsWith(`${SAVED_SCRIPTS_DIRECTORY}/`);

/** Abbreviates the path of a saved script to the start of its SHA1, such as `#3f2a91c`. Other paths are unchanged. */
export function shortenSavedPath(file: string): string {
  return isSavedPath(file)
    ? `#${file.slice(SAVED_SCRIPTS_DIRECTORY.length + 1).slice(0, SHORT_SHA1_LENGTH)}`
    : file;
}

/** Names a script after its constant, or else after its main file. */
export function nameScript(script: LocatedScript, functionName: ByteString | undefined): string {
  const { selector } = script;
  return selector === undefined
    ? nameScriptByFile(script, functionName)
    : withFunctionName(selector, functionName);
}

/** Names a script after its main file, which holds its last statement. A source file may contain several scripts. */
export function nameScriptByFile(script: LocatedScript, functionName: ByteString | undefined): string {
  const { origins, source } = script;
  const lastStatement = source.split('\n').findLastIndex((code) => /^\s*(?!end\b)[a-z_]/i.test(code));
  const { file } = script.originOf(Math.max(0, lastStatement) + 1);
  if (isSavedPath(file))
    return `${shortenSavedPath(file)} ${functionName === undefined ? summarize(toText(source)) : toText(functionName)}`.trimEnd();
  const name = file.endsWith('.lua') ? file : `${file}:${origins.find((each) => each.file === file)?.line}`;
  return withFunctionName(name, functionName);
}

/** Adds the start of their SHA1 to different scripts that have one name, such as those from one function. */
export function withDistinctNames<Script extends { readonly name: string; readonly source: ByteString }>(
  scripts: readonly Script[],
): readonly Script[] {
  return scripts.map((script) =>
    scripts.some(({ name, source }) => name === script.name && source !== script.source)
      ? { ...script, name: `${script.name} ${shortenSavedPath(savedScriptPath(script.source))}` }
      : script,
  );
}

export function withFunctionName(name: string, functionName: ByteString | undefined): string {
  return functionName === undefined ? name : `${name} ${toText(functionName)}`;
}

/** Returns the start of a script's opening comment, or else its first commands. */
function summarize(source: string): string {
  const comment = /^\s*--(?:\[\[[\s-]*|[- ]*)(\w.*)/.exec(source)?.[1]?.trimEnd();
  if (comment !== undefined)
    return comment.length > MAX_COMMENT_LENGTH ? `${comment.slice(0, MAX_COMMENT_LENGTH)}…` : comment;
  const commands = [...source.matchAll(/call\(\s*['"]([\w.]+)['"]/g)].map(([, name]) => name?.toUpperCase());
  return [...new Set(commands)].slice(0, MAX_NAMED_COMMANDS).join(' ');
}
