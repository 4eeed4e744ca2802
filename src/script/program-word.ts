/** How users name a script in a string of a program, on the command line and in an editor: `FILE:NAME`. */

export interface ProgramWord {
  readonly file: string;
  /** Undefined where the word is only the file. */
  readonly name: string | undefined;
}

/** Whether a file is JavaScript or TypeScript, judged by its extension. */
export const isJavaScriptFile = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);

/** Splits `src/limit.ts:TAKE` or `src/limit.ts`. Returns undefined unless the file is JavaScript or TypeScript. */
export function splitProgramWord(word: string): ProgramWord | undefined {
  const [, file = '', name] = /^(.+?)(?::([\w$#-]+))?$/.exec(word) ?? [];
  return isJavaScriptFile(file) ? { file, name } : undefined;
}
