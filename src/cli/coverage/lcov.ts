/** Writes coverage as `lcov.info`, which editors and coverage services read. */

import type { BranchHits } from '../../embedded/scripting/coverage/branch.ts';
import type { FunctionHits } from '../../embedded/scripting/coverage/script-coverage.ts';
import { countCoverage, type FileCoverage } from '../../script-tools/coverage/file-coverage.ts';

export function formatLcov(files: readonly FileCoverage[]): string {
  return files.map(formatRecord).join('');
}

function formatRecord(file: FileCoverage): string {
  const { path } = file;
  const functions = withUniqueNames(file.functions);
  const lines = withFunctionLines(file);
  const count = (measure: 'functions' | 'branches', found: string, hit: string): string[] => {
    const { total, covered } = countCoverage([file], measure);
    return [`${found}:${total}`, `${hit}:${covered}`];
  };
  return `${[
    'TN:',
    `SF:${path}`,
    ...functions.map(({ line, name }) => `FN:${line},${name}`),
    ...count('functions', 'FNF', 'FNH'),
    ...functions.map(({ name, hits }) => `FNDA:${hits},${name}`),
    ...lines.map(([line, hits]) => `DA:${line},${hits}`),
    `LF:${lines.length}`,
    `LH:${lines.filter(([, hits]) => hits > 0).length}`,
    ...branchesForLcov(file).flatMap(({ line, hits }, block) =>
      hits.map((taken, i) => `BRDA:${line},${block},${i},${taken}`),
    ),
    ...count('branches', 'BRF', 'BRH'),
    'end_of_record',
  ].join('\n')}\n`;
}

/**
 * Adds a line record for each function's first line, because lcov requires one. The added line is marked as executed if
 * any line of the file was executed.
 */
function withFunctionLines({ lines, functions }: FileCoverage): FileCoverage['lines'] {
  const isRun = lines.some(([, hits]) => hits > 0);
  const all = new Map(functions.map(({ line, hits }) => [line, Math.max(hits, isRun ? 1 : 0)] as const));
  for (const [line, hits] of lines) all.set(line, hits);
  return [...all].sort(([a], [b]) => a - b);
}

/**
 * lcov requires every executed line with branches to have at least one branch that was taken. So when a condition spans
 * several lines, branches that were never evaluated are moved up to the nearest line that has a taken branch.
 */
function branchesForLcov({ lines, branches }: FileCoverage): readonly BranchHits[] {
  const run = new Set(lines.flatMap(([line, hits]) => (hits > 0 ? [line] : [])));
  const reached = new Set(branches.flatMap(({ line, hits }) => (hits[0] + hits[1] > 0 ? [line] : [])));
  let last: number | undefined;
  return branches.map((branch) => {
    if (reached.has(branch.line)) last = branch.line;
    return run.has(branch.line) ? { ...branch, line: last ?? branch.line } : branch;
  });
}

/** Makes function names unique, because lcov identifies a file's functions by name. */
function withUniqueNames(functions: readonly FunctionHits[]): readonly FunctionHits[] {
  const seen = new Set<string>();
  return functions.map((each, i) => {
    const name = seen.has(each.name) || each.name === '(anonymous)' ? `${each.name}_${i}` : each.name;
    seen.add(name);
    return { ...each, name };
  });
}
