/**
 * Formats a chunk name for error messages, like luaO_chunkid in lobject.c. The name is `@file`, `=literal`, or the
 * source itself.
 */

/** Buffer sizes for the name: LUA_IDSIZE for runtime errors, and llex.c's MAXSRC for compile errors. */
export const RUNTIME_CHUNK_NAME_SIZE = 60;
export const COMPILE_CHUNK_NAME_SIZE = 80;

export function formatChunkName(name: string, size: number): string {
  const nul = name.indexOf('\0');
  const text = nul < 0 ? name : name.slice(0, nul);
  if (text.startsWith('=')) return text.slice(1, size);
  if (text.startsWith('@')) {
    const file = text.slice(1);
    return file.length > size - 8 ? `...${file.slice(file.length - size + 8)}` : file;
  }
  const lineEnd = text.search(/[\n\r]/);
  const length = Math.min(lineEnd < 0 ? text.length : lineEnd, size - 17);
  return `[string "${text.slice(0, length)}${length < text.length ? '...' : ''}"]`;
}
