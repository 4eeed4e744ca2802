/** Finds the functions that no test called, in the libraries of which some other function did run. */
import { fromText } from '../../base/bytes.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { loadLibrary } from '../../script-tools/lint/sandbox/load-library.ts';
import { blankShebang } from '../../script-tools/project/embedded/match-script.ts';
import type { Project } from '../../script-tools/project/project.ts';
import type { UnrunScript } from './report.ts';

/** A script or library that ran. The same source may occur several times. */
export interface RanSource {
  readonly source: string;
  /** Undefined or empty for a script. */
  readonly calledFunctions?: readonly string[] | undefined;
}

interface ProjectFunction extends UnrunScript {
  /** The same for all copies of a library, even if they were given other names at run time. */
  readonly id: string;
  readonly wasCalled: boolean;
}

export function findUnrunFunctions(project: Project, ran: readonly RanSource[]): readonly UnrunScript[] {
  const calledBySource = new Map<string, Set<string>>();
  for (const { source, calledFunctions = [] } of ran)
    for (const name of calledFunctions)
      calledBySource.set(source, (calledBySource.get(source) ?? new Set<string>()).add(name.toLowerCase()));
  const byId = new Map<string, ProjectFunction>();
  for (const [source, called] of calledBySource)
    for (const each of listFunctions(project, source, called))
      if (each.wasCalled || !byId.has(each.id)) byId.set(each.id, each);
  return [...byId.values()].filter(({ wasCalled }) => !wasCalled);
}

/** Returns nothing for a library that isn't the project's. */
function listFunctions(
  project: Project,
  source: string,
  called: ReadonlySet<string>,
): readonly ProjectFunction[] {
  const files = project.findSourceFiles(source);
  const [main] = files;
  if (main === undefined) return [];
  const load = loadLibrary(fromText(blankShebang(source)));
  if (load.kind === 'failed') {
    const name = `possibly other functions of ${main.path} (${load.error.text})`;
    return [{ id: name, name, file: main.path, line: 1, wasCalled: false }];
  }
  return load.functions.map(({ name, proto }, index) => {
    const sentLine = proto?.lineDefined ?? 0;
    const { path, lineMap } = files.find((file) => file.lineMap.has(sentLine)) ?? main;
    const line = lineMap.get(sentLine) ?? 1;
    return {
      id: `${path}:${line} ${index}`,
      name: `${path} ${stripVersionSuffix(name) ?? name}`,
      file: path,
      line,
      wasCalled: called.has(name.toLowerCase()),
    };
  });
}
