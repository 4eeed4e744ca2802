/** Collects Lua coverage during a run of Vitest or Jest, and adds it to that runner's own coverage map. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { retryWhileBusy } from '../base/busy-file.ts';
import { TOOL_VARIABLES } from '../base/debug/script-tool.ts';
import type { ScriptCoverage } from '../embedded/scripting/coverage/script-coverage.ts';
import { listIncludedFiles } from '../embedded/scripting/include/expand.ts';
import { type IstanbulFile, mergeLuaCoverage } from '../script-tools/coverage/istanbul.ts';
import { coverageOfFiles } from '../script-tools/coverage/project-coverage.ts';
import { isGenerated } from '../script-tools/project/embedded/read-source-files.ts';
import { findFiles } from '../script-tools/project/file/find-files.ts';
import { findReferencedLuaFiles } from '../script-tools/project/file/lua-imports.ts';
import { readSourceOrEmpty } from '../script-tools/project/file/read-text.ts';
import { Project } from '../script-tools/project/project.ts';
import { findStaleModules } from '../script-tools/script-module/generated-module.ts';

/** The part of istanbul-lib-coverage's `CoverageMap` that is used here. */
export interface CoverageMap {
  files(): string[];
  fileCoverageFor(path: string): { toJSON(): IstanbulFile };
  filter(keeps: (path: string) => boolean): void;
  addFileCoverage(file: IstanbulFile): void;
}

export interface RunnerSettings {
  readonly root: string;
  /** Glob patterns of files that the user excludes from coverage. */
  readonly exclude: readonly string[];
  /** Whether the user excludes a file in some other way. */
  readonly isIgnored?: (path: string) => boolean;
  readonly warn: (message: string) => void;
}

/** Builds often copy the scripts, and a copy would be reported beside its original. */
const BUILD_OUTPUT_GLOB = '**/{coverage,dist,build,out}/**';

const NO_SCRIPTS_RAN_MESSAGE =
  'no Lua script ran on tidelock, so all of them count as uncovered. Scripts that run on a real Redis server or a mock cannot be measured.';

export class RunnerCoverage {
  readonly #directory: string;
  readonly #ownsDirectory: boolean;

  /** Makes every engine in the processes that inherit `environment` write its coverage to a temporary directory. */
  constructor(environment: Record<string, string | undefined>) {
    // Under `tidelock coverage`, share its directory.
    const given = environment[TOOL_VARIABLES.coverage] ?? '';
    const directory = given === '' ? mkdtempSync(join(tmpdir(), 'tidelock-')) : given;
    this.#ownsDirectory = given === '';
    this.#directory = environment[TOOL_VARIABLES.coverage] = directory;
    if (this.#ownsDirectory)
      process.once('exit', () => retryWhileBusy(() => rmSync(directory, { recursive: true, force: true })));
  }

  /** Forgets the previous run, in watch mode. */
  reset(): void {
    if (this.#ownsDirectory)
      for (const name of readdirSync(this.#directory)) rmSync(join(this.#directory, name), { force: true });
  }

  /**
   * Adds the scripts in the strings of the map's files, and every Lua file that ran, that the map lists, or that one of
   * its files refers to.
   */
  addTo(map: CoverageMap, settings: RunnerSettings): void {
    const { root, warn } = settings;
    const nameOf = (path: string): string => relative(root, path).replaceAll('\\', '/');
    map.filter((path) => !(/\.(?:d\.lua|lua\.d)\.ts$/.test(path) && isGenerated(readSourceOrEmpty(path))));
    const listed = map.files().map(nameOf);
    const luaFiles = findLuaFiles(settings);
    const allowed = new Set([...listed, ...luaFiles]);
    const sources = new Map([...allowed].map((name) => [name, readSourceOrEmpty(resolve(root, name))]));
    const project = new Project(sources, root);
    const runs = readdirSync(this.#directory)
      .filter((name) => name.endsWith('.json'))
      .map((name) => JSON.parse(readFileSync(join(this.#directory, name), 'utf8')) as ScriptCoverage);
    const paths = luaFiles.map((name) => resolve(root, name));
    const used = new Set([
      ...listed,
      ...map.files().flatMap((path) => findReferencedLuaFiles(path, 'all', paths).map(nameOf)),
    ]);
    for (const text of new Set(runs.map(({ source }) => source)))
      for (const { path } of project.findSourceFiles(text)) used.add(path);
    // Iterating a Set also visits the entries that are added during the loop.
    for (const name of used)
      for (const part of listIncludedFiles(name, sources.get(name) ?? '')) used.add(part);
    const { files } = coverageOfFiles(runs, {
      findSourceFiles: (text) => project.findSourceFiles(text),
      scripts: project.scripts,
      luaFiles: project.luaFiles.filter(({ path }) => used.has(path)),
    });
    const report = Object.fromEntries(map.files().map((path) => [path, map.fileCoverageFor(path).toJSON()]));
    const changed = Object.values(mergeLuaCoverage(report, files, { root, scripts: project.scripts })).filter(
      (file) => file !== report[file.path],
    );
    map.filter((path) => !path.endsWith('.lua') && !changed.some((file) => file.path === path));
    for (const file of changed) map.addFileCoverage(file);
    if (runs.length === 0 && files.length > 0) warn(NO_SCRIPTS_RAN_MESSAGE);
    for (const stale of findStaleModules(listed, root)) warn(stale);
  }
}

function findLuaFiles({ root, exclude, isIgnored }: RunnerSettings): readonly string[] {
  const found = findFiles(['**/*.lua'], { root, exclude: [BUILD_OUTPUT_GLOB, ...exclude] });
  return found.filter((name) => isIgnored?.(resolve(root, name)) !== true);
}
