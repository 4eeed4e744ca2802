/** Finds the file that a command's name stands for. */
import { statSync } from 'node:fs';
import { delimiter, extname, resolve } from 'node:path';

/** Searches `PATH`. On Windows, it searches as cmd.exe does: first the working directory, and with each extension in `PATHEXT`. */
export function findCommand(command: string, cwd = '.'): string | undefined {
  const { PATH = '', PATHEXT = '.com;.exe;.bat;.cmd', NoDefaultCurrentDirectoryInExePath } = process.env;
  const isWindows = process.platform === 'win32';
  const searched = [
    ...(isWindows && !NoDefaultCurrentDirectoryInExePath ? ['.'] : []),
    ...PATH.split(delimiter).filter(Boolean),
  ];
  // On Windows, npm installs a shell script without an extension beside each batch file.
  const extensions = isWindows
    ? [...(extname(command) === '' ? [] : ['']), ...PATHEXT.split(';').filter(Boolean)]
    : [''];
  return (/[\\/]/.test(command) ? ['.'] : searched)
    .flatMap((directory) =>
      extensions.map((extension) => resolve(cwd, directory.replaceAll('"', ''), command + extension)),
    )
    .find(isFile);
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch (error) {
    // The aliases of Microsoft Store apps, such as python.exe, can be run although they can't be read.
    return process.platform === 'win32' && (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
