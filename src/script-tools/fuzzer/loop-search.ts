/**
 * Tracks the searches inside loops. A loop that grows with the data is quadratic if its search has to pass many members,
 * so linear growth is only a lower bound while a search hasn't run, or has only found its members at once.
 */
import type { ByteString } from '../../base/bytes.ts';
import { LineIndex } from '../lint/diagnostic/position.ts';
import { type Node, walk } from '../lint/syntax/walk.ts';
import type { LineWork } from '../profiler/work.ts';
import { parseScript } from '../typed-script/signature/signature.ts';
import type { Curve } from './growth-curve.ts';
import type { Gap } from './growth-gap.ts';
import { isLoop, withUsedDefinitions } from './loop/unreached-loop.ts';

const LIST_SEARCHES = new Set(['LREM', 'LPOS', 'LINSERT']);

export class LoopSearches {
  /** The commands that have run on each line. Lua's own work has the empty name. */
  readonly #commandsByLine = new Map<number, Set<string>>();
  /** The lines that run more often on larger data. */
  readonly #growingLines = new Set<number>();
  readonly #repeatedSearchByLine = new Map<number, string>();
  readonly #quadraticLines = new Set<number>();

  addRun(work: readonly LineWork[]): void {
    for (const { line, command } of work)
      this.#commandsByLine.set(line, (this.#commandsByLine.get(line) ?? new Set<string>()).add(command));
  }

  addCurve({ terms }: Curve): void {
    for (const { line, command, unit, degree } of terms.filter((term) => term.degree > 0)) {
      if (unit === 'instructions') this.#growingLines.add(line);
      if (unit === 'commands' && LIST_SEARCHES.has(command)) this.#repeatedSearchByLine.set(line, command);
      if (degree > 1) this.#quadraticLines.add(line);
    }
  }

  listGaps(source: ByteString): readonly Gap[] {
    const short = [...this.#repeatedSearchByLine]
      .filter(([line]) => !this.#quadraticLines.has(line))
      .map(([line, search]) => ({ kind: 'short-search', search, line }) as const);
    return this.#growingLines.size === 0 ? short : [...short, ...this.#findUnreached(source)];
  }

  #findUnreached(source: ByteString): readonly Gap[] {
    const index = new LineIndex(source);
    const linesOf = ({ at, end }: { readonly at: number; readonly end: number }): readonly number[] => {
      const first = index.positionOf(at).line;
      return Array.from({ length: index.positionOf(end - 1).line - first + 1 }, (_, i) => first + i);
    };
    const statements = parseScript(source)?.chunk.block.statements ?? [];
    const gaps = new Map<Node, Gap>();
    const check = (node: Node): void => {
      const command = isLoop(node) ? '' : searchCommandOf(node);
      if (command === undefined || !('end' in node)) return;
      const lines = linesOf(node);
      if (!lines.some((line) => this.#commandsByLine.get(line)?.has(command)))
        gaps.set(node, { kind: 'unreached-search', search: command || 'the inner loop', line: lines[0]! });
    };
    walk(statements, (loop) => {
      if (!isLoop(loop) || !linesOf(loop).some((line) => this.#growingLines.has(line))) return;
      const helpers = withUsedDefinitions(loop.block.statements, statements).filter(
        (each) => each.kind !== 'local' || each.values.some(({ kind }) => kind === 'function'),
      );
      walk([loop.block, helpers], check);
    });
    return [...gaps.values()];
  }
}

/** Ignores the callee, because scripts often give `redis.call` another name. */
function searchCommandOf(node: Node): string | undefined {
  const [first] = 'args' in node ? node.args : [];
  const name = first?.kind === 'string' ? first.value.toUpperCase() : '';
  return LIST_SEARCHES.has(name) ? name : undefined;
}
