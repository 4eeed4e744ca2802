/** The template tags that turn the package's Lua files into the scripts that it sends. */
import { compactLua } from '../compact-lua.ts';

interface LuaFile {
  /** The file's text, split at each `@include`. */
  readonly texts: readonly string[];
  readonly includes: readonly LuaFile[];
}

export function lua(texts: readonly string[], ...includes: LuaFile[]): LuaFile {
  return { texts, includes };
}

export function luaScript(texts: readonly string[], ...includes: LuaFile[]): string {
  return compactLua(expand({ texts, includes }, new Set()));
}

/** Inserts each file once, after the first line that includes it. */
function expand({ texts, includes }: LuaFile, inserted: Set<LuaFile>): string {
  return texts.reduce((source, text, index) => {
    const file = includes[index - 1]!;
    return inserted.has(file) ? source + text : `${source}\n${expand(file, inserted.add(file))}${text}`;
  });
}
