/** The template tags that turn the package's Lua files into the scripts that it sends. */
import { compactLua } from '../compact-lua.ts';

interface LuaFile {
  /** The length of the file's header, which is a JavaScript comment so that bundlers can remove it. */
  readonly headerLines: number;
  /** The rest of the file, split at each `@include`. */
  readonly texts: readonly string[];
  readonly includes: readonly LuaFile[];
}

export function luaAfterLine(headerLines: number) {
  return (texts: readonly string[], ...includes: LuaFile[]): LuaFile => ({ headerLines, texts, includes });
}

export function toScript(file: LuaFile): string {
  return compactLua(expand(file, new Set()));
}

/** Inserts each file once, after the first line that includes it. */
function expand({ headerLines, texts, includes }: LuaFile, inserted: Set<LuaFile>): string {
  const code = texts.reduce((source, text, index) => {
    const file = includes[index - 1]!;
    return inserted.has(file) ? source + text : `${source}\n${expand(file, inserted.add(file))}${text}`;
  });
  return '\n'.repeat(headerLines) + code;
}
