/**
 * The format of a script call behind a fence. The fence writes it, and the script tools read it to recover the user's
 * own call.
 *
 * The fence's check, called the guard, is inserted without a line break, so the script keeps its line numbers. Two
 * comments delimit it, so that the tools don't depend on the guard of one release. The call's first keys store the
 * fencing tokens, and its first two arguments are the number of those keys and the caller's token.
 */

const GUARD_START = '--[[tidelock fence]] ';
const GUARD_END = ' --[[end of fence]] ';

/**
 * Matches a first line that must stay first: a shebang, or Dragonfly's comment with flags. It also matches the empty line
 * that remains when a server has removed the shebang.
 */
const HEADER_PATTERN = /^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/;

const headerLengthOf = (source: string): number => HEADER_PATTERN.exec(source)?.[0].length ?? 0;

export interface ScriptOperands<Operand> {
  readonly keys: readonly Operand[];
  readonly args: readonly Operand[];
}

/** @param guard one Lua block, on one line */
export function insertGuard(source: string, guard: string): string {
  const start = headerLengthOf(source);
  return source.slice(0, start) + GUARD_START + guard + GUARD_END + source.slice(start);
}

export function hasGuard(source: string): boolean {
  return source.startsWith(GUARD_START, headerLengthOf(source));
}

/** Returns the user's script. A script that has no guard is returned unchanged. */
export function removeGuard<Source extends string>(source: Source): Source {
  const start = headerLengthOf(source);
  const end = hasGuard(source) ? source.indexOf(GUARD_END, start) : -1;
  return end < 0 ? source : ((source.slice(0, start) + source.slice(end + GUARD_END.length)) as Source);
}

export function addGuardOperands<Operand>(
  { keys, args }: ScriptOperands<Operand>,
  tokenKeys: readonly string[],
  token: number,
): ScriptOperands<Operand | string> {
  return { keys: [...tokenKeys, ...keys], args: [String(tokenKeys.length), String(token), ...args] };
}

/** Separates the user's keys and arguments from those of the guard. */
export function splitGuardOperands<Operand extends string>({
  keys,
  args: [count, token, ...args],
}: ScriptOperands<Operand>): ScriptOperands<Operand> & {
  readonly tokenKeyCount: number;
  readonly token: Operand | undefined;
} {
  const tokenKeyCount = Number(count);
  return { keys: keys.slice(tokenKeyCount), args, tokenKeyCount, token };
}
