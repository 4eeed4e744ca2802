/**
 * Generates structured control flow from the dominator tree (Ramsey, "Beyond Relooper", ICFP 2022): a loop header
 * becomes `for(;;)`, a block with several predecessors is placed after a labelled block at its dominator, and any
 * other block is placed where its only predecessor jumps to it.
 */

import type { CodeWriter } from './code-writer.ts';
import { type Block, type ControlFlow, firstClosedRegister, type Terminator } from './flow/block.ts';

export interface StructureHooks {
  /** Emits a block's instructions, without its terminator. */
  readonly writeBody: (block: Block) => void;
  /** Emits the setup for a conditional terminator, and returns its JS condition. */
  readonly writeCondition: (ending: Terminator & { kind: 'test' | 'loop' }) => string;
  /** Emits the assignments that only happen if the condition is true. */
  readonly writeTakenBranch: (ending: Terminator & { kind: 'test' | 'loop' }) => void;
}

interface DominatorTree extends ControlFlow {
  /**
   * For each block, the merge blocks (where several paths join) to emit after it, outermost last. For a loop header,
   * `innerMerges` lists the merge blocks inside the loop, and `outerMerges` lists those after it.
   */
  readonly innerMerges: readonly number[][];
  readonly outerMerges: readonly number[][];
}

function buildTree(flow: ControlFlow, loopMembers: (header: number) => ReadonlySet<number>): DominatorTree {
  const innerMerges: number[][] = flow.blocks.map(() => []);
  const outerMerges: number[][] = flow.blocks.map(() => []);
  for (const { index } of flow.blocks) {
    if (!flow.isMerge[index]) continue;
    const parent = flow.dominators[index]!;
    const isOutside = flow.isLoopHeader[parent] && !loopMembers(parent).has(index);
    (isOutside ? outerMerges : innerMerges)[parent]?.push(index);
  }
  return { ...flow, innerMerges, outerMerges };
}

/** Emits the whole function body. */
export function writeStructure(writer: CodeWriter, flow: ControlFlow, hooks: StructureHooks): void {
  const tree = buildTree(flow, (header) => flow.loopBodies[header] ?? new Set());
  new StructureWriter(writer, tree, hooks).writeSubtree(0);
}

class StructureWriter {
  readonly #writer: CodeWriter;
  readonly #tree: DominatorTree;
  readonly #hooks: StructureHooks;

  constructor(writer: CodeWriter, tree: DominatorTree, hooks: StructureHooks) {
    this.#writer = writer;
    this.#tree = tree;
    this.#hooks = hooks;
  }

  /**
   * Emits a block and everything that it dominates. The last merge block is handled by iteration instead of recursion.
   */
  writeSubtree(start: number): void {
    for (let index: number | undefined = start; index !== undefined;) {
      const after: number[] = this.#tree.isLoopHeader[index]
        ? this.#tree.outerMerges[index]!
        : this.#tree.innerMerges[index]!;
      index = this.#writeWithinMerges(index, after);
    }
  }

  /**
   * Emits the basic block `index`, wrapped in one labelled JS block for each of `merges`. Each merge block is emitted
   * after its JS block closes, except the last one, which is returned for the caller to emit.
   */
  #writeWithinMerges(index: number, merges: readonly number[]): number | undefined {
    for (let i = merges.length - 1; i >= 0; i--) this.#writer.emit(`b${merges[i]}:{`);
    if (this.#tree.isLoopHeader[index]) this.#writeLoop(index);
    else this.#writeNode(index);
    for (let i = 0; i < merges.length; i++) {
      this.#writer.emit('}');
      if (i < merges.length - 1) this.writeSubtree(merges[i]!);
    }
    return merges.at(-1);
  }

  #writeLoop(index: number): void {
    this.#writer.emit(`l${index}:for(;;){`);
    const merges = this.#tree.innerMerges[index]!;
    for (let i = merges.length - 1; i >= 0; i--) this.#writer.emit(`b${merges[i]}:{`);
    this.#writeNode(index);
    for (const merge of merges) {
      this.#writer.emit('}');
      this.writeSubtree(merge);
    }
    this.#writer.emit('}');
  }

  #writeNode(index: number): void {
    const block = this.#tree.blocks[index]!;
    this.#hooks.writeBody(block);
    const { terminator } = block;
    if (terminator.kind === 'return') return;
    if (terminator.kind === 'go') {
      this.#writeBranch(index, terminator.to, terminator.jumpPc);
      return;
    }
    const test = this.#hooks.writeCondition(terminator);
    const { pc } = this.#writer;
    this.#writer.emit(`if(${test}){`);
    this.#hooks.writeTakenBranch(terminator);
    this.#writeBranch(
      index,
      terminator.trueTarget,
      terminator.kind === 'test' ? terminator.jumpPc : undefined,
    );
    this.#writer.emit('}else{');
    this.#writer.pc = pc;
    this.#writeBranch(index, terminator.falseTarget, undefined);
    this.#writer.emit('}');
  }

  #writeBranch(from: number, to: number, jump: number | undefined): void {
    const target = this.#tree.blocks[to]!;
    writeClose(this.#writer, jump);
    if (target.reversePostorderIndex <= this.#tree.blocks[from]!.reversePostorderIndex)
      this.#writer.spendFuel(this.#writer.pc - target.start);
    if (to <= from) this.#writer.emit(`continue l${to};`);
    else if (this.#tree.isMerge[to]) this.#writer.emit(`break b${to};`);
    else this.writeSubtree(to);
  }
}

/**
 * Closes upvalues when a jump leaves a scope: the captured registers get new boxes, and existing closures keep the old
 * ones.
 */
export function writeClose(writer: CodeWriter, jump: number | undefined): void {
  const from = firstClosedRegister(writer.proto.code, jump);
  if (from === undefined) return;
  for (const register of writer.capturedRegisters)
    if (register >= from) writer.emit(`r${register}=new Box(undefined);`);
}
