/**
 * Parses `FILE:NAME`, which users write on the command line or in an editor to select a script embedded in a source
 * file.
 */
import { languageOf } from './host-language.ts';

export interface ScriptSelector {
  readonly file: string;
  /** The script's name or one of its line numbers, or undefined if only the file was given. */
  readonly name: string | undefined;
}

/** Whether a file is JavaScript or TypeScript, judged by its extension. */
export const isJavaScriptFile = (path: string): boolean => /\.[cm]?[jt]sx?$/i.test(path);

/** Whether a file is application source code, judging by its extension. */
export function isSourceFile(file: string): boolean {
  return isJavaScriptFile(file) || languageOf(file) !== undefined;
}

/** Splits `src/limit.ts:TAKE` or `src/limit.ts`. Returns undefined unless the file is source code. */
export function parseScriptSelector(selector: string): ScriptSelector | undefined {
  const [, file = '', name] = /^(.+?)(?::([\w$#-]+))?$/.exec(selector) ?? [];
  return isSourceFile(file) ? { file, name } : undefined;
}

/** Whether an argument selects one script in a source file, as `src/limit.ts:TAKE` does. */
export const selectsNamedScript = (argument: string): boolean =>
  parseScriptSelector(argument)?.name !== undefined;
