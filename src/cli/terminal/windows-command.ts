/**
 * Starts a command on Windows. Programs are started directly, but batch files such as npm.cmd need cmd.exe, which
 * receives the whole command as one string.
 */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { findCommand } from './find-command.ts';

/** The commands that are built into cmd.exe, and make sense on their own. */
const CMD_BUILTIN_PATTERN =
  /^(call|cd|copy|date|del|dir|echo|erase|exit|for|if|md|mkdir|mklink|move|pause|rd|ren|rename|rmdir|set|start|time|type|ver)$/i;

/** With the option `shell`, even a program is started through cmd.exe. */
export function spawnOnWindows(
  command: string,
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const file = CMD_BUILTIN_PATTERN.test(command) ? command : findCommand(command, String(options.cwd ?? '.'));
  // Node reports a missing command, as it does on other systems.
  if (file === undefined) return spawn(command, args, { ...options, shell: false });
  if (!options.shell && /\.(exe|com)$/i.test(file)) return spawn(file, args, options);
  if (args.some((argument) => /[\r\n]/.test(argument)))
    throw new Error('cmd.exe would cut off an argument at its line break');
  return spawn([file, ...args].map(quoteForWindows).join(' '), { ...options, shell: true });
}

/** Quotes an argument for cmd.exe. That expands `%NAME%` even between quotes, so each `%` is escaped outside of them. */
export function quoteForWindows(argument: string): string {
  return argument === '' ? '""' : argument.split('%').map(quotePart).join('^%');
}

/** Quotes are doubled, and so are backslashes that precede a quote. */
function quotePart(part: string): string {
  if (/^[\w@+:./\\-]*$/.test(part)) return part;
  const inner = part.replace(
    /(?<!\\)(\\*)("|$)/g,
    (_, slashes: string, quote: string) => slashes + slashes + quote + quote,
  );
  return `"${inner}"`;
}
