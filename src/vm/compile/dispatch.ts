/**
 * Generates control flow as a `switch` inside a loop. This is the fallback for functions with very many basic blocks,
 * and for irreducible loops. Structured code (structure.ts) would nest more deeply than JS engines can parse, and take
 * too long to generate. This form runs more slowly, but has no size limit.
 */

import type { CodeWriter } from './code-writer.ts';
import type { Block } from './flow/block.ts';
import { type StructureHooks, writeClose } from './structure.ts';

/**
 * A function with more basic blocks than this is compiled to a `switch` inside a loop instead of structured code. For
 * scale, a script of 300 lines has 100 to 200 blocks.
 */
export const MAX_STRUCTURED_BLOCKS = 1000;

/** Emits the whole function body. */
export function writeDispatch(writer: CodeWriter, blocks: readonly Block[], hooks: StructureHooks): void {
  writer.emit('let w=0;for(;;)switch(w){');
  for (const block of blocks) {
    writer.emit(`case ${block.index}:`);
    hooks.writeBody(block);
    writeTerminator(writer, blocks, block, hooks);
  }
  writer.emit('}');
}

function writeTerminator(
  writer: CodeWriter,
  blocks: readonly Block[],
  block: Block,
  hooks: StructureHooks,
): void {
  const { terminator } = block;
  const jumpTo = (index: number, jumpPc: number | undefined): void =>
    writeJump(writer, { from: block, to: blocks[index]!, jumpPc });
  if (terminator.kind === 'return') return;
  if (terminator.kind === 'go') {
    jumpTo(terminator.to, terminator.jumpPc);
    return;
  }
  const test = hooks.writeCondition(terminator);
  const { pc } = writer;
  writer.emit(`if(${test}){`);
  hooks.writeTakenBranch(terminator);
  jumpTo(terminator.trueTarget, terminator.kind === 'test' ? terminator.jumpPc : undefined);
  writer.emit('}');
  writer.pc = pc;
  jumpTo(terminator.falseTarget, undefined);
}

interface Jump {
  readonly from: Block;
  readonly to: Block;
  readonly jumpPc: number | undefined;
}

function writeJump(writer: CodeWriter, { from, to, jumpPc }: Jump): void {
  writeClose(writer, jumpPc);
  if (to.reversePostorderIndex <= from.reversePostorderIndex) writer.spendFuel(writer.pc - to.start);
  writer.emit(`w=${to.index};continue;`);
}
