/** Finds the loops that no call has reached. Their work is missing from every measurement. */
import type { ByteString } from '../../../base/bytes.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import { LineIndex } from '../../lint/diagnostic/position.ts';
import type { Loop, Statement, Variable } from '../../lint/syntax/tree.ts';
import { type Node, walk } from '../../lint/syntax/walk.ts';
import { parseScript } from '../../typed-script/signature/signature.ts';

export const isLoop = (node: Node): node is Loop =>
  node.kind === 'while' || node.kind === 'repeat' || node.kind === 'numbers' || node.kind === 'each';

/** Returns the first line of each outermost loop that the script or library function could run, but hasn't. */
export function findUnreachedLoops(source: ByteString, linesRun: readonly number[]): readonly number[] {
  const index = new LineIndex(source);
  const lineOf = (offset: number): number => index.positionOf(offset).line;
  // The last line is left out, because it may also contain the code that follows.
  const hasRun = (start: number, end: number): boolean => {
    const [first, last] = [lineOf(start), lineOf(end)];
    return linesRun.some((line) => line === first || (line > first && line < last));
  };
  const statements = parseScript(source)?.chunk.block.statements ?? [];
  const entryPoints = statements.filter((each, i) =>
    isLibrary(source) ? hasRun(each.at, statements[i + 1]?.at ?? source.length) : each.kind !== 'function',
  );
  const lines: number[] = [];
  let reportedUntil = 0;
  walk(withUsedDefinitions(entryPoints, statements), (node) => {
    if (!isLoop(node)) return;
    if (node.at < reportedUntil || hasRun(node.at, node.end - 1)) return;
    lines.push(lineOf(node.at));
    reportedUntil = node.end;
  });
  return lines;
}

/** Adds the top-level statements that define the variables in use. That leaves out unused helpers and a library's other functions. */
export function withUsedDefinitions(
  entryPoints: readonly Statement[],
  all: readonly Statement[],
): readonly Statement[] {
  const definitions = new Map<Variable | undefined, Statement>();
  for (const each of all)
    if (each.kind === 'function') definitions.set(each.variable, each);
    else if (each.kind === 'local') for (const variable of each.variables) definitions.set(variable, each);
  const used = new Set(entryPoints);
  for (const statement of used)
    walk(statement, (node) => {
      const definition = node.kind === 'name' ? definitions.get(node.variable) : undefined;
      if (definition !== undefined) used.add(definition);
    });
  return all.filter((each) => used.has(each));
}
