/** How users name a script in a string of a program, on the command line and in an editor: `FILE:NAME`. */

export interface ProgramWord {
  readonly file: string;
  /** Undefined where the word is only the file. */
  readonly name: string | undefined;
}

/** Splits `src/limit.ts:TAKE`, or `src/limit.ts`; undefined for what is no file of JavaScript or TypeScript. */
export function splitProgramWord(word: string): ProgramWord | undefined {
  const [, file, name] = /^(.+\.[cm]?[jt]sx?)(?::([\w$#-]+))?$/.exec(word) ?? [];
  return file === undefined ? undefined : { file, name };
}
