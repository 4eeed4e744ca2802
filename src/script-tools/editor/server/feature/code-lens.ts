/** Shows "Run" and "Debug" above each script. Only editors that implement these two commands get the code lenses. */
import type { CodeLens } from 'vscode-languageserver/node';
import { isRedisScript } from '../../../project/check/redis-lua.ts';
import { isSourceFile } from '../../../project/embedded/source/script-selector.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';

/** A script's name as the debugger's `program` option expects it, and the line where the script starts. */
interface RunnableScript {
  readonly program: string;
  readonly line: number;
}

export function codeLenses(path: string, project: Project): readonly CodeLens[] {
  return findRunnableScripts(path, project).flatMap(({ program, line }) => {
    const start = { file: path, line, column: 1 };
    const range = rangeOf({ start, end: start });
    return (['Run', 'Debug'] as const).map((title) => ({
      range,
      command: { title, command: `tidelock.${title.toLowerCase()}`, arguments: [program] },
    }));
  });
}

function findRunnableScripts(path: string, project: Project): readonly RunnableScript[] {
  if (!isSourceFile(path))
    return isRedisScript(project.files.textOf(path) ?? '') ? [{ program: path, line: 1 }] : [];
  const scripts = project
    .embeddedScriptsIn(path)
    .filter(({ dynamicFragments, isCertainlyLua }) => isCertainlyLua && dynamicFragments.length === 0);
  return scripts.flatMap(({ name, origins }) => {
    const first = origins.find(({ file }) => file === path);
    // The debugger selects a script by name, so an unnamed script can only be run if it is the only one in its file.
    const program = scripts.length === 1 ? path : `${path}:${name}`;
    return first === undefined || (name === '' && scripts.length > 1) ? [] : [{ program, line: first.line }];
  });
}
