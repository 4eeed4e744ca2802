/**
 * `tidelock coverage`: runs a command whose engines write coverage data to a temporary directory
 * (script/coverage/coverage-folder.ts), matches the scripts to the user's files, and writes the reports.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { COVERAGE_FOLDER } from '../../engine/option/coverage-option.ts';
import { asLua } from '../../lint/syntax/hole.ts';
import { assemble } from '../../project/embedded/assembled.ts';
import type { ProgramScript } from '../../project/embedded/program-script.ts';
import type { Piece } from '../../project/embedded/text.ts';
import { type FileOptions, type LuaFile, type Project, projectReader } from '../../project/project.ts';
import type { ScriptCoverage } from '../../script/coverage/script-coverage.ts';
import { unrunScript } from '../../script/coverage/unrun-script.ts';
import type { LineMap } from '../../script/include/source-text.ts';
import { NOTHING_RAN, runWithFolder } from '../terminal/run-command.ts';
import { FileCoverage, type Measure, percentOf, shareOf } from './file-coverage.ts';
import { istanbulOf } from './istanbul.ts';
import { lcovOf } from './lcov.ts';
import { tableOf } from './table.ts';

interface CoverageOptions extends FileOptions {
  readonly reporter: readonly string[];
  readonly reportsDir: string;
  readonly lines?: number;
  readonly functions?: number;
  readonly branches?: number;
  readonly checkCoverage?: boolean;
  readonly perFile?: boolean;
}

/**
 * The name of the environment variable, duplicated here because importing it would load the engine and delay the user's
 * command.
 */
const FOLDER: typeof COVERAGE_FOLDER = 'TIDELOCK_COVERAGE';

/** c8's default for --check-coverage. */
const WANTED_LINES = 90;

const NO_FILE = 'Found no files that contain scripts. Check --root, --include and --exclude.';

/**
 * Builds a warning about scripts that ran but match none of the user's files, which mostly come from packages. It gives
 * their number, and the first line of code of the first one.
 */
function describe(strangers: readonly string[]): string {
  const code = strangers[0]?.split('\n').find((line) => /^\s*[a-z_]/i.test(line)) ?? '';
  const others = strangers.length === 1 ? '1 other script' : `${strangers.length} other scripts`;
  return `${others} ran from outside these files, for example: ${code.trim()} …`;
}

export async function cover(words: readonly string[], options: CoverageOptions): Promise<void> {
  if (words[0]?.endsWith('.lua') === true)
    throw new Error(
      `${words[0]} is a script, not a command: pass a command that runs it, such as npm test. If it came from a glob, put the glob in quotes`,
    );
  if (!existsSync(options.root)) throw new Error(`the --root directory ${options.root} does not exist`);
  const running = runWithFolder<ScriptCoverage>(words, FOLDER);
  // Reading a large project takes seconds, so do it while the command runs.
  const project = projectReader(options);
  project();
  const { written: scripts, code } = await running;
  process.exitCode = code;
  if (scripts.length === 0) console.error(NOTHING_RAN);
  // The command failed before it ran any script, so a report would be meaningless.
  if (scripts.length === 0 && code !== 0) return;
  const root = resolve(options.root);
  const { files, strangers } = filesOf(scripts, project());
  if (files.length === 0) console.error(NO_FILE);
  report(files, root, options);
  if (strangers.length > 0) console.error(describe(strangers));
  const failures = missed(files, options);
  for (const failure of failures) console.error(failure);
  if (failures.length > 0) process.exitCode ||= 1;
}

/** Computes each file's coverage, and collects the scripts that match no file. */
function filesOf(
  scripts: readonly ScriptCoverage[],
  project: Project,
): { readonly files: readonly FileCoverage[]; readonly strangers: readonly string[] } {
  const files = new Map<string, FileCoverage>();
  const fileAt = (path: string): FileCoverage => {
    const file = files.get(path) ?? new FileCoverage(path);
    files.set(path, file);
    return file;
  };
  const runs = new Map<string, ScriptCoverage[]>();
  for (const script of scripts) runs.set(script.source, [...(runs.get(script.source) ?? []), script]);
  const strangers = new Set<string>();
  for (const [text, all] of runs) {
    const sent = project.sent(text);
    if (sent.length === 0) strangers.add(text);
    for (const { path, lines } of sent) for (const run of all) fileAt(path).add(run, lines);
  }
  const unrun = [
    ...project.luaFiles.filter(({ path }) => !files.has(path)).map(wholeFile),
    ...project.scripts.map(inProgram),
  ];
  for (const { place, source, lines } of unrun) {
    const coverage = unrunCoverage(source, place);
    if (coverage === undefined) continue;
    for (const [path, map] of lines) fileAt(path).addUnrun(coverage, map);
  }
  for (const script of project.scripts) tellUncounted(script, files);
  return { files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)), strangers: [...strangers] };
}

/**
 * Warns about a script that never ran and whose text is only known at run time. It has no lines in the report, so 100%
 * would be misleading.
 */
function tellUncounted(
  { isRun, unknown: [unknown], origins }: ProgramScript,
  files: ReadonlyMap<string, FileCoverage>,
): void {
  if (!isRun || unknown === undefined) return;
  const own = origins.filter(({ file }) => file === unknown.file.path);
  const counted = new Set(files.get(unknown.file.path)?.lines.map(([line]) => line));
  if (own.some(({ line }) => counted.has(line))) return;
  const { file, line } = unknown.file.placeOf(unknown.offset);
  console.error(
    `${file}:${line} is not in the report: it never ran, and part of its text is only known at run time`,
  );
}

/** A script that may never have run, with a map from its lines to the lines of each source file. */
interface Unrun {
  /** The script's location for messages. Undefined if the string may not be a script at all. */
  readonly place: string | undefined;
  readonly source: string;
  readonly lines: ReadonlyMap<string, LineMap | undefined>;
}

function wholeFile({ path, source }: LuaFile): Unrun {
  return {
    place: path,
    source: source.replace(/^\uFEFF/, '').replace(/^#!.*/, ''),
    lines: new Map([[path, undefined]]),
  };
}

export function inProgram({ file, origins, isCertain, unknown, pieces }: ProgramScript): Unrun {
  const lines = new Map<string, Map<number, number>>();
  const { text, pieceAt, placeOf } = assemble(pieces, asLua);
  const isSure = (piece: Piece): boolean => piece.kind === 'known' && piece.mayDiffer !== true;
  let start = 0;
  text.split('\n').forEach((code, i) => {
    const [first, last] = [start + Math.max(0, code.search(/\S/)), start + code.trimEnd().length - 1];
    start += code.length + 1;
    // Skip lines whose text the application interpolates at run time. They are never counted as executed, so including
    // them would make 100% coverage unreachable.
    if (![first, last].map(pieceAt).some(isSure)) return;
    const origin = placeOf(first);
    const own = lines.get(origin.file) ?? new Map<number, number>();
    lines.set(origin.file, own.set(i + 1, origin.line));
  });
  const place = isCertain && unknown.length === 0 ? `${file}:${origins[0]?.line}` : undefined;
  return { place, source: text.replace(/^\s*#!.*/, ''), lines };
}

/**
 * Returns the coverage of a script that never ran: all its lines, functions and branches, each with zero hits. Returns
 * undefined if the script doesn't compile.
 */
function unrunCoverage(source: string, place: string | undefined): ScriptCoverage | undefined {
  try {
    return unrunScript(source);
  } catch (error) {
    if (place !== undefined)
      console.error(
        `${place} is not in the report: it never ran, and does not compile (${(error as Error).message})`,
      );
    return undefined;
  }
}

function report(
  files: readonly FileCoverage[],
  root: string,
  { reporter, reportsDir }: CoverageOptions,
): void {
  if (reporter.includes('text') && files.length > 0)
    process.stdout.write(tableOf(files, { isColoured: process.stdout.isTTY && !process.env.NO_COLOR }));
  const written: readonly (readonly [string, string, () => string])[] = [
    ['lcov', 'lcov.info', () => lcovOf(files)],
    ['json', 'coverage-final.json', () => istanbulOf(files, root)],
  ];
  for (const [name, file, text] of written) {
    if (!reporter.includes(name)) continue;
    mkdirSync(reportsDir, { recursive: true });
    writeFileSync(join(reportsDir, file), text());
  }
}

/** Returns a message for each threshold that the coverage doesn't reach. */
function missed(files: readonly FileCoverage[], options: CoverageOptions): readonly string[] {
  const lines = options.lines ?? (options.checkCoverage === true ? WANTED_LINES : undefined);
  const wanted: readonly (readonly [Measure, number | undefined])[] = [
    ['lines', lines],
    ['functions', options.functions],
    ['branches', options.branches],
  ];
  if (files.length === 0 && wanted.some(([, percent]) => percent !== undefined))
    return ['Cannot check the coverage thresholds, because no scripts were found.'];
  const groups =
    options.perFile === true
      ? files.map((file) => ({ name: file.path, of: [file] }))
      : [{ name: 'all files', of: files }];
  return groups.flatMap(({ name, of }) =>
    wanted.flatMap(([measure, percent]) => {
      const actual = percentOf(shareOf(of, measure));
      return percent === undefined || actual >= percent
        ? []
        : [`Coverage for ${measure} (${actual}%) does not meet the threshold (${percent}%) in ${name}.`];
    }),
  );
}
