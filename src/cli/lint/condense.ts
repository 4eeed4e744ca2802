/** Reduces diagnostics to those that a person should act on: one for each cause, and one line for all the rest. */
import type { RuleName } from '../../script-tools/lint/diagnostic/rule.ts';
import type { Linters } from '../../script-tools/project/check/config-file.ts';
import type { FileDiagnostic } from '../../script-tools/project/check/file-diagnostic.ts';
import { readSourceOrEmpty } from '../../script-tools/project/file/read-text.ts';

export interface Condensed {
  readonly listed: readonly FileDiagnostic[];
  /** Sentences that count the diagnostics that aren't listed. */
  readonly notes: readonly string[];
}

/** For these rules, the same message in one file means the same undeclared name, which one edit usually fixes. */
const NAME_RULES: ReadonlySet<RuleName> = new Set(['unknown-global', 'unknown-function', 'global-write']);
const MAX_LISTED_PLACES = 5;

/** @param skippedFiles the Lua files that weren't checked because they don't mention Redis */
export function condense(
  diagnostics: readonly FileDiagnostic[],
  skippedFiles: readonly string[],
  linters: Linters,
): Condensed {
  const styleDiagnostics = diagnostics.filter((each) => linters.isStyleDiagnostic(each));
  const unchecked = diagnostics.filter(
    ({ file, rule }) => rule === 'not-checked' && !linters.isConfigured(file, rule),
  );
  const unlisted = new Set([...styleDiagnostics, ...unchecked]);
  const listed = groupByCause(diagnostics.filter((each) => !unlisted.has(each))).map(mergeGroup);
  const [first, ...rest] = [
    ...unchecked.toSorted(luaFilesFirst).map(({ file, line }) => `${file}:${line}`),
    ...skippedFiles,
  ];
  const others = rest.length > 0 ? ` and ${rest.length} more` : '';
  const advice =
    unchecked.length > 0
      ? ', or check the scripts as your tests send them: npx tidelock fuzz -- npm test'
      : '.';
  const notes = [
    first !== undefined && `Not fully checked: ${first}${others}. Add --all to see why${advice}`,
    styleDiagnostics.length > 0 &&
      `Not listed: ${styleDiagnostics.length} style ${styleDiagnostics.length === 1 ? 'remark' : 'remarks'} (${[...new Set(styleDiagnostics.map(({ rule }) => rule))].join(', ')}). Add --all to see them.`,
  ];
  return { listed, notes: notes.filter((note) => note !== false) };
}

/** A string with the same code as a Lua file is usually generated from it. */
function luaFilesFirst(a: FileDiagnostic, b: FileDiagnostic): number {
  return Number(b.file.endsWith('.lua')) - Number(a.file.endsWith('.lua'));
}

/** Groups the uses of one undeclared name, and the copies of one line of code. */
function groupByCause(diagnostics: readonly FileDiagnostic[]): readonly (readonly FileDiagnostic[])[] {
  const linesByFile = new Map<string, readonly string[]>();
  const codeAt = ({ file, line, column }: FileDiagnostic): string => {
    const lines = linesByFile.getOrInsertComputed(file, () => readSourceOrEmpty(file).split(/\r?\n/));
    const text = lines[line - 1] ?? '';
    // In a string, escaped line breaks separate the lines of Lua.
    const code = `${text
      .slice(0, column - 1)
      .split('\\n')
      .at(-1)}${text.slice(column - 1).split('\\n')[0]}`;
    return code.trim() || `${file}:${line}:${column}`;
  };
  const causeOf = (each: FileDiagnostic): string =>
    `${each.severity} ${each.rule} ${each.message} ${NAME_RULES.has(each.rule) ? each.file : codeAt(each)}`;
  return [...Map.groupBy(diagnostics, causeOf).values()];
}

function mergeGroup(group: readonly FileDiagnostic[]): FileDiagnostic {
  const [first, ...others] = group.toSorted(luaFilesFirst) as [FileDiagnostic, ...FileDiagnostic[]];
  if (others.length === 0) return first;
  const places = others.slice(0, MAX_LISTED_PLACES).map(({ file, line }) => `${file}:${line}`);
  const more = others.length > places.length ? ` and ${others.length - places.length} more` : '';
  return { ...first, message: `${first.message}; also at ${places.join(', ')}${more}` };
}
