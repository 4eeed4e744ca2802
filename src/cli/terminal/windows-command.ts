/**
 * Starts a command on Windows. Programs are started directly, but batch files such as npm.cmd need cmd.exe, which
 * receives the whole command as one string.
 */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { delimiter, extname, resolve } from 'node:path';

/** The commands that are built into cmd.exe, and make sense on their own. */
const CMD_BUILTIN_PATTERN =
  /^(call|cd|copy|date|del|dir|echo|erase|exit|for|if|md|mkdir|mklink|move|pause|rd|ren|rename|rmdir|set|start|time|type|ver)$/i;

/** With the option `shell`, even a program is started through cmd.exe. */
export function spawnOnWindows(
  command: string,
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const file = CMD_BUILTIN_PATTERN.test(command) ? command : findCommand(command, options);
  // Node reports a missing command, as it does on other systems.
  if (file === undefined) return spawn(command, args, { ...options, shell: false });
  if (!options.shell && /\.(exe|com)$/i.test(file)) return spawn(file, args, options);
  if (args.some((argument) => /[\r\n]/.test(argument)))
    throw new Error('cmd.exe would cut off an argument at its line break');
  return spawn([file, ...args].map(quoteForWindows).join(' '), { ...options, shell: true });
}

/** Searches as cmd.exe does: in the working directory and then in PATH, with each extension in PATHEXT. */
function findCommand(command: string, { cwd = '.' }: SpawnOptions): string | undefined {
  const { PATH = '', PATHEXT = '.com;.exe;.bat;.cmd', NoDefaultCurrentDirectoryInExePath } = process.env;
  const searched = [
    ...(NoDefaultCurrentDirectoryInExePath ? [] : ['.']),
    ...PATH.split(delimiter).filter(Boolean),
  ];
  // npm installs a shell script without an extension beside each batch file.
  const extensions = [...(extname(command) === '' ? [] : ['']), ...PATHEXT.split(';').filter(Boolean)];
  return (/[\\/]/.test(command) ? ['.'] : searched)
    .flatMap((directory) =>
      extensions.map((extension) => resolve(String(cwd), directory.replaceAll('"', ''), command + extension)),
    )
    .find(isFile);
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch (error) {
    // The aliases of Microsoft Store apps, such as python.exe, can be run although they can't be read.
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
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
