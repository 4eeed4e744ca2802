/**
 * Control-flow analysis: finds a function's basic blocks in reverse postorder, their dominators, and the loops. Lua 5.1
 * has no `goto`, so the graph is reducible: each loop has a single entry, which dominates it.
 */
import { argA, argSBx, OP, opOf } from '../../code/proto.ts';

/** A block's terminator. `jumpPc` is the pc of the JMP that is taken, whose operand A may close upvalues. */
export type Terminator =
  | { readonly kind: 'return' }
  | { readonly kind: 'go'; readonly to: number; readonly jumpPc: number | undefined }
  | {
      readonly kind: 'test';
      readonly pc: number;
      readonly jumpPc: number;
      readonly trueTarget: number;
      readonly falseTarget: number;
    }
  | { readonly kind: 'loop'; readonly pc: number; readonly trueTarget: number; readonly falseTarget: number };

export interface Block {
  /** The block's index in reverse postorder. The block's label in the generated code uses the same number. */
  readonly index: number;
  /**
   * The block's reverse-postorder index within the whole function, even if only part of the function is compiled. A
   * jump to a block with the same or a lower rank is a loop's back edge.
   */
  readonly reversePostorderIndex: number;
  readonly start: number;
  /** The pc after the block's last instruction, not counting the terminator. */
  readonly end: number;
  /** The terminator, whose targets are block indices. */
  readonly terminator: Terminator;
  readonly predecessors: number[];
}

export interface ControlFlow {
  readonly blocks: readonly Block[];
  readonly dominators: readonly number[];
  readonly isLoopHeader: readonly boolean[];
  /** For each loop header, the blocks in its loop. */
  readonly loopBodies: readonly (ReadonlySet<number> | undefined)[];
  /**
   * For each block, whether it is a merge node, where several paths join. The generated code reaches a merge node by
   * using `break` to leave a labelled JS block that starts at its dominator.
   */
  readonly isMerge: readonly boolean[];
}

const ENTRY_BLOCK = 0;

function isTest(op: number): boolean {
  return op >= OP.EQ && op <= OP.TESTSET;
}

function jumpTarget(code: Int32Array, pc: number): number {
  return pc + 1 + argSBx(code[pc]!);
}

/**
 * Finds the end and the terminator of the block that starts at `start`. The terminator's jump targets are instruction
 * positions (pcs), which are converted to block indices later.
 */
function scanBlock(
  code: Int32Array,
  leaders: ReadonlySet<number>,
  start: number,
): { end: number; terminator: Terminator } {
  for (let pc = start; ; pc++) {
    const word = code[pc]!;
    const op = opOf(word);
    if (op === OP.RETURN || op === OP.TAILCALL) return { end: pc + 1, terminator: { kind: 'return' } };
    if (op === OP.JMP) return { end: pc, terminator: { kind: 'go', to: jumpTarget(code, pc), jumpPc: pc } };
    if (op === OP.FORPREP)
      return { end: pc + 1, terminator: { kind: 'go', to: jumpTarget(code, pc), jumpPc: undefined } };
    if (op === OP.LOADBOOL && ((word >>> 14) & 0x1ff) !== 0) {
      return { end: pc + 1, terminator: { kind: 'go', to: pc + 2, jumpPc: undefined } };
    }
    if (op === OP.FORLOOP || op === OP.TFORLOOP) {
      return {
        end: pc,
        terminator: { kind: 'loop', pc, trueTarget: jumpTarget(code, pc), falseTarget: pc + 1 },
      };
    }
    if (isTest(op)) {
      const trueTarget = jumpTarget(code, pc + 1);
      return { end: pc, terminator: { kind: 'test', pc, jumpPc: pc + 1, trueTarget, falseTarget: pc + 2 } };
    }
    if (leaders.has(pc + 1))
      return { end: pc + 1, terminator: { kind: 'go', to: pc + 1, jumpPc: undefined } };
  }
}

function successorsOf(terminator: Terminator): readonly number[] {
  switch (terminator.kind) {
    case 'return':
      return [];
    case 'go':
      return [terminator.to];
    default:
      return [terminator.trueTarget, terminator.falseTarget];
  }
}

function findLeaders(code: Int32Array): Set<number> {
  const leaders = new Set<number>([0]);
  for (let pc = 0; pc < code.length; pc++) {
    const word = code[pc]!;
    const op = opOf(word);
    if (op === OP.JMP || op === OP.FORPREP || op === OP.FORLOOP || op === OP.TFORLOOP) {
      leaders.add(jumpTarget(code, pc)).add(pc + 1);
    } else if (op === OP.LOADBOOL && ((word >>> 14) & 0x1ff) !== 0) leaders.add(pc + 2).add(pc + 1);
  }
  return leaders;
}

interface RawBlock {
  readonly end: number;
  readonly terminator: Terminator;
}

/** The start pcs of the blocks reachable from `first`, in reverse postorder. */
function reversePostorder(raw: (start: number) => RawBlock, first: number): number[] {
  const seen = new Set<number>([first]);
  const postorder: number[] = [];
  const stack: { readonly start: number; readonly rest: number[] }[] = [
    { start: first, rest: [...successorsOf(raw(first).terminator)] },
  ];
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    // Visit the last target first, so that the taken branch comes first in reverse postorder.
    const next = top.rest.pop();
    if (next === undefined) {
      postorder.push(top.start);
      stack.pop();
    } else if (!seen.has(next)) {
      seen.add(next);
      stack.push({ start: next, rest: [...successorsOf(raw(next).terminator)] });
    }
  }
  return postorder.reverse();
}

function withBlockIndexes(terminator: Terminator, indexOf: (pc: number) => number): Terminator {
  switch (terminator.kind) {
    case 'return':
      return terminator;
    case 'go':
      return { ...terminator, to: indexOf(terminator.to) };
    default:
      return {
        ...terminator,
        trueTarget: indexOf(terminator.trueTarget),
        falseTarget: indexOf(terminator.falseTarget),
      };
  }
}

function indexByStartPc(starts: readonly number[]): ReadonlyMap<number, number> {
  return new Map(starts.map((start, index) => [start, index]));
}

/** Finds the basic blocks that are reachable from the instruction `first`. */
export function findBlocks(code: Int32Array, first = 0): readonly Block[] {
  const leaders = findLeaders(code);
  const cache = new Map<number, RawBlock>();
  const raw = (start: number): RawBlock => {
    let block = cache.get(start);
    if (block === undefined) cache.set(start, (block = scanBlock(code, leaders, start)));
    return block;
  };
  const starts = reversePostorder(raw, first);
  const indexOf = indexByStartPc(starts);
  const ranks = first === 0 ? indexOf : indexByStartPc(reversePostorder(raw, 0));
  const blocks = starts.map((start, index): Block => {
    const { end, terminator } = raw(start);
    return {
      index,
      reversePostorderIndex: ranks.get(start) as number,
      start,
      end,
      terminator: withBlockIndexes(terminator, (pc) => indexOf.get(pc) as number),
      predecessors: [],
    };
  });
  for (const block of blocks) {
    for (const target of successorsOf(block.terminator)) blocks[target]!.predecessors.push(block.index);
  }
  return blocks;
}

/**
 * Computes immediate dominators with the iterative algorithm of Cooper, Harvey and Kennedy. On a reducible graph, it
 * converges in two passes.
 */
function findDominators(blocks: readonly Block[]): number[] {
  const parent = new Array<number>(blocks.length).fill(-1);
  parent[ENTRY_BLOCK] = ENTRY_BLOCK;
  for (let changed = true; changed;) {
    changed = false;
    for (const { index, predecessors } of blocks) {
      if (index === ENTRY_BLOCK) continue;
      let best = -1;
      for (const predecessor of predecessors) {
        if (parent[predecessor] === -1) continue;
        best = best === -1 ? predecessor : commonDominator(parent, best, predecessor);
      }
      if (parent[index] !== best) {
        parent[index] = best;
        changed = true;
      }
    }
  }
  return parent;
}

function commonDominator(parent: readonly number[], a: number, b: number): number {
  let left = a;
  let right = b;
  while (left !== right) {
    while (left > right) left = parent[left]!;
    while (right > left) right = parent[right]!;
  }
  return left;
}

/**
 * Whether every loop has a single entry. If compiled code takes over from the interpreter in the middle of a function,
 * an enclosing loop may have two.
 */
export function isReducible(blocks: readonly Block[]): boolean {
  const parent = findDominators(blocks);
  return blocks.every(({ index, predecessors }) =>
    predecessors.every((from) => from < index || commonDominator(parent, from, index) === index),
  );
}

export function analyseFlow(blocks: readonly Block[]): ControlFlow {
  const dominators = findDominators(blocks);
  const isLoopHeader = new Array<boolean>(blocks.length).fill(false);
  const bodies = loopBodies(blocks, isLoopHeader);
  const isMerge = blocks.map(
    ({ index, predecessors }) => predecessors.filter((from) => from < index).length > 1,
  );
  hoistLoopExits(blocks, dominators, bodies, isMerge);
  return { blocks, dominators, isLoopHeader, loopBodies: bodies, isMerge };
}

function loopBodies(blocks: readonly Block[], isHeader: boolean[]): Set<number>[] {
  const bodies: Set<number>[] = [];
  for (const { index, predecessors } of blocks) {
    const work = predecessors.filter((predecessor) => predecessor >= index);
    if (work.length === 0) continue;
    isHeader[index] = true;
    const body = new Set<number>([index]);
    for (let at = work.pop(); at !== undefined; at = work.pop()) {
      if (body.has(at)) continue;
      body.add(at);
      work.push(...blocks[at]!.predecessors);
    }
    bodies[index] = body;
  }
  return bodies;
}

/**
 * Makes sure that the code after a loop isn't generated inside the loop. If a block outside a loop has its dominator
 * inside it, the loop header becomes the block's parent, so that the block is reached with `break`.
 */
function hoistLoopExits(
  blocks: readonly Block[],
  parent: number[],
  bodies: readonly Set<number>[],
  isMerge: boolean[],
): void {
  for (const { index } of blocks) {
    if (index === ENTRY_BLOCK) continue;
    const dominator = parent[index]!;
    const header = bodies.findIndex((body) => body?.has(dominator) && !body.has(index));
    if (header < 0) continue;
    parent[index] = header;
    isMerge[index] = true;
  }
}

/** The lowest register whose upvalues the JMP at `pc` closes, or undefined if it closes none. */
export function firstClosedRegister(code: Int32Array, pc: number | undefined): number | undefined {
  if (pc === undefined) return undefined;
  const a = argA(code[pc]!);
  return a === 0 ? undefined : a - 1;
}

/** The pc of a block's last instruction, including its terminator. */
export function lastPcOf({ end, terminator }: Block): number {
  if (terminator.kind === 'test' || terminator.kind === 'loop') return terminator.pc;
  return terminator.kind === 'go' && terminator.jumpPc !== undefined ? terminator.jumpPc : end - 1;
}
