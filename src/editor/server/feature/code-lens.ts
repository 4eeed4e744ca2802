/** Offers to run and debug each script, above it. Only an editor that knows these two commands gets them. */
import type { CodeLens } from 'vscode-languageserver/node';
import { isOfRedis } from '../../../project/check/redis-lua.ts';
import { isProgram } from '../../../project/embedded/read-programs.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';

/** What the debugger takes as `program`, and where that begins. */
interface Runnable {
  readonly program: string;
  readonly line: number;
}

export function codeLenses(path: string, project: Project): readonly CodeLens[] {
  return runnables(path, project).flatMap(({ program, line }) => {
    const start = { file: path, line, column: 1 };
    const range = rangeOf({ start, end: start });
    return (['Run', 'Debug'] as const).map((title) => ({
      range,
      command: { title, command: `tidelock.${title.toLowerCase()}`, arguments: [program] },
    }));
  });
}

function runnables(path: string, project: Project): readonly Runnable[] {
  if (!isProgram(path))
    return isOfRedis(project.files.textOf(path) ?? '') ? [{ program: path, line: 1 }] : [];
  const scripts = project
    .programScripts(path)
    .filter(({ unknown, isCertain }) => isCertain && unknown.length === 0);
  return scripts.flatMap(({ name, origins }) => {
    const first = origins.find(({ file }) => file === path);
    // Without a name, only the one script of a file can be told from others.
    const program = scripts.length === 1 ? path : `${path}:${name}`;
    return first === undefined || (name === '' && scripts.length > 1) ? [] : [{ program, line: first.line }];
  });
}
