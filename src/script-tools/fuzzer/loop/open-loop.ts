/**
 * Finds the loops whose length isn't simply that of a table or a constant. Such a loop may depend on something that tidelock
 * can't enlarge, such as a stored number or the elapsed time, or may have stopped at the first added member.
 * Recursion is such a loop too.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { LineIndex } from '../../lint/diagnostic/position.ts';
import type { Span } from '../../lint/syntax/tree.ts';
import { walk } from '../../lint/syntax/walk.ts';
import type { LineWork } from '../../profiler/work.ts';
import { parseScript } from '../../typed-script/signature/signature.ts';
import type { LoopRun } from '../replay/loop-probe.ts';
import type { Run } from '../replay/scratch-engine.ts';
import { createBoundCheck } from './bounded-value.ts';
import { findRecursiveFunctions } from './recursion.ts';

interface LineRange {
  readonly firstLine: number;
  readonly lastLine: number;
}

interface Loop extends LineRange {
  readonly kind: 'conditional' | 'numeric' | 'iterator' | 'recursion';
  /** For a recursion: the lines that start it. */
  readonly entryLines?: readonly number[];
}

export interface OpenLoop extends Loop {
  /** The loops inside it that don't share all of its lines. */
  readonly innerLoops: readonly Loop[];
}

export type LoopEvidence = Pick<Run, 'work' | 'loops'>;

/** Another branch can make a loop somewhat longer, without showing what limits it. */
const MIN_LOOP_GROWTH = 3;

export function findOpenLoops(source: ByteString): readonly OpenLoop[] {
  const lines = new LineIndex(source);
  const all: Loop[] = [];
  const open: Loop[] = [];
  const lineOf = (offset: number): number => lines.positionOf(offset).line;
  const add = (kind: Loop['kind'], { start, end }: Span, isOpen: boolean): void => {
    const loop = { kind, firstLine: lineOf(start), lastLine: lineOf(end) };
    all.push(loop);
    if (isOpen) open.push(loop);
  };
  const block = parseScript(source)?.chunk.block;
  const isBounded = createBoundCheck(block);
  walk(block, (node) => {
    // `repeat … until true` runs once. It is how Lua 5.1 writes `continue`.
    if (node.kind === 'repeat' && node.condition.kind === 'true') return;
    if (node.kind === 'while' || node.kind === 'repeat')
      add('conditional', { start: node.at, end: node.end - 1 }, true);
    else if (node.kind === 'numbers')
      add('numeric', { start: node.at, end: node.end - 1 }, !node.values.every((each) => isBounded(each)));
    else if (node.kind === 'each') add('iterator', { start: node.at, end: node.end - 1 }, false);
  });
  for (const { start, end, entries } of findRecursiveFunctions(block))
    open.push({
      kind: 'recursion',
      firstLine: lineOf(start),
      lastLine: lineOf(end),
      entryLines: entries.map(lineOf),
    });
  return open.map((loop) => ({
    ...loop,
    innerLoops: all.filter((other) => contains(loop, other) && !contains(other, loop)),
  }));
}

const contains = (outer: LineRange, inner: LineRange): boolean =>
  outer.firstLine <= inner.firstLine && inner.lastLine <= outer.lastLine;

export function hasRun(loop: OpenLoop, { work }: LoopEvidence): boolean {
  return countInstructions(loop, work) > 0;
}

/** Whether larger data has made this loop itself run longer. The growth of a loop inside or around it doesn't count. */
export function hasGrown(loop: OpenLoop, recorded: LoopEvidence, enlarged: LoopEvidence): boolean {
  if (loop.kind === 'recursion') {
    const growthOf = (range: LineRange, excluded?: readonly LineRange[]): number =>
      countInstructions(range, enlarged.work, excluded) /
      Math.max(1, countInstructions(range, recorded.work, excluded));
    // A recursion's work also grows if it is only started more often.
    const starts = (loop.entryLines ?? []).map((line) => growthOf({ firstLine: line, lastLine: line }));
    return (
      hasRun(loop, recorded) && growthOf(loop, loop.innerLoops) >= MIN_LOOP_GROWTH * Math.max(1, ...starts)
    );
  }
  // Loops that share their lines can't be told apart, so all of them must grow.
  const runs = recorded.loops.filter((run) => isRunOf(loop, run));
  const repeatsOf = ({ id }: LoopRun): number => enlarged.loops.find((run) => run.id === id)?.maxRepeats ?? 0;
  return (
    runs.length > 0 && runs.every((run) => repeatsOf(run) >= MIN_LOOP_GROWTH * Math.max(1, run.maxRepeats))
  );
}

function isRunOf(loop: OpenLoop, run: LoopRun): boolean {
  const fits = (each: Loop): boolean =>
    each.kind === (run.isNumeric ? 'numeric' : 'conditional') && contains(each, run);
  return fits(loop) && !loop.innerLoops.some(fits);
}

function countInstructions(
  range: LineRange,
  lines: readonly LineWork[],
  excluded: readonly LineRange[] = [],
): number {
  return lines.reduce((sum, { line, work }) => {
    const hasLine = (each: LineRange): boolean => each.firstLine <= line && line <= each.lastLine;
    return sum + (hasLine(range) && !excluded.some(hasLine) ? work.instructions : 0);
  }, 0);
}
